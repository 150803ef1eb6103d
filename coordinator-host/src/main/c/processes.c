#include "processes.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The fields of /proc/PID/stat, numbered as in proc(5). */
enum {
    FIELD_PARENT = 4,
    FIELD_GROUP = 5,
    FIELD_SESSION = 6,
    FIELD_THREADS = 20,
    FIELD_STARTED = 22,
    FIELD_IGNORED = 33,
};

enum { STAT_BYTES = 1024, SHORTEST_START = TICKS_PER_SECOND / 10, LONGEST_START = TICKS_PER_SECOND };

enum { MAX_GENERATIONS = 100 };

bool read_small_file(const char *path, char *text, size_t room) {
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return false;
    }
    ssize_t count = read(file, text, room - 1);
    int error = errno;
    close(file);
    errno = error;
    text[count > 0 ? count : 0] = '\0';
    return count >= 0;
}

bool process_parse(const char *stat, struct process *process) {
    const char *before_name = strchr(stat, '(');
    const char *after_name = strrchr(stat, ')'); /* The name may contain anything. */
    if (before_name == NULL || after_name == NULL || after_name < before_name || strlen(after_name) < 3) {
        return false;
    }
    uint64_t fields[FIELD_IGNORED + 1];
    const char *next = after_name + 3;
    for (int field = FIELD_PARENT; field <= FIELD_IGNORED; field++) {
        char *end = NULL;
        fields[field] = strtoull(next, &end, 10);
        if (end == next) {
            return false;
        }
        next = end;
    }
    char state = after_name[2];
    *process = (struct process){
        .id = (pid_t)strtol(stat, NULL, 10),
        .parent = (pid_t)fields[FIELD_PARENT],
        .group = (pid_t)fields[FIELD_GROUP],
        .session = (pid_t)fields[FIELD_SESSION],
        .started = (ticks)fields[FIELD_STARTED],
        .ignored_signals = fields[FIELD_IGNORED],
        .state = state,
        .is_alive = fields[FIELD_THREADS] > 1 || (state != 'Z' && state != 'X'),
    };
    size_t length = (size_t)(after_name - before_name - 1);
    memcpy(process->name, before_name + 1, length < NAME_BYTES ? length : NAME_BYTES - 1);
    return true;
}

bool process_is_starting(const struct process *process, ticks now) {
    bool is_busy = process->state == 'R' || process->state == 'D';
    return now - process->started < (is_busy ? LONGEST_START : SHORTEST_START);
}

bool process_descends_from(pid_t id, pid_t ancestor) {
    for (int generation = 0; generation < MAX_GENERATIONS; generation++) {
        char path[32];
        char stat[STAT_BYTES];
        struct process process;
        (void)snprintf(path, sizeof path, "/proc/%d/stat", (int)id);
        if (!read_small_file(path, stat, sizeof stat) || !process_parse(stat, &process)) {
            return false;
        }
        if (process.parent == ancestor) {
            return true;
        }
        id = process.parent;
    }
    return false;
}

static bool make_room(struct process_table *table) {
    if (table->count < table->room) {
        return true;
    }
    size_t room = 2 * table->room + 256;
    struct process *items = realloc(table->items, room * sizeof *items);
    if (items == NULL) {
        return false;
    }
    table->items = items;
    table->room = room;
    return true;
}

/* Fails only for a lack of resources. The process may have ended, or be hidden. */
static bool add_process(struct process_table *table, const char *id) {
    char path[32];
    char stat[STAT_BYTES];
    (void)snprintf(path, sizeof path, "/proc/%.10s/stat", id);
    if (!make_room(table)) {
        return false;
    }
    if (!read_small_file(path, stat, sizeof stat)) {
        return errno != ENOMEM && errno != EMFILE && errno != ENFILE;
    }
    if (process_parse(stat, &table->items[table->count])) {
        table->count++;
    }
    return true;
}

static int compare_ids(const void *one, const void *other) {
    return ((const struct process *)one)->id - ((const struct process *)other)->id;
}

bool table_read(struct process_table *table) {
    table->count = 0;
    DIR *proc = opendir("/proc");
    if (proc == NULL) {
        return false;
    }
    bool is_complete = true;
    for (const struct dirent *entry = readdir(proc); entry != NULL; entry = readdir(proc)) {
        if (entry->d_name[0] >= '1' && entry->d_name[0] <= '9' && !add_process(table, entry->d_name)) {
            is_complete = false;
        }
    }
    closedir(proc);
    if (table->count == 0) {
        return false;
    }
    qsort(table->items, table->count, sizeof *table->items, compare_ids);
    return is_complete;
}

const struct process *table_find(const struct process_table *table, pid_t id) {
    struct process key = {.id = id};
    const struct process *found =
        table->count == 0 ? NULL : bsearch(&key, table->items, table->count, sizeof key, compare_ids);
    return found != NULL && found->is_alive ? found : NULL;
}

/* Returns the first work in the group, or NULL if the group also has a daemon or the guard itself. */
static const struct process *first_of_pure_group(const struct process_table *table, pid_t group) {
    const struct process *first = NULL;
    for (size_t i = 0; i < table->count; i++) {
        const struct process *member = &table->items[i];
        if (member->group == group && member->role == ROLE_DAEMON) {
            return NULL;
        }
        if (member->group == group && member->role == ROLE_WORK && first == NULL) {
            first = member;
        }
    }
    return group <= 1 || group == getpgrp() ? NULL : first;
}

/* A signal to a whole group also reaches the children that were forked since the table was read. */
void table_signal_work(const struct process_table *table, int signal_number) {
    for (size_t i = 0; i < table->count; i++) {
        const struct process *process = &table->items[i];
        if (process->role != ROLE_WORK) {
            continue;
        }
        const struct process *first = first_of_pure_group(table, process->group);
        if (first == NULL) {
            kill(process->id, signal_number);
        } else if (first == process) {
            kill(-process->group, signal_number);
        }
    }
}
