package dev.coordinator.client.internal.job;

import dev.coordinator.client.Membership;

/** Implemented by the memberships of the client library. A new primary names the jobs whose runs may be lost. */
public interface SkippedRuns {

    /** Notes that this instance, as a standby, has skipped a run of a job that keeps no record. Doesn't block. */
    void runSkipped(String job);

    static void report(Membership membership, String job) {
        if (membership instanceof SkippedRuns runs) {
            runs.runSkipped(job);
        }
    }
}
