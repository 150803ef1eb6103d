/* What coordctl asks the guard to run. README.md describes each part. */
#ifndef GUARD_REQUEST_H
#define GUARD_REQUEST_H

#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "channel.h"
#include "clock.h"
#include "daemons.h"

enum { MAX_SIGNAL = 64 };

/* A list that ends with NULL, as execve needs it. */
struct texts {
    char **items;
    size_t count;
    size_t room;
};

struct deadlines {
    ticks stop_at;
    ticks kill_at;
};

/* A group of systemd services, containers and addresses, in place of a program. */
struct service_request {
    char *gate;
    struct texts cgroups;
    struct texts first_stop;
    struct texts unit_stop;
    struct texts last_stop;
    char *notify_socket;
    int64_t main_process;
};

/* A text or number that coordctl has not sent is NULL or 0. */
struct request {
    struct texts arguments;
    struct texts variables;
    /* The user, the group, and then the supplementary groups. */
    int64_t *ids;
    size_t id_count;
    char *directory;
    bool directory_is_optional;
    char *bash;
    sigset_t ignored_signals;
    int64_t open_files;
    bool resets_oom_score;
    enum declaration declaration;
    int stop_signal;
    ticks stop_time;
    char *lock;
    int64_t mark_offset;
    struct service_request service;
    struct deadlines deadlines;
};

/* Waits for the whole request. Fails if it is invalid, or if coordctl dies first. */
bool request_read(struct request *request);

/* Parses "STOP_AT KILL_AT". */
bool parse_deadlines(const char *text, struct deadlines *deadlines);

bool parse_time(const char *text, ticks *time);

/* Parses "SIGNAL KILL_AT". */
bool parse_stop(const char *text, int *signal_number, ticks *kill_at);

#endif
