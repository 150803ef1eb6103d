package dev.coordinator.server.replication;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.LeaseStateMachine.RenewalListener;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterUpdate;
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.replication.CommandQueue.PendingCommand;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.ReplicaListener.AppliedEntry;
import dev.coordinator.server.replication.ReplicatedLog.AppendFailure;
import dev.coordinator.server.replication.ReplicatedLog.Proposal;
import dev.coordinator.server.replication.codec.LogEntry;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import java.util.List;
import java.util.Optional;

/** Batch that was appended to the log and has not been applied yet. */
final class InFlightBatch implements Proposal {

    private final CommandPipeline owner;
    private final LeaderRoute.Local route;
    private final LogEntry logEntry;
    private final List<PendingCommand> commands;
    private final SystemUpdates systemUpdates;
    private final long closedNanos;
    /** A stalled node fails its batches, and may apply them later. */
    private boolean answered;

    private long committedNanos;

    /**
     * A batch that was just closed.
     *
     * @param route the leadership to which the batch counts until it ends; a later leadership in the same term is
     *     another route
     * @param closedNanos when it was closed, by the node's monotonic clock
     */
    InFlightBatch(
            CommandPipeline owner,
            LeaderRoute.Local route,
            EntryTimestamp entryTimestamp,
            List<PendingCommand> commands,
            SystemUpdates systemUpdates,
            long closedNanos) {
        this.owner = owner;
        this.route = route;
        this.logEntry = new LogEntry(
                entryTimestamp,
                commands.stream().map(PendingCommand::command).toList(),
                systemUpdates.roster(),
                systemUpdates.deliveryProgressUpdate(),
                systemUpdates.keys());
        this.commands = commands;
        this.systemUpdates = systemUpdates;
        this.closedNanos = closedNanos;
    }

    LeaderRoute.Local route() {
        return route;
    }

    LogEntry logEntry() {
        return logEntry;
    }

    List<PendingCommand> commands() {
        return commands;
    }

    /** A quorum has stored the batch, and it is about to be applied. Returns the listener for its renewals. */
    RenewalListener committed() {
        committedNanos = owner.monotonicNanos();
        owner.metrics().batchCommitted(committedNanos - closedNanos);
        return owner.metrics();
    }

    long committedNanos() {
        return committedNanos;
    }

    /** Whether a follower waits until it has applied this batch. */
    boolean isAwaitedByFollowers() {
        return systemUpdates.roster().isPresent()
                || commands.stream().anyMatch(each -> each.command() instanceof Command.Barrier);
    }

    /** Returns true only once. */
    private synchronized boolean claimCallers() {
        boolean isFirst = !answered;
        answered = true;
        return isFirst;
    }

    /** Passes the results to the callers. */
    void completed(AppliedEntry entry) {
        if (!claimCallers()) {
            return;
        }
        List<CommandResult> commandResults = entry.commandResults();
        for (int i = 0; i < commandResults.size(); i++) {
            commands.get(i).completed(entry.index(), commandResults.get(i));
        }
        systemUpdates.applied(entry.roster());
    }

    void failed(CommandFailure commandFailure) {
        if (!claimCallers()) {
            return;
        }
        commands.forEach(command -> command.failed(commandFailure));
        systemUpdates.callback().failed(commandFailure);
    }

    @Override
    public void failed(AppendFailure failure) {
        owner.failed(this, failure);
    }

    /**
     * Updates of cluster data (nodes, webhook deliveries, signing keys) that a log entry carries in addition to its
     * commands; one at most.
     */
    record SystemUpdates(
            Optional<RosterUpdate> roster,
            DeliveryProgressUpdate deliveryProgressUpdate,
            Optional<KeyUpdate> keys,
            UpdateCallback callback) {

        /** Most entries carry no such update. */
        static final SystemUpdates NONE = of(DeliveryProgressUpdate.NONE);

        static SystemUpdates of(RosterUpdate next, UpdateCallback callback) {
            return new SystemUpdates(Optional.of(next), DeliveryProgressUpdate.NONE, Optional.empty(), callback);
        }

        static SystemUpdates of(DeliveryProgressUpdate deliveryProgressUpdate) {
            return new SystemUpdates(
                    Optional.empty(), deliveryProgressUpdate, Optional.empty(), UpdateCallback.IGNORED);
        }

        static SystemUpdates of(KeyUpdate update, UpdateCallback callback) {
            return new SystemUpdates(Optional.empty(), DeliveryProgressUpdate.NONE, Optional.of(update), callback);
        }

        /** @param inForce the roster after this entry */
        void applied(Roster inForce) {
            callback.applied(roster.map(next -> next.roster().equals(inForce)).orElse(true));
        }
    }
}
