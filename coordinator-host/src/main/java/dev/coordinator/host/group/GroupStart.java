package dev.coordinator.host.group;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.group.GroupEffect.AskMember;
import dev.coordinator.host.group.GroupEffect.PrepareStart;
import dev.coordinator.host.group.GroupEffect.StartMember;
import dev.coordinator.host.group.GroupEffect.WatchLiveness;
import dev.coordinator.host.group.GroupFacts.MemberFacts;
import dev.coordinator.host.service.ServiceState;
import dev.coordinator.host.service.StartLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Part of the {@link GroupStateMachine} that follows the latest start of the group: its commands with their deadlines, its
 * members and its liveness check.
 *
 * <p>A command that waits for a dead file server can't be interrupted, and so outlives its term. No second one of its kind
 * begins meanwhile. So such commands can't use up the threads, and never act beside those of a later start.
 */
final class GroupStart {

    /** A member that exceeds its own limit gets this time to stop in order, and to report a better reason. */
    static final Duration GRACE = Duration.ofMinutes(1);

    /** @param action for people: "the start of nginx.service" */
    private record RunningCommand(long attempt, String action, Duration since, Duration limit) {}

    private final GroupOutline group;
    private final Consumer<GroupEffect> effects;

    private Optional<RunningCommand> command = Optional.empty();

    /** The attempt of each question without a response, by the index of its member. */
    private final Map<Integer, Long> openQuestions = new HashMap<>();

    /** Counts the starts, so that a late result of an earlier one is ignored. */
    private long attempt;

    private Duration since = Duration.ZERO;

    /** The preparation, and then one for each member. */
    private int commandsBegun;

    /** Empty until the commands have returned. */
    private List<WatchedMember> members = List.of();

    private boolean hasPassedCheck;
    private Optional<String> defectOfCheck = Optional.empty();
    private Optional<String> failure = Optional.empty();

    GroupStart(GroupOutline group, Consumer<GroupEffect> effects) {
        this.group = group;
        this.effects = effects;
    }

    void begin(Duration now) {
        attempt++;
        since = now;
        commandsBegun = 0;
        members = List.of();
        hasPassedCheck = group.timeToPass().isEmpty();
        defectOfCheck = Optional.empty();
        failure = Optional.empty();
        if (!group.hasProject()) {
            effects.accept(new WatchLiveness(attempt));
        }
    }

    /** Requests the commands and questions that are due. Returns why the group has failed. */
    Optional<String> advance(Duration now, GroupFacts facts) {
        if (failure.isPresent()) {
            return failure;
        }
        if (!members.isEmpty()) {
            return watchMembers(now, facts.members());
        }
        if (command.isPresent()) {
            return overdue(now, command.get());
        }
        continueCommands(now, facts.startLimits());
        return Optional.empty();
    }

    private Optional<String> overdue(Duration now, RunningCommand running) {
        if (!Elapsed.atLeast(running.limit().plus(GRACE), running.since(), now)) {
            return Optional.empty();
        }
        return Optional.of(cannotStart(running.action() + " has not ended within " + DurationText.write(running.limit())
                + "; a disk or a server may not respond"));
    }

    private void continueCommands(Duration now, StartLimits limits) {
        int member = commandsBegun++ - 1;
        if (member < 0) {
            command = Optional.of(new RunningCommand(attempt, "its check", now, limits.inspection()));
            effects.accept(new PrepareStart());
        } else if (member < group.members().size()) {
            String action = "the start of " + group.members().get(member);
            command = Optional.of(
                    new RunningCommand(attempt, action, now, limits.commands().get(member)));
            effects.accept(new StartMember(member));
        } else {
            members = group.members().stream()
                    .map(subject -> new WatchedMember(subject, now))
                    .toList();
            // The database of a project may have had to recover. The liveness check must not cut that short.
            if (group.hasProject()) {
                effects.accept(new WatchLiveness(attempt));
            }
        }
    }

    private Optional<String> watchMembers(Duration now, List<MemberFacts> facts) {
        for (int i = 0; i < members.size(); i++) {
            Optional<String> verdict = members.get(i).judge(now, facts.get(i));
            if (verdict.isPresent()) {
                return verdict;
            }
            if (!openQuestions.containsKey(i) && members.get(i).beginQuestion(now, facts.get(i))) {
                openQuestions.put(i, attempt);
                effects.accept(new AskMember(i));
            }
        }
        return Optional.empty();
    }

    /** Whether each member was seen running, and the liveness check has passed, if there is one. */
    boolean isComplete() {
        return hasPassedCheck && !members.isEmpty() && members.stream().allMatch(WatchedMember::hasStarted);
    }

    /** Returns when the next question is due, if all members are idle. Call it only when the start is complete. */
    Optional<Duration> restsUntil(Duration now, GroupFacts facts) {
        boolean isIdle = openQuestions.isEmpty()
                && IntStream.range(0, members.size())
                        .allMatch(
                                i -> members.get(i).isIdle(now, facts.members().get(i)));
        return isIdle
                ? members.stream().map(WatchedMember::nextIdleQuestion).min(Duration::compareTo)
                : Optional.empty();
    }

    /** Whether it has lasted longer than usual, and no part has failed. */
    boolean isOnlySlow(Duration now) {
        return !isComplete()
                && defectOfCheck.isEmpty()
                && Elapsed.atLeast(WatchedMember.USUAL_START, since, now)
                && members.stream().noneMatch(member -> member.hasFault(now));
    }

    /** How long the limits of the members and of the liveness check let it take. */
    Duration allowedTime(StartLimits limits) {
        return limits.whole().plus(group.timeToPass().orElse(Duration.ZERO)).plus(GRACE);
    }

    /** A liveness check that is yet to pass is none of them, unless it can't run: its start period may be long on a healthy host. */
    List<String> partsDown(Duration now) {
        if (members.isEmpty() && Elapsed.atLeast(WatchedMember.USUAL_START, since, now)) {
            return List.of(
                    group.subject() + " is still starting after " + DurationText.write(WatchedMember.USUAL_START));
        }
        return Stream.concat(members.stream().flatMap(member -> member.partsDown(now).stream()), defectOfCheck.stream())
                .toList();
    }

    List<FailingMember> failingParts(Duration now) {
        return members.stream()
                .flatMap(member -> member.failingParts(now).stream())
                .toList();
    }

    void commandReturned(Optional<String> error) {
        if (command.orElseThrow().attempt() == attempt) {
            failure = failure.or(() -> error.map(this::cannotStart));
        }
        command = Optional.empty();
    }

    void memberResponded(int member, Optional<ServiceState> state) {
        if (Objects.equals(openQuestions.remove(member), attempt)) {
            members.get(member).responded(state);
        }
    }

    void livenessProbed(Optional<String> defect) {
        defectOfCheck = defect;
    }

    void livenessPassed(long ofAttempt) {
        hasPassedCheck |= ofAttempt == attempt;
    }

    void livenessFailed(long ofAttempt, String reason) {
        if (ofAttempt == attempt) {
            failure = failure.or(() -> Optional.of(reason));
        }
    }

    private String cannotStart(String reason) {
        return group.subject() + " can't be started: " + reason;
    }
}
