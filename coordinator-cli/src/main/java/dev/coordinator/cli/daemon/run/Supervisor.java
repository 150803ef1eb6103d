package dev.coordinator.cli.daemon.run;

import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.daemon.guard.CommandInspection;
import dev.coordinator.cli.daemon.guard.DaemonReport;
import dev.coordinator.cli.daemon.guard.Daemons;
import dev.coordinator.cli.daemon.guard.GuardedProcess;
import dev.coordinator.cli.daemon.guard.ProcessSpec;
import dev.coordinator.cli.daemon.guard.StopTimeBudget;
import dev.coordinator.cli.daemon.guard.StopTimeBudget.StopDeadlines;
import dev.coordinator.cli.daemon.guard.SurvivorReport;
import dev.coordinator.cli.daemon.guard.TimedInspection;
import dev.coordinator.cli.daemon.guard.UptimeClock;
import dev.coordinator.cli.daemon.linux.Signals;
import dev.coordinator.cli.daemon.liveness.HangWatch;
import dev.coordinator.cli.daemon.liveness.HangWatch.ProgramHang;
import dev.coordinator.cli.daemon.run.RunExecution.RunConfig;
import dev.coordinator.cli.join.MemberOptions;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Lease;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.Registration;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.Successor;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Supervisor that runs the program while the local lease is held. One thread at a time lets it {@link #advance}; other
 * threads report events.
 *
 * <p>A lease that is still held is released only when no process of the program is alive: {@link #onStandby} waits for
 * that.
 */
final class Supervisor implements PrimaryListener {

    private static final Duration POLL_INTERVAL = TermProcesses.POLL_INTERVAL;
    private static final Duration REST_INTERVAL = TermProcesses.REST_INTERVAL;

    private static final Duration NO_TIMEOUT = Duration.ofDays(36_500);

    /** Delay before another attempt to start what the host could not start. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** After a signal to exit, how long coordctl still waits for the cluster to confirm the record of its job. */
    private static final Duration LAST_WRITE_TIMEOUT = Duration.ofSeconds(5);

    /** How long a run is tried whose process the host can't start. Meanwhile it is shown as running. */
    private static final Duration RUN_START_TIMEOUT = Duration.ofSeconds(15);

    /** Longest wait for the cause of a failed start, and for the cluster to receive it. */
    private static final Duration START_REPORT_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Reason for the end of the program if the host could not start it while the lease lasted, or its guard was killed.
     */
    static final String UNGUARDED = "UNGUARDED";

    /** Reason for the end of a program that hangs. */
    private static final String LIVENESS_FAILED = "LIVENESS_FAILED";

    private static final Set<String> ENDING_SIGNALS = Set.of("TERM", "INT", "QUIT");

    private final RunConfig runConfig;
    private final Time time;
    private final UptimeClock uptimeClock;
    private final Consumer<String> reporter;
    private final Consumer<String> alerts;
    private final TimedInspection inspection;
    private final Deque<String> signals = new ArrayDeque<>();

    private Optional<Epoch> grantedEpoch = Optional.empty();
    private Optional<Epoch> released = Optional.empty();
    private Optional<Epoch> served = Optional.empty();
    private StandbyReason standbyReason = StandbyReason.CLOSED;
    private Optional<String> endingSignal = Optional.empty();
    private boolean killNow;
    private boolean superseded;
    private Optional<String> rejection = Optional.empty();
    private Optional<PrimaryTerm> currentTerm = Optional.empty();
    private boolean awaitsLongerLease;
    private Runnable onEvent = () -> {};
    private boolean disguisesWork;
    private Optional<DaemonReport> daemonReport = Optional.empty();
    private LeaseDurationEstimate leaseDurations = new LeaseDurationEstimate();
    private StopTimeBudget budget;

    /** @param alerts receives the messages that {@code --quiet} must not hide */
    Supervisor(RunConfig runConfig, Consumer<String> reporter, Consumer<String> alerts, Time time) {
        this.alerts = alerts;
        this.runConfig = runConfig;
        this.time = time;
        this.uptimeClock = new UptimeClock(time);
        this.inspection = new TimedInspection(time);
        this.reporter = reporter;
        this.budget = runConfig.budget();
    }

    @Override
    public synchronized void onPrimary(Epoch epoch) {
        grantedEpoch = Optional.of(epoch);
        wake();
    }

    @Override
    public synchronized void onStandby(StandbyReason reason) {
        grantedEpoch = Optional.empty();
        standbyReason = reason;
        wake();
        while (currentTerm.isPresent()) {
            pause(POLL_INTERVAL);
        }
    }

    @Override
    public synchronized void onSuperseded(Successor successor) {
        superseded = true;
        wake();
    }

    @Override
    public synchronized void onRejected(String message) {
        rejection = Optional.of(message);
        wake();
    }

    /**
     * Handles a signal. TERM, INT, QUIT and the stop signal end the incarnation; a second one kills the program at
     * once. Other signals are passed to the program.
     */
    synchronized void onSignal(String name) {
        if (ENDING_SIGNALS.contains(name)
                || runConfig.program().stopSignal().filter(name::equals).isPresent()
                || (name.equals("HUP") && runConfig.stopsOnHangup())) {
            killNow = endingSignal.isPresent();
            endingSignal = endingSignal.or(() -> Optional.of(name));
        } else {
            signals.add(name);
        }
        wake();
    }

    /** Whether a signal is ending the incarnation. */
    synchronized boolean isEnding() {
        return endingSignal.isPresent();
    }

    /** Ends the incarnation as TERM does, but only when its job has no run in progress or in the background. */
    synchronized void finishRuns() {
        runConfig.job().ifPresent(ScheduledProgram::finish);
        if (currentTerm.isEmpty()) {
            endAfterLastRun();
        }
        wake();
    }

    private void endAfterLastRun() {
        endingSignal = endingSignal.or(() -> Optional.of("TERM"));
    }

    /** Waits up to this time for a signal that ends the incarnation. Returns whether there was one. */
    synchronized boolean awaitEndingSignal(Duration timeout) {
        long end = time.nanoTime() + timeout.toNanos();
        while (endingSignal.isEmpty() && time.nanoTime() - end < 0) {
            pause(POLL_INTERVAL);
        }
        return endingSignal.isPresent();
    }

    /** Sets what else {@link #wake} does, for a caller that has no thread between two calls of {@link #advance}. */
    synchronized void onEvent(Runnable action) {
        onEvent = action;
    }

    /**
     * Runs until a signal ends the incarnation, the program has ended permanently, or another one has replaced it.
     *
     * @param onIdle called periodically while this instance has no lease to use
     * @return the exit status
     */
    synchronized int supervise(Membership membership, Runnable onIdle, ProgramFiles files) {
        Registration reports = reportTo(membership);
        try (reports) {
            OptionalInt status = advance(membership, onIdle, files);
            while (status.isEmpty()) {
                pause(timeToRest());
                status = advance(membership, onIdle, files);
            }
            return status.getAsInt();
        }
    }

    /** Reports the state of this host through the membership, until the registration is closed. Call it before {@link #advance}. */
    synchronized Registration reportTo(Membership membership) {
        daemonReport = Optional.of(new DaemonReport(membership, reporter, alerts));
        return runConfig.readiness().reportTo(membership);
    }

    /**
     * Does all that is to be done now. It returns on a standby, and between the runs of a job.
     *
     * @return the exit status if the incarnation has ended
     */
    synchronized OptionalInt advance(Membership membership, Runnable onIdle, ProgramFiles files) {
        daemonReport.ifPresent(DaemonReport::refresh);
        if (currentTerm.isEmpty() && !hasEnded(membership)) {
            if (rejection.isPresent()) {
                throw MemberOptions.rejection(rejection.get());
            }
            onIdle.run();
            beginTermIfPossible(membership, files);
        }
        OptionalInt status = currentTerm.map(this::serve).orElse(OptionalInt.empty());
        if (status.isPresent() || currentTerm.isPresent()) {
            return status;
        }
        signals.clear();
        if (runConfig.job().filter(ScheduledProgram::hasFinished).isPresent()) {
            endAfterLastRun();
        }
        return hasEnded(membership)
                ? OptionalInt.of(superseded ? ExitStatus.SUPERSEDED.code() : signalExitStatus())
                : OptionalInt.empty();
    }

    private boolean hasEnded(Membership membership) {
        return endingSignal.isPresent() || superseded || isJobGone(membership);
    }

    private void beginTermIfPossible(Membership membership, ProgramFiles files) {
        Optional<Lease> lease = grantedEpoch.flatMap(epoch -> held(membership, epoch));
        lease.ifPresent(leaseDurations::observe);
        awaitsLongerLease = lease.isPresent();
        if (lease.isPresent() && !released.equals(grantedEpoch) && leavesTimeToRun(lease.get())) {
            currentTerm = Optional.of(new PrimaryTerm(membership, lease.get().epoch(), files));
        }
    }

    /** Whether it has a lease that it can't use yet, and so must {@link #advance} again very soon. */
    synchronized boolean awaitsLongerLease() {
        return currentTerm.isEmpty() && awaitsLongerLease;
    }

    private Duration timeToRest() {
        return currentTerm
                .flatMap(term -> runConfig.job())
                .map(ScheduledProgram::untilNextSecond)
                .orElse(awaitsLongerLease ? POLL_INTERVAL : REST_INTERVAL);
    }

    private boolean isJobGone(Membership membership) {
        return runConfig.job().filter(job -> job.mayLeave(membership)).isPresent();
    }

    /** Exit status as if the signal had ended this process. */
    synchronized int signalExitStatus() {
        return Signals.status(endingSignal.orElse("TERM"));
    }

    /** Runs the program until the term ends, or until its job can rest. */
    private OptionalInt serve(PrimaryTerm term) {
        boolean rests = false;
        try {
            term.beginOnce();
            OptionalInt status = runConfig
                    .job()
                    .map(job -> job.serve(term.membership, term.epoch, term))
                    .orElseGet(term::run);
            rests = runConfig.job().filter(ScheduledProgram::isResting).isPresent();
            if (!rests) {
                term.end(status.isPresent());
            }
            return status;
        } finally {
            if (!rests) {
                leave(term);
            }
        }
    }

    private void leave(PrimaryTerm term) {
        try {
            term.processes.killBackground();
        } finally {
            currentTerm = Optional.empty();
            leaseDurations = new LeaseDurationEstimate();
            wake();
        }
    }

    /**
     * Whether the lease lasts long enough to start the program. Reduces the stop time if even a newly renewed lease is
     * too short for the configured one.
     */
    private boolean leavesTimeToRun(Lease lease) {
        budget = leaseDurations
                .latestRenewal()
                .or(() -> usableFirstLease(lease))
                .filter(length -> !runConfig.budget().fitsInto(length))
                .map(runConfig.budget()::cappedFor)
                .orElse(runConfig.budget());
        boolean fitsLease = budget.fitsInto(lease.remaining());
        if (fitsLease && budget.stop().compareTo(runConfig.budget().stop()) < 0) {
            reporter.accept("The lease of the pool is short: the program has "
                    + DurationText.exact(budget.stop().toMillis()) + " to stop.");
        }
        return fitsLease;
    }

    /**
     * Remaining time of the first lease of an epoch, if the program may start without waiting for a renewal. Only once
     * in each epoch: a program that was stopped because its lease ends must not start again in what remains of it.
     */
    private Optional<Duration> usableFirstLease(Lease lease) {
        boolean isFirst = served.filter(lease.epoch()::equals).isEmpty();
        return Optional.of(lease.remaining())
                .filter(remaining -> isFirst && runConfig.budget().mayBeCappedFor(remaining));
    }

    private static boolean isStatusOfFailedStart(int status) {
        return status == 126 || status == 127;
    }

    private static Optional<Lease> held(Membership membership, Epoch epoch) {
        return membership.lease().filter(lease -> lease.epoch().equals(epoch));
    }

    private void runOnStandbyHook(ProcessSpec hook, ProgramFiles files) {
        try {
            Registration provided = files.provide();
            try (provided) {
                awaitOnStandbyHook(GuardedProcess.startOutsideLease(
                        runConfig.guard().get(), hook, runConfig.hookTimeout(), this::wake, time));
            }
        } catch (IOException e) {
            reporter.accept("The on-standby hook can't be run: " + e.getMessage());
        }
    }

    private void awaitOnStandbyHook(GuardedProcess process) throws IOException {
        long end = time.nanoTime() + runConfig.hookTimeout().toNanos();
        while (process.isAlive() && time.nanoTime() - end < 0) {
            pause(POLL_INTERVAL);
        }
        process.requireWorkingGuard();
        if (process.isAlive()) {
            process.killWithOrphans();
            reporter.accept("The on-standby hook exceeded its time limit and was killed.");
        } else if (process.exitStatus() != 0) {
            reporter.accept("The on-standby hook exited with " + process.exitStatus() + ".");
        }
    }

    /** Ends the current pause. */
    synchronized void wake() {
        notifyAll();
        onEvent.run();
    }

    /** Waits, and releases the monitor so that other threads can report events. */
    private void pause(Duration longest) {
        daemonReport.ifPresent(DaemonReport::refresh);
        try {
            time.waitOn(this, longest);
        } catch (InterruptedException e) {
            endingSignal = endingSignal.or(() -> Optional.of("TERM"));
        }
    }

    @FunctionalInterface
    private interface ProcessStart {
        GuardedProcess run() throws IOException;
    }

    /** One epoch as primary. All methods run on the supervising thread, which holds the monitor. */
    private final class PrimaryTerm implements ScheduledProgram.Supervision, TermProcesses.LeaseTerm {

        private final Membership membership;
        private final Epoch epoch;
        private final TermProcesses processes;
        private final ProgramFiles files;
        private boolean hasBegun;

        /** Present while the program runs. */
        private Optional<HangWatch> hangWatch = Optional.empty();

        /** Present if the program is stopped because it hangs. */
        private Optional<ProgramHang> hang = Optional.empty();

        /** Reason for the end of the program; empty while it may run. */
        private String stopReason = "";

        PrimaryTerm(Membership membership, Epoch epoch, ProgramFiles files) {
            this.processes = new TermProcesses(
                    this,
                    runConfig.guard().get(),
                    runConfig.programLock(),
                    files,
                    new SurvivorReport(membership, alerts),
                    daemonReport.orElseThrow(),
                    uptimeClock,
                    time);
            this.membership = membership;
            this.epoch = epoch;
            this.files = files;
        }

        void beginOnce() {
            if (hasBegun) {
                return;
            }
            hasBegun = true;
            served = Optional.of(epoch);
            reporter.accept("Primary, epoch " + epoch + ".");
            runConfig.readiness().beginTerm();
            runConfig.onPrimary().ifPresent(hook -> runOnPrimaryHook(hook.forLease(epoch.toString(), "GRANTED")));
        }

        /** @param isLast whether the incarnation ends with it */
        void end(boolean isLast) {
            String ended = runConfig.job().isPresent() ? "The schedule has stopped" : "The program has ended";
            reporter.accept(ended + ", epoch " + epoch + ": " + stopReason + ".");
            runConfig
                    .onStandby()
                    .ifPresent(hook -> runOnStandbyHook(hook.forLease(epoch.toString(), stopReason), files));
            hang.ifPresent(failure -> {
                released = Optional.of(epoch);
                membership.releaseAfterFailure(epoch, failure);
            });
            if (runConfig.readiness().endTerm() || stopReason.equals(UNGUARDED)) {
                reporter.accept(
                        "This host could not start the program, or its guard was killed; handing the lease over.");
                released = Optional.of(epoch);
                membership.release();
                if (isLast) { // The request to leave the pool carries no report.
                    awaitBriefly(runConfig.readiness()::isDelivered);
                }
            }
        }

        /** Runs the on-primary hook. The program is started whatever its result. */
        void runOnPrimaryHook(ProcessSpec hook) {
            Optional<GuardedProcess> ended =
                    keepTrying(() -> processes.runToEnd(hook, runConfig.hookTimeout()), NO_TIMEOUT);
            ended.filter(process -> process.exitStatus() != 0)
                    .ifPresent(process ->
                            reporter.accept("The on-primary hook exited with " + process.exitStatus() + "."));
        }

        /** Runs the program, and restarts it if configured. Returns the exit status if the incarnation is to end. */
        OptionalInt run() {
            String cause = "GRANTED";
            while (true) {
                long started = uptimeClock.hundredths();
                ProcessSpec program = runConfig.program().forLease(epoch.toString(), cause);
                Optional<GuardedProcess> ended = keepTrying(() -> runWatched(inspect(program)), NO_TIMEOUT);
                ended.ifPresent(this::noteStart);
                // If this process was frozen, it notices the end of the lease and an earlier exit at the same time.
                boolean hasExitedByItself =
                        ended.filter(process -> !process.wasCutOff()).isPresent() && !superseded && !isLast();
                if (!stopReason.isEmpty() && !hasExitedByItself) {
                    boolean last = endingSignal.isPresent() && ended.isPresent();
                    return last ? OptionalInt.of(ended.get().exitStatus()) : OptionalInt.empty();
                }
                int status = ended.orElseThrow().exitStatus();
                Duration ranFor = Duration.ofMillis((uptimeClock.hundredths() - started) * 10);
                Optional<Duration> delay = runConfig.restartPolicy().nextDelay(status, ranFor);
                reporter.accept("The program exited with " + status
                        + delay.map(wait -> "; restarting it in " + wait.toMillis() + "ms.")
                                .orElse("."));
                if (delay.isEmpty()) {
                    // For example, a library is missing. The pool must not look as if all had left in order.
                    if (isStatusOfFailedStart(status) && startFailure().isEmpty()) {
                        runConfig.readiness().failed("the program has exited with " + status);
                    }
                    stopReason = "PROGRAM_ENDED";
                    return OptionalInt.of(status);
                }
                if (mustStopWithin(delay.get())) {
                    return OptionalInt.empty();
                }
                cause = "RESTARTED";
            }
        }

        private GuardedProcess runWatched(ProcessSpec program) throws IOException {
            try (HangWatch watch = new HangWatch(runConfig.hangDetectors(), epoch, this::wake)) {
                hangWatch = Optional.of(watch);
                return processes.runToEnd(program, NO_TIMEOUT);
            } finally {
                hangWatch = Optional.empty();
            }
        }

        @Override
        public boolean continues() {
            signals.clear();
            return !mustStop(currentDeadlines());
        }

        @Override
        public boolean isLast() {
            return endingSignal.isPresent();
        }

        @Override
        public void rest(Duration longest) {
            processes.pause(longest);
        }

        @Override
        public Optional<ScheduledProgram.Exit> runCommand(
                ProcessSpec program, ActiveRun run, Consumer<Boolean> onBackgroundEnd) {
            Optional<GuardedProcess> process =
                    keepTrying(() -> processes.runCommand(inspect(program), run, onBackgroundEnd), RUN_START_TIMEOUT);
            process.ifPresent(this::noteStart); // It may wait, and the work in the background may end meanwhile.
            startFailure().ifPresent(reason -> stopFor(UNGUARDED));
            return process.map(
                    ended -> new ScheduledProgram.Exit(ended.exitStatus(), ended.wasCutOff(), backgroundOf(ended)));
        }

        @Override
        public Optional<String> startFailure() {
            return runConfig.readiness().failure();
        }

        private void noteStart(GuardedProcess ended) {
            startFailureOf(ended).ifPresentOrElse(runConfig.readiness()::failed, runConfig.readiness()::succeeded);
        }

        /**
         * The guard knows whether it could run the program. But that may be a shell, which exits with 126 or 127 if it
         * can't run the command. So may any program, so these statuses count only with a visible cause.
         */
        private Optional<String> startFailureOf(GuardedProcess ended) {
            if (ended.startFailure().isPresent()) {
                return ended.startFailure();
            }
            if (ended.wasCutOff() || !isStatusOfFailedStart(ended.exitStatus())) {
                return Optional.empty();
            }
            CompletableFuture<Optional<String>> obstacle = runConfig.readiness().findObstacle();
            awaitBriefly(obstacle::isDone);
            return obstacle.getNow(Optional.empty());
        }

        void awaitBriefly(BooleanSupplier isDone) {
            long start = time.nanoTime();
            await(() -> isDone.getAsBoolean() || time.since(start).compareTo(START_REPORT_TIMEOUT) >= 0);
        }

        private ScheduledProgram.Leftovers backgroundOf(GuardedProcess ended) {
            if (processes.isInBackground(ended)) {
                return ScheduledProgram.Leftovers.CONTINUE;
            }
            return ended.wasBackgroundCutOff() ? ScheduledProgram.Leftovers.CUT_OFF : ScheduledProgram.Leftovers.NONE;
        }

        @Override
        public void awaitEndOfBackground() {
            processes.awaitEndOfBackground();
        }

        @Override
        public boolean await(BooleanSupplier isDone) {
            long end = time.nanoTime() + LAST_WRITE_TIMEOUT.toNanos();
            while (!isDone.getAsBoolean()) {
                if (endingSignal.isPresent() && (killNow || time.nanoTime() - end >= 0)) {
                    return false;
                }
                processes.pause(POLL_INTERVAL);
            }
            return true;
        }

        /** Declares that daemons are stopped if the program's work would look like one, and reports when that begins. */
        private ProcessSpec inspect(ProcessSpec program) {
            if (program.daemons() != Daemons.UNDECLARED) {
                return program;
            }
            String text = program.commandText();
            boolean before = disguisesWork;
            disguisesWork = CommandInspection.disguisesWork(text)
                    || inspection.resultOf(() -> CommandInspection.disguisesWork(text, program.variableValues()));
            if (disguisesWork && !before) {
                reporter.accept(
                        "The command or one of its scripts uses & with setsid -w or su -p. So everything that it"
                                + " starts is stopped with the lease, also a daemon.");
            }
            return disguisesWork ? program.withDaemons(Daemons.STOP) : program;
        }

        /**
         * Runs one process. If this host can't start it, tries again for this time, or until the current lease
         * ends: a failure to start is not an exit of the program.
         *
         * @return empty if it had to stop before it was started, or could not be started
         */
        private Optional<GuardedProcess> keepTrying(ProcessStart start, Duration longest) {
            long lastTry = Math.min(currentDeadlines().stopAt(), uptimeClock.hundredths() + longest.toMillis() / 10);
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
                    stopFor(UNGUARDED);
                }
                if (stopReason.equals(UNGUARDED) && startFailure().isEmpty()) {
                    runConfig.readiness().failed("its guard did not start in time");
                }
                if (mustStopWithin(RETRY_DELAY)) {
                    break;
                }
            }
            return Optional.empty();
        }

        @Override
        public void stopFor(String reason) {
            stopReason = stopReason.isEmpty() ? reason : stopReason;
        }

        @Override
        public Duration stopTime() {
            return budget.stop();
        }

        @Override
        public boolean killsNow() {
            return killNow;
        }

        @Override
        public Optional<String> endingSignal() {
            return endingSignal.filter(ENDING_SIGNALS::contains);
        }

        @Override
        public Optional<String> nextSignal() {
            return Optional.ofNullable(signals.poll());
        }

        @Override
        public void pause(Duration longest) {
            Supervisor.this.pause(longest);
        }

        @Override
        public void wake() {
            Supervisor.this.wake();
        }

        private boolean mustStopWithin(Duration timeout) {
            long end = time.nanoTime() + timeout.toNanos();
            while (!mustStop(currentDeadlines()) && time.nanoTime() - end < 0) {
                processes.pause(POLL_INTERVAL);
            }
            return !stopReason.isEmpty();
        }

        @Override
        public StopDeadlines currentDeadlines() {
            long now = uptimeClock.hundredths();
            return held(membership, epoch)
                    .map(lease -> budget.deadlines(now, lease.remaining()))
                    .orElse(new StopDeadlines(now, now));
        }

        @Override
        public boolean mustStop(StopDeadlines deadlines) {
            if (stopReason.isEmpty()) {
                stopReason = reasonToStop(deadlines);
            }
            hangWatch.ifPresent(this::stopIfHung);
            return !stopReason.isEmpty();
        }

        /** A program that is being stopped needn't respond, so any reason to stop ends the watch. */
        private void stopIfHung(HangWatch watch) {
            if (stopReason.isEmpty() && watch.hang().isPresent()) {
                hang = watch.hang();
                stopReason = LIVENESS_FAILED;
                alerts.accept("Stopping the program, because " + hang.orElseThrow() + ".");
            }
            if (!stopReason.isEmpty()) {
                watch.close();
            }
        }

        private String reasonToStop(StopDeadlines deadlines) {
            if (superseded) {
                return StandbyReason.SUPERSEDED.name();
            }
            if (runConfig.job().filter(ScheduledProgram::hasFinished).isPresent()) {
                endAfterLastRun();
            }
            if (endingSignal.isPresent()) {
                return StandbyReason.CLOSED.name();
            }
            if (grantedEpoch.filter(epoch::equals).isEmpty()) {
                return standbyReason.name();
            }
            if (isJobGone(membership)) {
                return "JOB_REMOVED";
            }
            return deadlines.isTimeToStop(uptimeClock.hundredths()) ? "LEASE_ENDING" : "";
        }
    }
}
