package dev.coordinator.host.run;

import dev.coordinator.client.CheckpointException;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.client.internal.job.JobRunner;
import dev.coordinator.client.internal.job.JobRunner.Mishap;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.startcheck.OtherPrimary;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.time.Time;
import dev.coordinator.v1.JobIncidentKind;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Program that the primary starts at its due times. It runs on the thread of the {@link Supervisor}; other threads may
 * replace or remove it, which takes effect between two runs.
 *
 * <p>A run is recorded when its command exits. Work that the command leaves in the background continues beside later
 * runs, until it ends or the lease does.
 */
final class ScheduledProgram {

    /**
     * How long the primary of a removed job waits before it deletes the record. Standbys that have removed the job too
     * leave the pool in this time. A host that joins later with the job begins a new record, and its clock must have
     * passed the last due time by then.
     */
    static final Duration REMOVAL_DELAY = Duration.ofSeconds(5);

    /** A job that leaves a process behind with every run must not fill the host. Beyond this, the oldest is stopped. */
    static final int MAX_BACKGROUND_RUNS = 100;

    private static final Duration SECOND = Duration.ofSeconds(1);

    /** @param wasCutOff whether the command was asked to stop. Its work is then incomplete, whatever its status is */
    record Exit(int status, boolean wasCutOff, Leftovers leftovers) {}

    /** What has become of the processes that a command has left behind. */
    enum Leftovers {
        NONE,
        CONTINUE,
        CUT_OFF
    }

    /** A job as its file or its options define it. */
    record JobVersion(JobDefinition definition, ProcessSpec program, RunSettings settings) {}

    /** The time in which nothing is due, unless the record or a request changes. */
    private record RestPeriod(Instant from, Instant until) {}

    private final Consumer<String> alerts;
    private final Consumer<String> reporter;
    private final Time time;
    private final JobRunner runner;
    private final RunObjection objection;
    private final FailedRuns failedRuns;

    /** Empty once the job was removed. */
    private volatile Optional<JobVersion> wanted;

    private JobDefinition definition;
    private boolean hasLeft;
    private boolean isInCommand;
    private boolean hasReportedPause;
    private boolean hasAnnouncedNextRun;

    /** Empty unless {@link #serve} has returned because nothing is to be done. */
    private Optional<RestPeriod> rest = Optional.empty();

    /** The runs that work in the background, by due time. */
    private final NavigableMap<Instant, ActiveRun> background = new TreeMap<>();

    private volatile boolean isBusy;
    private volatile boolean isFinishing;

    /** @param alerts receives the messages about runs that have gone wrong, which {@code --quiet} must not hide */
    ScheduledProgram(
            JobVersion version, RunObjection objection, Consumer<String> reporter, Consumer<String> alerts, Time time) {
        this.reporter = reporter;
        this.alerts = alerts;
        this.time = time;
        this.wanted = Optional.of(version);
        this.definition = version.definition();
        this.objection = objection;
        this.failedRuns = new FailedRuns(definition.name());
        this.runner = new JobRunner(definition, alerts, time);
    }

    void replace(JobVersion version) {
        wanted = Optional.of(version);
    }

    /** Holds the next runs back, as a drain does, until none is in progress. */
    void finish() {
        isFinishing = true;
    }

    /** Whether a run is in progress or in the background. */
    boolean isBusy() {
        return isBusy;
    }

    /** Its name, while it {@linkplain #isBusy is busy}. */
    Optional<String> runningJob() {
        return isBusy ? Optional.of(definition.name()) : Optional.empty();
    }

    boolean hasFinished() {
        return isFinishing && !isBusy;
    }

    void remove() {
        wanted = Optional.empty();
    }

    /** Whether the job was removed, and its record is deleted or in the care of another host. It stays true. */
    boolean mayLeave(Membership membership) {
        hasLeft = hasLeft || (wanted.isEmpty() && OtherPrimary.of(membership).isPresent());
        return hasLeft;
    }

    boolean hasLeft() {
        return hasLeft;
    }

