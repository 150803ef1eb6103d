/* What the holder of a floating address needs of the kernel's routing socket: see rtnetlink(7). */
#ifndef GUARD_NETLINK_H
#define GUARD_NETLINK_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>

/* In seconds, as in the script floating-ip. An address that lives longer is no floating one. */
enum { LONGEST_LIFETIME = 10 };

struct placed_address {
    unsigned char family;
    unsigned char prefix;
    unsigned char bytes[sizeof(struct in6_addr)];
    unsigned device;
    /* Only for IPv6, whose route has a lifetime of its own. */
    bool has_route;
};

/* Returns a socket that receives all changes of devices and addresses, or -1. */
int netlink_subscribe(void);

/* Reads the waiting changes. Returns whether one may concern the place of the address. */
bool netlink_take_changes(int subscription, const struct placed_address *address);

/* Sets the lifetime of the address and its route, with the same options as the script. */
bool netlink_refresh(const struct placed_address *address, uint32_t seconds);

#endif
