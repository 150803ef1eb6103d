package dev.coordinator.command.connection;

import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.ExplainRequest;
import dev.coordinator.v1.ExplainResponse;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListInstancesRequest;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Queries for pools and instances that several commands use. */
public final class PoolQueries {

    public static final int MAX_PAGE_SIZE = 1000;

    private PoolQueries() {}

    /** Reads the pool; fails if there is none. */
    public static Pool fetch(ClusterClient cluster, String pool) {
        return fetch(cluster, pool, Consistency.CONSISTENCY_UNSPECIFIED);
    }

    public static Pool fetch(ClusterClient cluster, String pool, Consistency consistency) {
        GetPoolRequest.Builder request =
                GetPoolRequest.newBuilder().setPool(pool).setConsistency(consistency);
        return cluster.read(PoolServiceGrpc.getGetPoolMethod(), request.build()).getPool();
    }

    public static Optional<Instance> findInstance(ClusterClient cluster, String pool, String id) {
        return instances(cluster, pool).stream()
                .filter(instance -> instance.getInstanceId().equals(id))
                .findFirst();
    }

    public static List<Instance> instances(ClusterClient cluster, String pool) {
        return listInstances(cluster, ListInstancesRequest.newBuilder().setPool(pool), Integer.MAX_VALUE)
                .getInstancesList();
    }

    public static ExplainResponse explain(ClusterClient cluster, String pool) {
        return cluster.read(
                PoolServiceGrpc.getExplainMethod(),
                ExplainRequest.newBuilder().setPool(pool).build());
    }

    /** Sends a request; empty if it is rejected because its pool doesn't exist. */
    public static <A> Optional<A> unlessMissing(Supplier<A> request) {
        try {
            return Optional.of(request.get());
        } catch (StatusRuntimeException rejection) {
            if (rejection.getStatus().getCode() == Status.Code.NOT_FOUND) {
                return Optional.empty();
            }
            throw rejection;
        }
    }

    /** All pages as one response, with the log index of the last. It has a page token only if the limit was reached. */
    public static ListInstancesResponse listInstances(
            ClusterClient cluster, ListInstancesRequest.Builder request, int limit) {
        ListInstancesResponse.Builder all = ListInstancesResponse.newBuilder();
        do {
            request.setPageSize(Math.min(MAX_PAGE_SIZE, limit - all.getInstancesCount()))
                    .setPageToken(all.getNextPageToken());
            all.clearNextPageToken().mergeFrom(cluster.read(PoolServiceGrpc.getListInstancesMethod(), request.build()));
        } while (all.getInstancesCount() < limit && !all.getNextPageToken().isEmpty());
        return all.build();
    }

    /** As above, for pools. {@code readPage} sets the consistency of a request, and sends it. */
    public static ListPoolsResponse listPools(
            String prefix, int pageSize, int limit, Function<ListPoolsRequest.Builder, ListPoolsResponse> readPage) {
        ListPoolsResponse.Builder all = ListPoolsResponse.newBuilder();
        do {
            ListPoolsResponse page = readPage.apply(ListPoolsRequest.newBuilder()
                    .setPrefix(prefix)
                    .setPageSize(Math.min(pageSize, limit - all.getPoolsCount()))
                    .setPageToken(all.getNextPageToken()));
            all.clearNextPageToken().mergeFrom(page);
        } while (all.getPoolsCount() < limit && !all.getNextPageToken().isEmpty());
        return all.build();
    }
}