    /**
     * Runs the program at its due times, until the term ends or the job {@linkplain #isResting rests}. Returns the exit status
     * if a signal has ended coordctl during a run.
     */
    OptionalInt serve(Membership membership, Epoch epoch, PrimaryTerm term) {
        rest = Optional.empty();
        OptionalInt status = followSchedule(membership, epoch, term);
        if (isResting()) {
            return status;
        }
        hasAnnouncedNextRun = false;
        term.awaitEndOfBackground();
        failedRuns.forget(membership);
        if (term.isLast() || hasLeft) { // The request to leave the pool carries no report.
            JobChannel channel = JobChannel.of(membership);
            term.await(() -> channel.isDelivered() || !membership.isPrimary());
        }
        return status;
    }

    /** Whether the term continues, but no process runs and no run is due. Call {@link #serve} again later. */
    boolean isResting() {
        return rest.isPresent();
    }

    /** Whether a resting job has something to do: a run is due, an operator has asked for something, or the clock was set back. */
    boolean isRestOver(Membership membership) {
        Instant now = time.instant();
        return rest.filter(quiet ->
                        now.isBefore(quiet.from()) || !now.isBefore(quiet.until()) || !runner.isIdle(membership))
                .isPresent();
    }

    /** Due times are whole seconds. */
    Duration untilNextSecond() {
        return SECOND.minusMillis(time.millis() % 1_000);
    }

    private OptionalInt followSchedule(Membership membership, Epoch epoch, PrimaryTerm term) {
        while (term.continues()) {
            Optional<JobVersion> version = wanted;
            if (background.size() > MAX_BACKGROUND_RUNS || (version.isEmpty() && !background.isEmpty())) {
                term.rest(SECOND);
                continue;
            }
            if (version.isEmpty()) {
                deleteRecord(membership, epoch, term);
                continue;
            }
            hasAnnouncedNextRun &= !adopt(version.get().definition());
            Instant checkedAt = time.instant();
            Optional<Instant> due = advance(version.get().settings(), membership, epoch, term);
            if (due.isPresent() && skips(due.get(), membership, epoch, term)) {
                hasAnnouncedNextRun = false;
            } else if (due.isPresent()) {
                OptionalInt status = run(version.get(), due.get(), membership, epoch, term);
                if (term.isLast() && !term.continues()) {
                    return status;
                }
                hasAnnouncedNextRun = false;
            } else if (!hasAnnouncedNextRun) {
                hasAnnouncedNextRun = true;
                reporter.accept("The next run is due at " + dueTimeAfter(time.instant()) + ".");
            } else if (background.isEmpty()) {
                rest = Optional.of(new RestPeriod(checkedAt, dueTimeAfter(checkedAt)));
                break;
            } else {
                term.rest(untilNextSecond());
            }
        }
        return OptionalInt.empty();
    }

    /** Returns the due time of a run whose start the cluster has confirmed. */
    private Optional<Instant> advance(RunSettings settings, Membership membership, Epoch epoch, PrimaryTerm term) {
        runner.describe(settings.source(), settings.timeLimit());
        runner.holdRuns(isFinishing || term.awaitsEndOfRuns());
        return settle(runner.advance(membership, epoch), term);
    }

    /** Takes the start back if there is an objection. */
    private boolean skips(Instant due, Membership membership, Epoch epoch, PrimaryTerm term) {
        if (!runner.isScheduledRun()) {
            return false;
        }
        CompletableFuture<Optional<String>> check =
                objection.reasonToSkip(membership, () -> Duration.between(due, time.instant()));
        Optional<String> reason = term.await(check::isDone) ? check.join() : Optional.empty();
        if (reason.isPresent()) {
            alerts.accept("The run for " + due + " is skipped, because " + reason.get() + ".");
            settle(runner.skip(membership, epoch), term);
        }
        return reason.isPresent();
    }

    /** Returns whether the definition is a new one. */
    private boolean adopt(JobDefinition latest) {
        if (latest.equals(definition)) {
            return false;
        }
        definition = latest;
        runner.redefine(latest);
        return true;
    }

