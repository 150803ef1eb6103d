/* The life of one program under the guard. */
#ifndef GUARD_SUPERVISION_H
#define GUARD_SUPERVISION_H

#include <stdbool.h>
#include <sys/types.h>

#include "request.h"

/* The outcome, for the last report. */
struct outcome {
    int status;
    /* What still ran when the stop began: "nothing", "leftovers" or "program". */
    const char *stopped;
};

/* Makes this process ready to supervise. Fails if the kernel lacks a feature or a resource. */
bool supervision_prepare(void);

/* Starts the program, and follows the commands of coordctl until no work is left. */
struct outcome supervise(const struct request *request, pid_t coordctl);

/* For the outer process. Returns whether the inner one has finished its work. */
bool await_inner_process(pid_t inner);

/* Kills all descendants, and waits for their end. For the outer process, when the inner one has died. */
struct outcome kill_inherited_program(void);

#endif
