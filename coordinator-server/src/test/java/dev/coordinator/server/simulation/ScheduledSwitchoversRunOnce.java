package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A scheduled switchover begins once, for the named instance, or is dropped with the right reason, at the first entry
 * at or after its time. It never begins earlier, and only an operator can cancel it.
 */
final class ScheduledSwitchoversRunOnce implements LogInvariant {

    private static final long MAX_LATE_MILLIS = 300_000;

    private final Map<PoolName, Scheduled> scheduled = new HashMap<>();
    private final Map<PoolName, InstanceId> currentPrimaries = new HashMap<>();

    /** A scheduled switchover, with its time by cluster time and by the wall clock. */
    private record Scheduled(long dueMillis, long atWallMillis, Optional<InstanceId> to) {

        boolean isTooLate(long wallMillis) {
            return wallMillis - atWallMillis > MAX_LATE_MILLIS;
        }
    }

    @Override
    public void check(AppliedCommand appliedCommand) {
        appliedCommand.changes().forEach(change -> check(appliedCommand, change));
        scheduled.forEach((pool, each) -> {
            require(
                    each.dueMillis > appliedCommand.now().millis(),
                    pool,
                    () -> "a switchover was scheduled at " + each.dueMillis + "ms and is overdue");
            require(
                    AppliedCommand.pool(appliedCommand.after(), pool)
                            .flatMap(PoolSnapshot::scheduledSwitchover)
                            .filter(kept -> kept.due().millis() == each.dueMillis
                                    && kept.to().equals(each.to))
                            .isPresent(),
                    pool,
                    () -> "a switchover was scheduled at " + each.dueMillis + "ms and has disappeared");
        });
    }

    private void check(AppliedCommand appliedCommand, Change change) {
        switch (change.kind()) {
            case SWITCHOVER_SCHEDULED -> scheduled.put(change.pool(), scheduledBy(appliedCommand, change));
            case SWITCHOVER_BEGUN -> checkBegun(appliedCommand, change, removeDue(appliedCommand, change));
            case SWITCHOVER_DROPPED -> checkDropped(appliedCommand, change);
            case GRANTED -> currentPrimaries.put(change.pool(), change.to().orElseThrow());
            case VACATED -> {
                if (change.epoch() != 0) {
                    currentPrimaries.remove(change.pool());
                }
            }
            case POOL_DELETED, POOL_REMOVED -> {
                scheduled.remove(change.pool());
                currentPrimaries.remove(change.pool());
            }
            default -> {}
        }
    }

    /** Operators give the time by the leader's wall clock. */
    private static Scheduled scheduledBy(AppliedCommand appliedCommand, Change change) {
        Command.Operate operate =
                (Command.Operate) appliedCommand.processed().orElseThrow().command();
        Operation.ScheduleSwitchover schedule = (Operation.ScheduleSwitchover) operate.operation();
        long ahead = schedule.atWallMillis() - change.wallMillis();
        return new Scheduled(appliedCommand.now().millis() + ahead, schedule.atWallMillis(), schedule.to());
    }

    /** The switchover, which must be due and is removed by this change. */
    private Scheduled removeDue(AppliedCommand appliedCommand, Change change) {
        Scheduled due = scheduled.remove(change.pool());
        if (due == null || due.dueMillis > appliedCommand.now().millis() || !due.to.equals(change.to())) {
            throw broken(
                    change.pool().value(),
                    change.kind() + " (" + change.cause() + ") for " + change.to() + ", but scheduled was " + due);
        }
        return due;
    }

    private void checkDropped(AppliedCommand appliedCommand, Change change) {
        if (change.cause() == ChangeCause.ELECTABLE_AGAIN) {
            return; // A switchover that had begun.
        }
        if (change.cause() == ChangeCause.REQUESTED) {
            require(
                    appliedCommand
                            .processed()
                            .filter(processed -> processed.command() instanceof Command.Operate operate
                                    && operate.operation() instanceof Operation.Unschedule)
                            .isPresent(),
                    change.pool(),
                    "no operator cancelled the switchover");
            scheduled.remove(change.pool());
            return;
        }
        Optional<ChangeCause> obstacle = obstacle(appliedCommand, change, removeDue(appliedCommand, change));
        require(
                obstacle.equals(Optional.of(change.cause())),
                change.pool(),
                "a scheduled switchover is dropped, " + change.cause() + ", but the obstacle is " + obstacle);
    }

