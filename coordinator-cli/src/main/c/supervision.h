/* The life of one program under the guard. Both functions return when no work is left. */
#ifndef GUARD_SUPERVISION_H
#define GUARD_SUPERVISION_H

#include <stdbool.h>

#include "request.h"

/* The outcome, for the last report. */
struct outcome {
    int status;
    /* What still ran when the stop began: "nothing", "leftovers" or "program". */
    const char *stopped;
};

/* Makes this process ready to supervise. Fails if the kernel lacks a feature or a resource. */
bool supervision_prepare(void);

/* Starts the program, and follows the commands of coordctl. */
struct outcome supervise(const struct request *request);

/* Kills all descendants. For the outer process, when the inner one has died. */
struct outcome kill_inherited_program(void);

#endif
