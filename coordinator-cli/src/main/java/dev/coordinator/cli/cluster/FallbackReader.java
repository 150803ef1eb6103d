package dev.coordinator.cli.cluster;

import dev.coordinator.client.Endpoint;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.FailedAttempt;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reader for diagnosis, which also works without a quorum. It tries a linearizable read on one node after another. If
 * all fail, it falls back to a stale read on the node with the highest applied index.
 *
 * @param status at least one node has responded
 * @param nodes ids of the responding nodes for the linearizable read, in order
 * @param timeout of each request
 * @param beforeAttempt lets the caller note when the data was requested
 */
public record FallbackReader(
        ClusterClient cluster, ClusterStatus status, List<String> nodes, Duration timeout, Runnable beforeAttempt) {

    private static final int PAGE_SIZE = 500;

    /**
     * Result of a read, and the node that was asked last.
     *
     * @param response empty if no node could serve the read, or if {@code notFound}
     * @param errors why attempts have failed, each with its node
     */
    public record NodeRead<A>(
            Optional<A> response, boolean notFound, String node, Endpoint endpoint, boolean isStale, String errors) {}

    public NodeRead<ListPoolsResponse> listPools(String prefix, int limit) {
        return read((node, consistency) ->
                PoolQueries.listPools(prefix, PAGE_SIZE, limit, page -> readPage(node, consistency, page)));
    }

    /** Gives all pools to a collector, one page at a time. Each attempt begins with a new collector. */
    public <C extends Consumer<ListPoolsResponse>> NodeRead<C> scanPools(Supplier<C> newCollector) {
        return read((node, consistency) -> {
            C collector = newCollector.get();
            ListPoolsRequest.Builder request = ListPoolsRequest.newBuilder().setPageSize(PAGE_SIZE);
            do {
                ListPoolsResponse page = readPage(node, consistency, request);
                collector.accept(page);
                request.setPageToken(page.getNextPageToken());
            } while (!request.getPageToken().isEmpty());
            return collector;
        });
    }

    /** Only the first page needs a quorum: the others come from the same node, which has applied as much by then. */
    private ListPoolsResponse readPage(Endpoint node, Consistency consistency, ListPoolsRequest.Builder page) {
        page.setConsistency(page.getPageToken().isEmpty() ? consistency : Consistency.CONSISTENCY_STALE);
        return cluster.callNode(node, PoolServiceGrpc.getListPoolsMethod(), page.build(), timeout)
                .orThrow();
    }

    public NodeRead<Pool> getPool(String name) {
        return read((node, consistency) -> {
            GetPoolRequest request = GetPoolRequest.newBuilder()
                    .setPool(name)
                    .setConsistency(consistency)
                    .build();
            return cluster.callNode(node, PoolServiceGrpc.getGetPoolMethod(), request, timeout)
                    .orThrow()
                    .getPool();
        });
    }

    private <A> NodeRead<A> read(BiFunction<Endpoint, Consistency, A> query) {
        Set<String> errors = new LinkedHashSet<>();
        for (int attempt = 0; ; attempt++) {
            boolean isStale = attempt == nodes.size();
            String node = isStale ? status.mostAdvanced().orElseThrow() : nodes.get(attempt);
            Endpoint endpoint = status.endpointOf(node).orElseThrow();
            Consistency consistency = isStale ? Consistency.CONSISTENCY_STALE : Consistency.CONSISTENCY_LINEARIZABLE;
            beforeAttempt.run();
            try {
                A response = query.apply(endpoint, consistency);
                return new NodeRead<>(Optional.of(response), false, node, endpoint, isStale, String.join("; ", errors));
            } catch (StatusRuntimeException failure) {
                errors.add(node + ": " + new FailedAttempt(endpoint, failure, true).description());
                boolean notFound = failure.getStatus().getCode() == Status.Code.NOT_FOUND;
                if (notFound || isStale) {
                    return new NodeRead<>(
                            Optional.empty(), notFound, node, endpoint, isStale, String.join("; ", errors));
                }
            }
        }
    }
}
