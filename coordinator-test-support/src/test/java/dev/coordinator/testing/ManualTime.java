package dev.coordinator.testing;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;

/**
 * Time that passes only when a test advances it. However slow the machine is, no timeout ends before that.
 *
 * <p>A timeout counts from the moment at which its thread begins to wait. So if another thread is about to wait, call
 * {@link #awaitTimer} before {@link #advance}.
 */
public final class ManualTime implements Time {

    /** What the wall clock shows at first. */
    public static final Instant START = Instant.parse("2026-03-02T10:00:00Z");

    /** Not zero, so that code fails which takes a reading for a duration. */
    private static final long FIRST_NANOS = 7_000_000_000_000L;

    private static final Duration LONGEST_DELAY = Duration.ofDays(36_500);

    private final TreeSet<Timer> timers = new TreeSet<>(
            Comparator.<Timer>comparingLong(timer -> timer.dueNanos).thenComparingLong(timer -> timer.number));
    private final List<ManualScheduler> schedulers = new CopyOnWriteArrayList<>();
    private long timersCreated;
    private volatile long nanos = FIRST_NANOS;
    private volatile Instant wallClockAtZero = START.minusNanos(FIRST_NANOS);
    private volatile long uptimeAtZeroNanos;
    private volatile boolean hasUptime = true;
    private volatile boolean skipsSleeps;

    /** Lets {@link #sleep} advance the clock instead of blocking. That suits code with one thread, such as a retry. */
    public ManualTime skippingSleeps() {
        skipsSleeps = true;
        return this;
    }

    /** Sets the wall clock. The monotonic clock and the timers aren't affected. */
    public ManualTime setWallClock(Instant now) {
        wallClockAtZero = now.minusNanos(nanos);
        return this;
    }

    /** Sets the uptime, as some sandboxes do together with the wall clock. No other clock is affected. */
    public ManualTime setUptime(Duration uptime) {
        uptimeAtZeroNanos = uptime.toNanos() - nanos;
        return this;
    }

    /** Simulates a system other than Linux, which doesn't show its uptime. */
    public ManualTime withoutUptime() {
        hasUptime = false;
        return this;
    }

    /** Simulates a suspension of the machine: wall clock and uptime continue, the monotonic clock and timers don't. */
    public synchronized void suspend(Duration duration) {
        wallClockAtZero = wallClockAtZero.plus(duration);
        uptimeAtZeroNanos += duration.toNanos();
    }

