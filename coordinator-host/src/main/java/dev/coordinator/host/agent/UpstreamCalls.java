package dev.coordinator.host.agent;

import dev.coordinator.host.cycle.NodeCalls;
import dev.coordinator.time.Time;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Blocking calls over the agent's connection, from threads other than its event loop.
 *
 * @param connectTimeout longer than a round of all endpoints
 */
record UpstreamCalls(Time time, UpstreamConnection upstream, HostSite site, Duration connectTimeout)
        implements NodeCalls {

    @Override
    public <T> T call(Function<Channel, T> call) {
        Channel node = connect();
        try {
            T response = call.apply(ClientInterceptors.intercept(node, site));
            upstream.recordResponse(node, true);
            return response;
        } catch (StatusRuntimeException failure) {
            Status.Code code = failure.getStatus().getCode();
            upstream.recordResponse(node, code != Status.Code.UNAVAILABLE);
            if (code == Status.Code.DEADLINE_EXCEEDED) {
                upstream.recordSilence(node);
            }
            throw failure;
        }
    }

    private Channel connect() {
        CompletableFuture<Channel> node = new CompletableFuture<>();
        upstream.connect(node::complete, why -> node.completeExceptionally(StatusProto.toStatusRuntimeException(why)));
        Future<?> timer = time.schedule(connectTimeout, () -> node.completeExceptionally(new TimeoutException()));
        try {
            return node.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof StatusRuntimeException known
                    ? known
                    : StatusProto.toStatusRuntimeException(AgentErrors.noCoordinator("no response in time"));
        } finally {
            timer.cancel(false);
        }
    }
}
