#include "netlink.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { ROUTE_METRIC = 65000, MOST_CHANGES_AT_ONCE = 1000 };

union message {
    struct nlmsghdr header;
    char bytes[8192];
};

static int open_socket(void) {
    return socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE);
}

int netlink_subscribe(void) {
    struct sockaddr_nl groups = {.nl_family = AF_NETLINK, .nl_groups = RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR};
    int subscription = open_socket();
    return bind(subscription, (struct sockaddr *)&groups, sizeof groups) == 0 ? subscription : -1;
}

static bool is_refresh_of_floating_address(const struct nlmsghdr *change) {
    int64_t left = (int64_t)IFA_PAYLOAD(change);
    for (struct rtattr *each = IFA_RTA(NLMSG_DATA(change)); RTA_OK(each, left); each = RTA_NEXT(each, left)) {
        if (each->rta_type == IFA_CACHEINFO) {
            const struct ifa_cacheinfo *times = RTA_DATA(each);
            return change->nlmsg_type == RTM_NEWADDR && times->ifa_valid <= LONGEST_LIFETIME;
        }
    }
    return false;
}

static bool concerns(const struct nlmsghdr *change, const struct placed_address *address) {
    if (change->nlmsg_type == RTM_NEWLINK || change->nlmsg_type == RTM_DELLINK) {
        const struct ifinfomsg *link = NLMSG_DATA(change);
        return (unsigned)link->ifi_index == address->device;
    }
    const struct ifaddrmsg *changed = NLMSG_DATA(change);
    return changed->ifa_index == address->device && changed->ifa_family == address->family &&
           !is_refresh_of_floating_address(change);
}

/* The kernel sends each change on its own. It reports an error if it has dropped some. */
bool netlink_take_changes(int subscription, const struct placed_address *address) {
    bool has_changed = false;
    union message change;
    for (int i = 0; i < MOST_CHANGES_AT_ONCE; i++) {
        ssize_t size = recv(subscription, &change, sizeof change, 0);
        if (size < 0 && errno == EAGAIN) {
            return has_changed;
        }
        has_changed = has_changed || size < 0 || change.header.nlmsg_len > (size_t)size || concerns(&change.header, address);
    }
    return true;
}

static void append(union message *request, const void *part, size_t size) {
    memcpy(request->bytes + request->header.nlmsg_len, part, size);
    request->header.nlmsg_len += NLMSG_ALIGN(size);
}

static void begin(union message *request, uint16_t type, const void *fixed_part, size_t size) {
    request->header = (struct nlmsghdr){
        .nlmsg_len = NLMSG_HDRLEN,
        .nlmsg_type = type,
        .nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE | NLM_F_REPLACE,
    };
    append(request, fixed_part, size);
}

static void add_attribute(union message *request, uint16_t type, const void *value, size_t size) {
    struct rtattr attribute = {.rta_len = (uint16_t)RTA_LENGTH(size), .rta_type = type};
    append(request, &attribute, sizeof attribute);
    append(request, value, size);
}

static void add_number(union message *request, uint16_t type, uint32_t value) {
    add_attribute(request, type, &value, sizeof value);
}

/* The kernel has responded when the request is sent. The response replaces it. */
static bool carry_out(union message *request) {
    int kernel = open_socket();
    if (kernel < 0) {
        return false;
    }
    const struct nlmsgerr *result = NLMSG_DATA(&request->header);
    bool is_done = send(kernel, request, request->header.nlmsg_len, 0) > 0 && recv(kernel, request, sizeof *request, 0) > 0 &&
                   request->header.nlmsg_type == NLMSG_ERROR && result->error == 0;
    close(kernel);
    return is_done;
}

static bool refresh_route(const struct placed_address *address, uint32_t seconds) {
    struct rtmsg route = {
        .rtm_family = address->family,
        .rtm_dst_len = address->prefix,
        .rtm_table = RT_TABLE_MAIN,
        .rtm_protocol = RTPROT_BOOT,
        .rtm_type = RTN_UNICAST,
    };
    union message request;
    begin(&request, RTM_NEWROUTE, &route, sizeof route);
    add_attribute(&request, RTA_DST, address->bytes, sizeof address->bytes);
    add_number(&request, RTA_OIF, address->device);
    add_number(&request, RTA_PRIORITY, ROUTE_METRIC);
    add_number(&request, RTA_EXPIRES, seconds);
    return carry_out(&request);
}

bool netlink_refresh(const struct placed_address *address, uint32_t seconds) {
    bool is_version6 = address->family == AF_INET6;
    struct ifaddrmsg place = {.ifa_family = address->family, .ifa_prefixlen = address->prefix, .ifa_index = address->device};
    struct ifa_cacheinfo times = {.ifa_prefered = is_version6 ? 0 : seconds, .ifa_valid = seconds};
    union message request;
    begin(&request, RTM_NEWADDR, &place, sizeof place);
    add_attribute(&request, IFA_LOCAL, address->bytes, is_version6 ? sizeof(struct in6_addr) : sizeof(struct in_addr));
    add_attribute(&request, IFA_CACHEINFO, &times, sizeof times);
    add_number(&request, IFA_FLAGS, is_version6 ? IFA_F_NODAD | IFA_F_NOPREFIXROUTE : 0);
    return carry_out(&request) && (!address->has_route || refresh_route(address, seconds));
}
