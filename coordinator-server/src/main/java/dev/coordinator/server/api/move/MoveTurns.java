package dev.coordinator.server.api.move;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;

/** Limit of the pools that one move changes at the same time. Safe for use by any thread. */
final class MoveTurns {

    /** Pause between two looks at a job. */
    private static final Duration JOB_POLL = Duration.ofMillis(500);

    private final MoveAccess access;
    private final Duration waitForJobs;
    private final Semaphore turns;
    private OptionalLong firstJobNanos = OptionalLong.empty();

    MoveTurns(MoveOrder order, MoveAccess access) {
        this.access = access;
        this.waitForJobs = order.waitForJobs();
        this.turns = new Semaphore(order.parallel(), true);
    }

    void take() {
        turns.acquireUninterruptibly();
    }

    void release() {
        turns.release();
    }

    /** Whether the time for jobs is used up. All pools share it, and it begins with the first call. */
    synchronized boolean isTimeForJobsOver() {
        if (firstJobNanos.isEmpty()) {
            firstJobNanos = OptionalLong.of(access.time().nanoTime());
        }
        return access.time().since(firstJobNanos.getAsLong()).compareTo(waitForJobs) >= 0;
    }

    /** Waits a moment for a job. Another pool has the turn meanwhile. */
    void pauseForJob() {
        release();
        try {
            access.sleep(JOB_POLL);
        } finally {
            take();
        }
    }
}
