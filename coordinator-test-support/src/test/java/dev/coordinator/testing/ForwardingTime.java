package dev.coordinator.testing;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;

/** Time that passes every call to another one. A test overrides a method, for example to get a wrong wall clock. */
public abstract class ForwardingTime implements Time {

    private final Time delegate;

    protected ForwardingTime(Time delegate) {
        this.delegate = delegate;
    }

    @Override
    public long nanoTime() {
        return delegate.nanoTime();
    }

    @Override
    public Instant instant() {
        return delegate.instant();
    }

    @Override
    public boolean hasUptime() {
        return delegate.hasUptime();
    }

    @Override
    public long uptimeNanos() {
        return delegate.uptimeNanos();
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        delegate.sleep(duration);
    }

    @Override
    public boolean await(Duration timeout, TimedWait wait) throws InterruptedException {
        return delegate.await(timeout, wait);
    }

    @Override
    public void waitOn(Object monitor, Duration timeout) throws InterruptedException {
        delegate.waitOn(monitor, timeout);
    }

    @Override
    public Future<?> schedule(Duration delay, Runnable task) {
        return delegate.schedule(delay, task);
    }

    @Override
    public ScheduledExecutorService newScheduler(ThreadFactory threads) {
        return delegate.newScheduler(threads);
    }
}
