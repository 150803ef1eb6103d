#include "announcement.h"

#include <arpa/inet.h>
#include <errno.h>
#include <net/if.h>
#include <netinet/icmp6.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "processes.h"

/* Neighbours ignore an advertisement with a lower limit, because it may have passed a router. */
enum { HOP_LIMIT = 255 };

/* Gratuitous ARP: RFC 5227, section 2.3. */
static bool send_arp(int packets, struct sockaddr_ll link, struct in_addr address) {
    struct ether_arp request = {
        .ea_hdr = {htons(ARPHRD_ETHER), htons(ETHERTYPE_IP), ETH_ALEN, sizeof address, htons(ARPOP_REQUEST)},
    };
    memcpy(request.arp_sha, link.sll_addr, ETH_ALEN);
    memcpy(request.arp_spa, &address, sizeof address);
    memcpy(request.arp_tpa, &address, sizeof address);
    link.sll_protocol = htons(ETHERTYPE_ARP);
    memset(link.sll_addr, 0xff, ETH_ALEN);
    return sendto(packets, &request, sizeof request, MSG_DONTWAIT, (struct sockaddr *)&link, sizeof link) >= 0;
}

static bool is_router(const char *device) {
    char path[64];
    char setting[8];
    (void)snprintf(path, sizeof path, "/proc/sys/net/ipv6/conf/%.15s/forwarding", device);
    return read_small_file(path, setting, sizeof setting) && setting[0] != '0';
}

/* Unsolicited neighbour advertisement: RFC 4861, section 7.2.6. The kernel adds the checksum. */
static bool send_advertisement(const char *device, struct sockaddr_ll link, struct in6_addr address) {
    struct {
        struct nd_neighbor_advert header;
        struct nd_opt_hdr option;
        unsigned char hardware_address[ETH_ALEN];
    } message = {.header = {.nd_na_target = address}, .option = {ND_OPT_TARGET_LINKADDR, 1}};
    message.header.nd_na_type = ND_NEIGHBOR_ADVERT;
    message.header.nd_na_flags_reserved = ND_NA_FLAG_OVERRIDE | (is_router(device) ? ND_NA_FLAG_ROUTER : 0);
    memcpy(message.hardware_address, link.sll_addr, ETH_ALEN);

    struct sockaddr_in6 all_nodes = {.sin6_family = AF_INET6, .sin6_scope_id = (uint32_t)link.sll_ifindex};
    inet_pton(AF_INET6, "ff02::1", &all_nodes.sin6_addr);
    int sending = socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_ICMPV6);
    if (sending < 0) {
        return false;
    }
    int hops = HOP_LIMIT;
    int loops_back = 0;
    bool is_sent = setsockopt(sending, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &hops, sizeof hops) == 0 &&
                   setsockopt(sending, IPPROTO_IPV6, IPV6_MULTICAST_LOOP, &loops_back, sizeof loops_back) == 0 &&
                   sendto(sending, &message, sizeof message, MSG_DONTWAIT, (struct sockaddr *)&all_nodes, sizeof all_nodes) >= 0;
    close(sending);
    return is_sent;
}

static bool announce_with(int packets, const char *address, const char *device) {
    struct sockaddr_ll link = {.sll_family = AF_PACKET, .sll_ifindex = (int)if_nametoindex(device)};
    socklen_t size = sizeof link;
    if (link.sll_ifindex == 0 || bind(packets, (struct sockaddr *)&link, size) != 0 ||
        getsockname(packets, (struct sockaddr *)&link, &size) != 0) {
        return false;
    }
    if (link.sll_hatype != ARPHRD_ETHER) {
        errno = EOPNOTSUPP;
        return false;
    }
    struct in_addr version4;
    if (inet_pton(AF_INET, address, &version4) == 1) {
        return send_arp(packets, link, version4);
    }
    struct in6_addr version6;
    errno = EINVAL;
    return inet_pton(AF_INET6, address, &version6) == 1 && send_advertisement(device, link, version6);
}

bool announce_address(const char *address, const char *device) {
    int packets = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (packets < 0) {
        return false;
    }
    bool is_sent = announce_with(packets, address, device);
    close(packets);
    return is_sent;
}
