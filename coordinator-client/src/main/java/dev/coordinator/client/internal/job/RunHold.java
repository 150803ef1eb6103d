package dev.coordinator.client.internal.job;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Hold on the runs of one job, with which a drain waits for a moment in which the pool has no work. Used by one thread at a
 * time.
 *
 * <p>Holding a run back is pointless while older work keeps the pool busy anyway, and would lose due times. So runs still
 * start while work continues that began before the hold: a run of another job, or one of this job in the background. That
 * ends as soon as a run that began within the hold is itself still in the background, because the job would never be idle.
 *
 * <p>If several due times then pass until the handover, all but the latest count as missed.
 */
final class RunHold {

    private final Time time;

    private long lastSeq;
    private long requestedNanos;
    private Duration length = Duration.ZERO;
    private boolean isOwnHold;

    /** The work that was in progress when the hold began; empty without a hold. */
    private Optional<Set<Work>> earlier = Optional.empty();

    /** A run that is in progress or in the background. */
    record Work(String job, long due) {}

    RunHold(Time time) {
        this.time = time;
    }

    /** Sets whether the host itself holds the runs back, whatever the cluster requests. */
    void setOwnHold(boolean holds) {
        isOwnHold = holds;
    }

    /**
     * Whether the job must not start a run now.
     *
     * @param others the runs of the pool's other jobs
     * @param background the runs of this job that work in the background
     */
    boolean forbidsStart(JobChannel.ReceivedRequests latest, Supplier<Set<Work>> others, Set<Work> background) {
        if (latest.seq() != lastSeq) {
            lastSeq = latest.seq();
            requestedNanos = time.nanoTime();
            length = Duration.ofMillis(latest.requests().getHoldForMs());
        }
        if (!isOwnHold && time.since(requestedNanos).compareTo(length) >= 0) {
            // The drain may have extended the hold since. If so, the confirmation of the next start shows that.
            if (length.isZero()) {
                earlier = Optional.empty();
            }
            return false;
        }
        Set<Work> all = new HashSet<>(others.get());
        all.addAll(background);
        Set<Work> before = earlier.orElse(all);
        earlier = Optional.of(before);
        return Collections.disjoint(before, all) || !before.containsAll(background);
    }
}
