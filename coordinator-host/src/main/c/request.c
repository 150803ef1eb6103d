#include "request.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "cgroup.h"

enum {
    MAX_REQUEST_BYTES = 8 * 1024 * 1024,
    /* A user, a group, and as many supplementary groups as Linux allows. */
    MAX_IDS = 2 + 65536,
    MAX_MARK_OFFSET = 4095,
    /* Leaves room for the name of a file within PATH_MAX. */
    MAX_FOLDER_BYTES = 4000,
};

/* Thousands of years, and far from an overflow. */
static const int64_t MAX_TIME = INT64_C(1) << 44;

/* The next id, which is -1, means "unchanged" to the kernel. */
static const int64_t MAX_ID = UINT32_MAX - 1;

static bool append(struct texts *list, const char *text) {
    if (list->count + 2 > list->room) {
        size_t room = 2 * list->room + 16;
        char **items = realloc(list->items, room * sizeof *items);
        if (items == NULL) {
            return false;
        }
        list->items = items;
        list->room = room;
    }
    list->items[list->count] = strdup(text);
    list->items[list->count + 1] = NULL;
    return list->items[list->count++] != NULL;
}

static bool set_once(char **field, const char *text) {
    if (*field != NULL) {
        return false;
    }
    *field = strdup(text);
    return *field != NULL;
}

static bool parse_number(const char *text, int64_t max, int64_t *number) {
    return parse_numbers(text, max, number, 1) == 1;
}

static bool parse_signal(const char *text, int *number) {
    int64_t parsed = 0;
    if (!parse_number(text, MAX_SIGNAL, &parsed) || parsed == 0) {
        return false;
    }
    *number = (int)parsed;
    return true;
}

bool parse_deadlines(const char *text, struct deadlines *deadlines) {
    int64_t times[2];
    ticks offset = 0;
    if (parse_numbers(text, MAX_TIME, times, 2) != 2 || times[0] > times[1] || !clock_offset_of_uptime(&offset)) {
        return false;
    }
    *deadlines = (struct deadlines){.stop_at = times[0] + offset, .kill_at = times[1] + offset};
    return true;
}

bool parse_time(const char *text, ticks *time) {
    int64_t uptime = 0;
    ticks offset = 0;
    if (parse_numbers(text, MAX_TIME, &uptime, 1) != 1 || !clock_offset_of_uptime(&offset)) {
        return false;
    }
    *time = uptime + offset;
    return true;
}

bool parse_stop(const char *text, int *signal_number, ticks *kill_at) {
    int64_t numbers[2];
    ticks offset = 0;
    if (parse_numbers(text, MAX_TIME, numbers, 2) != 2 || numbers[0] == 0 || numbers[0] > MAX_SIGNAL ||
        !clock_offset_of_uptime(&offset)) {
        return false;
    }
    *signal_number = (int)numbers[0];
    *kill_at = numbers[1] + offset;
    return true;
}

static bool set_user(struct request *request, const char *text) {
    if (request->ids != NULL) {
        return false;
    }
    request->ids = calloc(MAX_IDS, sizeof *request->ids);
    request->id_count = request->ids == NULL ? 0 : parse_numbers(text, MAX_ID, request->ids, MAX_IDS);
    return request->id_count >= 2;
}

static bool set_declaration(struct request *request, const char *text) {
    bool stops = strcmp(text, "stop") == 0;
    request->declaration = stops ? DECLARED_STOP : DECLARED_KEEP;
    return stops || strcmp(text, "keep") == 0;
}

/* The commands that describe the process. */
static bool apply_to_program(struct request *request, const struct command *command) {
    const char *value = command->value;
    if (command_is(command, "argument")) {
        return append(&request->arguments, value);
    }
    if (command_is(command, "variable")) {
        return value[0] != '=' && strchr(value, '=') != NULL && append(&request->variables, value);
    }
    if (command_is(command, "user")) {
        return set_user(request, value);
    }
    if (command_is(command, "directory") || command_is(command, "optional-directory")) {
        request->directory_is_optional = command_is(command, "optional-directory");
        return set_once(&request->directory, value);
    }
    if (command_is(command, "bash")) {
        return set_once(&request->bash, value);
    }
    if (command_is(command, "ignore")) {
        int number = 0;
        return parse_signal(value, &number) && sigaddset(&request->ignored_signals, number) == 0;
    }
    if (command_is(command, "oom-score")) {
        request->resets_oom_score = strcmp(value, "0") == 0;
        return request->resets_oom_score;
    }
    return command_is(command, "open-files") && parse_number(value, INT32_MAX, &request->open_files);
}

static bool set_folder(char **field, const char *path) {
    return path[0] == '/' && strlen(path) <= MAX_FOLDER_BYTES && set_once(field, path);
}

/* The commands that describe a service. */
static bool apply_to_service(struct service_request *service, const struct command *command) {
    const char *value = command->value;
    if (command_is(command, "gate")) {
        return set_folder(&service->gate, value);
    }
    if (command_is(command, "cgroup")) {
        return cgroup_is_of_one_service(value) && strlen(value) <= MAX_FOLDER_BYTES && append(&service->cgroups, value);
    }
    if (command_is(command, "first-stop")) {
        return append(&service->first_stop, value);
    }
    if (command_is(command, "unit-stop")) {
        return append(&service->unit_stop, value);
    }
    if (command_is(command, "last-stop")) {
        return append(&service->last_stop, value);
    }
    if (command_is(command, "notify-socket")) {
        return set_once(&service->notify_socket, value);
    }
    return command_is(command, "main-process") && parse_number(value, INT32_MAX, &service->main_process);
}

static bool is_complete(const struct request *request) {
    const struct service_request *service = &request->service;
    if (service->gate == NULL) {
        return request->arguments.count > 0;
    }
    return request->arguments.count == 0 && service->cgroups.count > 0 && service->unit_stop.count > 0;
}

static bool apply(struct request *request, const struct command *command) {
    const char *value = command->value;
    if (command_is(command, "daemons")) {
        return set_declaration(request, value);
    }
    if (command_is(command, "stop-signal")) {
        return parse_signal(value, &request->stop_signal);
    }
    if (command_is(command, "stop-time")) {
        return parse_number(value, MAX_TIME, &request->stop_time);
    }
    if (command_is(command, "lock")) {
        return set_once(&request->lock, value);
    }
    if (command_is(command, "mark")) {
        return parse_number(value, MAX_MARK_OFFSET, &request->mark_offset);
    }
    return apply_to_program(request, command) || apply_to_service(&request->service, command);
}

static bool await_command(struct command *command) {
    struct pollfd commands = {.fd = COMMAND_PIPE, .events = POLLIN};
    enum reading result = channel_read(command);
    while (result == READ_NOTHING_YET) {
        poll(&commands, 1, -1);
        result = channel_read(command);
    }
    return result == READ_COMMAND;
}

bool request_read(struct request *request) {
    *request = (struct request){.declaration = UNDECLARED, .stop_signal = SIGTERM};
    sigemptyset(&request->ignored_signals);
    struct command command;
    size_t bytes = 0;
    while (await_command(&command)) {
        if (command_is(&command, "start")) {
            return is_complete(request) && parse_deadlines(command.value, &request->deadlines);
        }
        bytes += strlen(command.word) + strlen(command.value) + 2;
        if (bytes > MAX_REQUEST_BYTES || !apply(request, &command)) {
            return false;
        }
    }
    return false;
}
