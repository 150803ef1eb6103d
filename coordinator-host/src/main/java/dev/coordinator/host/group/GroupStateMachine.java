package dev.coordinator.host.group;

import com.google.common.collect.Comparators;
import dev.coordinator.host.group.GroupEffect.FailTerm;
import dev.coordinator.host.group.GroupEffect.InspectGroup;
import dev.coordinator.host.group.GroupEffect.LogAlert;
import dev.coordinator.host.group.GroupEffect.PublishReport;
import dev.coordinator.host.group.GroupEffect.StopStrayWork;
import dev.coordinator.host.group.GroupEvent.BackstopEnded;
import dev.coordinator.host.group.GroupEvent.ContainerAppeared;
import dev.coordinator.host.group.GroupEvent.GuardStarts;
import dev.coordinator.host.group.GroupEvent.GuardStops;
import dev.coordinator.host.group.GroupEvent.Inspected;
import dev.coordinator.host.group.GroupEvent.InspectionRequested;
import dev.coordinator.host.group.GroupEvent.LivenessFailed;
import dev.coordinator.host.group.GroupEvent.LivenessPassed;
import dev.coordinator.host.group.GroupEvent.LivenessProbed;
import dev.coordinator.host.group.GroupEvent.LookDue;
import dev.coordinator.host.group.GroupEvent.MemberResponded;
import dev.coordinator.host.group.GroupEvent.StartCommandReturned;
import dev.coordinator.host.group.GroupEvent.TermEnded;
import dev.coordinator.host.group.GroupEvent.TermOffered;
import dev.coordinator.host.group.GroupFacts.LeaseOwner;
import dev.coordinator.host.group.GroupFacts.MemberFacts;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * State machine of one group on one host, without clock, threads or commands. Used by one thread at a time.
 *
 * <p>{@link #step} is its only input; call it once a second, unless it {@linkplain #restsUntil rests}. Only the methods
 * {@code become…} change the phase. No decision waits for the result of a command that another one has requested.
 */
final class GroupStateMachine {

    /** While an obstacle stands, and for containers: only an inspection finds one that runs outside its gate. */
    private static final Duration INSPECTION_INTERVAL = Duration.ofSeconds(20);

    /** Before an inspection for a new container, because other containers of the host may start all the time. */
    private static final Duration INSPECTION_PAUSE = Duration.ofSeconds(3);

    /** Each start has its own inspection. */
    private static final Duration IDLE_INSPECTION_INTERVAL = Duration.ofMinutes(1);

    /** After this time, an inspection runs its commands even if nothing seems to have changed. */
    private static final Duration LONGEST_ROUTINE = Duration.ofMinutes(15);

    /** An inspection runs several commands for each member. On a busy host, a project alone takes seconds. */
    private static final Duration LONGEST_INSPECTION = Duration.ofSeconds(30);

    /** The check of a gate is a process in the service's cgroup too, for a moment. */
    private static final Duration LONGEST_GATE_CHECK = Duration.ofSeconds(2);

    private static final Duration BACKSTOP_PAUSE = Duration.ofSeconds(1);
    private static final Duration REPORT_DURATION = Duration.ofHours(1);

    enum GroupPhase {
        STANDBY,
        /** It runs without a lease, as after {@code force-start}. That may be all that keeps the application up. */
        FORCED,
        /** The pool has a primary, so the backstop stops what runs without a lease. */
        CLEARING,
        /** A term has begun, and the guard is yet to open the gate. */
        PREPARING,
        STARTING,
        /** Each member was seen running, and the liveness check has passed. */
        RUNNING,
        /** The guard stops it, until it has proven the end. */
        STOPPING
    }

    private record TimedText(String text, Duration at) {}

    private final GroupOutline group;
    private final List<GroupEffect> effects = new ArrayList<>();
    private final GivingWay givingWay = new GivingWay();
    private final GroupStart start;

    private GroupPhase phase = GroupPhase.STANDBY;
    private OptionalLong guardedEpoch = OptionalLong.empty();

    private boolean wasCutOff;
    private long startedEpoch;
    private Optional<String> failedTerm = Optional.empty();
    private Optional<String> failedStart = Optional.empty();

    private Optional<Duration> populatedSince = Optional.empty();
    private Duration clearedAt = BACKSTOP_PAUSE.negated();
    private Optional<TimedText> strayWork = Optional.empty();

    private Optional<Duration> inspectingSince = Optional.empty();
    private Duration nextInspection = Duration.ZERO;
    private Duration routineEnd = Duration.ZERO;
    private Duration inspectedAt = Duration.ZERO;
    private boolean isInspectionRequested;
    private boolean hasNewContainer;
    private Optional<StartObstacle> obstacle = Optional.empty();

    private Optional<PublishReport> published = Optional.empty();
    private Optional<Duration> restsUntil = Optional.empty();

    GroupStateMachine(GroupOutline group) {
        this.group = group;
        this.start = new GroupStart(group, effects::add);
    }

    /** Returns the effects, in order. */
    List<GroupEffect> step(Duration now, GroupFacts facts, GroupEvent event) {
        receive(now, event);
        switch (phase) {
            case STANDBY, FORCED -> watchForStrayWork(now, facts);
            case PREPARING -> startIfGateIsOpen(now, facts);
            case STARTING, RUNNING -> watchGroup(now, facts);
            case CLEARING, STOPPING -> {}
        }
        // The backstop would stop the new start too.
        if (event instanceof TermOffered && phase != GroupPhase.CLEARING) {
            becomePreparing(OptionalLong.empty());
        }
        // An unelectable primary gets no renewals, which a slow stop needs.
        if (phase != GroupPhase.STOPPING) {
            givingWay
                    .update(now, facts.pool(), facts.handicaps(), failedTerm.isPresent())
                    .ifPresent(this::alert);
        }
        if (inspectingSince.isEmpty() && (isInspectionRequested || now.compareTo(inspectionDue()) >= 0)) {
            beginInspection(now);
        }
        publish(report(now, facts));
        restsUntil = endOfRest(now, facts);
        List<GroupEffect> taken = List.copyOf(effects);
        effects.clear();
        return taken;
    }

    GroupPhase phase() {
        return phase;
    }

    /** Returns when it needs its next step, if only an event or a change of the facts can require an earlier one. */
    Optional<Duration> restsUntil() {
        return restsUntil;
    }

    private Optional<Duration> endOfRest(Duration now, GroupFacts facts) {
        if (inspectingSince.isPresent()
                || !facts.handicaps().isEmpty()
                || givingWay.veto().isPresent()) {
            return Optional.empty();
        }
        return switch (phase) {
            case STANDBY -> populatedSince.isEmpty() ? Optional.of(inspectionDue()) : Optional.empty();
            case RUNNING -> start.restsUntil(now, facts).map(question -> Comparators.min(question, nextInspection));
            case FORCED, CLEARING, PREPARING, STARTING, STOPPING -> Optional.empty();
        };
    }

    private void receive(Duration now, GroupEvent event) {
        switch (event) {
            case LookDue _, TermOffered _ -> {}
            case GuardStarts(long epoch) -> becomePreparing(OptionalLong.of(epoch));
            case GuardStops _ -> becomeStopping();
            case TermEnded(var failure) -> endTerm(failure);
            case InspectionRequested _ -> isInspectionRequested = true;
            case ContainerAppeared _ -> hasNewContainer = true;
            case Inspected(var found) -> noteInspection(now, found);
            case StartCommandReturned(var error) -> start.commandReturned(error);
            case MemberResponded(int member, var state) -> start.memberResponded(member, state);
            case LivenessPassed(long attempt) -> start.livenessPassed(attempt);
            case LivenessProbed(var defect) -> start.livenessProbed(defect);
            case LivenessFailed(long attempt, String reason) -> start.livenessFailed(attempt, reason);
            case BackstopEnded(var remains) -> {
                remains.ifPresent(reason -> alert("Warning: " + reason + "."));
                clearedAt = now;
                becomeStandby();
            }
        }
    }

    private void watchForStrayWork(Duration now, GroupFacts facts) {
        boolean hasProcess = facts.members().stream().anyMatch(MemberFacts::hasProcess);
        populatedSince = Elapsed.since(hasProcess, populatedSince, now);
        LeaseOwner owner = facts.pool().owner();
        boolean hasPrimary = owner == LeaseOwner.THIS_HOST || owner == LeaseOwner.ANOTHER_HOST;
        if (!facts.isGateOpen() && !Elapsed.atLeast(LONGEST_GATE_CHECK, populatedSince, now)) {
            becomeStandby();
        } else if (hasPrimary && Elapsed.atLeast(BACKSTOP_PAUSE, clearedAt, now)) {
            becomeClearing(now, facts);
        } else {
            becomeForced();
        }
    }

    private void startIfGateIsOpen(Duration now, GroupFacts facts) {
        if (guardedEpoch.isPresent() && facts.isGateOpen()) {
            becomeStarting(now);
            watchGroup(now, facts);
        }
    }

    private void watchGroup(Duration now, GroupFacts facts) {
        Optional<String> failure = start.advance(now, facts);
        if (failure.isPresent()) {
            failTerm(facts, failure.get());
        } else if (phase == GroupPhase.STARTING && start.isComplete()) {
            becomeRunning();
        }
    }

    private void failTerm(GroupFacts facts, String reason) {
        // What the end of the lease has cut off says nothing about this host.
        wasCutOff = !facts.isGateOpen();
        if (phase == GroupPhase.STARTING && !wasCutOff) {
            failedStart = Optional.of("at its last start, " + reason);
        }
        effects.add(new FailTerm(reason));
        becomeStopping();
    }

    private void endTerm(Optional<String> failure) {
        if (failure.isPresent() && !wasCutOff) {
            failedTerm = failedStart.or(() -> failure);
        }
        wasCutOff = false;
        routineEnd = Duration.ZERO; // What the group has hidden, such as an address of another program, shows now.
        becomeStandby();
    }

    private Duration inspectionDue() {
        return hasNewContainer && phase == GroupPhase.STANDBY ? inspectedAt.plus(INSPECTION_PAUSE) : nextInspection;
    }

    private void beginInspection(Duration now) {
        boolean isRoutine = !isInspectionRequested && !needsCloseInspection() && now.compareTo(routineEnd) < 0;
        if (!isRoutine) {
            routineEnd = now.plus(LONGEST_ROUTINE);
        }
        isInspectionRequested = false;
        hasNewContainer = false;
        inspectingSince = Optional.of(now);
        effects.add(new InspectGroup(isRoutine));
    }

    private boolean needsCloseInspection() {
        return group.hasContainers() || obstacle.isPresent();
    }

    private void noteInspection(Duration now, Optional<StartObstacle> found) {
        if (!found.equals(obstacle)) {
            alert(found.map(each -> "The start of " + group.subject() + " may fail on this host: " + each.text() + ".")
                    .orElse("Nothing stands in the way of starting " + group.subject() + " any more."));
        }
        obstacle = found;
        inspectingSince = Optional.empty();
        inspectedAt = now;
        nextInspection = now.plus(needsCloseInspection() ? INSPECTION_INTERVAL : IDLE_INSPECTION_INTERVAL);
    }

    // The changes of phase.

    private void becomeStandby() {
        phase = GroupPhase.STANDBY;
    }

    private void becomeForced() {
        phase = GroupPhase.FORCED;
    }

    private void becomeClearing(Duration now, GroupFacts facts) {
        phase = GroupPhase.CLEARING;
        populatedSince = Optional.empty();
        alert("Stopping " + group.subject() + ", which was started without a lease.");
        if (facts.pool().owner() == LeaseOwner.ANOTHER_HOST) {
            String text = group.subject() + " had to be stopped at "
                    + facts.wallClock().truncatedTo(ChronoUnit.SECONDS) + ", while "
                    + facts.pool().primary() + " was primary";
            strayWork = Optional.of(new TimedText(text, now));
        }
        effects.add(new StopStrayWork(facts.pool().owner() == LeaseOwner.THIS_HOST));
    }

    /** @param epoch empty until a guard starts */
    private void becomePreparing(OptionalLong epoch) {
        phase = GroupPhase.PREPARING;
        populatedSince = Optional.empty();
        guardedEpoch = epoch;
    }

    private void becomeStarting(Duration now) {
        phase = GroupPhase.STARTING;
        start.begin(now);
    }

    private void becomeRunning() {
        phase = GroupPhase.RUNNING;
        startedEpoch = guardedEpoch.orElseThrow();
        failedTerm = Optional.empty();
        failedStart = Optional.empty();
    }

    private void becomeStopping() {
        phase = GroupPhase.STOPPING;
        guardedEpoch = OptionalLong.empty();
    }

    // The report.

    private PublishReport report(Duration now, GroupFacts facts) {
        List<String> doubts = new ArrayList<>(hasWork() ? List.of() : givingWay.lasting());
        obstacle.filter(found -> !found.isCertain()).ifPresent(found -> doubts.add(found.text()));
        boolean inspectionHangs = Elapsed.atLeast(LONGEST_INSPECTION, inspectingSince, now);
        if (inspectionHangs) {
            doubts.add("the check of " + group.subject() + " hangs; a disk or a server may not respond");
        }
        boolean isOnlySlow = phase == GroupPhase.STARTING && givingWay.lasting().isEmpty() && start.isOnlySlow(now);
        List<String> partsDown = partsDown(now);
        // A side container may never become healthy, and its term must still become a good one.
        boolean runsWithoutPart = !partsDown.isEmpty() && !isOnlySlow;
        return new PublishReport(
                runsWithoutPart ? guardedEpoch.orElseThrow() : startedEpoch,
                isOnlySlow ? Optional.of(start.allowedTime(facts.startLimits())) : Optional.empty(),
                givingWay.veto(),
                partsDown,
                hasWork() ? start.failingParts(now) : List.of(),
                obstacle.filter(StartObstacle::isCertain).map(StartObstacle::text),
                doubts,
                failedTerm,
                strayWork
                        .filter(last -> !Elapsed.atLeast(REPORT_DURATION, last.at(), now))
                        .map(TimedText::text));
    }

    private boolean hasWork() {
        return phase == GroupPhase.STARTING || phase == GroupPhase.RUNNING;
    }

    private List<String> partsDown(Duration now) {
        if (!hasWork()) {
            return List.of();
        }
        List<String> parts = new ArrayList<>(givingWay.lasting());
        parts.addAll(start.partsDown(now));
        return List.copyOf(parts);
    }

    private void publish(PublishReport report) {
        if (!published.equals(Optional.of(report))) {
            List<String> known = published.map(PublishReport::partsDown).orElse(List.of());
            report.partsDown().stream()
                    .filter(part -> !known.contains(part))
                    .forEach(part -> alert("Warning: " + part + "."));
            published = Optional.of(report);
            effects.add(report);
        }
    }

    private void alert(String text) {
        effects.add(new LogAlert(text));
    }
}
