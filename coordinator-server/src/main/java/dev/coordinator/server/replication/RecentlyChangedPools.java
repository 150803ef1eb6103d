package dev.coordinator.server.replication;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.PoolName;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Pools that have changed in the last two to four seconds.
 *
 * <p>A change may pass a check-in on its way to the queue, or come between two long polls. That check-in looks like
 * routine, but may be the one that makes its instance primary.
 *
 * <p>Guarded by its owner's lock.
 */
final class RecentlyChangedPools {

    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final Time time;
    private Set<PoolName> current = new HashSet<>();
    private Set<PoolName> previous = Set.of();
    private long periodStartNanos;

    RecentlyChangedPools(Time time) {
        this.time = time;
        this.periodStartNanos = time.nanoTime();
    }

    void add(List<Change> changes) {
        forgetOld();
        changes.forEach(change -> current.add(change.pool()));
    }

    boolean contains(PoolName pool) {
        forgetOld();
        return current.contains(pool) || previous.contains(pool);
    }

    private void forgetOld() {
        long periods = (time.nanoTime() - periodStartNanos) / PERIOD.toNanos();
        if (periods > 0) {
            previous = periods == 1 ? current : Set.of();
            current = new HashSet<>();
            periodStartNanos += periods * PERIOD.toNanos();
        }
    }
}
