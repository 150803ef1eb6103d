package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Liveness;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import dev.coordinator.lease.StatedLease;

/** A designated instance is electable, not cordoned, live, and at most half an interval late. */
final class OnlyCandidatesOnTimeAreChosen implements LogInvariant {

    @Override
    public void check(AppliedCommand appliedCommand) {
        appliedCommand.changes(ChangeKind.DESIGNATED).forEach(change -> {
            PoolSnapshot pool =
                    AppliedCommand.pool(appliedCommand.after(), change.pool()).orElseThrow();
            require(
                    AppliedCommand.instance(pool, change.to().orElseThrow())
                            .filter(instance -> mayBeChosen(pool, instance, appliedCommand.now()))
                            .isPresent(),
                    pool.name(),
                    change.to().orElseThrow() + " is designated, and is not on time and electable");
        });
    }

    static boolean mayBeChosen(PoolSnapshot pool, InstanceSnapshot instance, ClusterTime now) {
        long grace = intervalMillis(pool, instance) / 2;
        return isEligible(pool, instance, now) && now.millis() <= instance.nextCheckInMillis() + grace;
    }

    /** Whether it may be primary, on time or not. */
    static boolean isEligible(PoolSnapshot pool, InstanceSnapshot instance, ClusterTime now) {
        return instance.attributes().electable()
                && instance.cordon().isEmpty()
                && instance.liveness() == Liveness.LIVE
                && instance.lastCheckInMillis() + ttlMillis(pool, instance) > now.millis();
    }

    /** In a pool that has had a default or stated lease, an instance may keep the longer interval that it last received. */
    private static long intervalMillis(PoolSnapshot pool, InstanceSnapshot instance) {
        long interval = pool.settings().checkInIntervalMillis();
        long received = instance.nextCheckInMillis() - instance.lastCheckInMillis();
        return received > interval + interval / 10 && !pool.statedLease().equals(StatedLease.NONE)
                ? received
                : interval;
    }

    private static long ttlMillis(PoolSnapshot pool, InstanceSnapshot instance) {
        long interval = intervalMillis(pool, instance);
        long ttl = pool.settings().leaseTtlMillis();
        return interval == pool.settings().checkInIntervalMillis() ? ttl : Math.max(ttl, 4 * interval);
    }
}
