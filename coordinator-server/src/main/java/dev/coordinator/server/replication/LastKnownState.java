package dev.coordinator.server.replication;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What a node has last learned about a pool, for load balancers and resolvers while it reaches no quorum.
 *
 * <p>A primary works through such a failure, and must keep its traffic. So the node's own state counts until the lease
 * in it could have ended. A node that is cut off therefore names a replaced primary for at most one TTL.
 *
 * @param ageMillis see {@link StateReader#ageOfState}
 */
public record LastKnownState<T>(long logIndex, T result, long ageMillis) {

    /** How long a quorum has to confirm a read, before this state is used. Shorter than the timeouts of health checks. */
    public static final Duration PATIENCE = Duration.ofMillis(250);

    /** Runs a query on this node's state. The callback receives nothing unless the pool's lease in it still lasts. */
    public static <T> void read(
            StateReader reader,
            PoolName pool,
            Function<LeaseStateMachine, T> query,
            Consumer<Optional<LastKnownState<T>>> callback) {
        reader.readStale(
                machine -> reader.ageOfState(machine)
                        .map(Duration::toMillis)
                        .filter(ageMillis -> leaseLasts(machine, pool, ageMillis))
                        .map(ageMillis -> new AgedResult<>(query.apply(machine), ageMillis)),
                ReadCallback.of(
                        (logIndex, found) -> callback.accept(
                                found.map(aged -> new LastKnownState<>(logIndex, aged.result(), aged.ageMillis()))),
                        _ -> callback.accept(Optional.empty())));
    }

    private static boolean leaseLasts(LeaseStateMachine machine, PoolName pool, long ageMillis) {
        return machine.view(pool)
                .filter(view -> view.primary().isPresent() && view.leaseRemainingMillis() > ageMillis)
                .isPresent();
    }

    private record AgedResult<T>(T result, long ageMillis) {}
}
