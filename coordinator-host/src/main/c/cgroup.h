/* The cgroup of a service. Its name is fixed, but it exists only while systemd needs it. */
#ifndef GUARD_CGROUP_H
#define GUARD_CGROUP_H

#include <stdbool.h>

/* Whether the path names the cgroup of one service, or of a slice that coordctl has created. A wrong path could name the
 * whole machine. */
bool cgroup_is_of_one_service(const char *path);

/* True only if the kernel shows that the cgroup is gone, or that no process is in it or below it. */
bool cgroup_is_empty(const char *path);

/* Kills all its processes at once, also those that are forking. */
void cgroup_kill(const char *path);

#endif
