/* The timers that systemd keeps for the unit of coordctl. All functions do nothing if the request names no socket. */
#ifndef GUARD_WATCHDOG_H
#define GUARD_WATCHDOG_H

#include "request.h"

/* At that time, systemd kills coordctl and this guard, and runs the backstop. */
void watchdog_arm(const struct service_request *service, ticks time);

void watchdog_clear(const struct service_request *service);

/* If the unit of coordctl is stopping, systemd waits for it at least until that time. */
void watchdog_extend_stop(const struct service_request *service, ticks time);

#endif