    private Instant dueTimeAfter(Instant moment) {
        return Instant.ofEpochSecond(definition.schedule().after(moment.getEpochSecond()));
    }

    private OptionalInt run(JobVersion version, Instant due, Membership membership, Epoch epoch, PrimaryTerm term) {
        isBusy = true;
        reporter.accept("Starting the run for " + due + ".");
        ActiveRun run = new ActiveRun(due, version.settings(), () -> runner.isStopRequested(due), time);
        isInCommand = true;
        try {
            Optional<Exit> exit = term.runCommand(
                    run.process(version.program(), epoch),
                    run,
                    wasCutOff -> endBackground(run, wasCutOff, membership, epoch));
            settle(
                    exit.isEmpty()
                            ? recordNoStart(run, term.startFailure(), membership, epoch)
                            : recordEnd(run, exit.get(), term.startFailure(), membership, epoch),
                    term);
            exit.ifPresent(ended -> countFailure(run, ended, membership));
            // A handover would cut off the work in the background.
            if (exit.filter(ended -> ended.status() != 0 && !ended.wasCutOff()).isPresent() && background.isEmpty()) {
                term.handOverIfInDoubt();
            }
            return exit.isEmpty()
                    ? OptionalInt.empty()
                    : OptionalInt.of(exit.get().status());
        } finally {
            isInCommand = false;
            isBusy = !background.isEmpty();
        }
    }

    /** A run that an operator or the end of the lease has stopped says nothing about this host. */
    private void countFailure(ActiveRun run, Exit exit, Membership membership) {
        if (exit.wasCutOff()) {
            if (run.cutOffCause() == JobIncidentKind.JOB_INCIDENT_KIND_TIMED_OUT) {
                failedRuns.add("time limit", membership);
            }
        } else if (exit.status() == 0) {
            failedRuns.forget(membership);
        } else {
            failedRuns.add("exit status " + exit.status(), membership);
        }
    }

    /** Nothing of the run has happened, so the next primary may start it. If there is none to try, it has failed. */
    private Future<?> recordNoStart(ActiveRun run, Optional<String> failure, Membership membership, Epoch epoch) {
        if (failure.isEmpty() || !membership.status().nextInLine().isEmpty()) {
            return runner.cancel(membership, epoch);
        }
        alerts.accept("The run for " + run.due() + " could not be started.");
        return runner.fail(
                membership,
                epoch,
                new Mishap(JobIncidentKind.JOB_INCIDENT_KIND_FAILED, OptionalInt.empty(), errorsOf(run, failure)));
    }

    private static String errorsOf(ActiveRun run, Optional<String> startFailure) {
        return startFailure
                .map(reason -> (run.errorOutput() + "\ncoordctl: not started: " + reason).stripLeading())
                .orElseGet(run::errorOutput);
    }

    private Future<?> recordEnd(
            ActiveRun run, Exit exit, Optional<String> startFailure, Membership membership, Epoch epoch) {
        String subject = "The run for " + run.due();
        OptionalInt status = OptionalInt.of(exit.status());
        if (exit.wasCutOff()) {
            alerts.accept(subject + " " + run.describeCutOff() + ", status " + exit.status() + ".");
            Mishap mishap = new Mishap(run.cutOffCause(), status, run.errorOutput());
            if (mishap.kind() != JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED) {
                return runner.fail(membership, epoch, mishap);
            }
            runner.report(membership, mishap);
            return runner.interrupt(membership, epoch, exit.status());
        }
        (exit.status() == 0 ? reporter : alerts).accept(subject + " exited with " + exit.status() + ".");
        switch (exit.leftovers()) {
            case CONTINUE -> beginBackground(run, epoch);
            case CUT_OFF -> reportCutOffBackground(run, membership);
            case NONE -> {}
        }
        return exit.status() == 0
                ? runner.finish(membership, epoch, 0)
                : runner.fail(
                        membership,
                        epoch,
                        new Mishap(JobIncidentKind.JOB_INCIDENT_KIND_FAILED, status, errorsOf(run, startFailure)));
    }

