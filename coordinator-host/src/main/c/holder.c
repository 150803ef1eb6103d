#include "holder.h"

#include <arpa/inet.h>
#include <errno.h>
#include <net/if.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "announcement.h"
#include "clock.h"
#include "netlink.h"
#include "processes.h"

enum {
    MILLIS_PER_TICK = 1000 / TICKS_PER_SECOND,
    /* A refresh is planned this much before the last moment at which its lifetime fits into the lease. */
    REFRESH_LEAD = 8,
    /* A device that keeps changing must not keep the script busy. */
    SHORTEST_HOLD = 20,
    /* The port of a switch may block for most of a minute. */
    EARLY_PERIOD = 60 * TICKS_PER_SECOND,
    EARLY_ANNOUNCEMENT_PAUSE = 2 * TICKS_PER_SECOND,
    ANNOUNCEMENT_PAUSE = 30 * TICKS_PER_SECOND,
};

struct holder {
    int changes;
    int renewals;
    char text[INET6_ADDRSTRLEN];
    char device[IF_NAMESIZE];
    struct placed_address address;
    ticks up_since;
    ticks announced_at;
};

static bool parse_order(const char *line, struct holder *holder) {
    char prefix[4];
    char route[4];
    char is_new[4];
    if (sscanf(line, "%45[^/]/%3s %15s %3s %3s", holder->text, prefix, holder->device, route, is_new) != 5) {
        return false;
    }
    holder->address = (struct placed_address){
        .family = strchr(holder->text, ':') != NULL ? AF_INET6 : AF_INET,
        .prefix = (unsigned char)strtol(prefix, NULL, 10),
        .device = if_nametoindex(holder->device),
        .has_route = strcmp(route, "yes") == 0,
    };
    if (strcmp(is_new, "yes") == 0) {
        holder->up_since = holder->announced_at = clock_now();
    }
    return inet_pton(holder->address.family, holder->text, holder->address.bytes) == 1;
}

/* Returns when the lifetime must end, or 0 if that is unknown. The kernel may remove an address a second late. */
static ticks latest_expiry(void) {
    const char *forced = getenv("COORDINATOR_FORCED");
    if (forced != NULL && *forced != '\0') {
        return NEVER;
    }
    char text[32];
    ticks offset = 0;
    bool is_known = read_small_file("lease-end", text, sizeof text) && clock_offset_of_uptime(&offset);
    return is_known ? strtoll(text, NULL, 10) + offset - TICKS_PER_SECOND : 0;
}

static void announce_if_due(struct holder *holder, ticks now) {
    if (now - holder->announced_at >= (now - holder->up_since < EARLY_PERIOD ? EARLY_ANNOUNCEMENT_PAUSE : ANNOUNCEMENT_PAUSE)) {
        holder->announced_at = now;
        (void)announce_address(holder->text, holder->device);
    }
}

/* Returns false if the script has ended. Lifetimes are whole seconds, so only one moment of each second uses all of the lease. */
static bool await_next_refresh(const struct holder *holder, ticks limit) {
    ticks left = limit - REFRESH_LEAD - clock_now();
    ticks pause = left > 0 ? (left - 1) % TICKS_PER_SECOND + 1 : TICKS_PER_SECOND;
    struct pollfd sources[] = {{STDIN_FILENO, POLLIN, 0}, {holder->changes, POLLIN, 0}, {holder->renewals, POLLIN, 0}};
    (void)poll(sources, sizeof sources / sizeof *sources, (int)pause * MILLIS_PER_TICK);
    char events[4096];
    ssize_t only_the_file_matters = read(holder->renewals, events, sizeof events);
    (void)only_the_file_matters;
    return sources[0].revents == 0;
}

static void hold_until_change(struct holder *holder) {
    ticks expiry = 0;
    while (!netlink_take_changes(holder->changes, &holder->address)) {
        ticks limit = latest_expiry();
        ticks now = clock_now();
        ticks seconds = earlier((limit - now) / TICKS_PER_SECOND, LONGEST_LIFETIME);
        if (seconds >= 1 && now + seconds * TICKS_PER_SECOND > expiry + REFRESH_LEAD) {
            if (!netlink_refresh(&holder->address, (uint32_t)seconds)) {
                return;
            }
            expiry = now + seconds * TICKS_PER_SECOND;
            announce_if_due(holder, now);
        }
        if (!await_next_refresh(holder, limit)) {
            return;
        }
    }
}

bool hold_address(const char *folder) {
    struct holder holder = {.changes = netlink_subscribe(), .renewals = inotify_init1(IN_NONBLOCK | IN_CLOEXEC)};
    if (holder.changes < 0 || chdir(folder) != 0) {
        return false;
    }
    (void)inotify_add_watch(holder.renewals, ".", IN_MOVED_TO); /* Without it, a renewal is seen within a second. */
    char line[128];
    while (dprintf(STDOUT_FILENO, "look\n") > 0 && fgets(line, sizeof line, stdin) != NULL) {
        if (!parse_order(line, &holder)) {
            errno = EINVAL;
            return false;
        }
        ticks earliest_end = clock_now() + SHORTEST_HOLD;
        hold_until_change(&holder);
        ticks rest = earliest_end - clock_now();
        (void)poll(NULL, 0, rest > 0 ? (int)rest * MILLIS_PER_TICK : 0);
    }
    return true;
}
