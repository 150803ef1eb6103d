package dev.coordinator.spring;

import dev.coordinator.client.internal.ElectionVeto;
import dev.coordinator.client.internal.JobCalls;
import dev.coordinator.client.internal.JobCalls.JobCall;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;

/** {@link PrimaryOnly#maxDuration} of one call. After it, the instance is unelectable until the call has ended. */
final class DurationLimit {

    private static final Duration REST = Duration.ofSeconds(1);

    /** The limited call, and those that enclose it. */
    private final List<JobCall> calls = JobCalls.ofThisThread();

    private final ApplicationMembership pool;
    private final Time time;
    private Optional<Future<?>> timer = Optional.empty();
    private Optional<ElectionVeto> veto = Optional.empty();
    private boolean hasEnded;
    private boolean isExceeded;

    private DurationLimit(ApplicationMembership pool, Time time) {
        this.pool = pool;
        this.time = time;
    }

    /** Limits the innermost call of this thread. */
    static DurationLimit start(String method, Duration duration, ApplicationMembership pool, Time time) {
        DurationLimit limit = new DurationLimit(pool, time);
        limit.timer = Optional.of(time.schedule(
                duration,
                () -> limit.exceed(method + " has exceeded its maximum duration of " + duration.toMillis() + " ms")));
        return limit;
    }

    private synchronized void exceed(String reason) {
        if (hasEnded) {
            return;
        }
        isExceeded = true;
        // Without a cluster, no other instance could take over.
        veto = pool.isLocal() ? Optional.empty() : pool.joined().map(ElectionVeto::of);
        veto.ifPresent(own -> {
            pool.runs().noteInterrupt(calls.getFirst());
            own.setVeto(Optional.of(reason));
        });
        calls.forEach(JobCall::markInterrupted);
        calls.getFirst().thread().interrupt();
        PrimaryRuns.warn(reason + ": interrupted it; unelectable until it has ended");
    }

    /** Returns whether the thread was interrupted for this limit. */
    synchronized boolean end() {
        hasEnded = true;
        timer.ifPresent(pending -> pending.cancel(false));
        veto.ifPresent(this::withdrawAfterRelease);
        return isExceeded;
    }

    /** The client keeps the lease of an instance that is electable again before the release. */
    private void withdrawAfterRelease(ElectionVeto own) {
        var _ = time.schedule(REST, () -> {
            if (pool.runs().holds(calls.getFirst().epoch())) {
                withdrawAfterRelease(own);
            } else {
                own.setVeto(Optional.empty());
            }
        });
    }
}
