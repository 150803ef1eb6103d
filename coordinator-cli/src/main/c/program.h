/* The start of the program. */
#ifndef GUARD_PROGRAM_H
#define GUARD_PROGRAM_H

#include "request.h"

/* Turns this process, a child of the guard, into the program. If that fails, it reports why, and exits as a shell would. */
_Noreturn void become_program(const struct request *request);

/* Closes the guard's copies of the program's standard streams, so that their readers see their end with the program. */
void release_standard_streams(void);

#endif
