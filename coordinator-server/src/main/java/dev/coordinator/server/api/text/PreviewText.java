package dev.coordinator.server.api.text;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.CommandResult.OperationAccepted;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.PrimaryView;
import dev.coordinator.server.api.jobstatus.JobMessages;
import dev.coordinator.server.api.work.WorkReports;
import dev.coordinator.v1.Instance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Preview of an operation as sentences, from a copy of the pool to which it was applied. */
public final class PreviewText {

    private final PoolView before;
    private final PoolView after;
    private final LeaseStateMachine copy;
    private final OperationAccepted result;
    private final List<String> sentences = new ArrayList<>();

    private PreviewText(PoolView before, LeaseStateMachine copy, OperationAccepted result) {
        this.before = before;
        this.after = copy.view(before.name()).orElse(before);
        this.copy = copy;
        this.result = result;
    }

    /** Describes the operation, which was applied to {@code copy}. */
    public static List<String> of(
            Operation operation, PoolView before, LeaseStateMachine copy, OperationAccepted result) {
        PreviewText text = new PreviewText(before, copy, result);
        switch (operation) {
            case Operation.Switchover _ -> {
                text.switchover();
                text.warnOfSuccessor();
            }
            case Operation.Failover _ -> {
                text.failover();
                text.warnOfSuccessor();
            }
            case Operation.CallOff _ -> text.callOff();
            case Operation.Pause _ -> text.pause();
            case Operation.Resume _ -> {
                text.say("Automatic failover of " + before.name() + " would be resumed.");
                text.outcome();
            }
            case Operation.Cordon cordon -> text.cordon(cordon.instance());
            case Operation.Uncordon(InstanceId instance) -> {
                text.say(instance + " could become primary again, unless it reports that it must not.");
                text.outcome();
            }
            case Operation.ScheduleSwitchover _,
                    Operation.Unschedule _,
                    Operation.Evict _,
                    Operation.Delete _,
                    Operation.HoldJobs _,
                    Operation.StopRun _ -> throw new IllegalStateException("no preview of " + operation);
        }
        return text.sentences;
    }

    private void switchover() {
        String primary = primary().map(InstanceId::value).orElse("The primary");
        if (before.leaseState() instanceof LeaseState.Draining) {
            say(primary + " was asked to stop already. That would continue, and " + successor() + " would take over.");
        } else {
            say(primary + " would be asked to stop; then " + successor() + " would take over.");
            say("If " + primary + " didn't stop within "
                    + DurationText.rough(before.settings().drainTimeoutMillis()) + ", it would stay primary.");
        }
        long silent = PoolFindings.overdueMillis(before);
        if (silent > 0) {
            say("Warning: " + primary + " has not checked in for " + DurationText.rough(silent)
                    + ". If it is dead, it can't hand over, and " + successor() + " must wait until the lease ends in "
                    + DurationText.atMost(before.leaseRemainingMillis()) + ".");
        }
        say("Between that stop and the next check-in of " + successor() + ", the pool has no primary." + lastGap());
        result.successor()
                .flatMap(id -> copy.instance(before.name(), id))
                .filter(next -> !next.fresh())
                .ifPresent(next -> say(next.id() + " is overdue with its check-in. If it has failed, " + primary
                        + " would stay primary."));
        if (before.pause().isPresent()) {
            say("The pool is paused, which does not stop a switchover.");
        }
    }

    private void warnOfSuccessor() {
        result.successor()
                .flatMap(id -> copy.instance(before.name(), id))
                .flatMap(next -> new ReportedWork(Instance.newBuilder()
                                .setInstanceId(next.id().value())
                                .setWork(WorkReports.of(next.attributes()))
                                .addAllProblems(JobMessages.problems(next.problems()))
                                .build())
                        .warning())
                .ifPresent(warning -> say("Warning: " + warning + "."));
        GroupDifferences.ofMembers(before.hosts()).ifPresent(difference -> say("Warning: " + difference + "."));
    }

    private String lastGap() {
        return copy.history(before.name()).orElse(List.of()).stream()
                .filter(change -> change.kind() == ChangeKind.GRANTED && change.cause() == ChangeCause.SWITCHOVER)
                .reduce((_, later) -> later)
                .map(Change::vacantForMillis)
                .map(millis -> " At the last switchover that took " + DurationText.rough(millis) + ".")
                .orElse("");
    }

    private void failover() {
        if (primary().isEmpty()) {
            say(successor() + " would be chosen now, and be primary with its next check-in.");
            return;
        }
        say(primary().get() + " would be asked to stop, and its lease would no longer be renewed.");
        say(successor() + " would take over when it has stopped, or when its lease has ended: within "
                + DurationText.atMost(after.leaseRemainingMillis()) + ".");
    }

    private void callOff() {
        if (!(before.leaseState() instanceof LeaseState.Draining)) {
            say("No handover is running.");
        }
        outcome();
    }

    private void pause() {
        say("Automatic failover of " + before.name() + " would be paused.");
        say(primary()
                .map(id -> id + " would stay primary. If its lease ended, no other instance would take over.")
                .orElse("It has no primary, and only the last primary could take the lease again."));
        say("Switchovers and failovers that an operator requests would still work.");
    }

    private void cordon(InstanceId instance) {
        say(instance + " could no longer become primary.");
        if (!primary().equals(Optional.of(instance))) {
            outcome();
            if (before.successors() > 0 && after.successors() == 0) {
                say("No other instance could take over then.");
            }
            return;
        }
        say("It is the primary: it would be asked to stop, and its lease would no longer be renewed and end within "
                + DurationText.atMost(after.leaseRemainingMillis()) + ".");
        if (result.successor().isPresent()) {
            say("Then " + successor() + " would take over.");
        } else if (after.pause().isPresent()) {
            say("The pool is paused, so no other instance would take over.");
        } else if (after.nextInLine().isEmpty()) {
            say("No other instance could take over.");
        } else {
            say("Then " + after.nextInLine().getFirst() + " would take over.");
        }
        say("For an orderly handover, switch over first.");
    }

    private void outcome() {
        say(
                switch (after.leaseState()) {
                    case LeaseState.Designated designated ->
                        designated.instance() + " would be primary with its next check-in.";
                    case LeaseState.Draining _ -> "The running handover would continue.";
                    case LeaseState.Held _,
                            LeaseState.Bootstrapping _,
                            LeaseState.Vacant _,
                            LeaseState.Quiet _,
                            LeaseState.Deleted _ ->
                        after.primary()
                                .map(primary -> primary.instance() + " would stay primary.")
                                .orElse("The pool would have no primary yet.");
                });
    }

    private Optional<InstanceId> primary() {
        return before.primary().map(PrimaryView::instance);
    }

    private String successor() {
        return result.successor()
                .or(() -> after.nextInLine().stream().findFirst())
                .map(InstanceId::value)
                .orElse("the best candidate");
    }

    private void say(String sentence) {
        sentences.add(sentence);
    }
}
