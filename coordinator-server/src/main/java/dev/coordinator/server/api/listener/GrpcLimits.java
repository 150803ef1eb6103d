package dev.coordinator.server.api.listener;

import com.google.protobuf.MessageLite;
import com.google.rpc.Status;
import dev.coordinator.common.net.FairQuota;
import dev.coordinator.common.net.ListenerLimits;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.common.net.MemoryQuota;
import dev.coordinator.common.net.RemoteAddress;
import dev.coordinator.gateway.errors.ErrorStatuses;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.EndableCall;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.EventServiceGrpc;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits of gRPC clients that the library doesn't have: connections, memory, and expensive calls. It does limit the
 * calls of a connection and the size of a message, but the product of the two exceeds the memory of a node.
 *
 * <p>A connection or header above its limit is accepted and the call rejected, so that the client learns the reason.
 * Everything about a connection happens on its event loop.
 */
final class GrpcLimits extends ServerTransportFilter implements ServerInterceptor {

    static final int MAX_HEADER_BYTES = 16 * 1024;

    /** Expensive responses that are made at a time for one connection, until the client has read them. */
    static final int MAX_EXPENSIVE_CALLS = 16;

    /** Expensive calls of one connection that wait for their turn. */
    static final int MAX_WAITING = 1_000;

    /** Largest request that may wait; far above any sensible one. */
    private static final int MAX_WAITING_BYTES = 4 * 1024;

    /** Largest size of a page. */
    private static final long MAX_RESPONSE_BYTES = 1 << 20;

    /** Memory overhead of a message fragment: the rest of the buffer that it was read into. */
    private static final int FRAGMENT_OVERHEAD_BYTES = 8 * 1024;

    /** Overhead of one header by the rules of HTTP/2 (RFC 9113, 6.5.2). */
    private static final int HEADER_OVERHEAD_BYTES = 32;

    /** Start of the library's error message. */
    private static final String TOO_LARGE_MESSAGE = "gRPC message exceeds maximum size";

    /** Methods whose responses cost a node far more than the request costs the client. */
    private static final Set<String> EXPENSIVE_METHODS = Set.of(
            PoolServiceGrpc.getListPoolsMethod().getFullMethodName(),
            PoolServiceGrpc.getListInstancesMethod().getFullMethodName(),
            PoolServiceGrpc.getGetHistoryMethod().getFullMethodName(),
            PoolServiceGrpc.getExplainMethod().getFullMethodName(),
            JobServiceGrpc.getListJobsMethod().getFullMethodName(),
            JobServiceGrpc.getCountJobsMethod().getFullMethodName(),
            OverviewServiceGrpc.getSearchPoolsMethod().getFullMethodName(),
            OverviewServiceGrpc.getGetTimelineMethod().getFullMethodName(),
            OverviewServiceGrpc.getPreviewOperationMethod().getFullMethodName(),
            OverviewServiceGrpc.getListHostsMethod().getFullMethodName(),
            OverviewServiceGrpc.getPreviewDrainMethod().getFullMethodName(),
            OverviewServiceGrpc.getGetActivityMethod().getFullMethodName(),
            EventServiceGrpc.getListEventsMethod().getFullMethodName(),
            ClusterServiceGrpc.getGetMetricsMethod().getFullMethodName());

    private static final Attributes.Key<ConnectionUsage> CONNECTION = Attributes.Key.create("connection");
    private static final Context.Key<IncomingMessage> INCOMING_MESSAGE = Context.key("incoming-message");

    private final FairQuota connections;
    private final MemoryQuota memory;
    private final LimitMeter meter;
    private final CallExecutors executors;

    GrpcLimits(int maxConnections, ListenerLimits shared, CallExecutors executors) {
        this.connections = new FairQuota(maxConnections);
        this.memory = shared.memory();
        this.meter = shared.meter();
        this.executors = executors;
    }

    /** Number of open connections. */
    int connections() {
        return connections.inUse();
    }

