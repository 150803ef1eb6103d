package dev.coordinator.server.replication;

import dev.coordinator.server.cluster.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Requests between nodes, over the connections and authentication of the Raft transport. Implemented by package raft.
 *
 * <p>Safe for use by any thread. No method blocks.
 */
public interface PeerTransport {

    /** Maximum length of a request and of a response. */
    int MAX_MESSAGE_BYTES = 8 << 20;

    /**
     * Sends {@code request} once, without a retry, and calls exactly one method of {@code reply}, on any thread.
     *
     * @param timeout after which the outcome counts as unknown
     */
    void send(NodeId to, byte[] request, Duration timeout, PeerCallback reply);

    /**
     * Sends {@code message} to every other node that is connected now. It may be lost without notice. Starts to connect
     * to the others, so that the next message reaches them.
     */
    void broadcast(byte[] message);

    /** Passes the requests of other nodes to {@code service} from now on; until then they are rejected. Called once. */
    void serve(PeerRequestHandler service);

    /**
     * Returns this transport for a service that receives only the requests to which {@code responder} has no response.
     *
     * @param responder must not block
     */
    default PeerTransport answeringFirst(Function<byte[], Optional<byte[]>> responder) {
        return new PeerTransport() {
            @Override
            public void send(NodeId to, byte[] request, Duration timeout, PeerCallback reply) {
                PeerTransport.this.send(to, request, timeout, reply);
            }

            @Override
            public void broadcast(byte[] message) {
                PeerTransport.this.broadcast(message);
            }

            @Override
            public void serve(PeerRequestHandler service) {
                PeerTransport.this.serve((request, response) -> responder
                        .apply(request)
                        .ifPresentOrElse(response::send, () -> service.handle(request, response)));
            }
        };
    }

    /** Callback for the outcome of a request. */
    interface PeerCallback {

        /** For requests whose outcome does not matter. */
        PeerCallback IGNORED = new PeerCallback() {
            @Override
            public void responded(byte[] response) {}

            @Override
            public void notSent() {}

            @Override
            public void outcomeUnknown() {}
        };
        /** The other node responded. */
        void responded(byte[] response);

        /** The request was not sent, because the other node is unknown or cannot be reached. A retry is safe. */
        void notSent();

        /** The request may or may not have arrived. */
        void outcomeUnknown();

        /** Whether the other methods only pass their work to another thread. Then any thread may call them. */
        default boolean onlyHandsOver() {
            return false;
        }
    }

    /** Handler of requests from other nodes. */
    @FunctionalInterface
    interface PeerRequestHandler {
        /**
         * Must not block. {@code response} is called exactly once, on any thread, now or later. Responses to broadcasts
         * are discarded.
         */
        void handle(byte[] request, PeerResponder response);
    }

    /** Sends the response to a request. */
    @FunctionalInterface
    interface PeerResponder {
        void send(byte[] response);
    }
}
