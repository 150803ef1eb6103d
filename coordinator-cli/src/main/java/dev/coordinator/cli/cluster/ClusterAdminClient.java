package dev.coordinator.cli.cluster;

import com.google.common.collect.Comparators;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.connection.CallResult;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.StatusResponse;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Client for cluster operations that sends each request to the right node. All requests sent with it are safe to
 * repeat.
 *
 * <p>If the cluster can't reach the node that a request is about, the request is repeated until the timeout: a node
 * that was just started listens soon.
 */
final class ClusterAdminClient {

    /**
     * Reading the status may use this fraction of the remaining time, so that an unresponsive node leaves time for the
     * request.
     */
    private static final int STATUS_TIMEOUT_DIVISOR = 2;

    /** Error reason: the cluster can't reach the node that the request is about. */
    private static final String NOT_REACHED = "NOT_REACHED";

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(400);

    /** With less time, an attempt could time out, and a clear rejection would become an unknown outcome. */
    private static final Duration MIN_ATTEMPT = Duration.ofMillis(400);

    private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);

    private final CommandContext context;
    private final long endNanos;

    ClusterAdminClient(CommandContext context) {
        this.context = context;
        endNanos = context.time().nanoTime() + context.timeout().toNanos();
    }

    /**
     * The status of every node before the first request. This and the requests together take no longer than the
     * timeout.
     *
     * @throws ClusterUnavailableException if no node responds
     */
    ClusterStatus initialStatus() {
        return readStatus(timeLeft().dividedBy(STATUS_TIMEOUT_DIVISOR));
    }

    /**
     * The current status of every node. Each call may take as long as the timeout.
     *
     * @throws ClusterUnavailableException if no node responds
     */
    ClusterStatus currentStatus() {
        return readStatus(context.timeout());
    }

    private ClusterStatus readStatus(Duration timeout) {
        try (ClusterClient cluster = context.clusterClient()) {
            return ClusterStatus.collect(cluster, timeout).requireResponse();
        }
    }

    /** Whether this node responds at this endpoint. */
    boolean respondsAt(String node, Endpoint endpoint) {
        try (ClusterClient cluster = context.clusterClient(List.of(endpoint), context.timeout())) {
            CallResult<StatusResponse> result = cluster.callNode(
                    endpoint, ClusterServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
            return result.response().map(StatusResponse::getNodeId).equals(Optional.of(node));
        }
    }

    /**
     * Sends a request to the leader, then to the other nodes in case the leader has changed; only the leader accepts
     * it.
     */
    <Q, A> A callLeader(MethodDescriptor<Q, A> method, Q request) {
        return callLeader(initialStatus(), method, request);
    }

    /** As above, with a status that was read before. */
    <Q, A> A callLeader(ClusterStatus clusterStatus, MethodDescriptor<Q, A> method, Q request) {
        List<Endpoint> leaderFirst = Stream.of(
                        clusterStatus.leaderEndpoint().stream(),
                        clusterStatus.listedEndpoints().stream(),
                        context.endpoints().stream())
                .flatMap(each -> each)
                .distinct()
                .toList();
        return call(leaderFirst, method, request);
    }

    <Q, A> A callNode(Endpoint node, MethodDescriptor<Q, A> method, Q request) {
        return call(List.of(node), method, request);
    }

    private <Q, A> A call(List<Endpoint> nodes, MethodDescriptor<Q, A> method, Q request) {
        for (boolean noted = false; ; noted = true) {
            try (ClusterClient cluster = context.clusterClient(nodes, timeLeft())) {
                return cluster.write(method, request);
            } catch (StatusRuntimeException rejection) {
                boolean shouldRetry = ErrorDetails.of(rejection).reason().equals(NOT_REACHED)
                        && timeLeft().compareTo(RETRY_INTERVAL.plus(MIN_ATTEMPT)) > 0;
                if (!shouldRetry) {
                    throw rejection;
                }
                if (!noted) {
                    context.printNotice("coordctl: The cluster can't reach the node yet; retrying.");
                }
                ClusterClient.sleep(context.time(), RETRY_INTERVAL);
            }
        }
    }

    private Duration timeLeft() {
        return Comparators.max(Duration.ofNanos(endNanos - context.time().nanoTime()), MIN_TIMEOUT);
    }
}
