#include "service.h"

#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cgroup.h"
#include "gate.h"
#include "orders.h"
#include "watchdog.h"

enum {
    /* systemd may start further stop commands at any time, so the guard keeps looking at the cgroup. */
    LOOK_PAUSE = 1,
    /* Less than the time that coordctl leaves between the kill and the end of the lease. */
    KILL_TOLERANCE = 15,
    RETRY_PAUSE = TICKS_PER_SECOND,
    /* How long an engine may clean up after its container has ended. */
    ENGINE_PATIENCE = 2 * TICKS_PER_SECOND,
    /* These two must fit into TimeoutStopSec of the unit, after which systemd kills the backstop. */
    LONGEST_BACKSTOP_GRACE = 60 * TICKS_PER_SECOND,
    PROOF_PATIENCE = 30 * TICKS_PER_SECOND,
    MAX_NAMED_CGROUPS = 64,
    STATUS_UNIT_NOT_LOADED = 5,
    STATUS_NOT_STARTED = 126,
    STATUS_NOT_FOUND = 127,
};

/* The progress of one stop. A process id is 0 while that command doesn't run. */
struct stop {
    const struct service_request *service;
    pid_t first_command;
    pid_t unit_command;
    pid_t last_command;
    ticks begun;
    ticks next_attempt;
    ticks next_last_attempt;
    ticks last_populated;
    /* systemd has completed a stop that began behind the shut gate. So it starts nothing of the unit any more. */
    bool unit_has_stopped;
    bool has_killed;
    /* One bit for each cgroup that had a process at the first kill. */
    uint64_t killed_cgroups;
    /* From the beginning until that kill; negative if it has only removed what stopped units had left behind. */
    ticks killed_after;
    /* The last command has begun when nothing was left that could undo its effect. */
    bool last_command_is_final;
    bool last_command_has_succeeded;
};

/* Returns the process, or 0. The guard never waits for it, because the daemon behind it may hang. */
static pid_t start_command(const struct texts *words) {
    pid_t child = words->count > 0 ? fork() : -1;
    if (child != 0) {
        return child > 0 ? child : 0;
    }
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    unsetenv("NOTIFY_SOCKET");
    int nothing = open("/dev/null", O_WRONLY | O_CLOEXEC);
    if (nothing >= 0) {
        dup2(nothing, STDOUT_FILENO);
    }
    execv(words->items[0], words->items);
    _exit(STATUS_NOT_FOUND);
}

static void reap_commands(struct stop *stop) {
    int status = 0;
    for (pid_t child = 0; (child = waitpid(-1, &status, WNOHANG)) > 0;) {
        if (child == stop->first_command) {
            stop->first_command = 0;
        }
        if (child == stop->unit_command) {
            stop->unit_command = 0;
            stop->unit_has_stopped =
                WIFEXITED(status) && (WEXITSTATUS(status) == 0 || WEXITSTATUS(status) == STATUS_UNIT_NOT_LOADED);
            stop->next_last_attempt = 0;
        }
        if (child == stop->last_command) {
            stop->last_command = 0;
            stop->last_command_has_succeeded = stop->last_command_is_final && status == 0;
        }
    }
}

static struct stop begin_stop(const struct service_request *service) {
    (void)gate_shut(service->gate); /* `continue_stop` repeats it. */
    return (struct stop){
        .service = service,
        .first_command = start_command(&service->first_stop),
        .begun = clock_now(),
        .last_populated = clock_now(),
    };
}

static bool all_are_empty(const struct texts *cgroups) {
    for (size_t i = 0; i < cgroups->count; i++) {
        if (!cgroup_is_empty(cgroups->items[i])) {
            return false;
        }
    }
    return true;
}

static void kill_cgroups(struct stop *stop, ticks now) {
    const struct texts *cgroups = &stop->service->cgroups;
    for (size_t i = 0; i < cgroups->count; i++) {
        if (!stop->has_killed && i < MAX_NAMED_CGROUPS && !cgroup_is_empty(cgroups->items[i])) {
            stop->killed_cgroups |= UINT64_C(1) << i;
        }
        cgroup_kill(cgroups->items[i]);
    }
    if (!stop->has_killed) {
        stop->killed_after = stop->unit_has_stopped ? -1 : now - stop->begun;
    }
    stop->has_killed = true;
}

