#include "supervision.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "orders.h"
#include "program.h"

enum phase {
    /* The first process runs. */
    RUNNING,
    /* It has just exited. A daemon that it has forked may still be on its way into a session of its own. */
    SETTLING,
    /* Work that it has left behind continues. */
    BACKGROUND,
    /* All work has received the stop signal. */
    STOPPING,
    /* All work receives KILL, again and again. */
    KILLING,
};

/* A look reads all of /proc. So the pause between two looks grows with the age of the phase, within these limits. */
static const struct {
    ticks shortest;
    ticks longest;
} LOOK_PAUSES[] = {
    [RUNNING] = {50, 1000}, [SETTLING] = {1, 10}, [BACKGROUND] = {10, 1000}, [STOPPING] = {10, 100}, [KILLING] = {1, 100},
};

enum {
    LONGEST_SETTLING = TICKS_PER_SECOND,
    MAX_REPORTED_DAEMONS = 16,
    MAX_REPORTED_SESSIONS = 100,
    SESSIONS_BYTES = MAX_REPORTED_SESSIONS * 32,
    STATUS_NOT_STARTED = 126,
};

/* A guard has one program, so this is the state of the process. */
static enum phase phase;
static ticks phase_began;
static ticks next_look;
static struct orders orders;
static pid_t coordctl_process;
/* The program's own process group; 0 once it is known to be empty, because its id may then be used again. */
static pid_t first_group;
static bool has_reported_exit;
static struct outcome outcome = {.stopped = "nothing"};
static struct family family;
static struct process_table table;
static int reported_daemons;
/* From the request to stop until the kill; negative without a kill. */
static ticks killed_after = -1;

static void schedule_look(void) {
    ticks now = clock_now();
    ticks pause = earlier((now - phase_began) / 2, LOOK_PAUSES[phase].longest);
    next_look = now + (pause > LOOK_PAUSES[phase].shortest ? pause : LOOK_PAUSES[phase].shortest);
}

static void enter(enum phase next) {
    phase = next;
    orders.is_stopping = phase == STOPPING || phase == KILLING;
    phase_began = clock_now();
    schedule_look();
}

/* ---- Reports ---- */

static void report_daemon(const struct process *daemon) {
    if (reported_daemons < MAX_REPORTED_DAEMONS) {
        reported_daemons++;
        report("daemon %d %lld %s", (int)daemon->id, (long long)daemon->started, daemon->name);
    }
}

/* The user may have meant such a process to stay. */
static void report_detached_work(void) {
    int count = 0;
    for (size_t i = 0; family.declaration == UNDECLARED && i < table.count && count < MAX_REPORTED_DAEMONS; i++) {
        const struct process *process = &table.items[i];
        if (process->why_work != NULL && process->id != family.first_process &&
            process->session != family.sessions[0].id) {
            count++;
            report("detached %d (%s), because %s", (int)process->id, process->name, process->why_work);
        }
    }
}

/* Lets coordctl and its next incarnation find the work if both processes of the guard are killed. */
static void report_sessions(void) {
    static char reported[SESSIONS_BYTES];
    char text[SESSIONS_BYTES] = "";
    size_t length = 0;
    int count = 0;
    for (size_t i = 0; i < table.count && count < MAX_REPORTED_SESSIONS; i++) {
        const struct process *process = &table.items[i];
        if (process->role != ROLE_WORK || process->session == getsid(0)) {
            continue;
        }
        const struct process *leader = table_find(&table, process->session);
        char entry[32];
        (void)snprintf(entry, sizeof entry, " %d:", (int)process->session);
        if (strstr(text, entry) == NULL) {
            length += (size_t)snprintf(text + length, sizeof entry, " %d:%lld", (int)process->session,
                                       leader != NULL ? (long long)leader->started : 0);
            count++;
        }
    }
    if (strcmp(text, reported) != 0 && reports_were_read()) {
        memcpy(reported, text, length + 1);
        report("sessions%s", text);
    }
}

/* ---- Children ---- */

enum children { NO_CHILDREN, SOME_HAVE_EXITED, NONE_HAS_EXITED };

static void note_exit_of_first_process(int wait_status) {
    outcome.status = WIFEXITED(wait_status) ? WEXITSTATUS(wait_status) : 128 + WTERMSIG(wait_status);
    family.first_process = 0;
    if (phase == RUNNING) {
        family_note_exit(&family, outcome.status, clock_now());
        enter(SETTLING);
    }
}

