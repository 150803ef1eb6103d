package dev.coordinator.lease;

/**
 * Size of the replicated state, with its budget.
 *
 * @param totalBytes all of it
 * @param neededBytes without what the cluster may forget, such as departed instances and histories, but with the room
 *     that pools keep for replacements
 * @param largestAccount of the caller that holds the most of the needed bytes
 */
public record StateUsage(
        long totalBytes,
        long neededBytes,
        StateBudget budget,
        int largestAccount,
        long largestAccountBytes,
        RulesVersion rules) {
    public static final StateUsage NONE =
            new StateUsage(0, 0, StateBudget.NONE, PoolShare.NO_ACCOUNT, 0, RulesVersion.V1);

    /** Limit for the checkpoints of all pools. Since version 7 of the rules, that is the budget. */
    public long checkpointLimitBytes() {
        return budget.isSet() && rules.isAtLeast(RulesVersion.V7)
                ? budget.bytes()
                : LeaseStateMachine.ClusterLimits.FIXED.checkpointBytes();
    }
}
