package dev.coordinator.host.run;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.host.guard.DaemonReport;
import dev.coordinator.host.guard.Daemons;
import dev.coordinator.host.guard.DisguisedWork;
import dev.coordinator.host.guard.GuardedProcess;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.guard.StopTimeBudget.StopDeadlines;
import dev.coordinator.host.guard.SurvivorReport;
import dev.coordinator.host.guard.UptimeClock;
import dev.coordinator.host.liveness.ProgramFailure;
import dev.coordinator.host.run.RunExecution.RunConfig;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One epoch as primary. All methods run on the supervising thread, which holds the monitor of the {@link Supervisor}. */
final class PrimaryTerm {

    private static final Duration POLL_INTERVAL = TermProcesses.POLL_INTERVAL;

    private static final Duration NO_TIMEOUT = Duration.ofDays(36_500);

    /** Delay before another attempt to start what the host could not start. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** After a signal to exit, how long coordctl still waits for the cluster to receive its last report. */
    private static final Duration LAST_WRITE_TIMEOUT = Duration.ofSeconds(5);

    /** Longest wait for the cluster to receive a failed start. */
    private static final Duration START_REPORT_TIMEOUT = Duration.ofSeconds(5);

    private static final String LOST_DAEMON = "has left processes behind, which were stopped";
    private static final String DAEMON_REMEDY =
            "A server must stay in the foreground. If they should run outside the lease, declare --daemons=keep.";

    /** What all terms of an incarnation share. */
    record TermContext(
            RunConfig config,
            ReceivedSignals signals,
            DisguisedWork disguisedWork,
            UptimeClock uptimeClock,
            Consumer<String> reporter,
            Consumer<String> alerts,
            Time time) {}

    private final Supervisor supervisor;
    private final RunConfig runConfig;
    private final ReceivedSignals signals;
    private final DisguisedWork disguisedWork;
    private final UptimeClock uptimeClock;
    private final Consumer<String> reporter;
    private final Consumer<String> alerts;
    private final Time time;
    private final TermStopTimes stopTimes;
    private final TermNotices notices;
    private final RunningJobWait jobWait;
    private final Membership membership;
    private final Epoch epoch;
    private final TermProcesses processes;
    private final ProgramFiles files;
    private final Optional<TermRuns> runs;
    private boolean hasReleased;
    private boolean mustReportFailure;

    /** Present while the program runs. */
    private Optional<FailureWatch> failureWatch = Optional.empty();

    /** Present if the lease is to be released because the program has failed. */
    private Optional<ProgramFailure> failure = Optional.empty();

    /** Reason for the end of the program; empty while it may run. */
    private Optional<StopReason> stopReason = Optional.empty();

    PrimaryTerm(
            Supervisor supervisor,
            TermContext context,
            Membership membership,
            Epoch epoch,
            TermStopTimes stopTimes,
            ProgramFiles files,
            DaemonReport daemons) {
        this.supervisor = supervisor;
        this.runConfig = context.config();
        this.signals = context.signals();
        this.disguisedWork = context.disguisedWork();
        this.uptimeClock = context.uptimeClock();
        this.reporter = context.reporter();
        this.alerts = context.alerts();
        this.time = context.time();
        this.stopTimes = stopTimes;
        this.notices = new TermNotices(membership, epoch, alerts);
        this.jobWait = new RunningJobWait(membership, epoch, this::runningJob, reporter);
        this.processes =
                new TermProcesses(this, supervisor, context, files, new SurvivorReport(membership, alerts), daemons);
        this.membership = membership;
        this.epoch = epoch;
        this.files = files;
        this.runs =
                runConfig.jobs().map(jobs -> new TermRuns(jobs, runConfig, this, processes, membership, epoch, time));
        runs.ifPresent(processes::tend);
    }

    /**
     * Runs the program and the jobs until the term ends.
     *
     * @return the exit status if the incarnation is to end
     */
    OptionalInt serve() {
        begin();
        runs.ifPresent(TermRuns::begin);
        OptionalInt status = runConfig.program().map(this::run).orElseGet(this::runOnlyJobs);
        processes.awaitEndOfRuns();
        if (runs.isPresent() && isLast()) {
            status = status.isPresent() ? status : runs.get().statusAtStop();
            // The request to leave the pool carries no report.
            await(() -> JobChannel.of(membership).isDelivered() || !membership.isPrimary());
        }
        end(status.isPresent());
        return status;
    }

