package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.CommandResult.RejectionReason;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Schedule of a pool, for one switchover at most: sets, cancels and runs it.
 *
 * <p>A change of a wall clock doesn't move the switchover, but time without a leader delays it.
 */
record SwitchoverSchedule(ApplyContext context, Pool pool) {

    /** Replaces the scheduled switchover; returns the rejection, if any. Repeating a request has no effect. */
    Optional<CommandResult> schedule(Operation.ScheduleSwitchover request, Requester requester) {
        long ahead = request.atWallMillis() - context.wallMillis();
        if (ahead <= 0 || ahead > ScheduledSwitchover.MAX_AHEAD_MILLIS) {
            return Optional.of(outOfRange(request.atWallMillis()));
        }
        Optional<ScheduledSwitchover> before = pool.scheduledSwitchover();
        boolean isThere = before.filter(
                        each -> each.to().equals(request.to()) && each.atWallMillis() == request.atWallMillis())
                .isPresent();
        if (!isThere) {
            ScheduledSwitchover next = new ScheduledSwitchover(
                    request.to(),
                    context.now().plusMillis(ahead),
                    request.atWallMillis(),
                    context.wallMillis(),
                    requester);
            pool.scheduleSwitchover(Optional.of(next));
            recordChange(ChangeKind.SWITCHOVER_SCHEDULED, Trigger.requestedBy(requester, ChangeCause.REQUESTED), next);
        }
        return Optional.empty();
    }

    private CommandResult outOfRange(long atWallMillis) {
        return CommandResult.Rejected.of(
                RejectionReason.OUT_OF_RANGE,
                "at",
                "after " + Instant.ofEpochMilli(context.wallMillis())
                        + ", by the leader's clock, and at most 30 days later",
                Instant.ofEpochMilli(atWallMillis).toString());
    }

    void cancel(Requester requester) {
        pool.scheduledSwitchover()
                .ifPresent(scheduledSwitchover ->
                        drop(scheduledSwitchover, Trigger.requestedBy(requester, ChangeCause.REQUESTED)));
    }

    /** Runs the switchover as if an operator requested it now. It is removed, whether it succeeds or not. */
    void runIfDue() {
        Optional<ScheduledSwitchover> due =
                pool.scheduledSwitchover().filter(each -> !each.due().isAfter(context.now()));
        if (due.isPresent()) {
            run(due.get());
        }
    }

    private void run(ScheduledSwitchover scheduledSwitchover) {
        Optional<ChangeCause> obstacle = reasonToDrop(scheduledSwitchover);
        if (obstacle.isPresent()) {
            drop(scheduledSwitchover, Trigger.requestedBy(scheduledSwitchover.requester(), obstacle.get()));
            return;
        }
        pool.scheduleSwitchover(Optional.empty());
        recordChange(
                ChangeKind.SWITCHOVER_BEGUN,
                Trigger.requestedBy(scheduledSwitchover.requester(), ChangeCause.SCHEDULED),
                scheduledSwitchover);
        new OperationProcessor(context, pool, scheduledSwitchover.requester())
                .process(new Operation.Switchover(scheduledSwitchover.to()));
    }

    /** Returns why the switchover must be dropped: a request made now would be rejected, or would end the work. */
    private Optional<ChangeCause> reasonToDrop(ScheduledSwitchover scheduledSwitchover) {
        if (scheduledSwitchover.isOverdue(context.wallMillis())) {
            return Optional.of(ChangeCause.TOO_LATE);
        }
        if (pool.held().isEmpty()) {
            return Optional.of(ChangeCause.NO_PRIMARY);
        }
        if (scheduledSwitchover.to().isEmpty()) {
            boolean hasSuccessor = new Ranking(pool, context.now())
                    .bestOther()
                    .filter(best -> !DoubtRules.refusesStart(best))
                    .isPresent();
            return hasSuccessor ? Optional.empty() : Optional.of(ChangeCause.NO_SUCCESSOR);
        }
        if (scheduledSwitchover.to().filter(pool::isPrimary).isPresent()) {
            return Optional.of(ChangeCause.PRIMARY_ALREADY);
        }
        return scheduledSwitchover
                        .to()
                        .flatMap(pool::instance)
                        .filter(target -> target.isEligible() && !DoubtRules.refusesStart(target))
                        .isPresent()
                ? Optional.empty()
                : Optional.of(ChangeCause.TARGET_LOST);
    }

    private void drop(ScheduledSwitchover scheduledSwitchover, Trigger why) {
        pool.scheduleSwitchover(Optional.empty());
        recordChange(ChangeKind.SWITCHOVER_DROPPED, why, scheduledSwitchover);
    }

    private void recordChange(ChangeKind kind, Trigger trigger, ScheduledSwitchover about) {
        pool.recordChange(
                context,
                new Change(
                        pool.name(),
                        kind,
                        trigger,
                        Optional.empty(),
                        about.to(),
                        0,
                        context.wallMillis(),
                        0,
                        0,
                        about.atWallMillis(),
                        List.of(),
                        Optional.empty()));
    }
}
