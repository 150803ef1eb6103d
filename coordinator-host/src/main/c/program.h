/* The start of the program. */
#ifndef GUARD_PROGRAM_H
#define GUARD_PROGRAM_H

#include "request.h"

/* Turns this process, a child of the guard, into the program. If that fails, it reports why, and exits as a shell would. */
_Noreturn void become_program(const struct request *request);

/* A writer must notice that the program has closed its input. The outputs stay, for a program that writes to those of its
 * parent. */
void release_standard_input(void);

#endif