    private OptionalInt runOnlyJobs() {
        while (!mustStop(currentDeadlines())) {
            processes.pause(TermProcesses.REST_INTERVAL);
            signals.dropThoseForProgram(); // A command that is running has received them.
        }
        return OptionalInt.empty();
    }

    /** Names a job that is running now, of a schedule, a crontab or the work. */
    Optional<String> runningJob() {
        return runs.flatMap(TermRuns::runningJob).or(runConfig.work()::runningJob);
    }

    /** Lets the runs come to an end, because coordctl is to exit. */
    void finishRuns() {
        runs.ifPresent(TermRuns::finish);
    }

    /** Whether it has given up its lease, which must not be used again. */
    boolean hasReleased() {
        return hasReleased;
    }

    boolean isInPlannedStop() {
        return stopReason.filter(StopReason::isPlanned).isPresent();
    }

    void close() {
        processes.close();
    }

    private void begin() {
        while (!runConfig.work().beginTerm()) {
            supervisor.pause(POLL_INTERVAL);
        }
        reporter.accept("Primary, epoch " + epoch + ".");
        notices.forgetEarlierTerms();
        runConfig.readiness().beginTerm();
        runConfig.onPrimary().ifPresent(hook -> runOnPrimaryHook(hook.forLease(epoch.toString(), "GRANTED")));
    }

    /** @param isLast whether the incarnation ends with it */
    private void end(boolean isLast) {
        String reason = stopReason.map(StopReason::name).orElse("");
        String subject = runConfig.service().isPresent() ? "The service" : "The program";
        String ended = runConfig.program().isEmpty() ? "The schedule has stopped" : subject + " has ended";
        jobWait.end();
        reporter.accept(ended + ", epoch " + epoch + ": " + (failure.isPresent() ? "it has failed" : reason) + ".");
        runConfig.onStandby().ifPresent(hook -> runOnStandbyHook(hook.forLease(epoch.toString(), reason)));
        if (runConfig.program().isPresent()) {
            runConfig
                    .work()
                    .endTerm(failure.map(ProgramFailure::toString).or(runConfig.readiness()::unexplainedFailure));
        }
        failure.ifPresent(cause -> {
            hasReleased = true;
            membership.releaseAfterFailure(epoch, cause);
        });

        if (runConfig.readiness().endTerm() || isUnguarded()) {
            reporter.accept("This host could not start the program, or its guard was killed; handing the lease over.");
            hasReleased = true;
            WorkReporter.of(membership).failedIn(epoch, "the program could not be started, or its guard was killed");
            membership.release();
            mustReportFailure = isLast;
        }
    }

    /** Runs the on-primary hook. The program is started whatever its result. */
    private void runOnPrimaryHook(ProcessSpec hook) {
        Optional<GuardedProcess> ended = keepTrying(() -> processes.runToEnd(hook, runConfig.hookTimeout()));
        if (ended.isEmpty()) {
            return;
        }
        GuardedProcess process = ended.get();
        if (process.exitStatus() != 0) {
            notices.hookFailed("on-primary hook exited with " + process.exitStatus());
        } else if (hasLostDaemon(hook, process)) {
            alerts.accept("The on-primary hook " + LOST_DAEMON + ". " + DAEMON_REMEDY);
        }
    }

    /** Whether it has reported a success, although we had to stop what it has started. */
    private static boolean hasLostDaemon(ProcessSpec spec, GuardedProcess ended) {
        return spec.daemons() == Daemons.STOP
                && ended.exitStatus() == 0
                && !ended.wasCutOff()
                && ended.wasBackgroundCutOff();
    }

