/* The clock of the deadlines, and the alarm that wakes the guard for them. */
#ifndef GUARD_CLOCK_H
#define GUARD_CLOCK_H

#include <stdbool.h>
#include <stdint.h>

/* Hundredths of a second of CLOCK_BOOTTIME, which continues while the machine is suspended. The start times of processes
 * in /proc have the same unit and origin. */
typedef int64_t ticks;

enum { TICKS_PER_SECOND = 100 };

static const ticks NEVER = INT64_MAX;

ticks clock_now(void);

ticks earlier(ticks one, ticks other);

/* Sets `offset` to what must be added to a time of /proc/uptime. That file shows another clock in some containers. The
 * result errs towards earlier deadlines. */
bool clock_offset_of_uptime(ticks *offset);

/* The alarm rings with SIGCONT, so it also wakes a guard that has received SIGSTOP. */
bool alarm_create(void);

void alarm_ring_at(ticks time);

#endif