/* Call it after the stop, because a write to the log can block. */
static void report_kills(const struct stop *stop, bool has_coordctl) {
    const struct texts *cgroups = &stop->service->cgroups;
    for (size_t i = 0; i < cgroups->count && i < MAX_NAMED_CGROUPS; i++) {
        if ((stop->killed_cgroups >> i & 1) == 0) {
            continue;
        }
        if (!has_coordctl) {
            dprintf(STDERR_FILENO, "primary-guard: Killed: the processes in %s.\n", cgroups->items[i]);
        } else if (stop->killed_after < 0) {
            report("killed leftovers %s", cgroups->items[i]);
        } else {
            report("killed %lld %s", (long long)stop->killed_after, cgroups->items[i]);
        }
    }
}

/* Removes what outlives the processes, such as an address. Call it while there is none. Returns whether that is done. */
static bool continue_last_command(struct stop *stop, ticks now) {
    bool is_done = stop->service->last_stop.count == 0 || stop->last_command_has_succeeded;
    if (!is_done && stop->last_command == 0 && now >= stop->next_last_attempt) {
        stop->last_command = start_command(&stop->service->last_stop);
        stop->last_command_is_final = stop->unit_has_stopped;
        stop->next_last_attempt = now + RETRY_PAUSE;
    }
    return is_done;
}

/* Returns how long the stop of the units waits for the first command. For a container, that asks its engine, which alone knows
 * its stop signal, and has all the time. If it asks systemd, it stops only a part, so it leaves half of the time to the rest. */
static ticks end_of_first_command(const struct stop *stop, const struct orders *orders) {
    ticks kill_at = orders->deadlines.kill_at;
    bool asks_systemd = strcmp(stop->service->first_stop.items[0], stop->service->unit_stop.items[0]) == 0;
    ticks half_time = stop->begun + (kill_at - stop->begun) / 2;
    if (orders->first_stop_until > half_time) {
        half_time = earlier(orders->first_stop_until, kill_at);
    }
    return earlier(asks_systemd ? half_time : kill_at, stop->last_populated + ENGINE_PATIENCE);
}

/* Takes the steps that are due. Returns whether the end is proven: the gate is shut, then systemd has stopped the units,
 * then the cgroups are empty, and then the last command has succeeded. */
static bool continue_stop(struct stop *stop, const struct orders *orders) {
    const struct service_request *service = stop->service;
    reap_commands(stop);
    ticks now = clock_now();
    bool is_empty = all_are_empty(&service->cgroups);
    if (!is_empty) {
        stop->last_populated = now;
    }
    /* What a unit leaves behind, as with KillMode=process, receives no further request to stop. */
    bool grace_has_ended = now >= orders->deadlines.kill_at || stop->unit_has_stopped;
    if (!is_empty && grace_has_ended) {
        kill_cgroups(stop, now);
    }
    bool awaits_first = stop->first_command != 0 && now < end_of_first_command(stop, orders);
    bool may_ask_systemd = !stop->unit_has_stopped && stop->unit_command == 0 && now >= stop->next_attempt;
    if (may_ask_systemd && !awaits_first && gate_shut(service->gate)) {
        stop->unit_command = start_command(&service->unit_stop);
        stop->next_attempt = now + RETRY_PAUSE;
    }
    return is_empty && grace_has_ended && continue_last_command(stop, now) && stop->unit_has_stopped;
}

/* A command that ended late would stop the service of the next lease. */
static void end_commands(const struct stop *stop) {
    if (stop->first_command != 0) {
        kill(stop->first_command, SIGKILL);
    }
    if (stop->unit_command != 0) {
        kill(stop->unit_command, SIGKILL);
    }
    if (stop->last_command != 0) {
        kill(stop->last_command, SIGKILL);
    }
}

/* If this guard misses the time to stop, the backstop still has half of the time until the kill. */
static bool publish_deadlines(const struct service_request *service, struct deadlines deadlines) {
    watchdog_arm(service, deadlines.stop_at + (deadlines.kill_at - deadlines.stop_at) / 2);
    return gate_record_kill_time(service->gate, deadlines.kill_at);
}

