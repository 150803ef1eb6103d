package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.Trigger;

/**
 * Rules by which a pool outwaits a lease that a lost cluster may have granted: see {@link
 * ClusterPolicy#predecessorEnd}.
 *
 * <p>The holder of that lease may never reach this cluster. So the rules wait for no evidence, but for time.
 */
final class PredecessorRules {

    private PredecessorRules() {}

    /** Must be called before a check-in of this instance can lead to a grant. */
    static void outwait(ApplyContext context, Pools pools, Instance instance) {
        Pool pool = instance.pool();
        if (pools.policy().predecessorEnd().isEmpty() || !awaitsFirstGrant(pool)) {
            return;
        }
        ClusterTime end = pools.policy().predecessorEnd().get().plusMillis(possibleTtlMillis(context, pools, instance));
        if (pool.leaseState() instanceof LeaseState.Quiet quiet) {
            pool.setLeaseState(new LeaseState.Quiet(ClusterTime.later(quiet.until(), end), quiet.trigger()));
        } else if (end.isAfter(context.now())) {
            Trigger trigger = pool.leaseState() instanceof LeaseState.Vacant vacant
                    ? vacant.trigger()
                    : Trigger.of(ChangeCause.FIRST);
            pool.setLeaseState(new LeaseState.Quiet(end, trigger));
        }
    }

    /**
     * Time until which the leader must advance cluster time even without a pool, so that the wait passes while the cluster
     * is idle. {@link ClusterTime#NEVER} if no pool can have to wait any more.
     */
    static ClusterTime endOfAllWaits(ClusterPolicy policy, ClusterTime now) {
        return policy.predecessorEnd()
                .map(end -> end.plusMillis(LeaseStateMachine.ClusterLimits.MAX_LEASE_MILLIS))
                .filter(end -> end.isAfter(now))
                .orElse(ClusterTime.NEVER);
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
     * The lost pool may have had another lease than the first instance states. A stated lease counts also above the cap,
     * because the lost cluster's cap may have been higher.
     */
    private static long possibleTtlMillis(ApplyContext context, Pools pools, Instance instance) {
        long ofPool = instance.pool().settings().leaseTtlMillis();
        long stated = instance.attributes().leaseTtlMillis();
        if (!context.usesRules(RulesVersion.V11)) {
            boolean isRestored = pools.quietUntil().isAfter(ClusterTime.ZERO);
            return Math.max(ofPool, isRestored ? stated : 0);
        }
        long byDefault = Math.min(
                PoolSettings.DEFAULT.leaseTtlMillis(), pools.policy().ttlCap().millis());
        return Math.max(byDefault, Math.max(ofPool, stated));
    }
}
