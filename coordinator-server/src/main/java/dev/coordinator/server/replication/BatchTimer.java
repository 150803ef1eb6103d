package dev.coordinator.server.replication;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Timer that ends the wait of commands for their batch, see {@link Urgency}. It runs only while commands wait.
 *
 * <p>The leader commits at multiples of the period on the wall clock, and followers forward shortly before. So the
 * commands of all nodes share one commit. If the clocks of the nodes differ, there are more commits, but no command
 * waits longer than one period on each node.
 *
 * <p>Guarded by its owner's lock.
 */
final class BatchTimer {

    /** Time for the way to the leader, and for a difference of the clocks. */
    private static final long FORWARD_AHEAD_MILLIS = 50;

    private final ScheduledExecutorService executor;
    private final Runnable whenDue;
    private final Time time;
    private @Nullable Future<?> scheduled;
    private long dueNanos;

    /** @param whenDue must call {@link #cancel} */
    BatchTimer(ScheduledExecutorService executor, Runnable whenDue, Time time) {
        this.executor = executor;
        this.whenDue = whenDue;
        this.time = time;
    }

    /** Makes the timer fire at the end of the current period, unless it fires earlier. */
    void fireWithin(Duration period, boolean isLeader) {
        long clockMillis = time.millis() + (isLeader ? 0 : FORWARD_AHEAD_MILLIS);
        fireAfter(Duration.ofMillis(period.toMillis() - Math.floorMod(clockMillis, period.toMillis())));
    }

    /** Makes the timer fire after a delay, rounded up to milliseconds, unless it fires earlier. */
    void fireAfter(Duration delay) {
        long delayMillis = delay.plusMillis(1).minusNanos(1).toMillis();
        long wantedNanos = time.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis);
        // The wall clock is read in whole milliseconds, so two readings of the same end may differ by one.
        if (scheduled != null && dueNanos - wantedNanos <= TimeUnit.MILLISECONDS.toNanos(1)) {
            return;
        }
        cancel();
        dueNanos = wantedNanos;
        try {
            scheduled = executor.schedule(whenDue, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException nodeHasStopped) {
            scheduled = null;
        }
    }

    void cancel() {
        if (scheduled != null) {
            scheduled.cancel(false);
            scheduled = null;
        }
    }
}
