package dev.coordinator.server.replication.codec;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import dev.coordinator.lease.PoolName;
import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Fuzz target for messages between nodes: forwarded batches, announcements and responses. */
public final class PeerMessageTarget implements FuzzTarget {

    @Override
    public boolean accepts(byte[] input) {
        boolean isMessage = acceptsMessage(input);
        return acceptsResponse(input) || isMessage;
    }

    private static boolean acceptsMessage(byte[] input) {
        PeerMessage read;
        try {
            read = PeerMessageCodec.decode(input);
        } catch (DecodingException refused) {
            return false;
        }
        require(
                PeerMessageCodec.decode(PeerMessageCodec.encode(read)).equals(read),
                "a message changes when it is written");
        return true;
    }

    private static boolean acceptsResponse(byte[] input) {
        ForwardResponse read;
        try {
            read = ForwardResponseCodec.decode(input);
        } catch (DecodingException refused) {
            return false;
        }
        require(
                ForwardResponseCodec.decode(ForwardResponseCodec.encode(read)).equals(read),
                "a response changes when it is encoded");
        return true;
    }

    @Override
    public List<byte[]> seeds() {
        return LongStream.range(0, 5).boxed().flatMap(PeerMessageTarget::seeds).toList();
    }

    private static Stream<byte[]> seeds(long seed) {
        RandomValues any = new RandomValues(seed);
        return Stream.of(
                PeerMessageCodec.encode(new PeerMessage.Forward(any.group().commands(), true)),
                PeerMessageCodec.encode(new PeerMessage.Announcement(seed, List.of(any.change(new PoolName("p"))))),
                PeerMessageCodec.encode(new PeerMessage.Fetch(seed, 1)),
                ForwardResponseCodec.encode(new RandomCommandResults(seed).decided()),
                ForwardResponseCodec.encode(new RandomCommandResults(seed).decided(seed)));
    }
}