    /** Runs the program, and restarts it if configured. Returns the exit status if the incarnation is to end. */
    private OptionalInt run(ProcessSpec spec) {
        String cause = "GRANTED";
        while (true) {
            long started = uptimeClock.hundredths();
            ProcessSpec program = spec.forLease(epoch.toString(), cause);
            Optional<GuardedProcess> ended = keepTrying(() -> runWatched(disguisedWork.inspect(program)));
            ended.ifPresent(this::noteStart);
            // If this process was frozen, it notices the end of the lease and an earlier exit at the same time.
            boolean hasExitedByItself =
                    ended.filter(process -> !process.wasCutOff()).isPresent()
                            && !supervisor.isSuperseded()
                            && !isLast();
            if (stopReason.isPresent() && !hasExitedByItself) {
                boolean last = signals.isEnding() && ended.isPresent();
                return last ? OptionalInt.of(ended.get().exitStatus()) : OptionalInt.empty();
            }
            boolean hasLostDaemon = hasLostDaemon(program, ended.orElseThrow());
            int status = hasLostDaemon ? ExitStatus.FAILED.code() : ended.get().exitStatus();
            Duration ranFor = Duration.ofMillis((uptimeClock.hundredths() - started) * 10);
            Optional<Duration> delay = runConfig.restartPolicy().nextDelay(status, ranFor);
            if (hasLostDaemon) {
                alerts.accept("The program has failed, because it " + LOST_DAEMON + ". " + DAEMON_REMEDY);
            }
            reporter.accept("The program exited with " + ended.get().exitStatus()
                    + delay.map(wait -> "; restarting it in " + wait.toMillis() + "ms.")
                            .orElse("."));
            if (delay.isEmpty()) {
                if (ProgramWork.isCrash(status)
                        && stopReason.isEmpty()
                        && startFailure().isEmpty()) {
                    WorkReporter.of(membership)
                            .failedIn(
                                    epoch,
                                    "the program " + (hasLostDaemon ? LOST_DAEMON : "has exited with " + status));
                }
                stopReason = Optional.of(StopReason.PROGRAM_ENDED);
                return OptionalInt.of(runConfig
                        .surroundings()
                        .unit()
                        .map(unit -> unit.noteExit(status, ranFor))
                        .orElse(status));
            }
            runConfig.work().noteRestart(status);
            if (mustStopWithin(delay.get())) {
                return OptionalInt.empty();
            }
            cause = "RESTARTED";
        }
    }

    private GuardedProcess runWatched(ProcessSpec program) throws IOException {
        try (FailureWatch watch = new FailureWatch(runConfig.work(), epoch, this::wake)) {
            failureWatch = Optional.of(watch);
            return processes.runToEnd(program, NO_TIMEOUT);
        } finally {
            failureWatch = Optional.empty();
        }
    }

    /** Whether a signal is ending coordctl. */
    private boolean isLast() {
        return signals.isEnding();
    }

    /** Why this host has failed to start the latest command; empty if it has not. */
    private Optional<String> startFailure() {
        return runConfig.readiness().failure();
    }

    /** Only the guard knows that a start has failed. Any program may exit with 126 or 127. */
    private void noteStart(GuardedProcess ended) {
        ended.startFailure().ifPresentOrElse(runConfig.readiness()::failed, runConfig.readiness()::succeeded);
    }

    /**
     * Waits until the cluster knows the cause of a failed start, if coordctl is about to exit: only a check-in carries that. Call it when
     * the term has ended, because the release waits for that.
     */
    void awaitLastReport() {
        long start = time.nanoTime();
        await(() -> !awaitsReportOfStart() || time.since(start).compareTo(START_REPORT_TIMEOUT) >= 0);
    }

    private boolean awaitsReportOfStart() {
        return mustReportFailure
                && !(runConfig.readiness().isDelivered()
                        && asKnownToCluster().isEmpty()
                        && membership.status().role() == MemberRole.UNELECTABLE);
    }

    /** Empty if the last response shows that this term has ended. */
    private Optional<KnownPrimary> asKnownToCluster() {
        return membership.primary().filter(known -> known.epoch().equals(epoch));
    }

    /** Waits for something that ends with the lease at the latest. Returns false if coordctl ends first. */
    private boolean await(BooleanSupplier isDone) {
        long end = time.nanoTime() + LAST_WRITE_TIMEOUT.toNanos();
        while (!isDone.getAsBoolean()) {
            if (signals.isEnding() && (signals.killsNow() || time.nanoTime() - end >= 0)) {
                return false;
            }
            processes.pause(POLL_INTERVAL);
        }
        return true;
    }

