package dev.coordinator.server.raft;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;

/**
 * Time of this machine without its pauses, for nodes that run on JRaft's real timers. Otherwise a pause would use up
 * the delay by which a stalled node leaves an election to the others.
 */
final class UnpausedTime implements Time {

    /** A running node reads the clock more often, so a longer gap between two readings is a pause. */
    private static final Duration MAX_STEP = Duration.ofMillis(200);

    private final Time machine = Time.system();
    private long lastMachineNanos = machine.nanoTime();
    private long nanos;

    @Override
    public synchronized long nanoTime() {
        long machineNanos = machine.nanoTime();
        nanos += Math.min(machineNanos - lastMachineNanos, MAX_STEP.toNanos());
        lastMachineNanos = machineNanos;
        return nanos;
    }

    @Override
    public boolean await(Duration timeout, TimedWait wait) throws InterruptedException {
        long start = nanoTime();
        Duration left = timeout;
        while (left.compareTo(MAX_STEP) > 0) {
            if (machine.await(MAX_STEP, wait)) {
                return true;
            }
            left = timeout.minus(since(start));
        }
        return machine.await(left, wait);
    }

    @Override
    public Instant instant() {
        return machine.instant();
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        machine.sleep(duration);
    }

    @Override
    public void waitOn(Object monitor, Duration timeout) throws InterruptedException {
        machine.waitOn(monitor, timeout);
    }

    @Override
    public Future<?> schedule(Duration delay, Runnable task) {
        return machine.schedule(delay, task);
    }

    @Override
    public ScheduledExecutorService newScheduler(ThreadFactory threads) {
        return machine.newScheduler(threads);
    }
}
