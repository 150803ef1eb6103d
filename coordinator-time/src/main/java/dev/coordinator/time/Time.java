package dev.coordinator.time;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Source of time: the clocks, waits with a timeout, and timers.
 *
 * <p>A class that reads the machine's clock can only be tested by waiting, and such a test fails on a busy machine. So
 * every class that needs time receives it through this interface. The entry point of a program passes
 * {@link #system()}, and a test passes a clock that it advances.
 *
 * <p>A timeout or delay of zero or less has already ended. Implementations are thread-safe.
 */
public interface Time extends InstantSource {

    /** Smallest step of {@link #uptimeNanos}: a hundredth of a second. */
    long UPTIME_RESOLUTION_NANOS = 10_000_000;

    /** Returns the time of this machine. */
    static Time system() {
        return SystemTime.INSTANCE;
    }

    /** Reads the monotonic clock. Its zero is arbitrary, so only the difference of two readings has a meaning. */
    long nanoTime();

    /** Reads the wall clock, which may be set forward or back at any moment. */
    @Override
    Instant instant();

    /** Whether {@link #uptimeNanos} is available. On Linux it is. */
    default boolean hasUptime() {
        return false;
    }

    /**
     * Reads the time since the machine was started, truncated to {@link #UPTIME_RESOLUTION_NANOS}. Unlike the monotonic
     * clock, it continues while the machine is suspended. In some sandboxes it follows the wall clock, also backwards.
     *
     * @throws UncheckedIOException if it can't be read
     */
    default long uptimeNanos() {
        throw new UncheckedIOException(new IOException("the uptime is not available"));
    }

    /** Blocks the calling thread for this long. */
    void sleep(Duration duration) throws InterruptedException;

    /**
     * Waits with one of the JDK's methods that take a timeout, for example {@code time.await(timeout, latch::await)}.
     *
     * @return false if the timeout ended first
     */
    boolean await(Duration timeout, TimedWait wait) throws InterruptedException;

    /** Like {@link Object#wait(long)}: the caller holds the monitor, and checks its condition again afterwards. */
    void waitOn(Object monitor, Duration timeout) throws InterruptedException;

    /**
     * Runs a task after a delay, on a thread that the whole process shares. The task must not block.
     *
     * @return the handle that cancels the task
     */
    Future<?> schedule(Duration delay, Runnable task);

    /**
     * Creates a scheduler with one thread of its own. It forgets a cancelled task at once, and drops the delayed tasks
     * when it is shut down.
     */
    ScheduledExecutorService newScheduler(ThreadFactory threads);

    /** Returns the time that has passed since a reading of {@link #nanoTime}. */
    default Duration since(long startNanos) {
        return Duration.ofNanos(nanoTime() - startNanos);
    }

    /** Like {@link Future#get(long, TimeUnit)}. */
    default <T extends @Nullable Object> T get(Future<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        boolean isDone = await(timeout, (amount, unit) -> {
            try {
                future.get(amount, unit);
                return true;
            } catch (ExecutionException failed) {
                return true;
            } catch (TimeoutException notYet) {
                return future.isDone();
            }
        });
        if (!isDone) {
            throw new TimeoutException();
        }
        return future.get();
    }

    /** Like {@link BlockingQueue#poll(long, TimeUnit)}; empty if the timeout ended first. */
    default <T> Optional<T> poll(BlockingQueue<T> queue, Duration timeout) throws InterruptedException {
        var poll = new TimedWait() {
            @Nullable
            T element;

            @Override
            public boolean await(long amount, TimeUnit unit) throws InterruptedException {
                element = queue.poll(amount, unit);
                return element != null;
            }
        };
        return await(timeout, poll) ? Optional.ofNullable(poll.element) : Optional.empty();
    }

    /** Like {@link #await}, but an interrupt doesn't end the wait. The thread is interrupted again afterwards. */
    default boolean awaitUninterruptibly(Duration timeout, TimedWait wait) {
        long start = nanoTime();
        boolean wasInterrupted = false;
        try {
            for (Duration left = timeout; ; left = timeout.minus(since(start))) {
                try {
                    return await(left, wait);
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Wait of the JDK that takes a timeout. It may be called several times, with parts of the whole timeout. */
    @FunctionalInterface
    interface TimedWait {

        /** Returns false if the timeout ended first. */
        boolean await(long amount, TimeUnit unit) throws InterruptedException;
    }
}
