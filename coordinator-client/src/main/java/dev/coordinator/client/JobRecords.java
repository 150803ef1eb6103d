package dev.coordinator.client;

import dev.coordinator.client.MembershipSnapshot.EpochCheckpoints;
import dev.coordinator.job.internal.JobNames;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * A primary's copy of the checkpoints, with the records of its jobs. If responses leave those out, it reads them at the start
 * of the term, and after each change by an operator.
 */
final class JobRecords {

    private final Map<String, String> values = new HashMap<>();
    private EpochCheckpoints delivered = EpochCheckpoints.NONE;
    private long revision;
    private boolean mustRead = true;
    private boolean hasChanged;

    /**
     * Takes what the latest response has brought.
     *
     * @param latestRevision that of the operators' changes; 0 if there was none of late
     */
    @SuppressWarnings("ReferenceEquality") // An equal delivery can still undo a write of this primary.
    void follow(EpochCheckpoints latest, long latestRevision) {
        if (latestRevision != 0 && latestRevision != revision) {
            revision = latestRevision;
            mustRead = true;
        }
        if (latest != delivered) {
            delivered = latest;
            Map<String, String> before = ofJobs();
            values.keySet().removeIf(name -> !latest.omitsRecords() || !name.startsWith(JobNames.RECORD));
            values.putAll(latest.known().values());
            hasChanged |= !before.equals(ofJobs());
        }
        mustRead &= latest.omitsRecords();
    }

    /** All names of records and requests begin like this. */
    private Map<String, String> ofJobs() {
        Map<String, String> selected = new HashMap<>(values);
        selected.keySet().removeIf(name -> !name.startsWith("job"));
        return selected;
    }

    /** Returns whether the records must be read now. A change that is noticed during that read needs another one. */
    boolean beginRead() {
        boolean begins = mustRead;
        mustRead = false;
        return begins;
    }

    void read(Map<String, String> records) {
        values.keySet()
                .removeIf(name -> name.startsWith(JobNames.RECORD)
                        && !delivered.known().values().containsKey(name));
        values.putAll(records);
        hasChanged = true;
    }

    /** Call it if a change may have been missed, as after a write whose outcome is unknown. */
    void distrust() {
        mustRead = true;
    }

    void written(Map<String, String> changes) {
        changes.forEach((name, value) -> values.compute(name, (_, _) -> value.isEmpty() ? null : value));
    }

    /** Returns whether records or requests have changed since the last call, other than by {@link #written}. */
    boolean takeChange() {
        boolean changed = hasChanged;
        hasChanged = false;
        return changed;
    }

    Map<String, String> values() {
        return Collections.unmodifiableMap(values);
    }

    boolean mayBeOld() {
        return delivered.known().mayBeOld();
    }

    boolean areOmitted() {
        return delivered.omitsRecords();
    }
}