    /** Measures incomplete requests. */
    ServerStreamTracer.Factory tracers() {
        return new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new IncomingMessage();
            }
        };
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        String client = RemoteAddress.quotaKey(RemoteAddress.of(attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
        return attributes.toBuilder()
                .set(CONNECTION, new ConnectionUsage(client))
                .build();
    }

    @Override
    public void transportTerminated(@Nullable Attributes attributes) {
        ConnectionUsage connection = attributes == null ? null : attributes.get(CONNECTION);
        if (connection != null && connection.isWithinLimit) {
            connections.release(connection.client);
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ConnectionUsage connection =
                Objects.requireNonNull(call.getAttributes().get(CONNECTION), "set when the connection was opened");
        int headerBytes = bytes(headers);
        if (headerBytes > MAX_HEADER_BYTES) {
            meter.reached(LimitKind.HEADERS);
            return ApiErrors.reject(
                    call,
                    ApiErrors.limitReached("headers", "bytes of headers of one call", MAX_HEADER_BYTES, headerBytes));
        }
        if (!connection.isWithinLimit) {
            meter.reached(LimitKind.CONNECTIONS);
            return ApiErrors.reject(
                    call, ApiErrors.limitReached("connections", "connections to one node", connections));
        }
        LimitedCall<Q, R> limited =
                EXPENSIVE_METHODS.contains(call.getMethodDescriptor().getFullMethodName())
                        ? new ExpensiveCall<>(call, connection)
                        : new LimitedCall<>(call, connection);
        IncomingMessage incomingMessage = INCOMING_MESSAGE.get();
        if (incomingMessage != null) {
            incomingMessage.call = limited;
        }
        return limited.start(headers, next);
    }

    private static int bytes(Metadata headers) {
        int bytes = 0;
        for (byte[] nameOrValue : InternalMetadata.serialize(headers)) {
            bytes += nameOrValue.length + HEADER_OVERHEAD_BYTES / 2;
        }
        return bytes;
    }

    private Status memoryExceeded() {
        meter.reached(LimitKind.HELD_BYTES);
        return ErrorStatuses.withRetryDelay(
                ApiErrors.limitError(
                        "bytes",
                        "bytes of messages in memory, shared among all callers",
                        memory.maxBytes(),
                        memory.reservedBytes()),
                1_000);
    }

    /** Connection of a client, and what it uses. */
    private final class ConnectionUsage {

        private final String client;
        private final boolean isWithinLimit;
        private final MemoryQuota.Share share;
        private final CallExecutors.CallExecutor eventLoop = executors.current();
        private final Queue<ExpensiveCall<?, ?>> waiting = new ArrayDeque<>();
        private int expensiveCalls;

        ConnectionUsage(String client) {
            this.client = client;
            this.isWithinLimit = connections.tryAcquire(client);
            this.share = memory.forConnection(client);
        }

        private void startNext() {
            ExpensiveCall<?, ?> next = expensiveCalls < MAX_EXPENSIVE_CALLS ? waiting.poll() : null;
            while (next != null && next.hasEnded()) {
                next = waiting.poll();
            }
            if (next != null) {
                next.begin();
            }
        }
    }

    /** Request message that is being received. */
    private final class IncomingMessage extends ServerStreamTracer {

        private @Nullable LimitedCall<?, ?> call;
        private long bytes;

        @Override
        public Context filterContext(Context context) {
            return context.withValue(INCOMING_MESSAGE, this);
        }

        @Override
        public void inboundWireSize(long more) {
            LimitedCall<?, ?> limited = call;
            if (limited != null) {
                long all = more + (bytes == 0 ? FRAGMENT_OVERHEAD_BYTES : 0);
                if (limited.connection.share.tryReserve(all)) {
                    bytes += all;
                } else {
                    limited.connection.eventLoop.enqueue(limited::endForMemory);
                }
            }
        }

        @Override
        public void inboundMessageRead(int number, long wireSize, long size) {
            release();
        }

        private void release() {
            if (call != null) {
                call.connection.share.release(bytes);
                bytes = 0;
            }
        }

        /** The library rejects a message far above the limit, before {@link MessageParsing} sees it. */
        @Override
        public void streamClosed(io.grpc.Status status) {
            release();
            if (status.getCode() == io.grpc.Status.Code.RESOURCE_EXHAUSTED
                    && String.valueOf(status.getDescription()).startsWith(TOO_LARGE_MESSAGE)) {
                meter.reached(LimitKind.MESSAGE_BYTES);
            }
        }
    }

    /** Call whose messages count as memory of its connection until they are processed or sent. */
    private class LimitedCall<Q, R> extends EndableCall<Q, R> {

        final ConnectionUsage connection;
        private final boolean isUnary;
        private long responseBytes;

        LimitedCall(ServerCall<Q, R> call, ConnectionUsage connection) {
            super(call);
            this.connection = connection;
            this.isUnary = call.getMethodDescriptor().getType().serverSendsOneMessage();
        }

        /**
         * Streams make sure themselves that they don't send more than the client reads. Other threads write to them,
         * and the memory of a connection is counted on its event loop only.
         */
        @Override
        public void sendMessage(R message) {
            int size = isUnary && message instanceof MessageLite known ? known.getSerializedSize() : 0;
            if (size == 0 || connection.share.tryReserve(size)) {
                responseBytes += size;
                super.sendMessage(message);
            } else {
                endForMemory();
            }
        }

        final void endForMemory() {
            if (!hasEnded()) {
                end(memoryExceeded());
            }
        }

        @Override
        protected void onEnd(boolean cancelled) {
            connection.share.release(responseBytes);
            responseBytes = 0;
        }
    }

    /**
     * Call with an expensive response. Its service is notified of the end of the request, and so starts to work, when
     * the call's turn has come.
     */
    private final class ExpensiveCall<Q, R> extends LimitedCall<Q, R> {

        private Context context = Context.ROOT;
        private int requestBytes;
        private boolean begun;

        ExpensiveCall(ServerCall<Q, R> call, ConnectionUsage connection) {
            super(call, connection);
        }

        /** A message that could not be parsed is of another type; {@link MessageParsing} rejects it. */
        @Override
        protected void messageReceived(Q message) {
            requestBytes = message instanceof MessageLite read ? read.getSerializedSize() : 0;
            super.messageReceived(message);
        }

        @Override
        protected void requestComplete() {
            context = Context.current();
            if (connection.expensiveCalls < MAX_EXPENSIVE_CALLS) {
                begin();
            } else if (requestBytes > MAX_WAITING_BYTES) {
                rejectForNow(ApiErrors.limitError(
                        "bytes",
                        "bytes in a request that waits for an expensive response",
                        MAX_WAITING_BYTES,
                        requestBytes));
            } else if (connection.waiting.size() >= MAX_WAITING) {
                rejectForNow(ApiErrors.limitError(
                        "calls",
                        "calls of one connection may wait for expensive responses",
                        MAX_WAITING,
                        connection.waiting.size()));
            } else {
                connection.waiting.add(this);
            }
        }

        private void rejectForNow(Status.Builder why) {
            meter.reached(LimitKind.LONG_ANSWERS);
            end(ErrorStatuses.withRetryDelay(why, 1_000));
        }

        private void begin() {
            begun = true;
            connection.expensiveCalls++;
            if (connection.share.tryReserve(MAX_RESPONSE_BYTES)) {
                connection.share.release(MAX_RESPONSE_BYTES);
                context.run(super::requestComplete);
            } else {
                endForMemory();
            }
        }

        @Override
        protected void onEnd(boolean cancelled) {
            super.onEnd(cancelled);
            if (begun) {
                connection.expensiveCalls--;
                // As a separate task, because the next call may end as soon as it has started: that would recurse.
                connection.eventLoop.enqueue(connection::startNext);
            } else {
                connection.waiting.remove(this);
            }
        }
    }
}
