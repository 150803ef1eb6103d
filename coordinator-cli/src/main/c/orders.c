#include "orders.h"

#include <poll.h>
#include <sys/signalfd.h>
#include <unistd.h>

enum {
    /* The guard wakes this often, in case it was stopped and a command waits. */
    LONGEST_SLEEP = TICKS_PER_SECOND,
    MAX_COMMANDS_AT_ONCE = 10000,
};

static int signal_events;

bool orders_prepare(void) {
    sigset_t waking;
    sigemptyset(&waking);
    sigaddset(&waking, SIGCHLD);
    sigaddset(&waking, SIGCONT);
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
    if (command_is(command, "signal") && parse_signal(command->value, &number)) {
        if (orders->on_signal != NULL) {
            orders->on_signal(number);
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
            ticks kill_at = earlier(orders->deadlines.kill_at, clock_now() + orders->stop_time);
            orders->deadlines = (struct deadlines){.stop_at = 0, .kill_at = kill_at};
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
    struct signalfd_siginfo received[4];
    ssize_t only_the_waking_counts = read(signal_events, received, sizeof received);
    (void)only_the_waking_counts;
}
