package dev.coordinator.server.replication;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import java.util.List;
import java.util.Optional;

/**
 * Listener for a {@link Replica}, which lists all of them in the order in which they are called. Called in log order on
 * the apply thread, without a lock; must not block.
 */
interface ReplicaListener {

    /** An entry was applied, and queries see its effect. */
    void applied(AppliedEntry entry);

    /** The state was replaced by a snapshot that includes everything up to {@code index}. */
    default void stateReplaced(long index, ClusterTime time) {}

    /** This node became the leader, and every entry of earlier terms has been applied. */
    default void leadershipGained(Leadership leadership) {}

    /** This node is no longer the leader. */
    default void leadershipLost() {}

    /**
     * Log entry with everything that followed from it.
     *
     * @param time cluster time after the entry
     * @param nextDue time at which something changes without a command
     * @param changes in order
     * @param commandResults of all commands, in order
     * @param roster in force after the entry
     * @param batch with the waiting callers, if this process appended the entry
     */
    record AppliedEntry(
            long index,
            ClusterTime time,
            Optional<ClusterTime> nextDue,
            List<Change> changes,
            List<CommandResult> commandResults,
            Roster roster,
            Optional<InFlightBatch> batch) {}

    /**
     * Start of this node's leadership.
     *
     * @param time last applied cluster time, from which the leader's clock continues
     * @param nextDue time at which something changes without a command
     * @param initialCommand the first command of a new cluster
     */
    record Leadership(Term term, ClusterTime time, Optional<ClusterTime> nextDue, Optional<Command> initialCommand) {}
}
