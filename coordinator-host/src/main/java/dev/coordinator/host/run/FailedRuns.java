package dev.coordinator.host.run;

import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.FailingJob;
import java.util.List;

/** Runs of one job that have failed in a row in the present term. The cluster learns of them, and lets the host give way. */
final class FailedRuns {

    private static final int MIN_RUNS = 3;

    private final String job;
    private int runs;

    FailedRuns(String job) {
        this.job = job;
    }

    /** @param reason our own words, because all readers of the pool see it */
    void add(String reason, Membership membership) {
        runs = Math.min(runs + 1, MIN_RUNS);
        if (runs == MIN_RUNS) {
            FailingJob.report(membership, List.of(new FailingJob(job, reason)));
        }
    }

    /** Call it after a success, and when the term has ended. */
    void forget(Membership membership) {
        if (runs == MIN_RUNS) {
            FailingJob.report(membership, List.of());
        }
        runs = 0;
    }
}
