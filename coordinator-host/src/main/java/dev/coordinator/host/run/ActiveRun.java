package dev.coordinator.host.run;

import static dev.coordinator.v1.JobIncidentKind.JOB_INCIDENT_KIND_FAILED;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.client.internal.job.JobIncidents;
import dev.coordinator.client.internal.job.ProgramRun;
import dev.coordinator.client.internal.job.RunEnd;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.cron.JobSpec;
import dev.coordinator.host.guard.GuardedProcess;
import dev.coordinator.host.guard.ProcessSpec;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * One run of a job, from its confirmed start until its last process has ended. It logs and records what becomes of it. Used under
 * the monitor of the {@link Supervisor}.
 */
final class ActiveRun {

    private final JobSpec job;
    private final ProcessSpec spec;
    private final ProgramRun run;
    private final Membership membership;
    private final Consumer<String> reporter;
    private final Consumer<String> alerts;
    private final Deque<String> lastErrors = new ArrayDeque<>();
    private boolean isInBackground;
    private boolean isCrowdedOut;

    ActiveRun(
            JobSpec job,
            ProcessSpec spec,
            ProgramRun run,
            Membership membership,
            Consumer<String> reporter,
            Consumer<String> alerts) {
        this.job = job;
        this.spec = spec;
        this.run = run;
        this.membership = membership;
        this.reporter = reporter;
        this.alerts = alerts;
    }

    String job() {
        return job.name();
    }

    Epoch epoch() {
        return run.epoch();
    }

    ProcessSpec process() {
        ProcessSpec ofRun = spec.forLease(epoch().toString(), "SCHEDULED")
                .with("COORDINATOR_DUE", run.due().toString());
        return job.errorLines() == 0 ? ofRun : ofRun.copyingErrorsTo(this::addError);
    }

    /** Whether it has reached its time limit, or an operator wants it stopped. It stays true. */
    boolean mustStop() {
        return isCrowdedOut || run.interruption().isDone();
    }

    boolean isInBackground() {
        return isInBackground;
    }

    /** Lets its background work stop, because too many later runs have left work too. */
    void crowdOut(int limit) {
        isCrowdedOut = true;
        alerts.accept("More than " + limit + " runs work in the background, so the oldest is stopped."
                + " If what they leave behind should stay, declare that with --daemons=keep or '# daemons: keep'.");
    }

    void logStart() {
        reporter.accept("Starting the run for " + run.due() + ".");
    }

    void logFailedAttempt(String reason) {
        reporter.accept("This host can't start the program now, trying again: " + reason);
    }

    /** Nothing of the run has happened, so it may start again, here or on the next primary. */
    void takeBack() {
        run.cancel();
    }

    void failToStart(String reason, boolean blamesHost) {
        alerts.accept("The run for " + run.due() + " could not be started: " + reason + ".");
        run.record(new RunEnd(
                Optional.of(JOB_INCIDENT_KIND_FAILED), OptionalInt.empty(), errorsOf(Optional.of(reason)), blamesHost));
        run.end();
    }

    /** Records the exit of a command whose other processes continue. */
    void continueInBackground(GuardedProcess process, boolean blamesHost) {
        isInBackground = true;
        run.continueInBackground();
        recordExit(process, blamesHost);
        reporter.accept("The run for " + run.due() + " continues in the background.");
    }

    /** @param blamesHost whether a failure is probably caused by this host */
    void end(GuardedProcess ended, boolean blamesHost) {
        if (ended.wasCutOff()) { // Its work is incomplete, whatever its status is.
            alerts.accept("The run for " + run.due() + " " + describeCutOff() + ", status " + ended.exitStatus() + ".");
            run.record(cutOff(OptionalInt.of(ended.exitStatus())));
        } else {
            endBackground(ended);
            if (!isInBackground) {
                recordExit(ended, blamesHost);
            }
        }
        run.end();
    }

    private void endBackground(GuardedProcess ended) {
        String subject = "The background work of the run for " + run.due();
        if (ended.wasBackgroundCutOff()) {
            alerts.accept(subject + " " + describeCutOff() + ".");
            JobChannel.of(membership)
                    .report(JobIncidents.of(
                                    job(),
                                    run.due().getEpochSecond(),
                                    cutOff(OptionalInt.empty()),
                                    membership.member().instanceId())
                            .setBackground(true)
                            .build());
        } else if (isInBackground) {
            reporter.accept(subject + " has ended.");
        }
    }

    /** After an internal error, which has killed its processes. */
    void abandon() {
        if (!isInBackground) {
            run.record(cutOff(OptionalInt.empty()));
        }
        run.end();
    }

    private void recordExit(GuardedProcess process, boolean blamesHost) {
        int status = process.exitStatus();
        (status == 0 ? reporter : alerts).accept("The run for " + run.due() + " exited with " + status + ".");
        run.record(RunEnd.exited(status, errorsOf(process.startFailure()), blamesHost));
    }

    private RunEnd cutOff(OptionalInt status) {
        return RunEnd.cutOff(run, status, errorsOf(Optional.empty()));
    }

    private String describeCutOff() {
        return switch (run.causeOfStop()) {
            case JOB_INCIDENT_KIND_STOPPED -> "was stopped by an operator";
            case JOB_INCIDENT_KIND_TIMED_OUT ->
                "was stopped at its time limit of "
                        + DurationText.write(job.timeLimit().orElseThrow());
            default -> "was interrupted";
        };
    }

    /** Called on the thread that reads its standard error. */
    private synchronized void addError(String line) {
        if (!line.isBlank()) {
            // A line that redraws itself, such as a progress bar, counts with its last state.
            lastErrors.add(line.substring(line.lastIndexOf('\r') + 1));
        }
        if (lastErrors.size() > job.errorLines()) {
            lastErrors.remove();
        }
    }

    private synchronized String errorsOf(Optional<String> startFailure) {
        String lines = String.join("\n", lastErrors);
        return startFailure
                .map(reason -> (lines + "\ncoordctl: not started: " + reason).stripLeading())
                .orElse(lines);
    }
}
