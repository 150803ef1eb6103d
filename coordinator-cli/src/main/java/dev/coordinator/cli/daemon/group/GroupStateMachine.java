package dev.coordinator.cli.daemon.group;

import dev.coordinator.cli.daemon.group.GroupEffect.AskMember;
import dev.coordinator.cli.daemon.group.GroupEffect.FailTerm;
import dev.coordinator.cli.daemon.group.GroupEffect.InspectGroup;
import dev.coordinator.cli.daemon.group.GroupEffect.LogAlert;
import dev.coordinator.cli.daemon.group.GroupEffect.PublishReport;
import dev.coordinator.cli.daemon.group.GroupEffect.StartGroup;
import dev.coordinator.cli.daemon.group.GroupEffect.StopStrayWork;
import dev.coordinator.cli.daemon.group.GroupFacts.LeaseOwner;
import dev.coordinator.cli.daemon.group.GroupFacts.MemberFacts;
import dev.coordinator.cli.daemon.service.ServiceState;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.internal.ReportedWork;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * State machine of one group on one host, without clock, threads or commands. Used by one thread at a time.
 *
 * <p>Only {@link #step} decides. The other methods note what the supervisor does, or the result of an effect; call {@code step}
 * after each, and at least once a second. No decision waits for the result of a command that another one has requested.
 */
final class GroupStateMachine {

    /** While an obstacle stands, and for containers: only an inspection finds one that runs outside its gate. */
    private static final Duration INSPECTION_INTERVAL = Duration.ofSeconds(20);

    /** Inspections are most of what an idle host does. Each start has its own. */
    private static final Duration IDLE_INSPECTION_INTERVAL = Duration.ofMinutes(1);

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
        /** Each member was seen running. */
        RUNNING,
        /** The guard stops it, until it has proven the end. */
        STOPPING
    }

    /** @param isCertain whether the start would be refused for it */
    record StartObstacle(String text, boolean isCertain) {}

    private record TimedText(String text, Duration at) {}

    private final String subject;
    private final List<String> memberSubjects;
    private final boolean hasContainers;
    private final GivingWay givingWay = new GivingWay();
    private final List<GroupEffect> effects = new ArrayList<>();

    private GroupPhase phase = GroupPhase.STANDBY;

    /** Counts the starts, so that a late result of an earlier one is ignored. */
    private long attempt;

    private OptionalLong guardedEpoch = OptionalLong.empty();
    private Duration startingSince = Duration.ZERO;
    private Optional<String> startError = Optional.empty();

    /** Empty until the commands of the start have returned. */
    private List<WatchedMember> members = List.of();

    private boolean wasCutOff;
    private long startedEpoch;
    private Optional<String> failedTerm = Optional.empty();
    private Optional<TimedText> failedStart = Optional.empty();

    private Optional<Duration> populatedSince = Optional.empty();
    private Duration clearedAt = BACKSTOP_PAUSE.negated();
    private Optional<TimedText> strayWork = Optional.empty();

    private Optional<Duration> inspectingSince = Optional.empty();
    private Duration nextInspection = Duration.ZERO;
    private Optional<StartObstacle> obstacle = Optional.empty();

    private Optional<PublishReport> published = Optional.empty();

    GroupStateMachine(String subject, List<String> memberSubjects, boolean hasContainers) {
        this.subject = subject;
        this.memberSubjects = List.copyOf(memberSubjects);
        this.hasContainers = hasContainers;
    }

    /** Returns the effects, in order. */
    List<GroupEffect> step(Duration now, GroupFacts facts) {
        phase = switch (phase) {
            case STANDBY, FORCED -> watchForStrayWork(now, facts);
            case PREPARING -> startIfGateIsOpen(now, facts);
            case STARTING, RUNNING -> watchMembers(now, facts);
            case CLEARING, STOPPING -> phase;
        };
        givingWay
                .update(now, facts.pool(), facts.handicaps(), failedTerm.isPresent())
                .ifPresent(this::alert);
        if (inspectingSince.isEmpty() && now.compareTo(nextInspection) >= 0) {
            inspectingSince = Optional.of(now);
            effects.add(new InspectGroup());
        }
        publish(report(now));
        List<GroupEffect> taken = List.copyOf(effects);
        effects.clear();
        return taken;
    }

    GroupPhase phase() {
        return phase;
    }

    private GroupPhase watchForStrayWork(Duration now, GroupFacts facts) {
        populatedSince = Elapsed.since(facts.members().stream().anyMatch(MemberFacts::hasProcess), populatedSince, now);
        if (!facts.isGateOpen() && !Elapsed.atLeast(LONGEST_GATE_CHECK, populatedSince, now)) {
            return GroupPhase.STANDBY;
        }
        LeaseOwner owner = facts.pool().owner();
        boolean hasPrimary = owner == LeaseOwner.THIS_HOST || owner == LeaseOwner.ANOTHER_HOST;
        if (!hasPrimary || !Elapsed.atLeast(BACKSTOP_PAUSE, clearedAt, now)) {
            return GroupPhase.FORCED;
        }
        alert("Stopping " + subject + ", which was started without a lease.");
        if (owner == LeaseOwner.ANOTHER_HOST) {
            String text = subject + " had to be stopped at " + facts.wallClock().truncatedTo(ChronoUnit.SECONDS)
                    + ", while " + facts.pool().primary() + " was primary";
            strayWork = Optional.of(new TimedText(text, now));
        }
        effects.add(new StopStrayWork());
        return GroupPhase.CLEARING;
    }

    private GroupPhase startIfGateIsOpen(Duration now, GroupFacts facts) {
        if (guardedEpoch.isEmpty() || !facts.isGateOpen()) {
            return GroupPhase.PREPARING;
        }
        startingSince = now;
        startError = Optional.empty();
        members = List.of();
        effects.add(new StartGroup(++attempt));
        return GroupPhase.STARTING;
    }

    private GroupPhase watchMembers(Duration now, GroupFacts facts) {
        if (startError.isPresent()) {
            return fail(now, facts, subject + " can't be started: " + startError.get());
        }
        for (int i = 0; i < members.size(); i++) {
            Optional<String> failure = members.get(i).judge(now, facts.members().get(i));
            if (failure.isPresent()) {
                return fail(now, facts, failure.get());
            }
            if (members.get(i).beginQuestion(now, facts.members().get(i))) {
                effects.add(new AskMember(attempt, i));
            }
        }
        if (members.isEmpty() || !members.stream().allMatch(WatchedMember::hasStarted)) {
            return GroupPhase.STARTING;
        }
        startedEpoch = guardedEpoch.orElseThrow();
        failedTerm = Optional.empty();
        failedStart = Optional.empty();
        return GroupPhase.RUNNING;
    }

    private GroupPhase fail(Duration now, GroupFacts facts, String reason) {
        // What the end of the lease has cut off says nothing about this host.
        wasCutOff = !facts.isGateOpen();
        if (phase == GroupPhase.STARTING && !wasCutOff) {
            failedStart = Optional.of(new TimedText("at its last start, " + reason, now));
        }
        effects.add(new FailTerm(reason));
        return GroupPhase.STOPPING;
    }

    /** Nodes ignore a refusal and a failed term before version 8 of the rules. So the doubts repeat them. */
    private PublishReport report(Duration now) {
        List<String> doubts = new ArrayList<>(givingWay.lasting());
        obstacle.ifPresent(found -> doubts.add(found.text()));
        boolean inspectionHangs = Elapsed.atLeast(LONGEST_INSPECTION, inspectingSince, now);
        if (inspectionHangs) {
            doubts.add("the check of " + subject + " hangs; a disk or a server may not respond");
        }
        recent(failedStart, now).ifPresent(doubts::add);
        return new PublishReport(
                startedEpoch,
                givingWay.veto(),
                partsDown(now),
                obstacle.filter(StartObstacle::isCertain).map(StartObstacle::text),
                doubts,
                failedTerm,
                recent(strayWork, now));
    }

    private List<String> partsDown(Duration now) {
        if (phase != GroupPhase.STARTING && phase != GroupPhase.RUNNING) {
            return List.of();
        }
        List<String> parts = new ArrayList<>(givingWay.lasting());
        members.forEach(member -> parts.addAll(member.partsDown(now)));
        if (members.isEmpty() && Elapsed.atLeast(WatchedMember.USUAL_START, startingSince, now)) {
            parts.add(subject + " " + ReportedWork.STILL_STARTING + " after "
                    + DurationText.write(WatchedMember.USUAL_START));
        }
        return parts;
    }

    private static Optional<String> recent(Optional<TimedText> event, Duration now) {
        return event.filter(last -> !Elapsed.atLeast(REPORT_DURATION, last.at(), now))
                .map(TimedText::text);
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

    // What the supervisor does.

    /** Call it right after a step. Returns false while the backstop runs, because that would stop the new start too. */
    boolean beginTerm() {
        if (phase == GroupPhase.CLEARING) {
            return false;
        }
        phase = GroupPhase.PREPARING;
        wasCutOff = false;
        return true;
    }

    void guardStarts(long epoch) {
        phase = GroupPhase.PREPARING;
        guardedEpoch = OptionalLong.of(epoch);
    }

    void guardStops() {
        phase = GroupPhase.STOPPING;
        guardedEpoch = OptionalLong.empty();
    }

    void endTerm(Optional<String> failure) {
        phase = GroupPhase.STANDBY;
        populatedSince = Optional.empty();
        if (failure.isPresent() && !wasCutOff) {
            failedTerm = failedStart.map(TimedText::text).or(() -> failure);
        }
    }

    // The results of effects.

    void inspected(Duration now, Optional<StartObstacle> found) {
        if (!found.equals(obstacle)) {
            alert(found.map(each -> "The program may fail to start on this host: " + each.text() + ".")
                    .orElse("Nothing stands in the way of starting the program any more."));
        }
        obstacle = found;
        inspectingSince = Optional.empty();
        nextInspection = now.plus(hasContainers || found.isPresent() ? INSPECTION_INTERVAL : IDLE_INSPECTION_INTERVAL);
    }

    void startReturned(Duration now, StartGroup start, Optional<String> error) {
        if (start.attempt() == attempt) {
            startError = error;
            members = memberSubjects.stream()
                    .map(each -> new WatchedMember(each, now))
                    .toList();
        }
    }

    /** @param state empty if the daemon has not responded */
    void memberResponded(AskMember question, Optional<ServiceState> state) {
        if (question.attempt() == attempt) {
            members.get(question.member()).responded(state);
        }
    }

    /** @param remains why the end is not proven */
    void backstopEnded(Duration now, Optional<String> remains) {
        remains.ifPresent(reason -> alert("Warning: " + reason + "."));
        phase = GroupPhase.STANDBY;
        populatedSince = Optional.empty();
        clearedAt = now;
    }
}