static enum children reap_children(void) {
    enum children result = NONE_HAS_EXITED;
    int wait_status = 0;
    for (pid_t child = 0; (child = waitpid(-1, &wait_status, WNOHANG | __WALL)) != 0;) {
        if (child < 0) {
            return errno == ECHILD ? NO_CHILDREN : SOME_HAVE_EXITED;
        }
        if (child == family.first_process) {
            orders_read_signals(&orders); /* Its last signal still counts as that of the program. */
            note_exit_of_first_process(wait_status);
        }
        result = SOME_HAVE_EXITED;
    }
    return result;
}

static bool has_starting_work(ticks now) {
    for (size_t i = 0; i < table.count; i++) {
        if (table.items[i].role == ROLE_WORK && process_is_starting(&table.items[i], now)) {
            return true;
        }
    }
    return false;
}

static bool has_visible_daemon(void) {
    for (size_t i = 0; i < table.count; i++) {
        if (table.items[i].role == ROLE_DAEMON) {
            return true;
        }
    }
    return false;
}

/* Under `keep`, the program's own group may have daemons. */
static bool first_group_is_all_work(void) {
    return first_group != 0 && family.declaration != DECLARED_KEEP;
}

/* /proc may hide processes, or be unreadable. A signal still finds those in the program's own group. */
static bool first_group_has_only_hidden_processes(void) {
    if (first_group != 0 && family.first_process == 0 && kill(-first_group, 0) != 0 && errno == ESRCH) {
        first_group = 0;
    }
    for (size_t i = 0; i < table.count; i++) {
        if (table.items[i].group == first_group) {
            return false;
        }
    }
    return first_group != 0;
}

/* Reads the processes and their roles. Returns whether that proves that only daemons are left.
 *
 * Processes fork and exit while the table is read. But all work descends from a child of the guard. That child is either
 * in the table, or it has exited meanwhile. */
static bool look(void) {
    pid_t first_process = family.first_process;
    bool is_complete = table_read(&table);
    enum children children = reap_children();
    if (family.first_process != first_process) { /* The table may show the first process, or only some of its orphans. */
        is_complete = table_read(&table);
        children = reap_children();
    }
    size_t work = family_assign_roles(&family, &table, clock_now());
    bool has_hidden_work = first_group_has_only_hidden_processes() && first_group_is_all_work();
    report_sessions();
    schedule_look();
    if (children == NO_CHILDREN) {
        return true;
    }
    if (!is_complete || work > 0 || has_hidden_work || children == SOME_HAVE_EXITED || family.first_process != 0 ||
        family.declaration == DECLARED_STOP) {
        return false;
    }
    if (!has_visible_daemon()) {
        report("daemon 0 0 hidden");
    }
    return true;
}

/* ---- Phases ---- */

static void signal_work(int number) {
    table_signal_work(&table, number);
    if (first_group_has_only_hidden_processes() && (family.first_process != 0 || first_group_is_all_work())) {
        kill(-first_group, number);
    }
}

static void signal_first_group(int number, pid_t member) {
    if (family.first_process != 0 && (member == 0 || getpgid(member) == family.first_process)) {
        kill(member == 0 ? -family.first_process : member, number);
    }
}

/* /bin/kill may be gone before its signal is read. Signals that would end coordctl need a known sender. */
static bool may_be_from_program(int number, pid_t sender) {
    return (number == SIGUSR1 || number == SIGUSR2) && sender > 0 && kill(sender, 0) != 0 && errno == ESRCH;
}

/* With `kill $PPID`, a program means coordctl. An orphan means the parent that it has lost. Any other sender, such as
 * systemd, signals coordctl itself, and a second TERM would make coordctl kill the program. */
static void pass_signal_to_coordctl(int number, pid_t sender) {
    pid_t program = family.first_process;
    if (coordctl_process > 0 && orders.is_connected && program != 0 &&
        (sender == program || process_descends_from(sender, program) || may_be_from_program(number, sender))) {
        kill(coordctl_process, number);
    }
}

static void begin_stop(ticks now) {
    outcome.stopped = family.first_process != 0 ? "program" : "leftovers";
    report_detached_work();
    family.has_failed = true;
    enter(STOPPING);
    if (now < orders.deadlines.kill_at) {
        signal_work(orders.stop_signal);
        signal_work(SIGCONT); /* A stopped process could not handle it. */
    }
    family.parents_killed_at = clock_now();
}

