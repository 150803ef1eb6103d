package dev.coordinator.test;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Clock of a simulation with its queue of events. Time passes only while a thread calls {@link #run}, which jumps from
 * event to event. Events of the same time happen in the order in which they were added.
 */
final class VirtualTime {

    private static final Instant START = Instant.parse("2000-01-01T00:00:00Z");
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private final ReentrantLock running = new ReentrantLock();
    private final PriorityQueue<ScheduledAction> events = new PriorityQueue<>(
            Comparator.comparingLong(ScheduledAction::nanos).thenComparingLong(ScheduledAction::number));
    private final Runnable afterEach;
    private final Time realTime;
    private volatile long nanos;
    private long added;

    /** @param afterEach called after each event, before time passes */
    VirtualTime(Runnable afterEach, Time realTime) {
        this.realTime = realTime;
        this.afterEach = afterEach;
    }

    private record ScheduledAction(long nanos, long number, Runnable action) {}

    long nanos() {
        return nanos;
    }

    Instant instant() {
        return START.plusNanos(nanos);
    }

    void add(Duration delay, Runnable action) {
        synchronized (events) {
            events.add(new ScheduledAction(Math.addExact(nanos, Math.max(0, delay.toNanos())), added++, action));
        }
    }

    /**
     * Lets time pass until the condition is met, for this duration at most. An event may call this method too. Events
     * that are due when it has returned still happen before the outer call returns.
     */
    void run(Duration limit, BooleanSupplier condition) {
        lock();
        try {
            long end = Math.addExact(nanos, limit.toNanos());
            afterEach.run();
            while (!condition.getAsBoolean()) {
                Optional<ScheduledAction> next = poll(Math.max(end, nanos));
                if (next.isEmpty()) {
                    nanos = Math.max(end, nanos);
                    return;
                }
                nanos = Math.max(next.get().nanos(), nanos);
                next.get().action().run();
                afterEach.run();
            }
        } finally {
            running.unlock();
        }
    }

    /** Waits for a limited time, because the thread that lets time pass may wait for this one. */
    private void lock() {
        try {
            if (!realTime.await(MAX_WAIT, running::tryLock)) {
                throw new IllegalStateException(
                        "another thread lets the time of this cluster pass, and has not finished within "
                                + MAX_WAIT.toSeconds() + " s of real time. Use a cluster on one thread");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while another thread lets time pass", e);
        }
    }

    private Optional<ScheduledAction> poll(long latest) {
        synchronized (events) {
            boolean isDue = !events.isEmpty() && events.element().nanos() <= latest;
            return isDue ? Optional.of(events.remove()) : Optional.empty();
        }
    }
}
