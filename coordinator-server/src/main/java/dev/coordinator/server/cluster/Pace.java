package dev.coordinator.server.cluster;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Pace of the periodic checks of one node.
 *
 * <p>Waking a thread costs more than most checks do, and most of the time a check finds nothing. So a node is either
 * <i>alert</i>, and runs its checks ten times a second, or it <i>rests</i>, and runs them once or twice a second. An
 * event that the checks must follow, such as a change of leader, calls {@link #alert}.
 *
 * <p>Checks run at fixed times of the wall clock, so that the threads of a node wake together. Routine renewals are
 * committed at each half second of that clock, and the checks of a resting node follow a tenth of a second later. So
 * they see a write that hangs as soon as those of an alert node would. Thread-safe; no method blocks.
 */
public final class Pace {

    /** Interval of all checks while the node is alert. */
    public static final Duration ALERT_PERIOD = Duration.ofMillis(100);

    /** How long a node stays alert after an event: longer than an election, and than the handover of a stalled node. */
    public static final Duration ALERT_TIME = Duration.ofSeconds(5);

    /** A timer may fire just before its time on the wall clock. That time is then not used a second time. */
    private static final Duration LEAST_PAUSE = Duration.ofMillis(5);

    private final Time time;
    private final List<Check> checks = new CopyOnWriteArrayList<>();
    private final AtomicLong alertUntilNanos;

    /** A node that starts is alert. */
    public Pace(Time time) {
        this.time = time;
        this.alertUntilNanos = new AtomicLong(time.nanoTime() + ALERT_TIME.toNanos());
    }

    /**
     * Runs a task periodically, until it is cancelled or the executor is shut down.
     *
     * @param executor with one thread
     * @param restingPeriod interval while the node rests; a multiple of {@link #ALERT_PERIOD}
     */
    public Check every(ScheduledExecutorService executor, Duration restingPeriod, Runnable task) {
        Check check = new Check(executor, restingPeriod, task);
        checks.add(check);
        check.scheduleNext(Duration.ZERO);
        return check;
    }

    /** Makes the node alert for {@link #ALERT_TIME}. */
    public void alert() {
        alertFor(ALERT_TIME);
    }

    /** Makes the node alert for at least this long. Each check runs within {@link #ALERT_PERIOD}. */
    public void alertFor(Duration duration) {
        alertUntilNanos.accumulateAndGet(
                time.nanoTime() + duration.toNanos(), (until, wanted) -> wanted - until > 0 ? wanted : until);
        checks.forEach(Check::endRest);
    }

    /**
     * Whether a check should do work that is due at an interval. Checks come at whole periods, each a little late. One
     * that misses the interval by a moment must not leave the work to the next one, a second later.
     */
    public static boolean isDue(long elapsedNanos, long intervalNanos) {
        return elapsedNanos > intervalNanos - ALERT_PERIOD.toNanos() / 2;
    }

    public boolean isResting() {
        return time.nanoTime() - alertUntilNanos.get() >= 0;
    }

    /** One periodic task. */
    public final class Check {

        private final ScheduledExecutorService executor;
        private final Duration restingPeriod;
        private final Runnable task;
        private @Nullable Future<?> next;
        private boolean waitsAtRest;
        private boolean isCancelled;

        private Check(ScheduledExecutorService executor, Duration restingPeriod, Runnable task) {
            this.executor = executor;
            this.restingPeriod = restingPeriod;
            this.task = task;
        }

        public synchronized void cancel() {
            isCancelled = true;
            checks.remove(this);
            cancelNext();
        }

        private synchronized void endRest() {
            if (waitsAtRest) {
                scheduleNext(Duration.ZERO);
            }
        }

        private synchronized void scheduleNext(Duration leastPause) {
            cancelNext();
            if (isCancelled) {
                return;
            }
            waitsAtRest = isResting();
            long period = (waitsAtRest ? restingPeriod : ALERT_PERIOD).toMillis();
            long sincePeriodBegan =
                    Math.floorMod(time.millis() + leastPause.toMillis() - ALERT_PERIOD.toMillis(), period);
            try {
                next = executor.schedule(
                        this::run, leastPause.toMillis() + period - sincePeriodBegan, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException shutDown) {
                cancel();
            }
        }

        private void cancelNext() {
            if (next != null) {
                next.cancel(false);
            }
        }

        private void run() {
            try {
                task.run();
            } finally {
                scheduleNext(LEAST_PAUSE);
            }
        }
    }
}
