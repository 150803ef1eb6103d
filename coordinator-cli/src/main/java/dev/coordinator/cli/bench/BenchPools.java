package dev.coordinator.cli.bench;

import com.google.common.collect.Lists;
import dev.coordinator.client.Endpoint;
import dev.coordinator.command.connection.CallResult;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.FailedAttempt;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.DeletePoolResponse;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolState;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Pools of benchmarks, which have a common prefix that no other pools use.
 *
 * @param requestedBy the user, for the audit log of deletions
 */
record BenchPools(ClusterClient cluster, String requestedBy) {

    /** Prefix of all benchmark pools. */
    static final String PREFIX = "coordctl-bench:";

    private static final int DELETE_BATCH_SIZE = 100;
    private static final int ROUNDS = 3;

    /** Creates a prefix that no earlier run has used. */
    static String freshPrefix() {
        return PREFIX + Integer.toHexString(ThreadLocalRandom.current().nextInt(1 << 24, 1 << 28)) + ":";
    }

    /** Finds a pool that does not belong to a benchmark. */
    Optional<String> findForeign() {
        return find("", pool -> !pool.getName().startsWith(PREFIX), 1).stream().findFirst();
    }

    /** Lists the existing pools with this prefix, without deleted ones whose lease has not expired. */
    List<String> names(String prefix) {
        return find(prefix, pool -> pool.getState() != PoolState.POOL_STATE_DELETED, Integer.MAX_VALUE);
    }

    /** Keeps only the names of each page, because there may be half a million pools. */
    private List<String> find(String prefix, Predicate<Pool> wanted, int max) {
        List<String> found = new ArrayList<>();
        String token = "";
        do {
            ListPoolsResponse page = cluster.read(
                    PoolServiceGrpc.getListPoolsMethod(),
                    ListPoolsRequest.newBuilder()
                            .setPrefix(prefix)
                            .setPageSize(PoolQueries.MAX_PAGE_SIZE)
                            .setPageToken(token)
                            .setConsistency(Consistency.CONSISTENCY_LINEARIZABLE)
                            .build());
            page.getPoolsList().stream().filter(wanted).map(Pool::getName).forEach(found::add);
            token = page.getNextPageToken();
        } while (!token.isEmpty() && found.size() < max);
        return found;
    }

    /**
     * Deletes all pools with this prefix.
     *
     * @param progress receives the number of deleted pools
     * @return number of pools that could not be deleted
     */
    int delete(String prefix, LongConsumer progress) {
        Endpoint node = cluster.endpointsByLastResponse().getFirst();
        long gone = 0;
        List<String> left = names(prefix);
        for (int round = 0; round < ROUNDS && !left.isEmpty(); round++) {
            for (List<String> batch : Lists.partition(left, DELETE_BATCH_SIZE)) {
                gone += delete(node, batch);
                progress.accept(gone);
            }
            left = names(prefix);
        }
        return left.size();
    }

    private int delete(Endpoint node, List<String> pools) {
        List<DeletePoolRequest> requests = pools.stream()
                .map(pool -> DeletePoolRequest.newBuilder()
                        .setPool(pool)
                        .setRequestedBy(requestedBy)
                        .setComment("end of a benchmark")
                        .build())
                .toList();
        return Math.toIntExact(
                cluster.callMany(node, PoolOperationsServiceGrpc.getDeletePoolMethod(), requests).stream()
                        .filter(BenchPools::isGone)
                        .count());
    }

    /** Whether the pool is deleted. Missing permission is an error; other failures are retried. */
    private static boolean isGone(CallResult<DeletePoolResponse> result) {
        Optional<StatusRuntimeException> failure = result.failure().map(FailedAttempt::failure);
        if (failure.isPresent() && failure.get().getStatus().getCode() == Code.PERMISSION_DENIED) {
            throw failure.get();
        }
        return failure.isEmpty();
    }
}
