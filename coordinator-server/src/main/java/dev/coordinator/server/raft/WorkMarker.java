package dev.coordinator.server.raft;

import java.util.function.BooleanSupplier;

/** Marker of the work that one thread is doing, so that another thread can see that it does not end. */
final class WorkMarker {

    /** Instead of the number of a piece of work: there is none. */
    static final long IDLE = 0;

    private long begun;
    private volatile long current = IDLE;

    void begin() {
        begun++;
        current = begun;
    }

    void end() {
        current = IDLE;
    }

    /** Runs one piece of work, and returns its result. */
    boolean run(BooleanSupplier work) {
        begin();
        try {
            return work.getAsBoolean();
        } finally {
            end();
        }
    }

    /** Number of the work in progress, or {@link #IDLE}. */
    long current() {
        return current;
    }
}
