#include "cgroup.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

bool cgroup_is_of_one_service(const char *path) {
    const char *name = strrchr(path, '/');
    if (path[0] != '/' || name == NULL) {
        return false;
    }
    return fnmatch("/?*.service", name, 0) == 0 || fnmatch("/coordinator-?*.slice", name, 0) == 0;
}

/* The request limits the length of the path. */
static int open_file(const char *path, const char *name, int mode) {
    char file[PATH_MAX];
    (void)snprintf(file, sizeof file, "%s/%s", path, name);
    return open(file, mode | O_CLOEXEC);
}

bool cgroup_is_empty(const char *path) {
    int file = open_file(path, "cgroup.events", O_RDONLY);
    if (file < 0) {
        return access(path, F_OK) != 0 && errno == ENOENT;
    }
    char events[256] = "";
    bool is_read = read(file, events, sizeof events - 1) > 0;
    close(file);
    return is_read && strstr(events, "populated 0\n") != NULL;
}

void cgroup_kill(const char *path) {
    int file = open_file(path, "cgroup.kill", O_WRONLY);
    if (file >= 0) {
        ssize_t the_caller_repeats_it = write(file, "1", 1);
        (void)the_caller_repeats_it;
        close(file);
    }
}
