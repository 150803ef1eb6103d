/* The guard of a systemd service or a container, which isn't its child. It owns the gate, and ends the cgroup in time. */
#ifndef GUARD_SERVICE_H
#define GUARD_SERVICE_H

#include <stdbool.h>

#include "request.h"
#include "supervision.h"

/* Opens the gate until the deadline. Returns only when it is proven that nothing of the service is left. */
struct outcome guard_service(const struct request *request);

/* The backstop: stops the service within the last recorded deadline. Returns whether its end is proven. */
bool stop_unguarded_service(const struct request *request);

#endif
