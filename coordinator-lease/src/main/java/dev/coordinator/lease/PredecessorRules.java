package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.Trigger;

/**
 * Rules by which a pool outwaits a lease that a lost cluster may have granted: see {@link
 * ClusterPolicy#predecessorEnd}.
 *
 * <p>The holder of that lease may never reach this cluster. So the rules wait for no evidence, but for one TTL.
 */
final class PredecessorRules {

    private PredecessorRules() {}

    /** Must be called before a check-in of this instance can lead to a grant. */
    static void outwait(ApplyContext context, Pools pools, Instance instance) {
        Pool pool = instance.pool();
        if (pools.policy().predecessorEnd().isEmpty() || !awaitsFirstGrant(pool)) {
            return;
        }
        ClusterTime end = pools.policy().predecessorEnd().get().plusMillis(possibleTtlMillis(pools, instance));
        if (pool.leaseState() instanceof LeaseState.Quiet quiet) {
            pool.setLeaseState(new LeaseState.Quiet(ClusterTime.later(quiet.until(), end), quiet.trigger()));
        } else if (end.isAfter(context.now())) {
            Trigger trigger = pool.leaseState() instanceof LeaseState.Vacant vacant
                    ? vacant.trigger()
                    : Trigger.of(ChangeCause.FIRST);
            pool.setLeaseState(new LeaseState.Quiet(end, trigger));
        }
    }

    /** False once an operator has skipped the wait. */
    private static boolean awaitsFirstGrant(Pool pool) {
        return switch (pool.leaseState()) {
            case LeaseState.Quiet _, LeaseState.Bootstrapping _ -> true;
            case LeaseState.Vacant vacant ->
                vacant.trigger().cause() == ChangeCause.FIRST
                        || vacant.trigger().cause() == ChangeCause.RECOVERED;
            case LeaseState.Held _, LeaseState.Draining _, LeaseState.Designated _, LeaseState.Deleted _ -> false;
        };
    }

    /**
     * After a restore, a stated lease counts also above the cap, which may have been raised since the backup. Any other
     * cluster is probably new, and waits no longer than its cap.
     */
    private static long possibleTtlMillis(Pools pools, Instance instance) {
        boolean isRestored = pools.quietUntil().isAfter(ClusterTime.ZERO);
        return Math.max(
                instance.pool().settings().leaseTtlMillis(),
                isRestored ? instance.attributes().leaseTtlMillis() : 0);
    }
}
