#include "daemons.h"

#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* No starter of a daemon waits longer for it. This is the default of pg_ctl. */
enum { LONGEST_WAIT_FOR_DAEMON = 60 * TICKS_PER_SECOND };

/* A shell reports a child that a signal has ended with 128 plus its number. */
enum { FIRST_SIGNAL_STATUS = 128 + 1, LAST_SIGNAL_STATUS = 128 + 64 };

enum { PROC_PATH_BYTES = 48 };

static const char *const WAITING_COMMANDS[] = {"su", "runuser", "sudo", "setsid", NULL};

/* A child of these leads a session only if it was started with setsid, or has called that itself. */
static const char *const SHELLS_AND_WRAPPERS[] = {
    "sh", "dash", "bash", "ash", "ksh", "mksh", "zsh", "busybox", "flock", "timeout", "time", NULL,
};

static struct session *find_session(struct family *family, pid_t id) {
    for (size_t i = 0; i < family->session_count; i++) {
        if (family->sessions[i].id == id) {
            return &family->sessions[i];
        }
    }
    return NULL;
}

static enum session_kind kind_of(struct family *family, pid_t session) {
    const struct session *known = find_session(family, session);
    return known != NULL ? known->kind : SESSION_UNKNOWN;
}

static void set_kind(struct family *family, const struct process_table *table, pid_t id, enum session_kind kind) {
    struct session *session = find_session(family, id);
    if (session == NULL && family->session_count < MAX_SESSIONS) {
        session = &family->sessions[family->session_count++];
        session->leader_started = 0;
    }
    if (session != NULL) {
        const struct process *leader = table_find(table, id);
        session->id = id;
        session->kind = kind;
        session->leader_started = leader != NULL ? leader->started : session->leader_started;
    }
}

static bool was_let_go(struct family *family, const struct process *orphan) {
    for (size_t i = 0; i < family->daemon_count; i++) {
        if (family->daemons[i].id == orphan->id && family->daemons[i].started == orphan->started) {
            return true;
        }
    }
    return kind_of(family, orphan->session) == SESSION_DAEMON;
}

/* ---- Signs in /proc ---- */

static const char *proc_path(char path[PROC_PATH_BYTES], const struct process *process, const char *file) {
    (void)snprintf(path, PROC_PATH_BYTES, "/proc/%d/%s", (int)process->id, file);
    return path;
}

/* Unlike stat, readlink doesn't hang if the target is on a dead file server. */
static bool read_link(const struct process *process, const char *file, char target[PATH_MAX]) {
    char path[PROC_PATH_BYTES];
    ssize_t length = readlink(proc_path(path, process, file), target, PATH_MAX - 1);
    target[length > 0 ? length : 0] = '\0';
    return length > 0;
}

static bool is_one_of(const char *name, const char *const *names) {
    while (*names != NULL && strcmp(name, *names) != 0) {
        names++;
    }
    return *names != NULL;
}

/* A shell lets a command ignore INT and QUIT if it starts that with &. */
static bool was_started_with_ampersand(const struct process *process) {
    uint64_t both = 1U << (SIGINT - 1) | 1U << (SIGQUIT - 1);
    return (process->ignored_signals & both) == both;
}

static bool is_shell_or_wrapper(const struct process *process) {
    char program[PATH_MAX]; /* For a script, this is the interpreter, whereas the name is that of the script. */
    const char *slash = read_link(process, "exe", program) ? strrchr(program, '/') : NULL;
    return is_one_of(slash != NULL ? slash + 1 : process->name, SHELLS_AND_WRAPPERS);
}

/* `setsid -f` never sleeps: it exits at once. `setsid -w` forks only if it leads its process group. Otherwise it becomes
 * the command, and the shell waits in its place. */
static bool waits_for_child(const struct process *parent) {
    return parent->state == 'S' && (is_one_of(parent->name, WAITING_COMMANDS) || is_shell_or_wrapper(parent));
}

