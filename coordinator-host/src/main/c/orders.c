#include "orders.h"

#include <limits.h>
#include <poll.h>
#include <sys/signalfd.h>
#include <unistd.h>

enum {
    /* The guard wakes this often, in case it was stopped and a command waits. */
    LONGEST_SLEEP = TICKS_PER_SECOND,
    MAX_COMMANDS_AT_ONCE = 10000,
};

static const int SIGNALS_OF_COORDCTL[] = {SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGUSR1, SIGUSR2};

enum { SIGNALS_OF_COORDCTL_COUNT = sizeof SIGNALS_OF_COORDCTL / sizeof *SIGNALS_OF_COORDCTL };

static int signal_events;

bool orders_prepare(void) {
    sigset_t waking;
    sigemptyset(&waking);
    sigaddset(&waking, SIGCHLD);
    sigaddset(&waking, SIGCONT);
    for (size_t i = 0; i < SIGNALS_OF_COORDCTL_COUNT; i++) {
        sigaddset(&waking, SIGNALS_OF_COORDCTL[i]);
    }
    signal_events = signalfd(-1, &waking, SFD_CLOEXEC | SFD_NONBLOCK);
    return signal_events >= 0 && alarm_create();
}

struct orders orders_of(const struct request *request) {
    return (struct orders){
        .deadlines = request->deadlines,
        .stop_signal = request->stop_signal,
        .stop_time = request->stop_time,
        .is_connected = true,
    };
}

static bool obey(struct orders *orders, const struct command *command) {
    int number = 0;
    struct deadlines given;
    if (command_is(command, "until") && parse_deadlines(command->value, &given)) {
        if (!orders->is_stopping && orders->deadlines.stop_at != 0) {
            orders->deadlines = given;
        }
        return true;
    }
    if (command_is(command, "stop") && parse_stop(command->value, &number, &given.kill_at)) {
        orders->stop_signal = orders->is_stopping ? orders->stop_signal : number;
        orders->deadlines = (struct deadlines){.stop_at = 0, .kill_at = given.kill_at};
        return true;
    }
    if (command_is(command, "first-stop-until")) {
        return parse_time(command->value, &orders->first_stop_until);
    }
    int64_t signal_and_member[2] = {0, 0};
    if (command_is(command, "signal") && parse_numbers(command->value, INT_MAX, signal_and_member, 2) > 0 &&
        signal_and_member[0] > 0 && signal_and_member[0] < NSIG) {
        if (orders->on_signal != NULL) {
            orders->on_signal((int)signal_and_member[0], (pid_t)signal_and_member[1]);
        }
        return true;
    }
    return false;
}

void orders_update(struct orders *orders) {
    for (int count = 0; orders->is_connected && count < MAX_COMMANDS_AT_ONCE; count++) {
        struct command command;
        enum reading result = channel_read(&command);
        if (result == READ_NOTHING_YET) {
            return;
        }
        if (result == READ_END || !obey(orders, &command)) {
            orders->is_connected = false;
            orders->first_stop_until = 0;
            ticks kill_at = earlier(orders->deadlines.kill_at, clock_now() + orders->stop_time);
            orders->deadlines = (struct deadlines){.stop_at = 0, .kill_at = kill_at};
        }
    }
}

void orders_read_signals(const struct orders *orders) {
    struct signalfd_siginfo received[SIGNALS_OF_COORDCTL_COUNT + 2];
    ssize_t bytes = read(signal_events, received, sizeof received);
    for (ssize_t i = 0; i < bytes / (ssize_t)sizeof *received; i++) {
        int number = (int)received[i].ssi_signo;
        bool only_wakes = number == SIGCHLD || number == SIGCONT;
        if (!only_wakes && orders->on_signal_for_guard != NULL) {
            orders->on_signal_for_guard(number, (pid_t)received[i].ssi_pid);
        }
    }
}

void orders_await(const struct orders *orders, ticks latest) {
    alarm_ring_at(earlier(latest, clock_now() + LONGEST_SLEEP));
    struct pollfd events[] = {
        {.fd = signal_events, .events = POLLIN},
        {.fd = orders->is_connected ? COMMAND_PIPE : -1, .events = POLLIN},
    };
    poll(events, 2, 1000 * LONGEST_SLEEP / TICKS_PER_SECOND);
    orders_read_signals(orders);
}
