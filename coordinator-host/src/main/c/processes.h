/* The processes of this PID namespace, as /proc shows them. */
#ifndef GUARD_PROCESSES_H
#define GUARD_PROCESSES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "clock.h"

/* Only descendants of the guard are work or daemons. */
enum role { ROLE_NONE, ROLE_WORK, ROLE_DAEMON };

enum { NAME_BYTES = 16 };

struct process {
    pid_t id;
    pid_t parent;
    pid_t group;
    pid_t session;
    /* An id may be used again, but not with the same start time. */
    ticks started;
    /* Bit N - 1 stands for the signal N. */
    uint64_t ignored_signals;
    char state;
    /* False for a zombie, unless only its main thread has exited. */
    bool is_alive;
    char name[NAME_BYTES];
    enum role role;
    /* For a child of the guard that is work: the reason, for people. Otherwise NULL. */
    const char *why_work;
};

/* Sorted by id. */
struct process_table {
    struct process *items;
    size_t count;
    size_t room;
};

/* Reads the beginning of a file as a text. */
bool read_small_file(const char *path, char *text, size_t room);

/* Parses the content of /proc/PID/stat. */
bool process_parse(const char *stat, struct process *process);

/* Whether the process is so new that it may still be on its way to another session, directory or program. */
bool process_is_starting(const struct process *process, ticks now);

/* Also true of a zombie, but not of a process that its parent has reaped. */
bool process_descends_from(pid_t id, pid_t ancestor);

/* Fails if the table may lack a process that /proc shows. No process has a role afterwards. */
bool table_read(struct process_table *table);

/* Returns NULL unless the process lives. */
const struct process *table_find(const struct process_table *table, pid_t id);

/* Sends the signal once to each process that is work. */
void table_signal_work(const struct process_table *table, int signal_number);

#endif
