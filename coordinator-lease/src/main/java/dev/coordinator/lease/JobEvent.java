package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeKind;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * One or more runs of a scheduled job that have gone wrong in the same way. Due times are seconds since 1970.
 *
 * @param background whether it concerns only the work that continued after the command had ended
 * @param due of the latest run, to which the instance, the exit status and the error output belong
 * @param errorOutput the last lines of its standard error; may be empty
 */
public record JobEvent(
        String job,
        ReportedJobs.JobOrigin origin,
        RunOutcome outcome,
        boolean background,
        long firstDue,
        long due,
        int runs,
        Optional<InstanceId> instance,
        OptionalInt exitStatus,
        String errorOutput) {

    /** How a run has gone wrong. The order is part of the log format: append only. */
    public enum RunOutcome {
        FAILED,
        TIMED_OUT,
        STOPPED,
        INTERRUPTED,
        MISSED;

        ChangeKind changeKind() {
            return switch (this) {
                case FAILED, TIMED_OUT, STOPPED -> ChangeKind.JOB_FAILED;
                case INTERRUPTED -> ChangeKind.JOB_INTERRUPTED;
                case MISSED -> ChangeKind.JOB_MISSED;
            };
        }
    }

    boolean isSimilarTo(JobEvent other) {
        return job.equals(other.job) && outcome == other.outcome && background == other.background;
    }

    /** Whether it already tells of the latest run of the other event. */
    boolean covers(JobEvent other) {
        return isSimilarTo(other) && firstDue <= other.due && other.due <= due;
    }

    /** Returns this event together with the runs of an earlier, similar one. */
    JobEvent including(JobEvent earlier) {
        int all = (int) Math.min(Integer.MAX_VALUE, (long) runs + earlier.runs);
        return new JobEvent(
                job,
                origin,
                outcome,
                background,
                Math.min(firstDue, earlier.firstDue),
                due,
                all,
                instance,
                exitStatus,
                errorOutput);
    }

    JobEvent withOrigin(ReportedJobs.JobOrigin newOrigin) {
        return new JobEvent(
                job, newOrigin, outcome, background, firstDue, due, runs, instance, exitStatus, errorOutput);
    }

    JobEvent withInstance(InstanceId id) {
        return new JobEvent(
                job, origin, outcome, background, firstDue, due, runs, Optional.of(id), exitStatus, errorOutput);
    }

    JobEvent withoutErrorOutput() {
        return new JobEvent(job, origin, outcome, background, firstDue, due, runs, instance, exitStatus, "");
    }

    /** Omits the error output, which must not appear in logs. */
    @Override
    public String toString() {
        return job + " " + outcome + (background ? " in the background" : "") + ", " + runs + " due from " + firstDue
                + " to " + due;
    }
}
