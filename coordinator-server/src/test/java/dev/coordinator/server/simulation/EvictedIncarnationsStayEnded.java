package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * An evicted incarnation stays SUPERSEDED as long as its instance is remembered, also across a recovery from a state
 * that contains the eviction. While the lease lasts that it held at the eviction, which is not renewed, it is asked to
 * stop. It is never designated again. An eviction that names an incarnation ends no other incarnation, and is safe to
 * repeat.
 */
final class EvictedIncarnationsStayEnded implements LogInvariant {

    private final Map<AppliedCommand.InstanceIncarnation, EvictionRecord> evicted = new HashMap<>();

    /**
     * Eviction by an operator.
     *
     * @param index its log entry in the current cluster
     * @param lease the lease that the incarnation held then, if any
     */
    private record EvictionRecord(long index, Optional<LeaseState.Held> lease) {

        /** A recovery ends all leases. */
        EvictionRecord recovered() {
            return new EvictionRecord(0, Optional.empty());
        }
    }

    @Override
    public void recovered(RestoredCluster restored) {
        evicted.values().removeIf(eviction -> eviction.index > restored.keptUpTo());
        evicted.replaceAll((incarnation, eviction) -> eviction.recovered());
    }

    @Override
    public void check(AppliedCommand appliedCommand) {
        evicted.keySet()
                .removeIf(incarnation -> AppliedCommand.instance(
                                appliedCommand.before(), incarnation.pool(), incarnation.instance())
                        .isEmpty());
        appliedCommand
                .checkInResult()
                .ifPresent(checkInResult -> appliedCommand
                        .sender()
                        .filter(sender -> evicted.containsKey(sender.instanceIncarnation()))
                        .ifPresent(sender -> require(
                                checkInResult.role() == Role.SUPERSEDED
                                        || isAskedToStop(checkInResult, lease(sender.instanceIncarnation())),
                                checkInResult.pool(),
                                () -> sender.instanceIncarnation() + " was evicted and is " + checkInResult.role()
                                        + " with " + checkInResult.validity())));
        evicted.forEach((incarnation, eviction) -> check(appliedCommand, incarnation, eviction.lease));
        appliedCommand
                .processed()
                .filter(processed -> processed.command() instanceof Command.Operate operate
                        && operate.operation() instanceof Operation.Evict)
                .ifPresent(processed ->
                        processed(appliedCommand, (Command.Operate) processed.command(), processed.commandResult()));
    }

    private Optional<LeaseState.Held> lease(AppliedCommand.InstanceIncarnation incarnation) {
        return Optional.ofNullable(evicted.get(incarnation)).flatMap(EvictionRecord::lease);
    }

    private static boolean isAskedToStop(CommandResult.CheckInResult checkInResult, Optional<LeaseState.Held> lease) {
        return checkInResult.role() == Role.DRAINING
                && lease.map(held -> held.grant().epoch())
                        .equals(checkInResult.validity().epoch());
    }

    private void check(
            AppliedCommand appliedCommand,
            AppliedCommand.InstanceIncarnation incarnation,
            Optional<LeaseState.Held> lease) {
        AppliedCommand.pool(appliedCommand.after(), incarnation.pool()).ifPresent(pool -> {
            require(
                    !(pool.leaseState() instanceof LeaseState.Designated designated)
                            || !designated.instance().equals(incarnation.instance())
                            || !designated.incarnation().equals(incarnation.incarnationId()),
                    incarnation.pool(),
                    () -> incarnation + " was evicted and is designated");
            AppliedCommand.held(pool)
                    .filter(held -> isHeldBy(held, incarnation))
                    .ifPresent(held -> require(
                            lease.filter(had -> had.grant().equals(held.grant())
                                            && had.deadline().equals(held.deadline()))
                                    .isPresent(),
                            incarnation.pool(),
                            () -> incarnation + " was evicted with " + lease + " and has " + held));
        });
    }

    private static boolean isHeldBy(LeaseState.Held held, AppliedCommand.InstanceIncarnation incarnation) {
        return held.grant().primary().equals(incarnation.instance())
                && held.grant().incarnation().equals(incarnation.incarnationId());
    }

    private void processed(AppliedCommand appliedCommand, Command.Operate operate, CommandResult commandResult) {
        Operation.Evict evict = (Operation.Evict) operate.operation();
        Optional<InstanceSnapshot> instance =
                AppliedCommand.instance(appliedCommand.before(), operate.pool(), evict.instance());
        boolean another = evict.incarnation().isPresent()
                && !instance.map(InstanceSnapshot::incarnation).equals(evict.incarnation());
        require(
                !another || appliedCommand.changes(ChangeKind.EVICTED).findAny().isEmpty(),
                operate.pool(),
                "incarnation " + evict.incarnation() + " was to be evicted, and another is");
        require(
                !(commandResult instanceof CommandResult.Rejected rejected)
                        || rejected.reason() != RejectionReason.WRONG_INCARNATION
                        || !evicted.containsKey(new AppliedCommand.InstanceIncarnation(
                                operate.pool(),
                                evict.instance(),
                                evict.incarnation().orElseThrow())),
                operate.pool(),
                "incarnation " + evict.incarnation() + " was evicted, and repeating it is rejected");
        if (commandResult instanceof CommandResult.OperationAccepted && !another) {
            instance.ifPresent(each -> remember(
                    appliedCommand,
                    new AppliedCommand.InstanceIncarnation(operate.pool(), each.id(), each.incarnation())));
        }
    }

    /** The next incarnation of a bare client can't be told apart. */
    private void remember(AppliedCommand appliedCommand, AppliedCommand.InstanceIncarnation incarnation) {
        if (!incarnation.incarnationId().isBare()) {
            Optional<LeaseState.Held> lease = AppliedCommand.held(appliedCommand.before(), incarnation.pool())
                    .filter(held -> isHeldBy(held, incarnation));
            evicted.putIfAbsent(incarnation, new EvictionRecord(appliedCommand.index(), lease));
        }
    }
}
