/* The decision which descendants of the guard are work, which ends with the lease, and which are daemons, which stay.
 * docs/reference/processes.md explains the rule to users. */
#ifndef GUARD_DAEMONS_H
#define GUARD_DAEMONS_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

#include "clock.h"
#include "processes.h"

enum declaration { UNDECLARED, DECLARED_STOP, DECLARED_KEEP };

enum session_kind {
    SESSION_UNKNOWN,
    /* Its leader was seen beside its parent. It may be a worker, or a daemon whose starter waits until it is ready. */
    SESSION_ATTACHED,
    SESSION_WORK,
    SESSION_DAEMON,
};

struct session {
    pid_t id;
    /* 0 if the leader had exited when the session was found. */
    ticks leader_started;
    enum session_kind kind;
};

struct known_daemon {
    pid_t id;
    ticks started;
};

/* Beyond these limits nothing is remembered, so a daemon may be stopped with the program. */
enum { MAX_SESSIONS = 4096, MAX_DAEMONS = 1024 };

/* What the guard knows about one program. */
struct family {
    pid_t guard;
    enum declaration declaration;
    /* 0 once it has exited. */
    pid_t first_process;
    bool can_use_su;
    /* Whether the first process has exited with an error, or the program is being stopped. */
    bool has_failed;
    /* A signal may have ended the parent of any process that had started by this time. */
    ticks parents_killed_at;
    /* Receives each daemon once. */
    void (*on_daemon)(const struct process *daemon);

    size_t session_count;
    size_t daemon_count;
    struct session sessions[MAX_SESSIONS];
    struct known_daemon daemons[MAX_DAEMONS];
};

/* Records the start of the first process, which creates the program's own session. */
void family_begin(struct family *family, pid_t first_process);

/* Records that the first process has exited without being asked to. */
void family_note_exit(struct family *family, int status, ticks now);

/* Gives each live descendant of the guard its role. Returns how many are work. */
size_t family_assign_roles(struct family *family, struct process_table *table, ticks now);

#endif
