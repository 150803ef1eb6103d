package dev.coordinator.host.group;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.group.GroupFacts.MemberFacts;
import dev.coordinator.host.service.PartRuns;
import dev.coordinator.host.service.ServiceState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** One member after its start: when to ask for its state, and what the responses have shown. */
final class WatchedMember {

    /** How long a member may be starting before that is reported. */
    static final Duration USUAL_START = Duration.ofMinutes(2);

    private static final Duration QUICK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration USUAL_INTERVAL = Duration.ofSeconds(5);
    private static final Duration IDLE_INTERVAL = Duration.ofMinutes(1);

    /** A service that fails at its start is often active for a moment. */
    private static final int LOOKS_UNTIL_STARTED = 2;

    private final String subject;
    private final Duration start;
    private final ServiceVerdict verdict = new ServiceVerdict();

    /** By the subjects of its parts. */
    private final Map<String, RunVerdict> runs = new TreeMap<>();

    private Duration askedAt;
    private Optional<String> askedProcesses = Optional.empty();
    private Optional<ServiceState> latest = Optional.empty();
    private boolean hasNewResponse;
    private List<String> partsDown = List.of();
    private Optional<Duration> unreadySince;
    private int readyLooks;

    WatchedMember(String subject, Duration start) {
        this.subject = subject;
        this.start = start;
        this.askedAt = start;
        this.unreadySince = Optional.of(start);
    }

    /** Returns whether to ask for its state now. */
    boolean beginQuestion(Duration now, MemberFacts facts) {
        if (!Elapsed.atLeast(interval(now, facts), askedAt, now)) {
            return false;
        }
        askedAt = now;
        askedProcesses = facts.processes();
        return true;
    }

    /** Whether nothing but the end of one of its processes needs a look before the {@link #nextIdleQuestion}. */
    boolean isIdle(Duration now, MemberFacts facts) {
        return interval(now, facts).equals(IDLE_INTERVAL);
    }

    Duration nextIdleQuestion() {
        return askedAt.plus(IDLE_INTERVAL);
    }

    /** A question costs a process. A member that has the same processes as before has neither crashed nor ended. */
    private Duration interval(Duration now, MemberFacts facts) {
        boolean isStarting = !hasStarted() && !Elapsed.atLeast(USUAL_START, start, now);
        if (isStarting
                || !isAlive(facts)
                || latest.filter(ServiceState::hasEnded).isPresent()) {
            return QUICK_INTERVAL;
        }
        boolean isUnchanged = askedProcesses.isPresent() && askedProcesses.equals(facts.processes());
        return hasStarted()
                        && isSound()
                        && isUnchanged
                        && runs.values().stream().allMatch(RunVerdict::isSettled)
                ? IDLE_INTERVAL
                : USUAL_INTERVAL;
    }

    /** @param state empty if the daemon has not responded */
    void responded(Optional<ServiceState> state) {
        latest = state;
        hasNewResponse = true;
    }

    /** Returns its failure. A question that hangs doesn't delay the verdict on a member without a process. */
    Optional<String> judge(Duration now, MemberFacts facts) {
        Optional<String> failure;
        if (hasNewResponse) {
            hasNewResponse = false;
            noteResponse(now, facts);
            failure = verdict.observe(now.minus(start), isAlive(facts), latest);
        } else {
            failure = verdict.observe(now.minus(start), isAlive(facts));
        }
        return failure.map(text -> subject + " " + text)
                .or(() -> ofRuns(RunVerdict::failure).stream().findFirst());
    }

    private void noteResponse(Duration now, MemberFacts facts) {
        if (!hasStarted()) {
            readyLooks = isAlive(facts) && isSound() ? readyLooks + 1 : 0;
        }
        latest.ifPresent(state -> {
            noteRuns(now, state.runs());
            partsDown = Stream.concat(state.partsDown().stream(), ofRuns(RunVerdict::fault).stream())
                    .toList();
            unreadySince = Elapsed.since(!state.isReady(), unreadySince, now);
        });
    }

    private void noteRuns(Duration now, List<PartRuns> parts) {
        runs.keySet().retainAll(parts.stream().map(PartRuns::subject).toList());
        parts.forEach(part ->
                runs.computeIfAbsent(part.subject(), _ -> new RunVerdict(part)).observe(now, part));
    }

    private <T> List<T> ofRuns(Function<RunVerdict, Optional<T>> question) {
        return runs.values().stream()
                .flatMap(part -> question.apply(part).stream())
                .toList();
    }

    /** While a project starts, its containers may crash until their database has recovered. A move would only repeat that. */
    List<FailingMember> failingParts(Duration now) {
        return hasStarted() || Elapsed.atLeast(USUAL_START, start, now)
                ? ofRuns(RunVerdict::reasonToGiveWay)
                : List.of();
    }

    private boolean isAlive(MemberFacts facts) {
        return facts.isAlive() || latest.filter(ServiceState::isBetweenRuns).isPresent();
    }

    private boolean isSound() {
        return latest.filter(state -> state.isReady() && state.partsDown().isEmpty())
                .isPresent();
    }

    boolean hasStarted() {
        return readyLooks >= LOOKS_UNTIL_STARTED;
    }

    /** Whether a part is down for another reason than a slow start. */
    boolean hasFault(Duration now) {
        return !partsDown.isEmpty() || (hasStarted() && Elapsed.atLeast(USUAL_START, unreadySince, now));
    }

    List<String> partsDown(Duration now) {
        if (partsDown.isEmpty() && Elapsed.atLeast(USUAL_START, unreadySince, now)) {
            String state = hasStarted() ? "has not been seen ready for" : "is still starting after";
            return List.of(subject + " " + state + " " + DurationText.write(USUAL_START));
        }
        return partsDown;
    }
}
