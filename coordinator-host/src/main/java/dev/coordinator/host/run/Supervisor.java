package dev.coordinator.host.run;

import com.google.common.collect.Comparators;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Lease;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.Registration;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.Successor;
import dev.coordinator.client.internal.LeaseTerms;
import dev.coordinator.client.internal.MembershipChanges;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.MemberOptions;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.guard.DaemonReport;
import dev.coordinator.host.guard.DisguisedWork;
import dev.coordinator.host.guard.GuardedService;
import dev.coordinator.host.guard.StopTimeBudget;
import dev.coordinator.host.guard.UptimeClock;
import dev.coordinator.host.run.RunExecution.RunConfig;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Supervisor that runs the program and the jobs while the local lease is held. One thread lets it {@link #supervise}; other
 * threads report events.
 *
 * <p>A lease that is still held is released only when no process of the program is alive: {@link #onStandby} waits for
 * that.
 */
final class Supervisor implements PrimaryListener {

    private static final Duration POLL_INTERVAL = TermProcesses.POLL_INTERVAL;
    private static final Duration REST_INTERVAL = TermProcesses.REST_INTERVAL;

    /** While each change that needs an action wakes the supervisor. */
    private static final Duration IDLE_INTERVAL = Duration.ofMinutes(1);

    private final RunConfig runConfig;
    private final Time time;
    private final Consumer<String> reporter;
    private final Consumer<String> alerts;
    private final ReceivedSignals signals;
    private final PrimaryTerm.TermContext termContext;

    private Optional<Epoch> grantedEpoch = Optional.empty();
    private Optional<Epoch> released = Optional.empty();
    private Optional<Epoch> served = Optional.empty();
    private StandbyReason standbyReason = StandbyReason.CLOSED;
    private Optional<Successor> successor = Optional.empty();
    private Optional<String> rejection = Optional.empty();
    private Optional<PrimaryTerm> currentTerm = Optional.empty();
    private boolean awaitsLongerLease;

    /** When the signal has arrived that waits for a running job. */
    private long signalNanos;

    private BooleanSupplier isMembershipCalm = () -> false;
    private Optional<DaemonReport> daemonReport = Optional.empty();
    private LeaseDurationEstimate leaseDurations = new LeaseDurationEstimate();

    /** @param alerts receives the messages that {@code --quiet} must not hide */
    Supervisor(RunConfig runConfig, Consumer<String> reporter, Consumer<String> alerts, Time time) {
        this.alerts = alerts;
        this.runConfig = runConfig;
        this.time = time;
        this.signals = new ReceivedSignals(
                runConfig.stopSignal(), runConfig.surroundings().stopsOnHangup());
        this.termContext = new PrimaryTerm.TermContext(
                runConfig, signals, new DisguisedWork(reporter, time), new UptimeClock(time), reporter, alerts, time);
        this.reporter = reporter;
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
            pause(REST_INTERVAL);
        }
    }

    @Override
    public synchronized void onSuperseded(Successor by) {
        successor = Optional.of(by);
        wake();
    }

    @Override
    public synchronized void onRejected(String message) {
        rejection = Optional.of(message);
        wake();
    }

    /**
     * Handles a signal. TERM, INT, QUIT and the stop signal end the incarnation; a second one kills the program at
     * once. While a job runs, they first wait for its end, and only the next one stops it. Other signals are passed to the
     * program.
     */
    synchronized void onSignal(String name) {
        Duration patience = runConfig.surroundings().jobPatience();
        Optional<String> job = runningJob();
        if (job.isPresent() && !patience.isZero() && signals.postpone(name)) {
            signalNanos = time.nanoTime();
            currentTerm.ifPresent(PrimaryTerm::finishRuns);
            reporter.accept("Waiting up to " + DurationText.write(patience) + " for the job " + job.get()
                    + " to finish. Another signal stops it.");
        } else {
            signals.add(name);
        }
        if (name.equals("HUP")) {
            runConfig.jobs().ifPresent(HostJobs::reload);
        }
        wake();
    }

    private Optional<String> runningJob() {
        return currentTerm.flatMap(PrimaryTerm::runningJob);
    }

    /** Whether a signal is ending the incarnation. */
    synchronized boolean isEnding() {
        return signals.isEnding() || signals.hasPostponed();
    }

    /** Whether the work is being stopped although nothing has failed. */
    synchronized boolean isInPlannedStop() {
        return currentTerm.filter(PrimaryTerm::isInPlannedStop).isPresent();
    }

    /** Waits up to this time for a signal that ends the incarnation. Returns whether there was one. */
    synchronized boolean awaitEndingSignal(Duration timeout) {
        long end = time.nanoTime() + timeout.toNanos();
        while (!signals.isEnding() && time.nanoTime() - end < 0) {
            pause(POLL_INTERVAL);
        }
        return signals.isEnding();
    }

    /**
     * Lets it rest between the events of this membership, until the registration is closed.
     *
     * @param isCalm whether the caller's periodic check has nothing to wait for
     */
    synchronized Registration restBetweenEvents(Membership membership, BooleanSupplier isCalm) {
        isMembershipCalm = isCalm;
        return MembershipChanges.of(membership).onAnyChange(this::wake);
    }

    /**
     * Runs until a signal ends the incarnation, the program has ended permanently, or another one has replaced it.
     *
     * @param onIdle called periodically while this instance has no lease to use
     * @return the exit status
     */
    synchronized int supervise(Membership membership, Runnable onIdle, ProgramFiles files) {
        try (Registration _ = reportTo(membership)) {
            OptionalInt status = advance(membership, onIdle, files);
            while (status.isEmpty()) {
                pause(awaitsLongerLease ? POLL_INTERVAL : idleTime().orElse(REST_INTERVAL));
                status = advance(membership, onIdle, files);
            }
            successor.ifPresent(this::reportReplacement);
            return status.getAsInt();
        }
    }

    private void reportReplacement(Successor by) {
        alerts.accept(
                "Process " + by.incarnation() + (by.address().isEmpty() ? "" : " at " + SanitizedText.of(by.address()))
                        + " has replaced this one, because it has joined the pool with the same id. Give each its own id or pool.");
    }

    /** Reports the state of this host through the membership, until the registration is closed. */
    private Registration reportTo(Membership membership) {
        daemonReport = Optional.of(new DaemonReport(membership, reporter, alerts, time));
        Registration checks = runConfig.readiness().reportTo(membership);
        Registration work = runConfig.work().reportTo(membership);
        return () -> {
            work.close();
            checks.close();
        };
    }

    /**
     * Does all that is to be done now. As the primary, that is a whole term.
     *
     * @return the exit status if the incarnation has ended
     */
    private OptionalInt advance(Membership membership, Runnable onIdle, ProgramFiles files) {
        daemonReport.ifPresent(DaemonReport::refresh);
        runConfig.jobs().ifPresent(HostJobs::takeBackAll);
        if (!hasEnded()) {
            if (rejection.isPresent()) {
                throw MemberOptions.rejection(rejection.get());
            }
            onIdle.run();
            beginTermIfPossible(membership, files);
        }
        OptionalInt status = currentTerm.map(this::serve).orElse(OptionalInt.empty());
        if (status.isPresent()) {
            return status;
        }
        signals.dropThoseForProgram();
        if (signals.hasPostponed()) {
            signals.end();
        }
        return hasEnded()
                ? OptionalInt.of(isSuperseded() ? ExitStatus.SUPERSEDED.code() : signalExitStatus())
                : OptionalInt.empty();
    }

    private boolean hasEnded() {
        return signals.isEnding() || isSuperseded();
    }

    private void beginTermIfPossible(Membership membership, ProgramFiles files) {
        Optional<Duration> length = LeaseTerms.of(membership).length();
        Optional<Lease> lease = grantedEpoch.flatMap(epoch -> held(membership, epoch));
        lease.ifPresent(leaseDurations::observe);
        awaitsLongerLease = lease.isPresent();
        if (lease.isEmpty() || released.equals(grantedEpoch)) {
            return;
        }
        StopTimeBudget budget = budgetFor(lease.get(), runConfig.budgets().forLease(length));
        if (budget.fitsInto(lease.get().remaining())) {
            served = grantedEpoch;
            Epoch epoch = lease.get().epoch();
            boolean hasOnlyAddresses =
                    runConfig.service().map(GuardedService::hasOnlyAddresses).orElse(false);
            TermStopTimes stopTimes =
                    new TermStopTimes(runConfig.budgets(), hasOnlyAddresses, budget, length, membership, epoch);
            currentTerm = Optional.of(new PrimaryTerm(
                    this, termContext, membership, epoch, stopTimes, files, daemonReport.orElseThrow()));
        }
    }

    /** How long it may rest, unless it must poll: for a job, for the end of a job that a stop waits for, or for a daemon. */
    Optional<Duration> idleTime() {
        boolean awaitsJob = signals.hasPostponed() || (currentTerm.isPresent() && !grantedEpoch.equals(served));
        boolean mustPoll = (runConfig.jobs().isPresent() && currentTerm.isPresent())
                || awaitsJob
                || daemonReport.filter(DaemonReport::hasDaemons).isPresent();
        return !mustPoll && isMembershipCalm.getAsBoolean() ? Optional.of(IDLE_INTERVAL) : Optional.empty();
    }

    /** Exit status as if the signal had ended this process. */
    synchronized int signalExitStatus() {
        return signals.exitStatus();
    }

    private OptionalInt serve(PrimaryTerm term) {
        OptionalInt status;
        try {
            status = term.serve();
        } finally {
            leave(term);
        }
        term.awaitLastReport();
        return status;
    }

    private void leave(PrimaryTerm term) {
        try {
            term.close();
        } finally {
            if (term.hasReleased()) {
                released = served;
            }
            currentTerm = Optional.empty();
            leaseDurations = new LeaseDurationEstimate();
            wake();
        }
    }

    /** Reduces the stop time if even a newly renewed lease is too short for the wanted one. */
    private StopTimeBudget budgetFor(Lease lease, StopTimeBudget wanted) {
        StopTimeBudget budget = leaseDurations
                .latestRenewal()
                .or(() -> usableFirstLease(lease, wanted))
                .map(wanted::fittedTo)
                .orElse(wanted);
        // A service may have a limit of many minutes, which says nothing about its needs.
        Duration needed = runConfig.service().isPresent()
                ? Comparators.min(wanted.stop(), StopTimeBudget.DEFAULT)
                : wanted.stop();
        if (budget.fitsInto(lease.remaining()) && budget.stop().compareTo(needed) < 0) {
            reporter.accept("The lease of the pool is short: after a failure, the program has "
                    + DurationText.exact(budget.stop().toMillis()) + " to stop.");
        }
        return budget;
    }

    /**
     * Remaining time of the first lease of an epoch, if the program may start without waiting for a renewal. Only once
     * in each epoch: a program that was stopped because its lease ends must not start again in what remains of it.
     */
    private Optional<Duration> usableFirstLease(Lease lease, StopTimeBudget wanted) {
        boolean isFirst = served.filter(lease.epoch()::equals).isEmpty();
        return isFirst && wanted.mayBeCappedFor(lease.remaining()) ? Optional.of(lease.remaining()) : Optional.empty();
    }

    /** Why the term of this epoch must end, apart from the deadline of its lease. */
    Optional<StopReason> reasonToStop(Membership membership, Epoch epoch, RunningJobWait jobWait) {
        // The lease ends before the listener is notified.
        if (membership.status().role() == MemberRole.SUPERSEDED) {
            return Optional.of(StopReason.of(StandbyReason.SUPERSEDED));
        }
        if (isPostponedSignalDue()) {
            signals.end();
        }
        if (signals.isEnding()) {
            return Optional.of(StopReason.of(StandbyReason.CLOSED));
        }
        if (grantedEpoch.filter(epoch::equals).isEmpty()) {
            return jobWait.reasonToStop(standbyReason).map(StopReason::of);
        }
        return Optional.empty();
    }

    private boolean isPostponedSignalDue() {
        Duration patience = runConfig.surroundings().jobPatience();
        return signals.hasPostponed()
                && (runningJob().isEmpty() || time.since(signalNanos).compareTo(patience) >= 0);
    }

    boolean isSuperseded() {
        return successor.isPresent();
    }

    static Optional<Lease> held(Membership membership, Epoch epoch) {
        return membership.lease().filter(lease -> lease.epoch().equals(epoch));
    }

    /** Ends the current pause. */
    synchronized void wake() {
        notifyAll();
    }

    /** Waits, and releases the monitor so that other threads can report events. */
    void pause(Duration longest) {
        daemonReport.ifPresent(DaemonReport::refresh);
        try {
            time.waitOn(this, longest);
        } catch (InterruptedException _) {
            signals.end();
        }
    }
}
