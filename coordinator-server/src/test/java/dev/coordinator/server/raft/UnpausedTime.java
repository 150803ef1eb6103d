package dev.coordinator.server.raft;

import dev.coordinator.testing.ForwardingTime;
import dev.coordinator.time.Time;
import java.time.Duration;

/**
 * Time of this machine without its pauses, for nodes that run on JRaft's real timers. Otherwise a pause would use up
 * the delay by which a stalled node leaves an election to the others.
 */
final class UnpausedTime extends ForwardingTime {

    /** A running node reads the clock more often, so a longer gap between two readings is a pause. */
    private static final Duration MAX_STEP = Duration.ofMillis(200);

    private final Time machine = Time.system();
    private long lastMachineNanos = machine.nanoTime();
    private long nanos;

    UnpausedTime() {
        super(Time.system());
    }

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
}
