#include "clock.h"

#include <signal.h>
#include <stdlib.h>
#include <time.h>

#include "processes.h"

enum { NANOS_PER_TICK = 10000000 };

static timer_t alarm_timer;

ticks clock_now(void) {
    struct timespec now;
    if (clock_gettime(CLOCK_BOOTTIME, &now) != 0) {
        abort(); /* The outer process kills the program. */
    }
    return (ticks)now.tv_sec * TICKS_PER_SECOND + now.tv_nsec / NANOS_PER_TICK;
}

ticks earlier(ticks one, ticks other) {
    return one < other ? one : other;
}

bool clock_offset_of_uptime(ticks *offset) {
    ticks before = clock_now();
    char text[64];
    if (!read_small_file("/proc/uptime", text, sizeof text)) {
        return false;
    }
    char *point = NULL;
    ticks seconds = strtoll(text, &point, 10);
    if (*point != '.') {
        return false;
    }
    *offset = before - (seconds * TICKS_PER_SECOND + strtoll(point + 1, NULL, 10));
    return true;
}

bool alarm_create(void) {
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGCONT};
    return timer_create(CLOCK_BOOTTIME, &event, &alarm_timer) == 0;
}

void alarm_ring_at(ticks time) {
    ticks positive = time > 0 ? time : 1; /* Zero would turn the alarm off. */
    struct itimerspec when = {
        .it_value = {.tv_sec = positive / TICKS_PER_SECOND, .tv_nsec = positive % TICKS_PER_SECOND * NANOS_PER_TICK},
        .it_interval = {.tv_sec = 1},
    };
    if (timer_settime(alarm_timer, TIMER_ABSTIME, &when, NULL) != 0) {
        abort();
    }
}
