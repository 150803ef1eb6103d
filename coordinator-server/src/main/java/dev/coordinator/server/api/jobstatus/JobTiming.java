package dev.coordinator.server.api.jobstatus;

import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobOrBuilder;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.Pool;
import java.util.Optional;

/** Rules for when a primary can hand over without cutting off a run of a scheduled job. */
public final class JobTiming {

    /** A run that is due within this time could start during a handover. */
    public static final long SOON_SECONDS = 3;

    /** Half of a hold. With less time left, it might end before the primary has learned of the handover. */
    private static final long MIN_HOLD_MILLIS = 10_000;

    private JobTiming() {}

    /** Name of a job that a handover would interrupt now. */
    public static Optional<String> busyJob(Pool pool) {
        return pool.getJobsList().stream()
                .filter(job ->
                        job.getResult() == JobResult.JOB_RESULT_RUNNING || job.hasBackground() || job.getStartsSoon())
                .map(Job::getName)
                .findFirst();
    }

    /** Without a hold, a busy job may never pause, and an idle one may start a run just before the handover. */
    public static boolean needsHold(Job job) {
        return job.getHoldable() && !isHeld(job);
    }

    /** Whether the primary starts no run of the job for long enough to hand over. */
    public static boolean isHeld(JobOrBuilder job) {
        return job.getHeldForMs() >= MIN_HOLD_MILLIS;
    }

    /** Whether the job is due so often that a run may start at any moment. */
    public static boolean isFrequent(JobOrBuilder job) {
        return job.hasNextRun()
                && job.getNextRun().getSeconds() - job.getLastRun().getSeconds() <= 2 * SOON_SECONDS;
    }
}
