package dev.coordinator.host.agent;

import dev.coordinator.gateway.http.CallerHeaders;
import dev.coordinator.gateway.http.Patience;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.inprocess.InProcessSocketAddress;

/**
 * How long the caller of a single check-in is known to wait. The agent passes that on, so that the node may let the
 * check-in wait for others.
 *
 * <p>It is known only for a long poll over HTTP. The deadline of a gRPC call proves nothing: the Java client sets a long
 * one to receive late responses, and moves to another node much sooner.
 */
final class CallerTimeout {

    /** A long poll waits longer than the agent itself waits for a node. */
    private static final int LONG_POLL_MILLIS = Math.toIntExact(NodePatience.LONGEST.toMillis());

    private static final Context.Key<Integer> MILLIS = Context.keyWithDefault("caller-timeout", 0);

    private CallerTimeout() {}

    /** Starts a call in whose handler {@link #millis} is available. */
    static <Q, A> ServerCall.Listener<Q> startCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> handler) {
        boolean isFromGateway =
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress;
        return isFromGateway && CallerHeaders.patience(headers) != Patience.NONE
                ? Contexts.interceptCall(Context.current().withValue(MILLIS, LONG_POLL_MILLIS), call, headers, handler)
                : handler.startCall(call, headers);
    }

    /** Returns the timeout of the current call; 0: unknown. */
    static int millis() {
        return MILLIS.get();
    }
}
