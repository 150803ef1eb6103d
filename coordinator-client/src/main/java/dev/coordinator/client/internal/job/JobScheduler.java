package dev.coordinator.client.internal.job;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.internal.ElectionVeto;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Scheduler of a membership, which follows {@code docs/reference/job-protocol.md}. It also admits other guarded calls, by the
 * same rules for interrupts, moves and shutdowns. Thread-safe; no method blocks.
 */
public interface JobScheduler {

    /** Implemented by the memberships of the client library. */
    interface SchedulerProvider {
        JobScheduler jobScheduler();
    }

    /**
     * Part of the work that keeps failing.
     *
     * @param reason all readers of the pool see it
     */
    record FailedPart(String name, boolean isJob, String reason) {}

    /** Returns the scheduler of a membership. An application's own implementation has none. */
    static JobScheduler of(Membership membership) {
        if (membership instanceof SchedulerProvider provider) {
            return provider.jobScheduler();
        }
        throw new UnsupportedOperationException("this membership can't run jobs");
    }

    /**
     * Adds a job. Closing the result removes it: a run in progress finishes, and the record stays.
     *
     * @throws IllegalArgumentException if its name is invalid or taken
     * @throws IllegalStateException if the membership has 1,000 jobs, or has ended
     */
    Registration add(DeclaredJob job);

    /**
     * Replaces all jobs at once, by at most 1,000 with valid and distinct names. Runs in progress finish.
     *
     * @param isComplete whether the pool should have no other job, so that the primary deletes all other records
     */
    void replaceAll(List<DeclaredJob> jobs, boolean isComplete);

    void observe(JobObserver observer);

    /** Sets whether the primary gives way for jobs that keep failing; the default is true. */
    void setGivesWay(boolean givesWay);

    /** Begins a guarded call on this thread, which has no record; empty if no run is admitted now. */
    Optional<GuardedRun> admit(String name, Optional<Duration> timeLimit);

    /** Begins to watch work on this thread that is no run, such as the start of a bean. */
    ProcessWatch watchProcesses();

    /** Sets whether jobs may start; the default is true. Calls are admitted in either case. */
    void setOpen(boolean isOpen);

    /** Whether the work of this epoch continues. Unlike {@link Membership#stopReason}, it ignores a move that waits for runs. */
    boolean mayWork(Epoch epoch);

    /** Completes when the runs and calls that are in progress now have ended. */
    CompletableFuture<Void> runsEnded();

    /** Replaces the parts that are reported beside the failing jobs. A primary gives way for them, to a standby that has none. */
    void setBrokenParts(List<FailedPart> parts);

    /** Lets each term begin by deleting the records whose job names match, unless such a job has been added. */
    void deleteUnusedRecords(Predicate<String> jobNames);

    /** Sets this veto while a run ignores the interrupt of its time limit, so that its lease expires. */
    void vetoWhileARunHangs(ElectionVeto veto);
}
