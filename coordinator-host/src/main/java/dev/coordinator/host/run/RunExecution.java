package dev.coordinator.host.run;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Incarnation;
import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.internal.MembershipChanges;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.client.internal.job.JobScheduler;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.guard.GuardedService;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.guard.ProgramGuard;
import dev.coordinator.host.guard.StopBudgets;
import dev.coordinator.host.guard.SupervisedWork;
import dev.coordinator.host.linux.RunRejectedException;
import dev.coordinator.host.linux.Signals;
import dev.coordinator.host.liveness.HealthChecker;
import dev.coordinator.host.notify.UnitNotifier;
import dev.coordinator.host.notify.UnitStatusText;
import dev.coordinator.host.startcheck.OtherPrimary;
import dev.coordinator.host.startcheck.StartReadiness;
import dev.coordinator.host.state.StateDirectory;
import dev.coordinator.time.Time;
import dev.coordinator.v1.HostReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Execution of one incarnation: waits for earlier programs, joins the pool, supervises the program and leaves the pool.
 */
final class RunExecution {

    static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);

    /**
     * Time that the guard of an earlier incarnation may need, in addition to the stop time, to notice that it has to
     * act.
     */
    private static final Duration GUARD_TIMEOUT = Duration.ofSeconds(10);

    /** Longer than a change of the leader. */
    private static final Duration MIN_FAILURE_DURATION = Duration.ofSeconds(2);

    private final CommandContext context;
    private final Time time;
    private final StateDirectory directory;
    private final Optional<HealthChecker> healthChecker;
    private final Optional<TokenFileConfig> token;
    private final Consumer<String> reporter;
    private final Member member;
    private Optional<Membership> joined = Optional.empty();

    /** @param token resource and file of the signed fencing tokens; empty if none were requested */
    RunExecution(
            CommandContext context,
            Member member,
            StateDirectory directory,
            Optional<HealthChecker> healthChecker,
            Optional<TokenFileConfig> token,
            Consumer<String> reporter) {
        this.context = context;
        this.time = context.time();
        this.member = member;
        this.directory = directory;
        this.healthChecker = healthChecker;
        this.token = token;
        this.reporter = reporter;
    }

    /**
     * Executes the command and returns the exit status.
     *
     * @param unit present if systemd expects notifications
     */
    int execute(RunConfig runConfig, HostReport host, Optional<UnitNotifier> unit, Consumer<String> alerts)
            throws InterruptedException {
        Supervisor supervisor = new Supervisor(runConfig, reporter, alerts, time);
        Signals.handle(
                runConfig.stopSignal(),
                signal -> {
                    supervisor.onSignal(signal);
                    unit.ifPresent(supervisor.isEnding() ? UnitNotifier::stopping : UnitNotifier::reloaded);
                    unit.ifPresent(UnitNotifier::refresh);
                },
                time);
        ProgramGuard guard = runConfig.guard().get();
        unit.ifPresent(
                notifier -> notifier.start(() -> supervisor.isEnding() ? "Stopping" : role() + forcedWork(runConfig)));
        if (!mayBegin(supervisor, runConfig)) {
            return supervisor.signalExitStatus();
        }
        Incarnation incarnation = directory.recordNewIncarnation();
        try (Coordinator coordinator =
                context.membershipClientBuilder().closeTimeout(LEAVE_TIMEOUT).connect()) {
            Membership membership = join(coordinator, incarnation, supervisor, host);
            guard.reportStandIn(membership, alerts);
            if (runConfig
                    .service()
                    .filter(group -> group.service().hasDroppedCrontab())
                    .isPresent()) {
                JobScheduler.of(membership).deleteUnusedRecords(_ -> true);
            }
            StandbyMonitor standby = new StandbyMonitor(membership, incarnation);
            Runnable showRole = () -> unit.ifPresent(UnitNotifier::refresh);
            showRole.run();
            try (Registration _ = MembershipChanges.of(membership).onNews(showRole);
                    Registration _ = runConfig
                            .jobs()
                            .map(jobs -> jobs.declareTo(coordinator, membership, supervisor::wake))
                            .orElse(() -> {})) {
                int status = supervise(supervisor, membership, standby);
                unit.ifPresent(UnitNotifier::stopping);
                return status;
            }
        }
    }

    private static String forcedWork(RunConfig runConfig) {
        Optional<GuardedService> service = runConfig.service();
        boolean isForced = service.isPresent() && service.get().plan().gate().isForced();
        return isForced ? "; the service runs here without a lease, by force-start" : "";
    }

    private synchronized String role() {
        return joined.map(UnitStatusText::of).orElse(UnitStatusText.BEFORE_JOIN);
    }

    private synchronized Membership join(
            Coordinator coordinator, Incarnation incarnation, Supervisor supervisor, HostReport host) {
        joined = Optional.of(WorkReporter.join(coordinator, member, incarnation, supervisor, host));
        return joined.get();
    }

    private boolean mayBegin(Supervisor supervisor, RunConfig runConfig) throws InterruptedException {
        return directory.awaitEndOfEarlierPrograms(
                        runConfig.budgets().known().stop().plus(GUARD_TIMEOUT), supervisor::awaitEndingSignal, time)
                && runConfig
                        .service()
                        .map(service -> service.stopBeforeJoining(
                                runConfig.guard().get(),
                                runConfig.budgets().known().stop(),
                                supervisor::awaitEndingSignal,
                                reporter))
                        .orElse(true)
                && (healthChecker.isEmpty() || healthChecker.get().awaitFirstSuccess(supervisor::awaitEndingSignal));
    }

    private int supervise(Supervisor supervisor, Membership membership, StandbyMonitor monitor) {
        healthChecker
                .filter(HealthChecker::isRequired)
                .ifPresent(each -> each.startReporting(membership, supervisor::isInPlannedStop));
        Optional<TokenFileWriter> file = token.map(config -> startTokenFile(config, membership));
        try (Registration _ = supervisor.restBetweenEvents(membership, monitor::isCalm)) {
            return supervisor.supervise(membership, monitor, programFiles(membership));
        } finally {
            file.ifPresent(TokenFileWriter::close);
        }
    }

    private ProgramFiles programFiles(Membership membership) {
        return () -> {
            directory.restoreFiles();
            return CheckpointExchange.open(directory, membership, reporter, time);
        };
    }

    private TokenFileWriter startTokenFile(TokenFileConfig config, Membership membership) {
        try {
            membership.requestSignedTokens(config.resource());
        } catch (IllegalArgumentException e) {
            throw new UsageException("--sign-for: " + e.getMessage() + ".");
        }
        return TokenFileWriter.start(
                config.file(),
                membership::signedFencingToken,
                MembershipChanges.of(membership)::onAnyChange,
                reporter,
                time);
    }

    /** Periodic check while this instance is a standby. */
    private final class StandbyMonitor implements Runnable {

        private final Membership membership;
        private final Incarnation incarnation;
        private final CheckInFailureReporter failures =
                new CheckInFailureReporter(MIN_FAILURE_DURATION, reporter, time);
        private final long noteAt = time.nanoTime() + context.timeout().toNanos();
        private final Set<String> leaseNotices = new HashSet<>();
        private boolean registered;
        private boolean noticePrinted;
        private Optional<KnownPrimary> reportedPrimary = Optional.empty();

        StandbyMonitor(Membership membership, Incarnation incarnation) {
            this.membership = membership;
            this.incarnation = incarnation;
        }

        @Override
        public void run() {
            MemberStatus status = membership.status();
            MemberRole role = status.role();
            if (role == MemberRole.CLOSED) {
                throw new RunRejectedException(ExitStatus.FAILED, "The client library has closed the membership.");
            }
            if (!registered && membership.isRegistered()) {
                registered = true;
                directory.recordRegistration(incarnation);
            }
            reportOtherPrimary();
            membership
                    .leaseTtlNotice()
                    .filter(leaseNotices::add)
                    .ifPresent(notice -> reporter.accept("--lease-ttl is not used: " + SanitizedText.of(notice) + "."));
            failures.observe(status.failure());
            if (!noticePrinted && role == MemberRole.UNKNOWN && time.nanoTime() - noteAt >= 0) {
                noticePrinted = true;
                RunLog.printNoResponseHint(context);
            }
        }

        /** Whether check-ins succeed. Otherwise a message may become due with time alone. */
        boolean isCalm() {
            MemberStatus status = membership.status();
            return status.role() != MemberRole.UNKNOWN && status.failure().isEmpty();
        }

        private void reportOtherPrimary() {
            Optional<KnownPrimary> primary = OtherPrimary.of(membership);
            if (primary.isPresent()
                    && !primary.map(KnownPrimary::epoch).equals(reportedPrimary.map(KnownPrimary::epoch))) {
                reportedPrimary = primary;
                reporter.accept("Standby; " + primary.get().instanceId() + " is primary, epoch "
                        + primary.get().epoch() + ".");
            }
        }
    }

    /**
     * Reports why check-ins fail: each kind of reason once, until a check-in succeeds. A failure that ends sooner than
     * the given duration is not reported.
     */
    static final class CheckInFailureReporter {

        private final Time time;
        private final Duration minDuration;
        private final Consumer<String> reporter;
        private final Set<String> reported = new HashSet<>();
        private OptionalLong failingSince = OptionalLong.empty();

        CheckInFailureReporter(Duration minDuration, Consumer<String> reporter, Time time) {
            this.time = time;
            this.minDuration = minDuration;
            this.reporter = reporter;
        }

        /** To be called periodically with the reason why the latest check-in has failed; empty if it succeeded. */
        void observe(Optional<String> failure) {
            if (failure.isEmpty()) {
                failingSince = OptionalLong.empty();
                if (!reported.isEmpty()) {
                    reported.clear();
                    reporter.accept("Check-ins succeed again.");
                }
                return;
            }
            long now = time.nanoTime();
            failingSince = OptionalLong.of(failingSince.orElse(now));
            if (now - failingSince.getAsLong() >= minDuration.toNanos() && reported.add(kind(failure.get()))) {
                reporter.accept("Check-ins fail: " + SanitizedText.of(failure.get()) + "; retrying.");
            }
        }

        /**
         * The reason without numbers, such as ports and times, and without the error codes before it: a stream and a
         * single call report the same reason with different codes.
         */
        private static String kind(String reason) {
            return reason.replaceFirst("^([A-Z_]+:? )+", "").replaceAll("[0-9]+", "0");
        }
    }

    /**
     * Configuration of an execution.
     *
     * @param program runs all the time; empty: there are only jobs
     * @param stopSignal also ends coordctl
     * @param onPrimary hook to run before the program is started, once per epoch
     * @param onStandby hook to run after the program has ended
     * @param hookTimeout for each of the two
     * @param jobs of a schedule or a crontab
     * @param guard chosen at its first use, because wrong options must be rejected before any file is created
     */
    record RunConfig(
            Optional<ProcessSpec> program,
            Optional<String> stopSignal,
            Optional<ProcessSpec> onPrimary,
            Optional<ProcessSpec> onStandby,
            Duration hookTimeout,
            RestartPolicy restartPolicy,
            SupervisedWork work,
            Optional<HostJobs> jobs,
            StartReadiness readiness,
            StopBudgets budgets,
            Supplier<ProgramGuard> guard,
            Path programLock,
            RunSurroundings surroundings) {

        Optional<GuardedService> service() {
            return program.flatMap(ProcessSpec::service);
        }
    }
}
