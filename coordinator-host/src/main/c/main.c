/* The guard: parent of one program of coordctl, or keeper of one service. README.md describes it. */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "announcement.h"
#include "channel.h"
#include "holder.h"
#include "program.h"
#include "request.h"
#include "service.h"
#include "supervision.h"

enum { STATUS_DONE = 0, STATUS_FAILED = 1, STATUS_INVALID_REQUEST = 2 };

static struct request request;

static int fail(const char *action) {
    dprintf(STDERR_FILENO, "primary-guard: can't %s: %s\n", action, strerror(errno));
    return STATUS_FAILED;
}

/* The guard's path may be that of a descriptor, or have "coordctl" in it. `pkill -f coordctl` must not match the guard. */
static void take_own_name(char *path) {
    static const char NAME[] = "primary-guard";
    size_t room = strlen(path);
    memset(path, '\0', room);
    memcpy(path, NAME, room < sizeof NAME ? room : sizeof NAME);
    prctl(PR_SET_NAME, NAME, 0L, 0L, 0L);
}

/* Signals for coordctl, for its terminal or for all processes of a service must not end the guard before the program. */
static void shield_from_signals(void) {
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, NULL);
    (void)signal(SIGCHLD, SIG_DFL); /* If it were ignored, the kernel would discard the exit statuses. */
    setsid();
}

/* Returns the open file, or -1. Both processes of the guard share the lock, and the program doesn't inherit it. */
static int take_lock(const char *path) {
    int file = open(path, O_RDWR | O_CLOEXEC);
    return file >= 0 && flock(file, LOCK_SH) == 0 ? file : -1;
}

/* The mark tells the next coordctl that the guard has seen the end of all work, and wasn't killed before. */
static int finish(struct outcome outcome, int lock) {
    if (lock >= 0 && request.mark_offset > 0) {
        ssize_t failure_only_delays_a_restart = pwrite(lock, " ", 1, request.mark_offset);
        (void)failure_only_delays_a_restart;
    }
    report("ended %d %s", outcome.status, outcome.stopped);
    return STATUS_DONE;
}

static int run_inner_process(pid_t coordctl, int lock) {
    return supervision_prepare() ? finish(supervise(&request, coordctl), lock) : fail("supervise a program");
}

static int run_outer_process(pid_t inner, int lock) {
    release_standard_input();
    return await_inner_process(inner) ? STATUS_DONE : finish(kill_inherited_program(), lock);
}

static int run_backstop(const char *request_file) {
    if (!channel_open_file(request_file)) {
        return fail("read the request of the backstop");
    }
    if (!request_read(&request) || request.service.gate == NULL) {
        return STATUS_INVALID_REQUEST;
    }
    return stop_unguarded_service(&request) ? STATUS_DONE : STATUS_FAILED;
}

/* With other arguments than those of `--backstop`, `--announce` and `--hold`, it only checks that it can work on this host. */
int main(int count, char **arguments) {
    if (count > 0) {
        take_own_name(arguments[0]);
    }
    if (count == 4 && strcmp(arguments[1], "--announce") == 0) {
        return announce_address(arguments[2], arguments[3]) ? STATUS_DONE : fail("announce the address");
    }
    if (count == 3 && strcmp(arguments[1], "--hold") == 0) {
        return hold_address(arguments[2]) ? STATUS_DONE : fail("hold the address");
    }
    shield_from_signals();
    if (!supervision_prepare()) {
        return fail("adopt processes or set a timer");
    }
    if (count > 1) {
        return count == 3 && strcmp(arguments[1], "--backstop") == 0 ? run_backstop(arguments[2]) : STATUS_DONE;
    }
    pid_t coordctl = getppid(); /* The request that follows proves that this is still the parent that started the guard. */
    if (!channel_open() || !request_read(&request)) {
        return STATUS_INVALID_REQUEST;
    }
    int lock = request.lock != NULL ? take_lock(request.lock) : -1;
    if (request.lock != NULL && lock < 0) {
        return fail("lock its file in the state directory");
    }
    if (request.service.gate != NULL) {
        return finish(guard_service(&request), lock);
    }
    pid_t inner = fork();
    if (inner < 0) {
        return fail("start a process");
    }
    return inner == 0 ? run_inner_process(coordctl, lock) : run_outer_process(inner, lock);
}
