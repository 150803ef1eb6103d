package dev.coordinator.lease;

import java.util.SortedMap;

/**
 * Read-only view of the checkpoints of a pool, as a primary receives them.
 *
 * @param values in order of name
 * @param mayBeOld whether the cluster was restored since a primary last wrote them or an operator cleared
 *     them, so that confirmed writes may be missing
 * @param omitsRecords whether the records of jobs are left out
 */
public record CheckpointsView(SortedMap<String, String> values, boolean mayBeOld, boolean omitsRecords) {

    static CheckpointsView of(PoolCheckpoints checkpoints, IdAllocator idAllocator) {
        return new CheckpointsView(
                checkpoints.values(), idAllocator.wasRestoredSince(checkpoints.clusterEpoch()), false);
    }

    CheckpointsView reducedTo(SortedMap<String, String> remaining) {
        return new CheckpointsView(remaining, mayBeOld, true);
    }

    /** Omits the values, which must not appear in logs. */
    @Override
    public String toString() {
        return values.keySet() + (mayBeOld ? ", may be old" : "");
    }
}
