package dev.coordinator.server.replication;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Pools that have changed in the last two to four seconds, and the successors that they wait for.
 *
 * <p>A change may pass a check-in on its way to the queue, or come between two long polls. That check-in looks like
 * routine, but may be the one that makes its instance primary.
 *
 * <p>Guarded by its owner's lock.
 */
final class RecentlyChangedPools {

    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final Time time;
    private Map<PoolName, Optional<InstanceId>> current = new HashMap<>();
    private Map<PoolName, Optional<InstanceId>> previous = Map.of();
    private long periodStartNanos;

    RecentlyChangedPools(Time time) {
        this.time = time;
        this.periodStartNanos = time.nanoTime();
    }

    void add(List<Change> changes) {
        forgetOld();
        for (Change change : changes) {
            Optional<InstanceId> successor = switch (change.kind()) {
                case DESIGNATED -> change.to();
                case GRANTED -> Optional.empty();
                default -> successorIn(change.pool());
            };
            current.put(change.pool(), successor);
        }
    }

    boolean contains(PoolName pool) {
        forgetOld();
        return current.containsKey(pool) || previous.containsKey(pool);
    }

    /** Whether this is the check-in of a designated instance, so that its pool has no primary until it is committed. */
    boolean awaits(Command command) {
        if (!(command instanceof Command.CheckIn checkIn) || !contains(checkIn.pool())) {
            return false;
        }
        return successorIn(checkIn.pool()).filter(checkIn.instance()::equals).isPresent();
    }

    private Optional<InstanceId> successorIn(PoolName pool) {
        return current.getOrDefault(pool, previous.getOrDefault(pool, Optional.empty()));
    }

    private void forgetOld() {
        long periods = (time.nanoTime() - periodStartNanos) / PERIOD.toNanos();
        if (periods > 0) {
            previous = periods == 1 ? current : Map.of();
            current = new HashMap<>();
            periodStartNanos += periods * PERIOD.toNanos();
        }
    }
}
