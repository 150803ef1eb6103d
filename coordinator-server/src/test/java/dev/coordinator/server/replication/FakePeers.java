package dev.coordinator.server.replication;

import dev.coordinator.lease.Command;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.replication.codec.PeerMessage;
import dev.coordinator.server.replication.codec.PeerMessageCodec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Peer transport whose requests wait until the test decides their outcome. */
public final class FakePeers implements PeerTransport {

    /** A request that waits. */
    static final class Sent {
        final NodeId to;
        final byte[] request;
        final PeerCallback reply;

        Sent(NodeId to, byte[] request, PeerCallback reply) {
            this.to = to;
            this.request = request;
            this.reply = reply;
        }
    }

    final Deque<Sent> sent = new ArrayDeque<>();
    final Deque<byte[]> broadcasts = new ArrayDeque<>();
    private @Nullable PeerRequestHandler service;

    @Override
    public synchronized void send(NodeId to, byte[] request, Duration timeout, PeerCallback reply) {
        sent.add(new Sent(to, request, reply));
    }

    @Override
    public synchronized void broadcast(byte[] message) {
        broadcasts.add(message);
    }

    /** Encodes the request by which a follower forwards commands to the leader. */
    static byte[] passedOn(List<Command> commands) {
        return PeerMessageCodec.encode(new PeerMessage.Forward(commands, true));
    }

    /** Decodes the commands of a forwarded batch. */
    static List<Command> commandsIn(byte[] request) {
        return ((PeerMessage.Forward) PeerMessageCodec.decode(request)).commands();
    }

    @Override
    public void serve(PeerRequestHandler newService) {
        service = newService;
    }

    /** Delivers a request of another node; responses are added to the returned list, now or later. */
    List<byte[]> ask(byte[] request) {
        List<byte[]> responses = new ArrayList<>();
        deliver(request, responses::add);
        return responses;
    }

    /** Delivers a request of another node, with this responder. */
    void deliver(byte[] request, PeerResponder response) {
        if (service == null) {
            throw new IllegalStateException("nothing is served");
        }
        service.handle(request, response);
    }
}