    private void beginBackground(ActiveRun run, Epoch epoch) {
        background.put(run.due(), run);
        runner.setBackground(epoch, background.navigableKeySet());
        reporter.accept("The run for " + run.due() + " continues in the background.");
        if (background.size() > MAX_BACKGROUND_RUNS) {
            alerts.accept("More than " + MAX_BACKGROUND_RUNS + " runs work in the background, so the oldest is stopped."
                    + " If what they leave behind should stay, declare that with --daemons=keep or '# daemons: keep'.");
            background.firstEntry().getValue().giveWay();
        }
    }

    private void endBackground(ActiveRun run, boolean wasCutOff, Membership membership, Epoch epoch) {
        if (!background.containsKey(run.due())) {
            return; // It has ended before its command was recorded, which reports that.
        }
        if (wasCutOff) {
            reportCutOffBackground(run, membership);
        } else {
            reporter.accept("The background work of the run for " + run.due() + " has ended.");
        }
        background.remove(run.due());
        runner.setBackground(epoch, background.navigableKeySet());
        isBusy = isInCommand || !background.isEmpty();
    }

    private void reportCutOffBackground(ActiveRun run, Membership membership) {
        alerts.accept("The background work of the run for " + run.due() + " " + run.describeCutOff() + ".");
        runner.reportBackground(
                membership, run.due(), new Mishap(run.cutOffCause(), OptionalInt.empty(), run.errorOutput()));
    }

    /** The last host that has had the job deletes its record. Otherwise the job would be overdue for ever. */
    private void deleteRecord(Membership membership, Epoch epoch, PrimaryTerm term) {
        long start = time.nanoTime();
        while (time.since(start).compareTo(REMOVAL_DELAY) < 0) {
            term.rest(SECOND);
            if (wanted.isPresent() || !term.continues()) {
                return;
            }
        }
        if (isPoolPaused(membership) || !refreshStatus(membership, epoch, term) || wanted.isPresent()) {
            return;
        }
        MemberStatus status = membership.status();
        if (!status.nextInLine().isEmpty()) {
            hasLeft = true;
            reporter.accept("The job is no longer in the file, but "
                    + SanitizedText.of(status.nextInLine().getFirst()) + " still has it, and takes over its record.");
        } else if (!isPoolPaused(membership)) {
            settle(runner.remove(membership, epoch), term);
            hasLeft = !hasRecord(membership, epoch);
            if (hasLeft) {
                reporter.accept("The job is no longer in the file, so its record was deleted.");
            }
        }
    }

    /** A paused pool shows no standbys, so its primary can't tell whether another host still has the job. */
    private boolean isPoolPaused(Membership membership) {
        boolean isPaused = membership.status().paused();
        if (isPaused && !hasReportedPause) {
            reporter.accept("The job is no longer in the file. Its record stays until its pool is resumed.");
        }
        hasReportedPause = isPaused;
        return isPaused;
    }

    /**
     * Writes the record as it is, because the confirmation names the current standbys. The last check-in may be older
     * than the change of the files. Returns whether the write was confirmed.
     */
    private boolean refreshStatus(Membership membership, Epoch epoch, PrimaryTerm term) {
        try {
            String record =
                    membership.checkpoints(epoch).get(definition.checkpoint()).orElse("");
            CompletableFuture<Void> write =
                    membership.writeCheckpointsAsync(epoch, Map.of(definition.checkpoint(), record));
            return term.await(write::isDone) && !write.isCompletedExceptionally();
        } catch (CheckpointException leaseEnded) {
            return false;
        }
    }

    private boolean hasRecord(Membership membership, Epoch epoch) {
        try {
            return membership.checkpoints(epoch).get(definition.checkpoint()).isPresent();
        } catch (CheckpointException leaseEnded) {
            return true;
        }
    }

    private Optional<Instant> settle(Future<?> write, PrimaryTerm term) {
        return term.await(write::isDone) ? runner.settle() : Optional.empty();
    }
}
