package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** S8: a replay of the log, from its start and from a snapshot, gives the same results, changes and bytes. */
final class ReplayedEqualsLive implements Rule {

    /**
     * Replays the log.
     *
     * @param origin the initial state; {@code live} is the current one
     * @return how many commands were applied again after the snapshot
     */
    long check(byte[] origin, List<Committed> entries, byte[] live) {
        LeaseStateMachine again = LeaseStateMachine.from(ReferenceLog.read(origin));
        LeaseStateMachine fromSnapshot = again;
        long decided = 0;
        for (int i = 0; i < entries.size(); i++) {
            if (i == entries.size() / 2) {
                fromSnapshot = LeaseStateMachine.from(ReferenceLog.read(ReferenceLog.bytes(again.snapshot())));
            }
            replay(again, entries.get(i), i + 1);
            if (fromSnapshot != again) {
                replay(fromSnapshot, entries.get(i), i + 1);
                decided += entries.get(i).commandResults().size();
            }
        }
        if (!Arrays.equals(live, ReferenceLog.bytes(again.snapshot()))
                || !Arrays.equals(live, ReferenceLog.bytes(fromSnapshot.snapshot()))) {
            throw broken("a replay of the log gives another state");
        }
        return decided;
    }

    private void replay(LeaseStateMachine state, Committed entry, int index) {
        if (entry.entry().isNoOp()) {
            return;
        }
        List<Change> changes = new ArrayList<>();
        List<CommandResult> commandResults =
                state.apply(entry.logEntry().entryTimestamp(), entry.logEntry().commands(), changes::add);
        if (!commandResults.equals(entry.commandResults()) || !changes.equals(entry.changes())) {
            throw broken("entry " + index + " gives other results in a replay");
        }
    }
}
