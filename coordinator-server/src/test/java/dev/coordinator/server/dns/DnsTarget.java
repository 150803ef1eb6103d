package dev.coordinator.server.dns;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import dev.coordinator.server.fuzz.FuzzTarget;
import io.netty.buffer.ByteBuf;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Fuzz target for DNS queries. */
public final class DnsTarget implements FuzzTarget {

    private final DnsZone zone = new DnsZone("c.test", () -> List.of("10.0.0.1"));

    @Override
    public boolean accepts(byte[] input) {
        Optional<DnsQuery> query = DnsQuery.parse(Dig.bytes(input));
        if (query.isEmpty() || query.get().error().isPresent()) {
            return false;
        }
        DnsAnswer answer = zone.poolQuestion(query.get())
                .map(question -> question.answer(List.of(), 0, zone))
                .orElseGet(() -> zone.answer(query.get()));
        ByteBuf response = query.get().respond(answer, zone.negativeSoa(), true);
        require(response.readableBytes() <= DnsQuery.MAX_DATAGRAM_BYTES, "a response is too large");
        return true;
    }

    @Override
    public List<byte[]> seeds() {
        byte[] withEdns = Dig.query("0a000001.addr.c.test", "A");
        withEdns[11] = 1;
        return List.of(
                Dig.query("billing.primary.c.test", "SRV"),
                Dig.bytes(withEdns, HexFormat.of().parseHex("00002904d0000000000000"))
                        .copy()
                        .array());
    }
}
