package dev.coordinator.common.net;

/**
 * Limits that all listeners of a process share.
 *
 * @param memory quota for the memory that their connections hold together
 * @param meter counts what is rejected because of a limit
 * @param handshakeFailures notified of failed TLS handshakes
 * @param descriptors quota for their connections together
 */
public record ListenerLimits(
        MemoryQuota memory, LimitMeter meter, HandshakeFailureListener handshakeFailures, FairQuota descriptors) {

    /** Creates limits without a listener for failed handshakes, and without a limit of descriptors. */
    public ListenerLimits(MemoryQuota memory, LimitMeter meter) {
        this(memory, meter, HandshakeFailureListener.NONE, new FairQuota(Integer.MAX_VALUE));
    }

    /**
     * Listener for failed TLS handshakes, for example because of a missing or invalid client certificate. Called by any
     * thread; must not block.
     */
    @FunctionalInterface
    public interface HandshakeFailureListener {

        /** Ignores all failures. */
        HandshakeFailureListener NONE = (protocol, from, reason) -> {};

        /**
         * A handshake has failed.
         *
         * @param protocol grpc or http
         * @param from address of the client
         * @param reason reason in plain English; contains no data that the client has sent
         */
        void handshakeFailed(String protocol, String from, String reason);
    }

    /** Counter of rejections, by limit. Called by any thread; must not block. */
    @FunctionalInterface
    public interface LimitMeter {

        /** Counts nothing. */
        LimitMeter NONE = limitKind -> {};

        void reached(LimitKind limitKind);
    }

    /** Kind of limit, as the metrics name it. */
    public enum LimitKind {
        /** Connections, in total or from one address. */
        CONNECTIONS,
        /** Request rate of one caller. */
        REQUESTS,
        /** Check-in streams, in total or of one caller. */
        SESSIONS,
        /** Watches, in total or of one caller. */
        WATCHES,
        /** Pending changes of a watch, or pending messages of a session. */
        BACKLOG,
        /** Instances of one check-in stream. */
        SESSION_INSTANCES,
        /** Size of a request. */
        MESSAGE_BYTES,
        /** Size of the headers of a request. */
        HEADERS,
        /** Fields of a check-in, such as the number of labels or the length of a text. */
        FIELDS,
        /** Memory that the node holds for its clients. */
        HELD_BYTES,
        /** Pending requests of one connection whose responses are large, and waiting calls of operators. */
        LONG_ANSWERS,
        /** Concurrent backups. */
        BACKUPS,
        /** Commands that wait to be written to the log. */
        QUEUE,
        /** Pools of the cluster, instances of a pool, or the budget of the state. */
        STATE
    }
}
