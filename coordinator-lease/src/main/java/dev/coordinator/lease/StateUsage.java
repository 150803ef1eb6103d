package dev.coordinator.lease;

/**
 * Size of the replicated state, with its budget.
 *
 * @param totalBytes all of it
 * @param neededBytes without what the cluster may forget, such as departed instances and histories, but with the room
 *     that pools keep for replacements
 */
public record StateUsage(long totalBytes, long neededBytes, StateBudget budget) {
    public static final StateUsage NONE = new StateUsage(0, 0, StateBudget.NONE);
}
