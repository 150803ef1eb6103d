package dev.coordinator.lease.scenario;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.RankedCandidate;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.CheckInExtras;
import dev.coordinator.lease.CheckpointsView;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.Violation;
import dev.coordinator.lease.Explanation;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.LeaseState.LeaseGrant;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.lease.PoolView.PrimaryView;
import dev.coordinator.lease.PoolView.ScheduledSwitchoverView;
import dev.coordinator.lease.PoolView.SuspensionView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Formatter of the outcomes of a step. */
final class ScenarioOutput {

    private ScenarioOutput() {}

    static String result(String senderName, CommandResult commandResult) {
        if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
            return senderName + ": " + answer(checkInResult);
        }
        if (commandResult instanceof CommandResult.Left left) {
            return senderName + ": has left"
                    + left.ended()
                            .map(leaseEpoch -> ", ending epoch " + leaseEpoch)
                            .orElse("");
        }
        if (commandResult instanceof CommandResult.SettingsApplied settings) {
            return senderName + ": in force: " + settings(settings.settings());
        }
        if (commandResult instanceof CommandResult.OperationAccepted operationAccepted) {
            return senderName + ": done; "
                    + operationAccepted.primary().map(id -> "primary " + id).orElse("no primary")
                    + operationAccepted.successor().map(id -> ", then " + id).orElse("")
                    + (operationAccepted.withinMillis().isPresent()
                            ? ", within "
                                    + ScenarioDuration.text(
                                            operationAccepted.withinMillis().getAsLong())
                            : "");
        }
        if (commandResult instanceof CommandResult.CheckpointsUpdated updated) {
            return senderName + ": done; " + checkpoints(updated.checkpoints());
        }
        if (commandResult instanceof CommandResult.Rejected rejected) {
            return senderName + ": refused (" + words(rejected.reason()) + "): " + refusal(rejected.violations());
        }
        return senderName + ": " + words(commandResult.getClass().getSimpleName());
    }

    static String refusal(List<Violation> violations) {
        return violations.stream()
                .map(each -> each.value().isEmpty()
                        ? each.limit()
                        : each.field() + " is to be " + each.limit() + ", not " + each.value())
                .collect(Collectors.joining("; "));
    }

    private static String answer(CommandResult.CheckInResult checkInResult) {
        StringBuilder line = new StringBuilder(checkInResult.role().toString());
        line.append(" (").append(words(checkInResult.reason())).append(")");
        checkInResult
                .supersededBy()
                .ifPresent(by -> line.append(" by ")
                        .append(name(checkInResult.instance(), by.incarnation()))
                        .append(by.address().isEmpty() ? "" : " at " + by.address()));
        checkInResult
                .validity()
                .epoch()
                .ifPresent(leaseEpoch -> line.append(", epoch ")
                        .append(leaseEpoch)
                        .append(", valid ")
                        .append(ScenarioDuration.text(checkInResult.validity().validMillis())));
        checkInResult
                .stepDownWithinMillis()
                .ifPresent(within -> line.append(", to stop within ").append(ScenarioDuration.text(within)));
        line.append(checkInResult.nonce() == 0 ? "" : ", nonce " + checkInResult.nonce());
        line.append(", next in ")
                .append(checkInResult.next().exact() ? "" : "~")
                .append(ScenarioDuration.text(checkInResult.next().millis()));
        line.append(checkInResult.paused() ? "; paused" : "").append(seen(checkInResult));
        if (!checkInResult.nextInLine().isEmpty()) {
            line.append("; in line ").append(names(checkInResult.nextInLine()));
        }
        CheckInExtras extras = checkInResult.extras();
        extras.write()
                .ifPresent(write -> line.append("; write ")
                        .append(words(write.outcome()))
                        .append(write.message().isEmpty() ? "" : " (" + write.message() + ")"));
        extras.checkpoints().ifPresent(view -> line.append("; ").append(checkpoints(view)));
        if (extras.jobOrders().holdForMillis() > 0) {
            line.append("; jobs held for ")
                    .append(extras.jobOrders().holdForMillis())
                    .append("ms");
        }
        if (extras.jobOrders().runsMayFinish().equals(Optional.of(false))) {
            line.append("; runs are interrupted");
        }
        extras.jobOrders()
                .stops()
                .forEach(run ->
                        line.append("; to stop ").append(run.job()).append(' ').append(run.due()));
        return line + (extras.leaseTtlNotice().isEmpty() ? "" : "; " + extras.leaseTtlNotice());
    }

    private static String checkpoints(CheckpointsView view) {
        return "checkpoints "
                + view.values().entrySet().stream()
                        .map(each -> each.getKey() + "="
                                + (each.getValue().length() > 20
                                        ? "x*" + each.getValue().length()
                                        : each.getValue()))
                        .toList()
                + (view.mayBeOld() ? ", may be old" : "");
    }

    /** The primary as all see it, unless it is the receiver. */
    private static String seen(CommandResult.CheckInResult checkInResult) {
        if (checkInResult.primary().isEmpty()) {
            return "; no primary";
        }
        PrimaryView primary = checkInResult.primary().get();
        boolean isReceiver = checkInResult.validity().epoch().equals(Optional.of(primary.epoch()));
        return (isReceiver ? "" : "; primary " + primary.instance() + ", epoch " + primary.epoch())
                + (primary.address().isEmpty() ? "" : ", at " + primary.address())
                + (primary.confirmed() ? ", confirmed" : "");
    }

    static String change(Change change) {
        StringBuilder line =
                new StringBuilder(change.pool().equals(ScenarioRoles.POOL) ? "" : "in " + change.pool() + ": ");
        line.append(words(change.kind()));
        line.append(trigger(change.trigger()));
        if (change.from().isPresent() || change.to().isPresent()) {
            line.append(": ").append(change.from().map(InstanceId::value).orElse("none"));
            line.append(" -> ").append(change.to().map(InstanceId::value).orElse("none"));
        }
        line.append(change.epoch() == 0 ? "" : ", epoch " + change.epoch());
        line.append(
                change.vacantForMillis() == 0
                        ? ""
                        : ", after " + ScenarioDuration.text(change.vacantForMillis()) + " without a primary");
        if (!change.rankedCandidates().isEmpty()) {
            line.append("; ")
                    .append(change.rankedCandidates().stream()
                            .map(ScenarioOutput::candidate)
                            .collect(Collectors.joining(", ")));
        }
        return line.toString();
    }

    /** The cause, the operator with the reason, and missed check-ins. */
    private static String trigger(Trigger trigger) {
        List<String> parts = new ArrayList<>();
        String comment = trigger.requester().comment();
        if (trigger.cause() != ChangeCause.NONE || !comment.isEmpty()) {
            String by = trigger.requester().name().isEmpty()
                    ? ""
                    : " by " + trigger.requester().name();
            String cause = trigger.cause() == ChangeCause.NONE ? "" : words(trigger.cause()) + by;
            parts.add(cause + (cause.isEmpty() || comment.isEmpty() ? "" : ": ") + comment);
        }
        if (trigger.missedCheckIns() > 0) {
            parts.add("missed check-ins: " + trigger.missedCheckIns());
        }
        return parts.isEmpty() ? "" : " (" + String.join("; ", parts) + ")";
    }

    private static String candidate(RankedCandidate rankedCandidate) {
        return rankedCandidate.instance() + " " + words(rankedCandidate.verdict());
    }

    /** @param forgotten difference between the scenario's time and cluster time */
    static String leaseState(PoolView pool, long forgotten) {
        String pause = pool.pause().map(each -> "; paused" + remaining(each)).orElse("");
        String later = pool.scheduledSwitchover()
                .map(ScenarioOutput::scheduledSwitchover)
                .orElse("");
        return leaseState(pool.leaseState(), forgotten) + pause + later;
    }

    private static String leaseState(LeaseState leaseState, long forgotten) {
        if (leaseState instanceof LeaseState.Held held) {
            return "held by " + lease(held, forgotten);
        }
        if (leaseState instanceof LeaseState.Draining draining) {
            return "draining (" + words(draining.cause()) + ")" + target(draining.successor())
                    + (draining.callOffAt().equals(ClusterTime.NEVER)
                            ? ""
                            : ", called off at "
                                    + ScenarioDuration.text(draining.callOffAt().millis() + forgotten))
                    + ", held by " + lease(draining.held(), forgotten);
        }
        if (leaseState instanceof LeaseState.Designated designated) {
            return name(designated.instance(), designated.incarnation()) + " is awaited";
        }
        if (leaseState instanceof LeaseState.Vacant vacant) {
            return "vacant (" + words(vacant.trigger().cause()) + ")" + target(vacant.target());
        }
        if (leaseState instanceof LeaseState.Quiet quiet) {
            return "quiet until " + ScenarioDuration.text(quiet.until().millis() + forgotten);
        }
        if (leaseState instanceof LeaseState.Deleted deleted) {
            return "deleted, grants nothing until "
                    + ScenarioDuration.text(deleted.until().millis() + forgotten);
        }
        return "bootstrapping";
    }

    private static String target(Optional<InstanceId> target) {
        return target.map(id -> " for " + id).orElse("");
    }

    private static String scheduledSwitchover(ScheduledSwitchoverView scheduledSwitchover) {
        return "; to be handed over"
                + scheduledSwitchover.to().map(id -> " to " + id).orElse("") + " at "
                + ScenarioDuration.text(scheduledSwitchover.atWallMillis());
    }

    private static String remaining(SuspensionView suspensionView) {
        return suspensionView.remainingMillis().isPresent()
                ? " for "
                        + ScenarioDuration.text(suspensionView.remainingMillis().getAsLong())
                : "";
    }

    private static String lease(LeaseState.Held held, long forgotten) {
        LeaseGrant leaseGrant = held.grant();
        return name(leaseGrant.primary(), leaseGrant.incarnation()) + ", epoch " + leaseGrant.epoch() + ", until "
                + ScenarioDuration.text(held.deadline().millis() + forgotten);
    }

    static String instance(InstanceView instance) {
        StringBuilder line = new StringBuilder(name(instance.id(), instance.incarnation()));
        line.append(": ").append(instance.left() ? "left" : instance.live() ? "live" : "lost");
        line.append(instance.live() ? " for " + ScenarioDuration.text(instance.liveForMillis()) : "");
        line.append(instance.live() && !instance.fresh() ? ", stale" : "");
        line.append(instance.live() ? ", " + instance.role() : "");
        line.append(", last check-in ")
                .append(ScenarioDuration.text(instance.lastCheckInAgoMillis()))
                .append(" ago");
        line.append(instance.recentLosses() == 0 ? "" : ", recent losses " + instance.recentLosses());
        line.append(instance.eviction().isPresent() ? ", evicted" : "");
        instance.cordon().ifPresent(cordon -> line.append(", cordoned").append(remaining(cordon)));
        instance.duplicateId()
                .ifPresent(duplicateId -> line.append("; disputed by ")
                        .append(duplicateId.other())
                        .append(", has it: ")
                        .append(duplicateId.owner()));
        return line.toString();
    }

    static List<String> explanation(Explanation explanation) {
        String next = explanation.next().map(id -> "next is " + id).orElse("no successor");
        String worst = explanation.worstCaseMillis().isPresent()
                ? ", worst case "
                        + ScenarioDuration.text(explanation.worstCaseMillis().getAsLong())
                : "";
        String why =
                explanation.obstacle() == Explanation.Obstacle.NONE ? "" : " (" + words(explanation.obstacle()) + ")";
        String ranked = explanation.rankedCandidates().stream()
                .map(ScenarioOutput::candidate)
                .collect(Collectors.joining(", "));
        List<String> lines = new ArrayList<>();
        lines.add(next + worst + why + delay(explanation) + (ranked.isEmpty() ? "" : "; " + ranked));
        explanation
                .predictedChanges()
                .forEach(each ->
                        lines.add("in " + ScenarioDuration.text(each.inMillis()) + " " + change(each.change())));
        lines.add("could take over: " + explanation.pool().successors());
        return lines;
    }

    private static String delay(Explanation explanation) {
        return explanation.delayedBy() == Explanation.Obstacle.NONE
                ? ""
                : ", no primary for " + ScenarioDuration.text(explanation.delayMillis()) + " ("
                        + words(explanation.delayedBy()) + ")";
    }

    private static String settings(PoolSettings settings) {
        return "interval " + ScenarioDuration.text(settings.checkInIntervalMillis()) + ", ttl "
                + ScenarioDuration.text(settings.leaseTtlMillis()) + ", margin "
                + ScenarioDuration.text(settings.safetyMarginMillis()) + ", retention "
                + ScenarioDuration.text(settings.retentionMillis()) + ", flap window "
                + ScenarioDuration.text(settings.flapWindowMillis()) + ", candidates "
                + settings.minCandidates() + ", wait "
                + ScenarioDuration.text(settings.bootstrapWaitMillis()) + ", drain timeout "
                + ScenarioDuration.text(settings.drainTimeoutMillis()) + ", failback "
                + (settings.failback() ? "on" : "off") + ", hold down "
                + ScenarioDuration.text(settings.holdDownMillis());
    }

    static String name(InstanceId id, IncarnationId incarnation) {
        return incarnation.isBare()
                ? "bare " + id
                : incarnation.bits() == 1 ? id.value() : id + "#" + incarnation.bits();
    }

    private static String names(List<InstanceId> ids) {
        return ids.stream().map(InstanceId::value).collect(Collectors.joining(", "));
    }

    /** A constant's name as words. */
    private static String words(Object constant) {
        return constant.toString().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
