package dev.coordinator.server.node.setup;

import dev.coordinator.job.internal.JobNames;
import dev.coordinator.job.internal.RestoreMark;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Marks of a restore in the records of scheduled jobs, so that no run starts again that has finished after the backup.
 *
 * <p>The first write of a primary clears {@code may_be_old} for all its jobs. So clients also recognize a restore by an
 * epoch that is more than 2^32 above that of the record. Epochs follow the wall clock in microseconds, and rise by less
 * if the previous restore was less than 72 minutes ago. They can't be raised further: a later restore of an older backup
 * knows only the clock, and would grant lower ones (S2). So the epoch in the record is lowered instead.
 */
final class RestoredJobs {

    private RestoredJobs() {}

    /** Returns the state, in which every epoch of a record is more than 2^32 below the next grant. */
    static StateSnapshot mark(StateSnapshot recovered) {
        return recovered.with(recovered.pools().stream()
                .map(pool -> mark(pool, recovered.lastEpoch()))
                .toList());
    }

    private static PoolSnapshot mark(PoolSnapshot pool, long lastEpoch) {
        PoolCheckpoints stored = pool.checkpoints();
        SortedMap<String, String> values = new TreeMap<>(stored.values());
        values.replaceAll((name, text) -> name.startsWith(JobNames.RECORD) ? RestoreMark.addTo(text, lastEpoch) : text);
        return values.equals(stored.values()) ? pool : pool.withCheckpoints(stored.withValues(values));
    }
}
