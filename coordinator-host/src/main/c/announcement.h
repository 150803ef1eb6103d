/* The announcement of a floating address, which makes the neighbours replace the hardware address that they remember. */
#ifndef GUARD_ANNOUNCEMENT_H
#define GUARD_ANNOUNCEMENT_H

#include <stdbool.h>

/* Sends one packet for an address of IPv4 or IPv6, which has no prefix. Sets errno if it fails. */
bool announce_address(const char *address, const char *device);

#endif
