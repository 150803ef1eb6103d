package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One command of a committed entry, or the deadlines that its time reaches: the state before, the command, its result,
 * and the state after.
 *
 * @param timestampMillis the entry's timestamp
 * @param entry the entry that it is a part of
 * @param processed the command and its result; empty for the entry's time
 * @param checkInResult the response to an instance, if there is one
 * @param sender the instance that sent the command, as far as the state knows it; empty if it wasn't an instance
 */
record AppliedCommand(
        long index,
        long timestampMillis,
        SimulatedLogEntry entry,
        Optional<ProcessedCommand> processed,
        Optional<CommandResult.CheckInResult> checkInResult,
        Optional<Sender> sender,
        List<Change> changes,
        StateSnapshot before,
        StateSnapshot after,
        LeaseStateMachine machine) {

    /** A command and its result. */
    record ProcessedCommand(Command command, CommandResult commandResult) {

        private Optional<CommandResult.CheckInResult> checkInResult() {
            return commandResult instanceof CommandResult.CheckInResult checkInResult
                    ? Optional.of(checkInResult)
                    : Optional.empty();
        }
    }

    /** Results of a command or of an entry's time. */
    static AppliedCommand of(
            long index,
            EntryTimestamp entryTimestamp,
            SimulatedLogEntry entry,
            Optional<ProcessedCommand> processed,
            List<Change> changes,
            StateSnapshot before,
            LeaseStateMachine machine) {
        return new AppliedCommand(
                index,
                entryTimestamp.time().millis(),
                entry,
                processed,
                processed.flatMap(ProcessedCommand::checkInResult),
                processed.flatMap(each -> sender(each.command(), before)),
                changes,
                before,
                machine.snapshot(),
                machine);
    }

    ClusterTime now() {
        return after.time();
    }

    /** Whether instances were forgotten. Only time and operators do that, and they create none. */
    boolean forgetsInstances() {
        return sender.isEmpty() && instances(after) < instances(before);
    }

    private static int instances(StateSnapshot snapshot) {
        int instances = 0;
        for (PoolSnapshot pool : snapshot.pools()) {
            instances += pool.instances().size();
        }
        return instances;
    }

    boolean isRejected() {
        return processed
                .map(ProcessedCommand::commandResult)
                .filter(CommandResult.Rejected.class::isInstance)
                .isPresent();
    }

    Stream<Change> changes(ChangeKind kind) {
        return changes.isEmpty() ? Stream.empty() : changes.stream().filter(change -> change.kind() == kind);
    }

    private static Optional<Sender> sender(Command command, StateSnapshot before) {
        if (command instanceof Command.CheckIn in) {
            return Optional.of(
                    new Sender(in.pool(), in.instance(), in.incarnation(), in.seq(), in.reportedEpoch(), in.release()));
        }
        if (command instanceof Command.Leave leave) {
            return Optional.of(new Sender(
                    leave.pool(),
                    leave.instance(),
                    leave.incarnation(),
                    leave.seq(),
                    ReportedEpoch.UNSPECIFIED,
                    false));
        }
        if (command instanceof Command.Renewal renewal) {
            for (PoolSnapshot pool : before.pools()) {
                for (InstanceSnapshot instance : pool.instances()) {
                    if (instance.renewalHandle().equals(renewal.renewalHandle())
                            && !renewal.renewalHandle().equals(RenewalHandle.NONE)) {
                        return Optional.of(new Sender(
                                pool.name(),
                                instance.id(),
                                instance.incarnation(),
                                renewal.seq(),
                                renewal.reportedEpoch(),
                                false));
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** Sender of a request: an instance, its process and its sequence number. */
    record Sender(
            PoolName pool,
            InstanceId instance,
            IncarnationId incarnationId,
            long seq,
            ReportedEpoch reportedEpoch,
            boolean release) {

        InstanceIncarnation instanceIncarnation() {
            return new InstanceIncarnation(pool, instance, incarnationId);
        }
    }

    /** One process of one instance of one pool. */
    record InstanceIncarnation(PoolName pool, InstanceId instance, IncarnationId incarnationId) {}

    static Optional<PoolSnapshot> pool(StateSnapshot snapshot, PoolName name) {
        for (PoolSnapshot pool : snapshot.pools()) {
            if (pool.name().equals(name)) {
                return Optional.of(pool);
            }
        }
        return Optional.empty();
    }

    static Optional<InstanceSnapshot> instance(StateSnapshot snapshot, PoolName name, InstanceId id) {
        return pool(snapshot, name).flatMap(pool -> instance(pool, id));
    }

    static Optional<InstanceSnapshot> instance(PoolSnapshot pool, InstanceId id) {
        for (InstanceSnapshot instance : pool.instances()) {
            if (instance.id().equals(id)) {
                return Optional.of(instance);
            }
        }
        return Optional.empty();
    }

    /** The lease, draining or not. */
    static Optional<LeaseState.Held> held(PoolSnapshot pool) {
        if (pool.leaseState() instanceof LeaseState.Held held) {
            return Optional.of(held);
        }
        return pool.leaseState() instanceof LeaseState.Draining draining
                ? Optional.of(draining.held())
                : Optional.empty();
    }

    static Optional<LeaseState.Held> held(StateSnapshot snapshot, PoolName name) {
        return pool(snapshot, name).flatMap(AppliedCommand::held);
    }
}