    /**
     * Advances all clocks, and stops at each timer on the way. A task of {@link #schedule} runs on the calling thread.
     * A task of a {@linkplain #newScheduler scheduler} and a waiting thread continue on their own threads.
     */
    public void advance(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("time can't go back: " + duration);
        }
        long endNanos = nanos + duration.toNanos();
        for (Optional<Timer> due = moveTowards(endNanos); due.isPresent(); due = moveTowards(endNanos)) {
            due.get().run();
        }
    }

    /** Waits until there is a timer, and advances to the earliest one. Returns by how much. */
    public Duration advanceToNextTimer() {
        Duration delay = Awaitility.await("a timer")
                .until(this::timers, pending -> !pending.isEmpty())
                .get(0);
        advance(delay);
        return delay;
    }

    /** Waits until a sleep, timeout or task has exactly this much time left. */
    public void awaitTimer(Duration remaining) {
        Awaitility.await("a timer of " + remaining)
                .untilAsserted(() -> assertThat(timers()).contains(remaining));
    }

    /** Waits until each scheduler has run the tasks that are due, and those that they have submitted to it. */
    public void awaitSchedulers() {
        schedulers.forEach(ManualScheduler::awaitIdle);
    }

    /** Returns the time that each sleep, timeout and task has left, the shortest first. */
    public synchronized List<Duration> timers() {
        return timers.stream()
                .map(timer -> Duration.ofNanos(timer.dueNanos - nanos))
                .toList();
    }

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public Instant instant() {
        return wallClockAtZero.plusNanos(nanos);
    }

    @Override
    public boolean hasUptime() {
        return hasUptime;
    }

    @Override
    public synchronized long uptimeNanos() {
        if (!hasUptime) {
            return Time.super.uptimeNanos();
        }
        return (uptimeAtZeroNanos + nanos) / UPTIME_RESOLUTION_NANOS * UPTIME_RESOLUTION_NANOS;
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        if (hasEnded(duration)) {
            return;
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (skipsSleeps) {
            advance(duration);
            return;
        }
        CountDownLatch ended = new CountDownLatch(1);
        Future<?> timer = schedule(duration, ended::countDown);
        try {
            ended.await();
        } finally {
            timer.cancel(false);
        }
    }

    @Override
    public boolean await(Duration timeout, TimedWait wait) throws InterruptedException {
        boolean isReady = wait.await(0, MILLISECONDS);
        if (isReady || hasEnded(timeout)) {
            return isReady;
        }
        AtomicBoolean timedOut = new AtomicBoolean();
        Future<?> timer = schedule(timeout, () -> timedOut.set(true));
        try {
            // The JDK's waits can't be woken from outside, so this waits in short parts.
            while (!timedOut.get()) {
                if (wait.await(2, MILLISECONDS)) {
                    return true;
                }
            }
            return wait.await(0, MILLISECONDS);
        } finally {
            timer.cancel(false);
        }
    }

    @Override
    @SuppressWarnings("WaitNotInLoop") // The caller has the loop.
    public void waitOn(Object monitor, Duration timeout) throws InterruptedException {
        if (hasEnded(timeout)) {
            return;
        }
        Future<?> timer = schedule(timeout, () -> {
            synchronized (monitor) {
                monitor.notifyAll();
            }
        });
        try {
            // If the clock was advanced meanwhile, the timer has already run, and has woken no one.
            if (!timer.isDone()) {
                monitor.wait();
            }
        } finally {
            timer.cancel(false);
        }
    }

    /** A task without a delay runs at once, on the calling thread. */
    @Override
    public Future<?> schedule(Duration delay, Runnable task) {
        return scheduleAt(dueNanos(delay), task);
    }

    @Override
    public ScheduledExecutorService newScheduler(ThreadFactory threads) {
        ManualScheduler scheduler = new ManualScheduler(this, threads);
        schedulers.add(scheduler);
        return scheduler;
    }

    /** Returns the reading of the monotonic clock after this delay. */
    long dueNanos(Duration delay) {
        return nanos + Math.min(Math.max(0, NANOSECONDS.convert(delay)), LONGEST_DELAY.toNanos());
    }

    /** Runs a task at a reading of the monotonic clock, or at once if another thread has advanced the clock that far. */
    Future<?> scheduleAt(long dueNanos, Runnable task) {
        Timer timer = new Timer(task);
        if (!addIfLater(timer, dueNanos)) {
            timer.run();
        }
        return timer;
    }

    private synchronized boolean addIfLater(Timer timer, long dueNanos) {
        if (dueNanos <= nanos) {
            return false;
        }
        timer.dueNanos = dueNanos;
        timer.number = ++timersCreated;
        return timers.add(timer);
    }

    private synchronized void remove(Timer timer) {
        timers.remove(timer);
    }

    /** Moves the clock to the next timer and returns it, or to the end if no timer is due before. */
    private synchronized Optional<Timer> moveTowards(long endNanos) {
        if (timers.isEmpty() || timers.first().dueNanos > endNanos) {
            nanos = Math.max(nanos, endNanos);
            return Optional.empty();
        }
        nanos = timers.first().dueNanos;
        return Optional.ofNullable(timers.pollFirst());
    }

    private static boolean hasEnded(Duration duration) {
        return duration.isNegative() || duration.isZero();
    }

    private final class Timer extends FutureTask<Void> {

        private long dueNanos;
        private long number;

        Timer(Runnable task) {
            super(task, null);
        }

        @Override
        protected void done() {
            remove(this);
        }

        /** Fails the test, because callers rarely look at the result of a timer. */
        @Override
        protected void setException(Throwable failure) {
            super.setException(failure);
            throw new AssertionError("the task of a timer failed", failure);
        }
    }
}
