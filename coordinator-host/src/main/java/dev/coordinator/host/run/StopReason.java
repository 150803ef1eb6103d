package dev.coordinator.host.run;

import dev.coordinator.client.StandbyReason;

/**
 * Reason why the work of a primary ends.
 *
 * @param name as the log and {@code COORDINATOR_REASON} show it
 */
record StopReason(String name) {

    /** The program has exited, and is not restarted. */
    static final StopReason PROGRAM_ENDED = new StopReason("PROGRAM_ENDED");

    /** No node has renewed the lease in time. */
    static final StopReason LEASE_ENDING = new StopReason("LEASE_ENDING");

    static final StopReason LIVENESS_FAILED = new StopReason("LIVENESS_FAILED");

    /** The host could not start the program while the lease lasted, or its guard was killed. */
    static final StopReason UNGUARDED = new StopReason("UNGUARDED");

    static StopReason of(StandbyReason reason) {
        return new StopReason(reason.name());
    }

    /** Whether nothing has failed: the cluster moves the lease, or coordctl was asked to exit. */
    boolean isPlanned() {
        return equals(of(StandbyReason.STEP_DOWN)) || equals(of(StandbyReason.CLOSED));
    }
}
