#include "program.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

enum { STATUS_NO_DIRECTORY = 1, STATUS_NOT_EXECUTABLE = 126, STATUS_NOT_FOUND = 127, LAST_STANDARD_SIGNAL = 31 };

static _Noreturn void fail(int status, const char *action, const char *subject, const char *reason) {
    (void)signal(SIGPIPE, SIG_IGN);
    report("failed can't %s %.300s: %s", action, subject, reason);
    dprintf(STDERR_FILENO, "coordctl: can't %s %s: %s\n", action, subject, reason);
    _exit(status);
}

/* Java has raised its own limit. */
static void restore_limit_of_open_files(const struct request *request) {
    struct rlimit limit;
    if (request->open_files > 0 && getrlimit(RLIMIT_NOFILE, &limit) == 0) {
        limit.rlim_cur = (rlim_t)request->open_files;
        setrlimit(RLIMIT_NOFILE, &limit);
    }
}

/* When memory runs out, the kernel must kill the program before its guard. Any process may raise its own score. */
static void reset_oom_score(const struct request *request) {
    int file = request->resets_oom_score ? open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC) : -1;
    if (file >= 0) {
        dprintf(file, "0");
        close(file);
    }
}

/* Only the owner of a pipe can open it again, as `>/dev/stderr` does. */
static void give_pipes_to(uid_t user) {
    for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; stream++) {
        struct stat file;
        if (fstat(stream, &file) == 0 && S_ISFIFO(file.st_mode)) {
            int most_programs_run_without_it = fchown(stream, user, (gid_t)-1);
            (void)most_programs_run_without_it;
        }
    }
}

static void change_user(const struct request *request) {
    if (request->id_count == 0) {
        return;
    }
    uid_t user = (uid_t)request->ids[0];
    gid_t group = (gid_t)request->ids[1];
    give_pipes_to(user);
    size_t count = request->id_count - 2;
    gid_t *groups = calloc(count + 1, sizeof *groups);
    for (size_t i = 0; groups != NULL && i < count; i++) {
        groups[i] = (gid_t)request->ids[i + 2];
    }
    if (groups == NULL || setgroups(count, groups) != 0 || setresgid(group, group, group) != 0 ||
        setresuid(user, user, user) != 0) {
        fail(STATUS_NOT_FOUND, "change", "the user", strerror(errno));
    }
    free(groups);
}

static void set_variables(const struct request *request) {
    for (size_t i = 0; i < request->variables.count; i++) {
        if (putenv(request->variables.items[i]) != 0) {
            fail(STATUS_NOT_EXECUTABLE, "set", "a variable", strerror(errno));
        }
    }
}

static bool is_directory(const char *path) {
    struct stat file;
    return stat(path, &file) == 0 && S_ISDIR(file.st_mode);
}

static void change_directory(const struct request *request) {
    if (request->directory == NULL) {
        return;
    }
    const char *path = request->directory_is_optional && !is_directory(request->directory) ? "/" : request->directory;
    if (chdir(path) != 0 || setenv("PWD", path, 1) != 0) {
        fail(STATUS_NO_DIRECTORY, "change to the directory", path, strerror(errno));
    }
}

static void restore_signals(const struct request *request) {
    for (int number = 1; number <= LAST_STANDARD_SIGNAL; number++) {
        (void)signal(number, sigismember(&request->ignored_signals, number) == 1 ? SIG_IGN : SIG_DFL);
    }
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
}

/* Unlike execvp, which would choose sh, this lets bash run a script without a #! line. Returns the error. */
static int execute_file(const struct request *request, char *file) {
    const struct texts *arguments = &request->arguments;
    execv(file, arguments->items);
    if (errno != ENOEXEC || request->bash == NULL) {
        return errno;
    }
    char **with_bash = calloc(arguments->count + 3, sizeof *with_bash);
    if (with_bash != NULL) {
        static char end_of_options[] = "--";
        with_bash[0] = request->bash;
        with_bash[1] = end_of_options;
        with_bash[2] = file;
        memcpy(with_bash + 3, arguments->items + 1, arguments->count * sizeof *with_bash);
        execv(request->bash, with_bash);
        free(with_bash);
    }
    return ENOEXEC;
}

/* Tries each folder of PATH, where an empty name is the current one. Returns the most telling error. */
static int execute_from_path(const struct request *request, const char *name) {
    const char *path = getenv("PATH");
    const char *folder = path != NULL ? path : "/bin:/usr/bin";
    int error = ENOENT;
    for (bool is_last = false; !is_last;) {
        size_t length = strcspn(folder, ":");
        char file[PATH_MAX];
        int size = snprintf(file, sizeof file, "%.*s%s%s", (int)length, folder, length > 0 ? "/" : "./", name);
        int result = size > 0 && (size_t)size < sizeof file ? execute_file(request, file) : ENOENT;
        if (result != ENOENT && result != ENOTDIR && error == ENOENT) {
            error = result;
        }
        is_last = folder[length] == '\0';
        folder += length + 1;
    }
    return error;
}

static _Noreturn void execute(const struct request *request) {
    char *name = request->arguments.items[0];
    bool is_path = strchr(name, '/') != NULL;
    int error = is_path ? execute_file(request, name) : execute_from_path(request, name);
    if (error != ENOENT) {
        fail(STATUS_NOT_EXECUTABLE, "run", name, strerror(error));
    }
    bool exists = is_path && access(name, F_OK) == 0;
    fail(STATUS_NOT_FOUND, "run", name, exists ? "its interpreter is missing" : strerror(error));
}

_Noreturn void become_program(const struct request *request) {
    setsid();
    restore_limit_of_open_files(request);
    reset_oom_score(request);
    change_user(request);
    set_variables(request);
    change_directory(request);
    restore_signals(request);
    execute(request);
}

void release_standard_input(void) {
    int nothing = open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (nothing > STDIN_FILENO) {
        dup2(nothing, STDIN_FILENO);
        close(nothing);
    }
}
