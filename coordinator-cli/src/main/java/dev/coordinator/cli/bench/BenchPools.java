package dev.coordinator.cli.bench;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.coordinator.cli.connection.ClusterClient;
import dev.coordinator.cli.connection.PoolQueries;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.DeletePoolResponse;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolState;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** Pools of benchmarks, which have a common prefix that no other pools use. */
final class BenchPools {

    /** Prefix of all benchmark pools. */
    static final String PREFIX = "coordctl-bench:";

    private static final int DELETE_BATCH_SIZE = 100;
    private static final int ROUNDS = 3;

    private final ClusterClient cluster;
    private final String requestedBy;

    /** @param requestedBy the user, for the audit log of deletions */
    BenchPools(ClusterClient cluster, String requestedBy) {
        this.cluster = cluster;
        this.requestedBy = requestedBy;
    }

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
        EventLoopGroup group = new NioEventLoopGroup(1, new DefaultThreadFactory("coordctl-bench-clean", true));
        ManagedChannel channel =
                cluster.openChannel(cluster.endpointsByLastResponse().get(0), group);
        try {
            long gone = 0;
            List<String> left = names(prefix);
            for (int round = 0; round < ROUNDS && !left.isEmpty(); round++) {
                for (int from = 0; from < left.size(); from += DELETE_BATCH_SIZE) {
                    gone += delete(channel, left.subList(from, Math.min(left.size(), from + DELETE_BATCH_SIZE)));
                    progress.accept(gone);
                }
                left = names(prefix);
            }
            return left.size();
        } finally {
            channel.shutdownNow();
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(TimeUnit.SECONDS.toMillis(1));
        }
    }

    private int delete(ManagedChannel channel, List<String> pools) {
        List<ListenableFuture<DeletePoolResponse>> responses = new ArrayList<>();
        for (String pool : pools) {
            responses.add(ClientCalls.futureUnaryCall(
                    channel.newCall(
                            PoolOperationsServiceGrpc.getDeletePoolMethod(),
                            CallOptions.DEFAULT.withDeadlineAfter(
                                    cluster.timeout().toNanos(), TimeUnit.NANOSECONDS)),
                    DeletePoolRequest.newBuilder()
                            .setPool(pool)
                            .setRequestedBy(requestedBy)
                            .setComment("end of a benchmark")
                            .build()));
        }
        return Math.toIntExact(responses.stream().filter(BenchPools::isGone).count());
    }

    /** Whether the pool is deleted. Missing permission is an error; other failures are retried. */
    private static boolean isGone(ListenableFuture<DeletePoolResponse> response) {
        try {
            Uninterruptibles.getUninterruptibly(response);
            return true;
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof StatusRuntimeException rejected
                    && rejected.getStatus().getCode() == Code.PERMISSION_DENIED) {
                throw rejected;
            }
            return false;
        }
    }
}
