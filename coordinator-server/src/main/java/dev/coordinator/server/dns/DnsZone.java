package dev.coordinator.server.dns;

import dev.coordinator.lease.PoolName;
import dev.coordinator.server.dns.DnsAnswer.ResourceRecord;
import dev.coordinator.server.dns.DnsAnswer.Result;
import dev.coordinator.server.dns.PoolQuestion.InstanceAddress;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names of the cluster's zone: its own, {@code POOL.primary}, {@code POOL.members}, and {@code 0a000007.addr} for each
 * IP address, because SRV and NS records refer to names.
 */
final class DnsZone {

    /** How long resolvers may keep what changes rarely. */
    static final int TTL_SECONDS = 5;

    /** How long resolvers may remember that there is nothing: a pool may get a primary at any moment. */
    private static final int NEGATIVE_TTL_SECONDS = 1;

    /** Services ({@code _http._tcp}) are those of RFC 2782; any name will do. */
    private static final Pattern POOL =
            Pattern.compile("(?<service>(?:_[^.]+\\.)?_(?:tcp|udp)\\.)?(?<pool>.+)\\.(?<kind>primary|members)");

    private static final Pattern ADDRESS = Pattern.compile("([0-9a-f]{8}|[0-9a-f]{32})\\.addr");

    private final String zone;
    private final Supplier<List<String>> nodes;
    private final byte[] soa;
    private final byte[] negativeSoa;

    /** @param nodes hosts of all nodes, which are the name servers */
    DnsZone(String zone, Supplier<List<String>> nodes) {
        this.zone = zone;
        this.nodes = nodes;
        byte[] name = encode(zone);
        byte[] mailbox = encode("hostmaster." + zone);
        this.soa = ByteBuffer.allocate(name.length + mailbox.length + 5 * Integer.BYTES)
                .put(name)
                .put(mailbox)
                .putInt(1)
                .putInt(3_600)
                .putInt(600)
                .putInt(86_400)
                .putInt(NEGATIVE_TTL_SECONDS)
                .array();
        this.negativeSoa = ByteBuffer.allocate(name.length + 10 + soa.length)
                .put(name)
                .putShort((short) DnsRecordType.SOA.intValue())
                .putShort((short) DnsRecord.CLASS_IN)
                .putInt(NEGATIVE_TTL_SECONDS)
                .putShort((short) soa.length)
                .put(soa)
                .array();
    }

    /** The record that goes with a negative answer, in wire format. */
    byte[] negativeSoa() {
        return negativeSoa;
    }

    /** Returns the question about a pool that {@code query} asks; empty if it is about another name. */
    Optional<PoolQuestion> poolQuestion(DnsQuery query) {
        Matcher parts = POOL.matcher(relativeName(query).orElse(""));
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new PoolQuestion(
                    new PoolName(parts.group("pool")),
                    parts.group("kind").equals("primary"),
                    parts.group("service") != null,
                    query.type()));
        } catch (IllegalArgumentException notAPool) {
            return Optional.empty();
        }
    }

    /** Answers a query that isn't about a pool. */
    DnsAnswer answer(DnsQuery query) {
        Optional<String> name = relativeName(query);
        if (name.isEmpty()) {
            return DnsAnswer.without(Result.OTHER_ZONE);
        }
        Matcher address = ADDRESS.matcher(name.get());
        if (address.matches()) {
            byte[] ip = HexFormat.of().parseHex(address.group(1));
            return DnsAnswer.of(
                    addressRecord(ip, query.type(), TTL_SECONDS).stream().toList());
        }
        return switch (name.get()) {
            case "" -> DnsAnswer.of(apex(query.type()));
            // A resolver that gets NXDOMAIN for them may assume that there are no names below them (RFC 8020).
            case "primary", "members", "addr" -> DnsAnswer.of(List.of());
            default -> DnsAnswer.without(Result.UNKNOWN_NAME);
        };
    }

    /** Name without the zone, empty for the zone itself. No value: a name in another zone. */
    private Optional<String> relativeName(DnsQuery query) {
        String name = query.name();
        boolean isClass = query.dnsClass() == DnsRecord.CLASS_IN || query.dnsClass() == DnsRecord.CLASS_ANY;
        if (isClass && name.equals(zone)) {
            return Optional.of("");
        }
        return isClass && name.endsWith("." + zone)
                ? Optional.of(name.substring(0, name.length() - zone.length() - 1))
                : Optional.empty();
    }

    private List<ResourceRecord> apex(DnsRecordType type) {
        // One set of records is enough for ANY (RFC 8482).
        if (type.equals(DnsRecordType.SOA) || type.equals(DnsRecordType.ANY)) {
            return List.of(new ResourceRecord(DnsRecordType.SOA, TTL_SECONDS, soa));
        }
        return type.equals(DnsRecordType.NS)
                ? nodes.get().stream()
                        .flatMap(host -> InstanceAddress.parse(host).stream())
                        .map(host -> new ResourceRecord(type, TTL_SECONDS, encode(nameOf(host))))
                        .toList()
                : List.of();
    }

    /** Returns a name that resolves to the address. */
    String nameOf(InstanceAddress address) {
        return address.isDomainName() ? address.host() : HexFormat.of().formatHex(address.ip()) + ".addr." + zone;
    }

    /** Returns an A or AAAA record, if the address has one of this type. */
    static Optional<ResourceRecord> addressRecord(byte[] ip, DnsRecordType type, int ttlSeconds) {
        DnsRecordType own = ip.length == Integer.BYTES ? DnsRecordType.A : DnsRecordType.AAAA;
        return type.equals(own) || type.equals(DnsRecordType.ANY)
                ? Optional.of(new ResourceRecord(own, ttlSeconds, ip))
                : Optional.empty();
    }

    /** Encodes a domain name, without compression. */
    static byte[] encode(String name) {
        ByteBuffer out = ByteBuffer.allocate(name.length() + 2);
        for (String label : name.split("\\.", -1)) {
            out.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        return out.array();
    }
}
