/* The gate of a service: a file without which systemd refuses to start it. Its folder also has the time of the kill. */
#ifndef GUARD_GATE_H
#define GUARD_GATE_H

#include <stdbool.h>

#include "request.h"

/* Writes the variables into the file. It appears complete, or not at all. A copy stays when the gate shuts. */
bool gate_open(const char *folder, const struct texts *variables);

/* Returns whether the file is gone. */
bool gate_shut(const char *folder);

/* Keeps the time for the backstop. After a failure, that finds an earlier time. */
bool gate_record_kill_time(const char *folder, ticks kill_at);

/* Returns NEVER if no time is recorded, and 0 if it can't be read. */
ticks gate_kill_time(const char *folder);

void gate_forget_kill_time(const char *folder);

#endif
