package dev.coordinator.time;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;

/** The time of this machine. */
final class SystemTime implements Time {

    static final SystemTime INSTANCE = new SystemTime();

    private final UptimeFile uptime = new UptimeFile("/proc/uptime");

    private SystemTime() {}

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Instant instant() {
        return Instant.now();
    }

    @Override
    public long millis() {
        return System.currentTimeMillis();
    }

    @Override
    public boolean hasUptime() {
        return uptime.isReadable();
    }

    @Override
    public long uptimeNanos() {
        try {
            return uptime.hundredths() * UPTIME_RESOLUTION_NANOS;
        } catch (IOException e) {
            throw new UncheckedIOException("the uptime can't be read", e);
        }
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        NANOSECONDS.sleep(NANOSECONDS.convert(duration));
    }

    @Override
    public boolean await(Duration timeout, TimedWait wait) throws InterruptedException {
        return wait.await(Math.max(0, NANOSECONDS.convert(timeout)), NANOSECONDS);
    }

    @Override
    public void waitOn(Object monitor, Duration timeout) throws InterruptedException {
        NANOSECONDS.timedWait(monitor, NANOSECONDS.convert(timeout));
    }

    @Override
    public Future<?> schedule(Duration delay, Runnable task) {
        return SharedTimer.THREAD.schedule(task, NANOSECONDS.convert(delay), NANOSECONDS);
    }

    @Override
    public ScheduledExecutorService newScheduler(ThreadFactory threads) {
        return scheduler(threads);
    }

    private static ScheduledThreadPoolExecutor scheduler(ThreadFactory threads) {
        ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1, threads);
        scheduler.setRemoveOnCancelPolicy(true);
        scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return scheduler;
    }

    /** Created on first use. */
    private static final class SharedTimer {

        private static final Duration MAX_IDLE = Duration.ofMinutes(1);

        static final ScheduledThreadPoolExecutor THREAD = scheduler(
                Thread.ofPlatform().name("coordinator-delays").daemon().factory());

        static {
            // A thread that stays would keep an undeployed application's classes in memory.
            THREAD.setKeepAliveTime(MAX_IDLE.toNanos(), NANOSECONDS);
            THREAD.allowCoreThreadTimeOut(true);
        }
    }
}
