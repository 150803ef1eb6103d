/* The holder of a floating address, which keeps it where the script floating-ip has put it. README.md describes it. */
#ifndef GUARD_HOLDER_H
#define GUARD_HOLDER_H

#include <stdbool.h>

/* Serves the script until its input ends. The folder has the file lease-end. Sets errno if it fails. */
bool hold_address(const char *folder);

#endif
