package dev.coordinator.client;

import dev.coordinator.client.internal.job.GuardedRun;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Run of a scheduled job. The job gets it from {@link #current()}, and may pass it on to other threads. */
public final class JobRun {

    private static final ScopedValue<JobRun> CURRENT = ScopedValue.newInstance();

    private final GuardedRun run;
    private final Instant due;

    JobRun(GuardedRun run, Instant due) {
        this.run = run;
        this.due = due;
    }

    /**
     * Returns the run on this thread.
     *
     * @throws IllegalStateException if this isn't the thread of a scheduled job
     */
    public static JobRun current() {
        return CURRENT.orElseThrow(() -> new IllegalStateException(
                "no scheduled job runs on this thread. Call JobRun.current() in the job, and pass the result on"));
    }

    /** Returns the time at which this run was due. A repetition has the same, so it can be the key of what the run writes. */
    public Instant due() {
        return due;
    }

    /** Returns the epoch of the lease, for {@link Membership#writeCheckpoints}. Its number is the fencing token. */
    public Epoch epoch() {
        return run.epoch();
    }

    /**
     * Returns whether this run must stop: its lease or its time limit has ended, or an operator has stopped it. Its thread
     * is interrupted then. Work on other threads must ask here.
     */
    public boolean isInterrupted() {
        return run.wasInterrupted();
    }

    @Nullable
    Object call(Callable<?> job) throws Exception {
        return ScopedValue.where(CURRENT, this).call(job::call);
    }
}