static bool runs_as_root(const struct process *process) {
    char path[PROC_PATH_BYTES];
    struct stat owner;
    return stat(proc_path(path, process, ""), &owner) == 0 && owner.st_uid == 0;
}

/* su, runuser and sudo set LOGNAME. A daemon that changes its user by itself has inherited root's, or none. */
static bool has_login_of_root(const struct process *process) {
    char path[PROC_PATH_BYTES];
    FILE *variables = fopen(proc_path(path, process, "environ"), "re");
    if (variables == NULL) {
        return false;
    }
    bool is_root = true;
    char *variable = NULL;
    size_t room = 0;
    while (is_root && getdelim(&variable, &room, '\0', variables) > 0) {
        is_root = strncmp(variable, "LOGNAME=", strlen("LOGNAME=")) != 0 || strcmp(variable, "LOGNAME=root") == 0;
    }
    free(variable);
    (void)fclose(variables);
    return is_root;
}

/* `su app -c 'work &'` leaves a process of another user in a session without a leader, and so does a daemon that forks
 * twice and changes its user. The daemon must show every sign, and a sign that can't be read is missing. */
static bool may_be_left_by_su(const struct process *orphan, ticks now) {
    char directory[PATH_MAX];
    return !runs_as_root(orphan) &&
           (process_is_starting(orphan, now) || was_started_with_ampersand(orphan) ||
            !read_link(orphan, "cwd", directory) || strcmp(directory, "/") != 0 || !has_login_of_root(orphan));
}

/* ---- The rule ---- */

/* Decides about a child of the guard. Its descendants share its role. Returns why it is work, or NULL for a daemon. */
static const char *why_work(struct family *family, const struct process *orphan, ticks now) {
    if (family->declaration == DECLARED_STOP || orphan->id == family->first_process) {
        return "it belongs to the program";
    }
    if (was_let_go(family, orphan)) {
        return NULL;
    }
    if (orphan->started <= family->parents_killed_at) {
        return "a signal may have killed its parent";
    }
    if (family->declaration == DECLARED_KEEP) {
        return NULL;
    }
    enum session_kind kind = kind_of(family, orphan->session);
    if (kind == SESSION_WORK) {
        return "its parent has waited for it, or has run beside it for a minute";
    }
    if (kind == SESSION_ATTACHED && family->has_failed) {
        return "it has run beside its parent, and the command has then failed or was stopped";
    }
    bool is_left_by_su = orphan->id != orphan->session && family->can_use_su && may_be_left_by_su(orphan, now);
    return is_left_by_su ? "su may have left it in the background" : NULL;
}

static void let_go(struct family *family, const struct process_table *table, const struct process *daemon) {
    if (was_let_go(family, daemon)) {
        return;
    }
    if (family->declaration == UNDECLARED) {
        set_kind(family, table, daemon->session, SESSION_DAEMON);
    } else if (family->daemon_count < MAX_DAEMONS) { /* Its session may have work too. */
        family->daemons[family->daemon_count++] = (struct known_daemon){daemon->id, daemon->started};
    }
    family->on_daemon(daemon);
}

/* Returns ROLE_NONE for a stranger, and while the process on which the role depends has none. */
static enum role role_of(struct family *family, const struct process_table *table, struct process *process, ticks now) {
    if (process->parent != family->guard) {
        const struct process *parent = table_find(table, process->parent);
        return parent != NULL ? parent->role : ROLE_NONE;
    }
    const struct process *leader = table_find(table, process->session);
    bool follows_leader = family->declaration == UNDECLARED && process->id != family->first_process && leader != NULL &&
                          leader != process;
    if (follows_leader) {
        return leader->role;
    }
    process->why_work = why_work(family, process, now);
    if (process->why_work != NULL) {
        return ROLE_WORK;
    }
    let_go(family, table, process);
    return ROLE_DAEMON;
}

