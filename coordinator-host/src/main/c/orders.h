/* What coordctl orders after its request, and the wait for the next order, child or deadline. */
#ifndef GUARD_ORDERS_H
#define GUARD_ORDERS_H

#include <stdbool.h>
#include <sys/types.h>

#include "request.h"

struct orders {
    struct deadlines deadlines;
    /* The signal for the stop at `deadlines.stop_at`. */
    int stop_signal;
    /* How long the stop may take after coordctl has died. */
    ticks stop_time;
    /* The stop of a service may wait for its first command until then, although that is late in the current lease. */
    ticks first_stop_until;
    bool is_connected;
    /* The caller sets this when the stop has begun. No renewal can end it. */
    bool is_stopping;
    /* Receives the signals that coordctl passes on to one member of the program's group, or with 0 to all; may be NULL. */
    void (*on_signal)(int number, pid_t member);
    /* Receives the signals that any process sends to the guard itself, if coordctl handles them; may be NULL. */
    void (*on_signal_for_guard)(int number, pid_t sender);
};

/* Creates the alarm, and the descriptor on which the guard waits for it and for its children. */
bool orders_prepare(void);

struct orders orders_of(const struct request *request);

/* Reads all commands that have arrived. It never blocks. */
void orders_update(struct orders *orders);

/* Reads the signals that have arrived. It never blocks. */
void orders_read_signals(const struct orders *orders);

/* Waits until a command or a signal arrives or a child exits, and at most until that time. */
void orders_await(const struct orders *orders, ticks latest);

#endif
