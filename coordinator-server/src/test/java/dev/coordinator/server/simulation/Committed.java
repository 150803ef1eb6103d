package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.replication.codec.LogEntry;
import java.util.List;

/**
 * Committed log entry and its results.
 *
 * @param after the state after the entry
 */
record Committed(
        SimulatedLogEntry entry,
        LogEntry logEntry,
        List<CommandResult> commandResults,
        List<Change> changes,
        StateSnapshot after) {

    /**
     * Views of all pools after this entry, computed at the first read: from a copy of the state, as after a restart.
     */
    List<PoolView> view() {
        return ReferenceLog.view(LeaseStateMachine.from(after));
    }
}