    /**
     * Runs one process. If this host can't start it, tries again until the current lease
     * ends: a failure to start is not an exit of the program.
     *
     * @return empty if it had to stop before it was started, or could not be started
     */
    private Optional<GuardedProcess> keepTrying(ProcessStart start) {
        long lastTry = currentDeadlines().stopAt();
        while (!mustStop(currentDeadlines())) {
            try {
                GuardedProcess ended = start.run();
                if (ended.hasStarted()) {
                    return Optional.of(ended);
                }
            } catch (IOException e) {
                reporter.accept("This host can't start the program or hook now, trying again: " + e.getMessage());
                runConfig.readiness().failed(String.valueOf(e.getMessage()));
            }
            if (uptimeClock.hundredths() >= lastTry) {
                stopFor(StopReason.UNGUARDED);
            }
            if (isUnguarded() && startFailure().isEmpty()) {
                runConfig.readiness().failed("its guard did not start in time");
            }
            if (mustStopWithin(RETRY_DELAY)) {
                break;
            }
        }
        return Optional.empty();
    }

    /** Lets all processes stop, for this reason unless there is one already. */
    void stopFor(StopReason reason) {
        stopReason = stopReason.or(() -> Optional.of(reason));
    }

    private boolean isUnguarded() {
        return stopReason.equals(Optional.of(StopReason.UNGUARDED));
    }

    /** Time from TERM to KILL if coordctl dies. */
    Duration stopTime() {
        return stopTimes.afterFailure();
    }

    /** When a stop that begins now ends with KILL, if the lease lasts that long. */
    long wantedKill(long now) {
        return stopTimes.wantedKill(now, isInPlannedStop());
    }

    /** Reports what was killed, and why. */
    void noteKill(String text) {
        notices.killed(text, stopReason.isPresent());
    }

    /** Ends the current pause. Any thread may call it. */
    void wake() {
        runConfig.work().wake();
        supervisor.wake();
    }

    private boolean mustStopWithin(Duration timeout) {
        long end = time.nanoTime() + timeout.toNanos();
        while (!mustStop(currentDeadlines()) && time.nanoTime() - end < 0) {
            processes.pause(POLL_INTERVAL);
        }
        return stopReason.isPresent();
    }

    /** Deadlines by the current lease; without a lease, now. */
    StopDeadlines currentDeadlines() {
        return stopTimes.ofLease(uptimeClock.hundredths());
    }

    /** Whether all processes must stop. It stays true. */
    boolean mustStop(StopDeadlines deadlines) {
        stopReason = stopReason.or(() -> supervisor.reasonToStop(membership, epoch, jobWait));
        if (stopReason.isEmpty() && deadlines.isTimeToStop(uptimeClock.hundredths())) {
            stopFor(StopReason.LEASE_ENDING);
        }
        failureWatch.ifPresent(this::stopIfFailed);
        return stopReason.isPresent();
    }

    /** A program that is being stopped needn't respond, so any reason to stop ends the watch. */
    private void stopIfFailed(FailureWatch watch) {
        if (stopReason.isEmpty() && watch.failure().isPresent()) {
            failure = watch.failure();
            stopFor(StopReason.LIVENESS_FAILED);
            String subject = runConfig.service().isPresent() ? "service" : "program";
            alerts.accept("Stopping the " + subject + ", because " + failure.orElseThrow() + ".");
        }
        if (stopReason.isPresent()) {
            watch.close();
        }
    }

    private void runOnStandbyHook(ProcessSpec hook) {
        try (Registration _ = files.provide()) {
            awaitOnStandbyHook(GuardedProcess.startOutsideLease(
                    runConfig.guard().get(), hook, runConfig.hookTimeout(), this::wake, time));
        } catch (IOException e) {
            notices.hookFailed("on-standby hook can't be run: " + e.getMessage());
        }
    }

    private void awaitOnStandbyHook(GuardedProcess process) throws IOException {
        long end = time.nanoTime() + runConfig.hookTimeout().toNanos();
        while (process.isAlive() && time.nanoTime() - end < 0) {
            supervisor.pause(POLL_INTERVAL);
        }
        process.requireWorkingGuard();
        if (process.isAlive()) {
            process.killWithOrphans();
            notices.hookFailed("on-standby hook exceeded its time limit and was killed");
        } else if (process.exitStatus() != 0) {
            notices.hookFailed("on-standby hook exited with " + process.exitStatus());
        }
    }

    @FunctionalInterface
    private interface ProcessStart {
        GuardedProcess run() throws IOException;
    }
}