/* Returns whether any process has got its role. */
static bool assign_further_roles(struct family *family, struct process_table *table, ticks now) {
    bool has_progressed = false;
    for (size_t i = 0; i < table->count; i++) {
        struct process *process = &table->items[i];
        if (process->is_alive && process->role == ROLE_NONE) {
            process->role = role_of(family, table, process, now);
            has_progressed = has_progressed || process->role != ROLE_NONE;
        }
    }
    return has_progressed;
}

/* A child of the guard has no role yet if the leader of its session lost its parent while the table was read. */
static bool count_undecided_children_as_work(const struct family *family, struct process_table *table) {
    bool has_found = false;
    for (size_t i = 0; i < table->count; i++) {
        struct process *process = &table->items[i];
        if (process->is_alive && process->role == ROLE_NONE && process->parent == family->guard) {
            process->role = ROLE_WORK;
            has_found = true;
        }
    }
    return has_found;
}

/* Remembers a session that work has started, for the time when its leader has lost its parent. */
static void note_attached_session(struct family *family, const struct process_table *table,
                                  const struct process *leader, ticks now) {
    const struct process *parent = table_find(table, leader->parent);
    if (parent == NULL || parent->id == family->guard || kind_of(family, leader->id) == SESSION_WORK) {
        return;
    }
    if (was_started_with_ampersand(leader) && is_shell_or_wrapper(parent)) {
        return; /* `setsid server &` has detached on purpose, although its shell still lives. */
    }
    bool is_work = now - leader->started > LONGEST_WAIT_FOR_DAEMON || waits_for_child(parent);
    set_kind(family, table, leader->id, is_work ? SESSION_WORK : SESSION_ATTACHED);
}

/* The kernel gives the id of a session to a new process only after the session has ended. */
static bool has_ended(const struct session *session, const struct process_table *table) {
    const struct process *leader = table_find(table, session->id);
    if (leader != NULL) {
        return session->leader_started != 0 && session->leader_started != leader->started;
    }
    for (size_t i = 0; i < table->count; i++) {
        if (table->items[i].session == session->id) {
            return false;
        }
    }
    return true;
}

/* The program's own session is always the first. It is never forgotten: work that forks and exits all the time can be
 * missing in a table. */
static void forget_ended(struct family *family, const struct process_table *table) {
    for (size_t i = family->session_count; i-- > 1;) {
        if (has_ended(&family->sessions[i], table)) {
            family->sessions[i] = family->sessions[--family->session_count];
        }
    }
    for (size_t i = family->daemon_count; i-- > 0;) {
        if (table_find(table, family->daemons[i].id) == NULL) {
            family->daemons[i] = family->daemons[--family->daemon_count];
        }
    }
}

size_t family_assign_roles(struct family *family, struct process_table *table, ticks now) {
    forget_ended(family, table);
    while (assign_further_roles(family, table, now) || count_undecided_children_as_work(family, table)) {
        /* A child may come before its parent in the table. Each pass gives at least one process its role. */
    }
    size_t work = 0;
    for (size_t i = 0; i < table->count; i++) {
        const struct process *process = &table->items[i];
        if (process->role == ROLE_WORK) {
            work++;
        }
        if (process->role == ROLE_WORK && process->id == process->session) {
            note_attached_session(family, table, process, now);
        }
    }
    return work;
}

void family_begin(struct family *family, pid_t first_process) {
    family->first_process = first_process;
    family->sessions[0] = (struct session){.id = first_process, .kind = SESSION_WORK};
    family->session_count = 1;
}

void family_note_exit(struct family *family, int status, ticks now) {
    family->has_failed = status != 0;
    /* With pipefail, any pipe into `head` can give the status of SIGPIPE. */
    bool was_killed = status >= FIRST_SIGNAL_STATUS && status <= LAST_SIGNAL_STATUS && status != 128 + SIGPIPE;
    if (family->declaration == UNDECLARED && was_killed) {
        family->parents_killed_at = now;
    }
}
