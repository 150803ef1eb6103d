package dev.coordinator.server.replication;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.replication.codec.LogEntry;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.replication.codec.SnapshotCodec;
import java.io.IOException;
import java.io.InputStream;

/** Replays a snapshot and log entries into a state, outside a running node. For one thread. */
public final class LogReplayer {

    private LeaseStateMachine machine = new LeaseStateMachine();
    private RosterHistory nodes = RosterHistory.NONE;

    /** Starts with the state of a snapshot. */
    public void installSnapshot(InputStream snapshot) throws IOException {
        SnapshotCodec.RestoredSnapshot<LeaseStateMachine> restored =
                SnapshotCodec.read(snapshot, LeaseStateMachine::from, LeaseStateMachine::restore);
        machine = restored.state();
        nodes = restored.nodes();
    }

    /** Applies the next entry. */
    public void apply(byte[] entry) {
        LogEntry logEntry = LogEntryCodec.decode(entry);
        machine.apply(logEntry.entryTimestamp(), logEntry.commands(), change -> {});
        logEntry.roster()
                .ifPresent(next ->
                        nodes = nodes.after(next, logEntry.entryTimestamp().wallMillis()));
    }

    /** State after the last applied entry. */
    public StateSnapshot snapshot() {
        return machine.snapshot();
    }

    /** The leader's wall clock at the last applied entry. */
    public long lastWallMillis() {
        return machine.lastWallMillis();
    }

    /** Nodes after the last applied entry; {@link RosterHistory#NONE} if the log does not contain them. */
    public RosterHistory nodes() {
        return nodes;
    }
}
