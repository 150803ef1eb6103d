package dev.coordinator.server.simulation;

import dev.coordinator.lease.PoolView;
import java.util.List;

/**
 * A linearizable read returns a state at least as new as every result and every read that was answered before it began,
 * and exactly the state of the entry that it names.
 */
final class ReadsAreLinearizable implements Rule {

    private final ReferenceLog referenceLog;

    ReadsAreLinearizable(ReferenceLog referenceLog) {
        this.referenceLog = referenceLog;
    }

    /** Begins a read and returns the index that its result must include. */
    long begins() {
        return referenceLog.answeredUpTo();
    }

    void answered(String by, long began, long logIndex, List<PoolView> read) {
        if (logIndex < began) {
            throw broken(by + " reads the state at entry " + logIndex + ", and entry " + began
                    + " was answered before the read began");
        }
        if (logIndex > referenceLog.size() || !referenceLog.at(logIndex).view().equals(read)) {
            throw broken(by + " reads another state than that of entry " + logIndex);
        }
        referenceLog.read(logIndex);
    }
}
