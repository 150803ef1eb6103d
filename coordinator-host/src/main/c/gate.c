#include "gate.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

static const char LEASE[] = "lease";
static const char NEXT_LEASE[] = ".lease";
static const char VARIABLES[] = ".variables";
static const char KILL_TIME[] = ".kill-time";

/* A container reads the lease as any user. */
enum { READABLE_BY_ALL = 0644 };

struct path {
    char text[PATH_MAX];
};

/* The request limits the length of the folder. */
static struct path path_of(const char *folder, const char *name) {
    struct path path;
    (void)snprintf(path.text, sizeof path.text, "%s/%s", folder, name);
    return path;
}

static bool write_variables(const char *folder, const char *name, const struct texts *variables) {
    struct path next = path_of(folder, NEXT_LEASE);
    struct path target = path_of(folder, name);
    int file = open(next.text, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, READABLE_BY_ALL);
    if (file < 0) {
        return false;
    }
    bool is_written = fchmod(file, READABLE_BY_ALL) == 0;
    for (size_t i = 0; is_written && i < variables->count; i++) {
        is_written = dprintf(file, "%s\n", variables->items[i]) > 0;
    }
    return close(file) == 0 && is_written && rename(next.text, target.text) == 0;
}

bool gate_open(const char *folder, const struct texts *variables) {
    return write_variables(folder, VARIABLES, variables) && write_variables(folder, LEASE, variables);
}

bool gate_shut(const char *folder) {
    struct path lease = path_of(folder, LEASE);
    return unlink(lease.text) == 0 || errno == ENOENT;
}

bool gate_record_kill_time(const char *folder, ticks kill_at) {
    struct path path = path_of(folder, KILL_TIME);
    int file = open(path.text, O_WRONLY | O_CREAT | O_CLOEXEC, READABLE_BY_ALL);
    if (file < 0) {
        return false;
    }
    bool is_written = write(file, &kill_at, sizeof kill_at) == (ssize_t)sizeof kill_at;
    return close(file) == 0 && is_written;
}

ticks gate_kill_time(const char *folder) {
    struct path path = path_of(folder, KILL_TIME);
    int file = open(path.text, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return errno == ENOENT ? NEVER : 0;
    }
    ticks kill_at = 0;
    bool is_read = read(file, &kill_at, sizeof kill_at) == (ssize_t)sizeof kill_at;
    close(file);
    return is_read ? kill_at : 0;
}

void gate_forget_kill_time(const char *folder) {
    struct path path = path_of(folder, KILL_TIME);
    unlink(path.text);
}
