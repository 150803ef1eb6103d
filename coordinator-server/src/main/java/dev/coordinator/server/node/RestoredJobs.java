package dev.coordinator.server.node;

import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import dev.coordinator.server.api.text.JobStatus;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Marks of a restore in the records of scheduled jobs, so that no run starts again that has finished after the backup.
 *
 * <p>The first write of a primary clears {@code may_be_old} for all its jobs. So clients also recognize a restore by an
 * epoch that is more than 2^32 above that of the record. Epochs follow the wall clock in microseconds, and rise by less
 * if the previous restore was less than 72 minutes ago. They can't be raised further: a later restore of an older backup
 * knows only the clock, and would grant lower ones (S2). So the epoch in the record is lowered instead.
 */
final class RestoredJobs {

    private static final long RESTORE_STEP = 1L << 32;

    /** The lowest epoch; 0 would mean that the writer is unknown. */
    private static final String MARK = "1";

    /** The rest of the text stays as it is, so a record never grows. */
    private static final Pattern EPOCH = Pattern.compile("\"epoch\"\\s*:\\s*\"?([1-9][0-9]{0,15})(?![0-9.eE])");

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
        values.replaceAll((name, text) -> name.startsWith(JobStatus.PREFIX) ? mark(text, lastEpoch) : text);
        return values.equals(stored.values()) ? pool : pool.withCheckpoints(stored.withValues(values));
    }

    private static String mark(String record, long lastEpoch) {
        Matcher epoch = EPOCH.matcher(record);
        return epoch.find() && lastEpoch - Long.parseLong(epoch.group(1)) < RESTORE_STEP
                ? record.substring(0, epoch.start(1)) + MARK + record.substring(epoch.end(1))
                : record;
    }
}
