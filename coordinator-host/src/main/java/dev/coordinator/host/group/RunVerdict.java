package dev.coordinator.host.group;

import com.google.common.collect.Comparators;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.service.PartRuns;
import dev.coordinator.host.service.PartRuns.PartRole;
import dev.coordinator.host.service.PartRuns.PartRunEnd;
import dev.coordinator.host.service.PartRuns.Restarts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Verdict on the runs of one service or container, for each kind of member. It has no clock. See decision 0133.
 *
 * <p>Crashes fail the term if the member does nothing without this part. Otherwise the host only gives way, as it does for runs that
 * keep ending at once: status 0 doesn't tell a worker that has given up from one that has done a quick batch. It also
 * gives way for a container that stays stopped or unhealthy.
 */
final class RunVerdict {

    private static final int MAX_CRASHES = 3;
    private static final Duration CRASH_WINDOW = Duration.ofMinutes(5);

    /** A run of this length has stayed up. */
    private static final Duration LASTING_RUN = Duration.ofSeconds(5);

    /** How long runs may be short, or a container may not work. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** A container has recovered if it runs this much longer than twice its last run. */
    private static final Duration RECOVERY = Duration.ofSeconds(10);

    private final Deque<Duration> crashTimes = new ArrayDeque<>();
    private PartRuns latest;
    private Duration now = Duration.ZERO;
    private String lastCrash = "";
    private Duration recovery = RECOVERY;
    private int failuresInARow;
    private boolean keepsCrashing;
    private boolean hasFailed;
    private Optional<Duration> downSince = Optional.empty();
    private Optional<Duration> shortSince = Optional.empty();
    private boolean keepsEnding;

    RunVerdict(PartRuns first) {
        this.latest = first;
    }

    void observe(Duration time, PartRuns runs) {
        now = time;
        latest = runs;
        for (PartRunEnd run : runs.ended()) {
            noteCrash(run);
            noteLength(run.length());
        }
        if (runs.restarts() != Restarts.EAGERLY || runs.uptime().compareTo(LASTING_RUN) >= 0) {
            forgetShortRuns();
        } else if (runs.uptime().isZero() || !runs.ended().isEmpty()) {
            keepsEnding |= Elapsed.atLeast(PATIENCE, shortSince, now);
        }
        if (keepsCrashing && runs.uptime().compareTo(recovery) >= 0) {
            keepsCrashing = false;
            crashTimes.clear();
        }
        downSince = Elapsed.since(keepsCrashing || runs.outage().isPresent(), downSince, now);
    }

    private void noteCrash(PartRunEnd run) {
        failuresInARow = run.crash().isPresent() ? failuresInARow + 1 : 0;
        if (run.crash().isEmpty()) {
            return;
        }
        lastCrash = run.crash().get();
        recovery = Comparators.min(RECOVERY.plus(run.length().multipliedBy(2)), CRASH_WINDOW);
        crashTimes.add(now);
        while (crashTimes.size() > MAX_CRASHES
                || now.minus(crashTimes.element()).compareTo(CRASH_WINDOW) > 0) {
            crashTimes.remove();
        }
        keepsCrashing |= latest.role() != PartRole.JOB && crashTimes.size() == MAX_CRASHES;
        hasFailed |= latest.role() == PartRole.WHOLE && crashTimes.size() == MAX_CRASHES;
    }

    private void noteLength(Duration length) {
        if (length.compareTo(LASTING_RUN) >= 0) {
            forgetShortRuns();
        } else {
            shortSince = Elapsed.since(true, shortSince, now);
        }
    }

    private void forgetShortRuns() {
        shortSince = Optional.empty();
        keepsEnding = false;
    }

    /** Why the term has failed. */
    Optional<String> failure() {
        return hasFailed
                ? Optional.of(latest.subject() + " has crashed " + MAX_CRASHES + " times within "
                        + DurationText.write(CRASH_WINDOW))
                : Optional.empty();
    }

    /** What the operator must know, as a clause. */
    Optional<String> fault() {
        if (latest.role() == PartRole.JOB && failuresInARow > 0) {
            return Optional.of("the last run of " + latest.subject() + " has failed with " + lastCrash);
        }
        if (keepsCrashing) {
            return Optional.of(latest.subject() + " keeps crashing with " + lastCrash);
        }
        return keepsEnding
                ? Optional.of(latest.subject()
                        + " keeps ending right after its start (if that is its normal work, install it with"
                        + " --accept " + latest.declaration() + ")")
                : Optional.empty();
    }

    /** Why another host should try. */
    Optional<FailingMember> reasonToGiveWay() {
        Optional<String> reason = Optional.empty();
        if (latest.role() == PartRole.JOB && failuresInARow >= MAX_CRASHES) {
            reason = Optional.of(lastCrash);
        } else if (Elapsed.atLeast(PATIENCE, downSince, now)) {
            reason = keepsCrashing ? Optional.of(lastCrash) : latest.outage().map(text -> "it " + text);
        } else if (keepsEnding) {
            reason = Optional.of("it ends right after its start");
        }
        return reason.map(text -> new FailingMember(latest.name(), text));
    }

    /** Whether only the end of a run can change it. */
    boolean isSettled() {
        return shortSince.isEmpty() && downSince.isEmpty();
    }
}
