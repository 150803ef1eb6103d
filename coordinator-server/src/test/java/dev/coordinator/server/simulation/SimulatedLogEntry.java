package dev.coordinator.server.simulation;

import java.util.Arrays;

/** Entry of the replicated log. */
final class SimulatedLogEntry {

    private final long term;
    private final byte[] bytes;
    private final long appendedNanos;
    private final long clockNanos;

    /**
     * @param bytes empty for the first entry of a term, which has no commands
     * @param appendedNanos true time at which the leader appended it
     * @param clockNanos the leader's own clock at that time
     */
    SimulatedLogEntry(long term, byte[] bytes, long appendedNanos, long clockNanos) {
        this.term = term;
        this.bytes = bytes;
        this.appendedNanos = appendedNanos;
        this.clockNanos = clockNanos;
    }

    long term() {
        return term;
    }

    byte[] bytes() {
        return bytes;
    }

    long appendedNanos() {
        return appendedNanos;
    }

    long clockNanos() {
        return clockNanos;
    }

    boolean isNoOp() {
        return bytes.length == 0;
    }

    boolean isSameAs(SimulatedLogEntry other) {
        return term == other.term && Arrays.equals(bytes, other.bytes);
    }
}
