package dev.coordinator.server;

import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.function.LongSupplier;

/** Time with readings that a {@link ManualTime} can't show, for code that only reads the clocks and never waits. */
public record Clocks(LongSupplier monotonicNanos, LongSupplier wallMillis) implements Time {

    /** Follows this time, but the monotonic clock overflows after the delay, as {@link System#nanoTime} may. */
    public static Time overflowingAfter(Duration delay, ManualTime time) {
        long offsetNanos = Long.MAX_VALUE - delay.toNanos() - time.nanoTime();
        return new Clocks(() -> time.nanoTime() + offsetNanos, time::millis);
    }

    @Override
    public long nanoTime() {
        return monotonicNanos.getAsLong();
    }

    @Override
    public long millis() {
        return wallMillis.getAsLong();
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    @Override
    public void sleep(Duration duration) {
        throw noTimers();
    }

    @Override
    public boolean await(Duration timeout, TimedWait wait) {
        throw noTimers();
    }

    @Override
    public void waitOn(Object monitor, Duration timeout) {
        throw noTimers();
    }

    @Override
    public Future<?> schedule(Duration delay, Runnable task) {
        throw noTimers();
    }

    @Override
    public ScheduledExecutorService newScheduler(ThreadFactory threads) {
        throw noTimers();
    }

    private static UnsupportedOperationException noTimers() {
        return new UnsupportedOperationException("these clocks have no timers");
    }
}