static void await_time_to_stop(const struct service_request *service, struct orders *orders) {
    struct deadlines published = orders->deadlines;
    while (clock_now() < orders->deadlines.stop_at) {
        if (orders->deadlines.kill_at != published.kill_at || orders->deadlines.stop_at != published.stop_at) {
            published = orders->deadlines;
            (void)publish_deadlines(service, orders->deadlines);
        }
        orders_await(orders, orders->deadlines.stop_at);
        orders_update(orders);
    }
}

static ticks publish_kill_time(const struct service_request *service, ticks kill_at) {
    (void)gate_record_kill_time(service->gate, kill_at);
    watchdog_extend_stop(service, kill_at + PROOF_PATIENCE);
    return kill_at;
}

/* Returns whether it had to kill. Each renewal may put the kill off. */
static bool stop_until_proven(const struct service_request *service, struct orders *orders) {
    orders->is_stopping = true;
    ticks published = publish_kill_time(service, orders->deadlines.kill_at);
    struct stop stop = begin_stop(service);
    ticks next_sign_of_life = 0;
    for (ticks now = clock_now(); !continue_stop(&stop, orders); now = clock_now()) {
        if (orders->deadlines.kill_at != published) {
            published = publish_kill_time(service, orders->deadlines.kill_at);
            next_sign_of_life = now;
        }
        if (now >= next_sign_of_life) { /* Only a guard that has begun to kill may put the watchdog off beyond that time. */
            bool is_killing = now >= orders->deadlines.kill_at;
            next_sign_of_life = is_killing ? now + RETRY_PAUSE : earlier(now + RETRY_PAUSE, orders->deadlines.kill_at);
            watchdog_arm(service, is_killing ? next_sign_of_life + RETRY_PAUSE : orders->deadlines.kill_at + KILL_TOLERANCE);
        }
        orders_await(orders, now + LOOK_PAUSE);
        orders_update(orders);
    }
    end_commands(&stop);
    report_kills(&stop, orders->is_connected);
    return stop.has_killed;
}

struct outcome guard_service(const struct request *request) {
    const struct service_request *service = &request->service;
    struct orders orders = orders_of(request);
    report("guard %d", (int)getpid());
    orders_update(&orders); /* If the guard has started slowly, later deadlines are waiting. */
    struct outcome outcome = {.status = STATUS_NOT_STARTED, .stopped = "nothing"};
    if (clock_now() >= orders.deadlines.stop_at) {
        return outcome;
    }
    bool is_open = publish_deadlines(service, orders.deadlines) && gate_open(service->gate, &request->variables);
    int error = errno;
    report("started %d", (int)getpid());
    if (is_open) {
        await_time_to_stop(service, &orders);
        outcome = (struct outcome){.status = stop_until_proven(service, &orders) ? 128 + SIGKILL : 0, .stopped = "program"};
    } else {
        report("failed can't open the gate in %.300s: %s", service->gate, strerror(error));
    }
    gate_forget_kill_time(service->gate);
    watchdog_clear(service);
    return outcome;
}

bool stop_unguarded_service(const struct request *request) {
    const struct service_request *service = &request->service;
    ticks grace = earlier(request->stop_time, LONGEST_BACKSTOP_GRACE);
    ticks kill_at = earlier(gate_kill_time(service->gate), clock_now() + grace);
    ticks last_look = (kill_at > clock_now() ? kill_at : clock_now()) + PROOF_PATIENCE;
    struct orders none = {.deadlines = {.kill_at = kill_at}, .is_connected = false};
    struct stop stop = begin_stop(service);
    watchdog_arm(service, last_look + PROOF_PATIENCE); /* Replaces the time that a killed guard has set. */
    bool is_proven = false;
    while (!(is_proven = continue_stop(&stop, &none)) && clock_now() < last_look) {
        orders_await(&none, clock_now() + LOOK_PAUSE);
    }
    end_commands(&stop);
    if (is_proven) {
        gate_forget_kill_time(service->gate);
    }
    watchdog_clear(service);
    report_kills(&stop, false);
    return is_proven;
}
