package dev.coordinator.host.run;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.v1.RunsAtStop;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Wait of one term for its running job, after the cluster has asked it to stop. It is the same for each planned move, and for
 * the job of a schedule, a crontab or a timer. For one thread at a time.
 *
 * <p>The listener's {@code onStandby} must not return before the term has ended, even if the move is cancelled: its return
 * would also confirm the next request to stop. So no further event arrives in this term, and this class asks the membership.
 */
final class RunningJobWait {

    private final Membership membership;
    private final Epoch epoch;
    private final Supplier<Optional<String>> runningJob;
    private final Consumer<String> reporter;

    private Optional<String> awaited = Optional.empty();
    private boolean hasWaited;

    RunningJobWait(
            Membership membership, Epoch epoch, Supplier<Optional<String>> runningJob, Consumer<String> reporter) {
        this.membership = membership;
        this.epoch = epoch;
        this.runningJob = runningJob;
        this.reporter = reporter;
    }

    /**
     * Returns why the work must stop now; empty while a job may finish, and after the move was cancelled.
     *
     * @param received what {@code onStandby} has received
     */
    Optional<StandbyReason> reasonToStop(StandbyReason received) {
        Optional<String> job = runningJob.get();
        if (!hasWaited && (job.isEmpty() || received != StandbyReason.STEP_DOWN)) {
            return Optional.of(received);
        }
        Optional<StandbyReason> request = membership.stopReason(epoch);
        boolean waits = request.equals(Optional.of(StandbyReason.STEP_DOWN)) && job.isPresent() && isPermitted();
        hasWaited = true;
        report(waits ? job : Optional.empty());
        return waits ? Optional.empty() : request;
    }

    /** The response that cancels a move arrives a moment before the membership shows that. It doesn't end the wait. */
    private boolean isPermitted() {
        RunsAtStop order = JobChannel.of(membership).requests().requests().getRunsAtStop();
        return order == RunsAtStop.RUNS_AT_STOP_FINISH
                || (order == RunsAtStop.RUNS_AT_STOP_UNSPECIFIED && awaited.isPresent());
    }

    static String describe(String job) {
        return "The lease is to move. Waiting for the job " + job + " to finish.";
    }

    /** Call it when the term has ended. */
    void end() {
        report(Optional.empty());
    }

    private void report(Optional<String> job) {
        if (!job.equals(awaited)) {
            awaited = job;
            job.ifPresent(name -> reporter.accept(describe(name)));
            WorkReporter.of(membership).update(report -> report.setAwaitedJob(job.orElse("")));
        }
    }
}
