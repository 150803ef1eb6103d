#include "watchdog.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { MICROS_PER_TICK = 1000000 / TICKS_PER_SECOND };

/* A name that begins with @ is in the abstract namespace. Returns the size of the address, or 0. */
static socklen_t address_of(const char *name, struct sockaddr_un *address) {
    size_t length = strlen(name);
    *address = (struct sockaddr_un){.sun_family = AF_UNIX};
    if (length >= sizeof address->sun_path) {
        return 0;
    }
    memcpy(address->sun_path, name, length);
    if (name[0] == '@') {
        address->sun_path[0] = '\0';
    }
    return (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length);
}

/* systemd finds the unit by the sender's process, and this guard may have exited by then. So it sends in the name of
 * coordctl, which root may do. It never waits, because systemd may hang. */
static void notify(const struct service_request *service, const char *variable, ticks duration) {
    if (service->notify_socket == NULL) {
        return;
    }
    char text[64];
    int length = snprintf(text, sizeof text, "%s=%lld", variable, (long long)duration * MICROS_PER_TICK);
    struct iovec content = {.iov_base = text, .iov_len = (size_t)length};
    struct sockaddr_un address;
    union {
        struct cmsghdr header;
        char bytes[CMSG_SPACE(sizeof(struct ucred))];
    } control = {.bytes = {0}};
    struct ucred sender = {.pid = (pid_t)service->main_process, .uid = getuid(), .gid = getgid()};
    control.header.cmsg_level = SOL_SOCKET;
    control.header.cmsg_type = SCM_CREDENTIALS;
    control.header.cmsg_len = CMSG_LEN(sizeof sender);
    memcpy(CMSG_DATA(&control.header), &sender, sizeof sender);
    struct msghdr message = {.msg_name = &address, .msg_iov = &content, .msg_iovlen = 1, .msg_control = &control};
    message.msg_namelen = address_of(service->notify_socket, &address);
    message.msg_controllen = sizeof control;
    int sending = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (sending >= 0) {
        (void)sendmsg(sending, &message, MSG_NOSIGNAL);
        close(sending);
    }
}

/* At least one tick, because zero turns a timer off. */
static ticks time_until(ticks time) {
    ticks now = clock_now();
    return time > now ? time - now : 1;
}

void watchdog_arm(const struct service_request *service, ticks time) {
    notify(service, "WATCHDOG_USEC", time_until(time));
}

void watchdog_clear(const struct service_request *service) {
    notify(service, "WATCHDOG_USEC", 0);
}

void watchdog_extend_stop(const struct service_request *service, ticks time) {
    notify(service, "EXTEND_TIMEOUT_USEC", time_until(time));
}