    private void checkBegun(AppliedCommand appliedCommand, Change change, Scheduled due) {
        Optional<ChangeCause> obstacle = obstacle(appliedCommand, change, due);
        require(obstacle.isEmpty(), change.pool(), "a scheduled switchover begins despite " + obstacle);
        Optional<InstanceId> successor = AppliedCommand.pool(appliedCommand.after(), change.pool())
                .map(PoolSnapshot::leaseState)
                .filter(LeaseState.Draining.class::isInstance)
                .flatMap(leaseState -> ((LeaseState.Draining) leaseState).successor());
        Optional<InstanceId> expected = due.to.or(() -> currentSuccessor(appliedCommand, change));
        require(
                expected.isPresent()
                        ? successor.equals(expected)
                        : eligible(appliedCommand, change.pool()).anyMatch(each -> successor.equals(Optional.of(each))),
                change.pool(),
                "a scheduled switchover was scheduled to " + expected + ", and goes to " + successor);
    }

    /** Why it is impossible, in the order of the contract. */
    private Optional<ChangeCause> obstacle(AppliedCommand appliedCommand, Change change, Scheduled due) {
        if (due.isTooLate(change.wallMillis())) {
            return Optional.of(ChangeCause.TOO_LATE);
        }
        if (!currentPrimaries.containsKey(change.pool())) {
            return Optional.of(ChangeCause.NO_PRIMARY);
        }
        if (due.to.isEmpty()) {
            return eligible(appliedCommand, change.pool()).findAny().isPresent()
                    ? Optional.empty()
                    : Optional.of(ChangeCause.NO_SUCCESSOR);
        }
        InstanceId named = due.to.get();
        if (named.equals(currentPrimaries.get(change.pool()))) {
            return Optional.of(ChangeCause.PRIMARY_ALREADY);
        }
        return eligible(appliedCommand, change.pool()).anyMatch(named::equals)
                ? Optional.empty()
                : Optional.of(ChangeCause.TARGET_LOST);
    }

    /** The successor of a drain in progress, which is kept as long as it may be primary. */
    private Optional<InstanceId> currentSuccessor(AppliedCommand appliedCommand, Change change) {
        boolean cancelled = appliedCommand
                .changes(ChangeKind.DRAIN_CALLED_OFF)
                .anyMatch(each -> each.pool().equals(change.pool()));
        return AppliedCommand.pool(appliedCommand.before(), change.pool())
                .map(PoolSnapshot::leaseState)
                .filter(leaseState -> leaseState instanceof LeaseState.Draining && !cancelled)
                .flatMap(leaseState -> ((LeaseState.Draining) leaseState).successor())
                .filter(named -> eligible(appliedCommand, change.pool()).anyMatch(named::equals));
    }

    /** Possible successors: live, electable, not cordoned, not evicted, and not the primary. */
    private Stream<InstanceId> eligible(AppliedCommand appliedCommand, PoolName name) {
        return AppliedCommand.pool(appliedCommand.after(), name).stream()
                .flatMap(pool -> pool.instances().stream()
                        .filter(instance ->
                                OnlyCandidatesOnTimeAreChosen.isEligible(pool, instance, appliedCommand.now())
                                        && !isEvicted(instance)))
                .map(InstanceSnapshot::id)
                .filter(id -> !id.equals(currentPrimaries.get(name)));
    }

    private static boolean isEvicted(InstanceSnapshot instance) {
        return instance.eviction()
                .filter(each -> each.incarnation().equals(instance.incarnation()))
                .isPresent();
    }
}