static void report_exit_once(void) {
    if (has_reported_exit || family.first_process != 0) {
        return;
    }
    has_reported_exit = true;
    report("exited %d %s", outcome.status, outcome.stopped);
    if (phase == STOPPING && orders.stop_signal != SIGTERM) {
        signal_work(SIGTERM); /* The other processes may not know the stop signal of the first one. */
    }
}

/* Takes the steps that are due. The table has just been read. */
static void advance(void) {
    ticks now = clock_now();
    if (phase == SETTLING && (!has_starting_work(now) || now - phase_began >= LONGEST_SETTLING)) {
        enter(BACKGROUND);
    }
    if (!orders.is_stopping && now >= orders.deadlines.stop_at) {
        begin_stop(now);
    }
    if (phase == STOPPING && now >= orders.deadlines.kill_at) {
        family.parents_killed_at = NEVER;
        killed_after = now > phase_began ? now - phase_began : 0;
        enter(KILLING);
    }
    if (phase == KILLING) {
        signal_work(SIGKILL);
    }
    if (phase != SETTLING) {
        report_exit_once();
    }
}

static ticks next_step(void) {
    ticks deadline = orders.is_stopping ? orders.deadlines.kill_at : orders.deadlines.stop_at;
    return earlier(next_look, phase == KILLING ? NEVER : deadline);
}

/* A look needs its time on a crowded host. STOP ends the work at once, and unlike KILL leaves each parent in its place. */
static void freeze_overdue_work(void) {
    if (phase != KILLING && clock_now() >= orders.deadlines.kill_at && first_group_is_all_work()) {
        kill(-first_group, SIGSTOP);
    }
}

static struct outcome follow_program(void) {
    for (;;) {
        orders_await(&orders, next_step());
        orders_update(&orders);
        enum children children = reap_children();
        if (children == NO_CHILDREN) {
            return outcome;
        }
        if (children == SOME_HAVE_EXITED && family.first_process == 0) {
            /* That may have been the last work. */
            next_look = earlier(next_look, clock_now() + LOOK_PAUSES[phase].shortest);
        }
        if (clock_now() >= next_step()) {
            freeze_overdue_work();
            if (look()) {
                return outcome;
            }
            advance();
        }
    }
}

bool supervision_prepare(void) {
    family.guard = getpid();
    family.parents_killed_at = -1;
    family.on_daemon = report_daemon;
    return orders_prepare() && prctl(PR_SET_CHILD_SUBREAPER, 1L, 0L, 0L, 0L) == 0;
}

struct outcome supervise(const struct request *request, pid_t coordctl) {
    coordctl_process = coordctl;
    orders = orders_of(request);
    orders.on_signal = signal_first_group;
    orders.on_signal_for_guard = pass_signal_to_coordctl;
    report("guard %d", (int)family.guard);
    orders_update(&orders); /* If the guard has started slowly, later deadlines are waiting. */
    pid_t first = clock_now() < orders.deadlines.stop_at ? fork() : -1;
    if (first == 0) {
        become_program(request);
    }
    if (first < 0) {
        outcome.status = STATUS_NOT_STARTED;
        return outcome;
    }
    report("started %d", (int)first);
    release_standard_input();
    first_group = first;
    family.declaration = request->declaration;
    family.can_use_su = geteuid() == 0 && request->id_count == 0;
    family_begin(&family, first);
    enter(RUNNING);
    struct outcome result = follow_program();
    if (killed_after >= 0 && orders.is_connected) {
        report("killed %lld", (long long)killed_after);
    } else if (killed_after >= 0) {
        dprintf(STDERR_FILENO, "primary-guard: Killed: processes that had not stopped in time after the end of coordctl.\n");
    }
    return result;
}

bool await_inner_process(pid_t inner) {
    int status = 0;
    while (waitpid(inner, &status, WNOHANG) == 0) {
        orders_await(&orders, NEVER); /* Its alarm also wakes this process after SIGSTOP. */
    }
    return WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

struct outcome kill_inherited_program(void) {
    report("lost");
    outcome = (struct outcome){.status = 128 + SIGKILL, .stopped = "program"};
    family.declaration = DECLARED_STOP;
    has_reported_exit = true;
    enter(KILLING);
    next_look = 0;
    return follow_program();
}
