package dev.coordinator.server.dns;

import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.dns.DnsAnswer.ResourceRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.util.NetUtil;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Question about the primary or the live instances of a pool.
 *
 * @param isPrimary about the primary; otherwise about all live instances
 * @param isService whether the name begins with a service, and so has only SRV records
 */
record PoolQuestion(PoolName pool, boolean isPrimary, boolean isService, DnsRecordType type) {

    /** A lease can be given up long before its deadline, so resolvers must ask again soon. */
    private static final int MAX_PRIMARY_TTL_SECONDS = 1;

    /** Resolvers count whole seconds, from when they receive the response. */
    private static final long TRAVEL_MILLIS = 1_000;

    private static final int MAX_INSTANCES = 1_000;

    /**
     * Instance that belongs in the answer.
     *
     * @param address as the instance reported it
     * @param certainMillis for how long it belongs there, from the time of the state
     */
    record MatchingInstance(String address, long certainMillis, int maxTtlSeconds) {}

    /** Reads what the answer needs; empty if the name doesn't exist. It exists if a name below it does (RFC 8020). */
    Optional<List<MatchingInstance>> read(LeaseStateMachine machine) {
        Optional<List<MatchingInstance>> found = isPrimary
                ? machine.view(pool).map(PoolQuestion::primary)
                : machine.instances(pool, Optional.empty(), MAX_INSTANCES).map(PoolQuestion::live);
        return found.isEmpty() && !isService && machine.hasPoolBelow(pool) ? Optional.of(List.of()) : found;
    }

    /** A primary that was asked to stop still holds the lease, but may give it up at any moment. */
    private static List<MatchingInstance> primary(PoolView view) {
        int maxTtlSeconds = view.leaseState() instanceof LeaseState.Draining ? 0 : MAX_PRIMARY_TTL_SECONDS;
        return view
                .primary()
                .map(primary -> new MatchingInstance(primary.address(), view.leaseRemainingMillis(), maxTtlSeconds))
                .stream()
                .toList();
    }

    private static List<MatchingInstance> live(List<InstanceView> instances) {
        return instances.stream()
                .filter(InstanceView::live)
                .map(instance ->
                        new MatchingInstance(instance.attributes().address(), Long.MAX_VALUE, DnsZone.TTL_SECONDS))
                .toList();
    }

    /**
     * Answers from what {@link #read} has found.
     *
     * @param ageMillis upper limit of the time since that state
     */
    DnsAnswer answer(List<MatchingInstance> found, long ageMillis, DnsZone zone) {
        return DnsAnswer.of(found.stream()
                .filter(each -> each.certainMillis() > ageMillis)
                .flatMap(each -> InstanceAddress.parse(each.address()).stream()
                        .flatMap(address -> record(address, ttlSeconds(each, ageMillis), zone)))
                .toList());
    }

    private static int ttlSeconds(MatchingInstance found, long ageMillis) {
        long seconds = (found.certainMillis() - ageMillis - TRAVEL_MILLIS) / 1_000;
        return Math.clamp(seconds, 0, found.maxTtlSeconds());
    }

    /** A name with a CNAME has no other records (RFC 1034), so the SRV record is then only at the name of a service. */
    private Stream<ResourceRecord> record(InstanceAddress address, int ttlSeconds, DnsZone zone) {
        boolean isAlias = isPrimary && !isService && address.isDomainName();
        if (isAlias) {
            return Stream.of(new ResourceRecord(DnsRecordType.CNAME, ttlSeconds, DnsZone.encode(address.host())));
        }
        if (type.equals(DnsRecordType.SRV) || (isService && type.equals(DnsRecordType.ANY))) {
            return address.port() == 0
                    ? Stream.of()
                    : Stream.of(new ResourceRecord(DnsRecordType.SRV, ttlSeconds, service(address, zone)));
        }
        return isService || address.isDomainName()
                ? Stream.of()
                : DnsZone.addressRecord(address.ip(), type, ttlSeconds).stream();
    }

    /** Priority 0 and weight 1 for all. With a weight of 0, some clients always choose the first. */
    private static byte[] service(InstanceAddress address, DnsZone zone) {
        byte[] target = DnsZone.encode(zone.nameOf(address));
        return ByteBuffer.allocate(3 * Short.BYTES + target.length)
                .putShort((short) 0)
                .putShort((short) 1)
                .putShort((short) address.port())
                .put(target)
                .array();
    }

    /**
     * Address of an application's instance, as far as DNS can express it. Names aren't resolved.
     *
     * @param host a domain name or an IP address
     * @param ip the bytes of the IP address; none for a domain name
     * @param port 0: unknown
     */
    @SuppressWarnings("ArrayRecordComponent") // Not compared.
    record InstanceAddress(String host, byte[] ip, int port) {

        private static final Pattern DOMAIN_NAME = Pattern.compile("[^.]{1,63}(?:\\.[^.]{1,63})*");

        /** Parses {@code host:port} or {@code host}; empty for anything else, such as a URL, and for {@code 0.0.0.0}. */
        static Optional<InstanceAddress> parse(String reported) {
            Optional<HostPort> complete = HostPort.parse(reported);
            return complete.or(() -> HostPort.parse(reported + ":1"))
                    .or(() -> HostPort.parse("[" + reported + "]:1"))
                    .filter(address -> !address.isWildcard())
                    .map(address -> new InstanceAddress(
                            address.host(),
                            ip(address.host()),
                            complete.map(HostPort::port).orElse(0)))
                    .filter(address -> address.ip().length > 0
                            || DOMAIN_NAME.matcher(address.host()).matches());
        }

        private static byte[] ip(String host) {
            byte[] bytes = NetUtil.createByteArrayFromIpAddressString(host);
            return bytes == null ? new byte[0] : bytes;
        }

        boolean isDomainName() {
            return ip.length == 0;
        }
    }
}
