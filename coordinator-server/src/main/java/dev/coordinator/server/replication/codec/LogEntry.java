package dev.coordinator.server.replication.codec;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.server.cluster.RosterUpdate;
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import java.util.List;
import java.util.Optional;

/**
 * Content of a log entry: a batch of commands in order of arrival, with one timestamp.
 *
 * @param roster the new list of nodes, if it changes
 * @param deliveryProgressUpdate new progress of webhook deliveries
 * @param keys update of the keys that sign fencing tokens
 */
public record LogEntry(
        EntryTimestamp entryTimestamp,
        List<Command> commands,
        Optional<RosterUpdate> roster,
        DeliveryProgressUpdate deliveryProgressUpdate,
        Optional<KeyUpdate> keys) {

    /** An entry with commands only, like most. */
    public LogEntry(EntryTimestamp entryTimestamp, List<Command> commands) {
        this(entryTimestamp, commands, Optional.empty(), DeliveryProgressUpdate.NONE, Optional.empty());
    }

    public LogEntry {
        commands = List.copyOf(commands);
    }
}
