package dev.coordinator.host.run;

import com.google.common.base.Suppliers;
import com.google.common.base.Throwables;
import dev.coordinator.client.Member;
import dev.coordinator.command.AcceptOption;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.MemberOptions;
import dev.coordinator.command.Risk;
import dev.coordinator.command.UsageException;
import dev.coordinator.host.cron.CrontabSource;
import dev.coordinator.host.cron.JobSpec;
import dev.coordinator.host.cron.JobSupply;
import dev.coordinator.host.group.GroupRunner;
import dev.coordinator.host.group.GroupRunner.GroupChecks;
import dev.coordinator.host.group.ServiceOptions;
import dev.coordinator.host.guard.Daemons;
import dev.coordinator.host.guard.DelegatedWork;
import dev.coordinator.host.guard.GuardedService;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.guard.ProgramGuard;
import dev.coordinator.host.guard.ServiceStopTime;
import dev.coordinator.host.guard.StopBudgets;
import dev.coordinator.host.guard.StopTimeBudget;
import dev.coordinator.host.guard.StopTimeBudget.LeaseSettings;
import dev.coordinator.host.guard.SupervisedWork;
import dev.coordinator.host.linux.HostInfo;
import dev.coordinator.host.linux.RunRejectedException;
import dev.coordinator.host.liveness.HangDetector;
import dev.coordinator.host.liveness.HealthChecker;
import dev.coordinator.host.liveness.HealthMode;
import dev.coordinator.host.liveness.LivenessOptions;
import dev.coordinator.host.notify.SurroundingUnit;
import dev.coordinator.host.notify.UnitNotifier;
import dev.coordinator.host.run.HostJobs.JobRole;
import dev.coordinator.host.run.RunExecution.RunConfig;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.SystemCommands;
import dev.coordinator.host.startcheck.FileAccess;
import dev.coordinator.host.startcheck.ProcessNeed;
import dev.coordinator.host.startcheck.ProgramNeed;
import dev.coordinator.host.startcheck.StartChecker;
import dev.coordinator.host.startcheck.StartNeed;
import dev.coordinator.host.startcheck.StartReadiness;
import dev.coordinator.host.state.StateDirectory;
import dev.coordinator.host.state.StateOptions;
import dev.coordinator.host.state.StateRoots;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.JobSource;
import dev.coordinator.v1.WorkKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "run",
        sortOptions = false,
        customSynopsis = "coordctl run --pool=POOL --id=INSTANCE [OPTION]... -- COMMAND...",
        description = {
            "Run a program only while this instance is primary.",
            "The program and its processes are stopped before the local lease ends, even if no "
                    + "node responds, or if coordctl itself is killed or suspended.",
        },
        footer = {
            "",
            "The program, the hooks and the health command get COORDINATOR_POOL and COORDINATOR_INSTANCE "
                    + "in their environment. The program and the hooks also get COORDINATOR_EPOCH, which is the "
                    + "fencing token, and COORDINATOR_REASON.",
            "",
            "They read checkpoints with '$COORDINATOR_CHECKPOINT get NAME'. "
                    + "'$COORDINATOR_CHECKPOINT set NAME VALUE' succeeds when the write is confirmed.",
            "",
            "With --schedule, the primary starts the program at each due time, which is in COORDINATOR_DUE, and "
                    + "continues after its exit. Each due run is done, or reported by 'coordctl pool'.",
            "",
            "A signed token is valid for one lease and replaced with each check-in: read its file again "
                    + "for each write. The file appears a moment after the program has started.",
            "",
            "When the program exits and isn't restarted, the lease is handed over at once, and coordctl "
                    + "exits with the program's status. When the program is stopped because this instance is no "
                    + "longer primary, coordctl continues as a standby. TERM, INT, QUIT and the signal of "
                    + "--stop-signal stop both; HUP, USR1 and USR2 are passed to the program.",
            "",
            "Effects outside of its processes outlive the program, for example an IP address added "
                    + "to the host, or jobs started by cron. Use only resources that end with the program's "
                    + "processes. For a systemd service or a container, use 'coordctl install': the unit that it "
                    + "creates gives --unit or --container in place of a command.",
            "",
            "Examples:",
            "  coordctl run --pool billing --id billing-1 -- ./serve",
            "  coordctl run --pool reports --id $(hostname) --restart on-failure -- \\",
            "      sh -c 'while ./report; do sleep 3600; done'",
            "  coordctl run --pool db --id db-1 --health-command 'pg_isready -q' -- ./writer",
            "  coordctl run --pool web --id web-1 --liveness-http http://127.0.0.1/ -- ./web",
            "  coordctl run --pool backup --id $(hostname) --schedule '0 3 * * *' -- ./backup",
        })
public final class RunCommand extends CliCommand implements UnitCommand {

    @Option(names = "--pool", order = 1, required = true, paramLabel = "POOL", description = "The pool.")
    private String pool = "";

    @Option(
            names = "--id",
            order = 2,
            required = true,
            paramLabel = "INSTANCE",
            description = "The instance. Each instance has its own id, which stays the same across restarts.")
    private String instance = "";

    @Mixin
    private final ServiceOptions serviceOptions = new ServiceOptions();

    @Mixin
    private final MemberOptions memberOptions = new MemberOptions();

    @Mixin
    private final ProgramOptions options = new ProgramOptions();

    @Mixin
    private final LivenessOptions livenessOptions = new LivenessOptions();

    @Mixin
    private final ScheduleOptions scheduleOptions = new ScheduleOptions();

    @Mixin
    private final WaitForJobsOption waitForJobs = new WaitForJobsOption();

    @Mixin
    private final AcceptOption accept = new AcceptOption();

    @Mixin
    private final StateOptions stateOptions = new StateOptions();

    @Option(
            names = "--sign-for",
            order = 41,
            paramLabel = "RESOURCE",
            description = "Request signed fencing tokens for this resource. The program reads the latest one from the "
                    + "file that COORDINATOR_TOKEN_FILE names.")
    private String resource = "";

    @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "The program and its arguments, after --.")
    private List<String> command = List.of();

    private final Supplier<RunLog> log = Suppliers.memoize(() -> new RunLog(context));

    private final Supplier<StartChecker> startChecker = Suppliers.memoize(() -> new StartChecker(context.time()));

    private final Supplier<Optional<CrontabSource>> crontab =
            Suppliers.memoize(() -> scheduleOptions.crontab(context, pool, options.daemons(), log.get()));

    private Optional<UnitNotifier> unit = Optional.empty();

    private Optional<GuardedService> service = Optional.empty();

    private Optional<UnitRestarts> restarts = Optional.empty();

    /** Whether the program or service was not there at the latest look. */
    private boolean lacksWork;

    @Override
    public Integer call() throws InterruptedException {
        try (RunLog _ = log.get();
                StartChecker _ = startChecker.get()) {
            return run();
        } finally {
            unit.ifPresent(UnitNotifier::close);
        }
    }

    @Override
    public Member failedMember(List<String> commandLine) {
        return memberOptions.memberIgnoringErrors(pool, instance);
    }

    @Override
    public Path stateRoot() {
        return stateOptions.root(context);
    }

    @Override
    public boolean mayBeRepaired() {
        return lacksWork && isWorkAvailable();
    }

    @Override
    public List<String> stopStrayWork() {
        try {
            return namedService(new SystemCommands(context.time()))
                    .map(ManagedService::stopUninspected)
                    .orElse(List.of());
        } catch (UsageException namesNoGroup) {
            return List.of();
        }
    }

    private boolean isWorkAvailable() {
        try {
            requireWork(new SystemCommands(context.time()));
            return true;
        } catch (RunRejectedException | UsageException stillMissing) {
            return false;
        }
    }

    private void requireWork(HostCommands commands) {
        lacksWork = true;
        service = namedService(commands).map(named -> GuardedService.of(named, commands, context));
        HostInfo.requireTools();
        if (service.isEmpty()) {
            HostInfo.requireProgram(command.getFirst(), searchPath());
        }
        lacksWork = false;
    }

    private String searchPath() {
        return HostInfo.searchPath(context.environmentVariable("PATH"));
    }

    /** Rejects the options that a run would reject. It starts nothing, and creates no file. */
    public void validate() {
        try (RunLog _ = log.get()) {
            var _ = memberOptions.member(pool, instance);
            var _ = namedService(new SystemCommands(context.time()));
            accept.require(risks());
            var _ = setup(context.root(), job(), this::budget);
            crontab.get().ifPresent(source -> source.check(List.of()));
        }
    }

    /** Those of a group's crontab, after {@link #validate}. A group has its declarations in a file. */
    public List<Risk> risksOfJobs() {
        return crontab.get().map(CrontabSource::risks).orElse(List.of());
    }

    private List<String> declarationsOfGroup() {
        try {
            return service.orElseThrow().service().declarations();
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    /** The risks of a group that don't come from its members. */
    private List<String> otherRisksOfGroup() {
        List<String> names = new ArrayList<>(UnitsOfPool.undeclared(context.root(), pool));
        options.onStandby(Map.of()).ifPresent(_ -> names.add(ServiceOptions.RISK_OF_STANDBY_HOOK.name()));
        risksOfJobs().forEach(risk -> names.add(risk.name()));
        return names;
    }

    private List<Risk> risks() {
        return DelegatedWork.riskOf(command).stream().toList();
    }

    private Optional<ManagedService> namedService(HostCommands commands) {
        Optional<ManagedService> named = serviceOptions
                .service(context.root(), commands)
                .map(group -> group.inPool(pool).withCrontab(scheduleOptions.hasCrontab()));
        if (named.isPresent() != command.isEmpty()) {
            throw new UsageException(
                    named.isEmpty()
                            ? "Missing required parameter: 'COMMAND'. Give the program after --."
                            : "A service or container needs no command, but '" + command.getFirst() + "' was given.");
        }
        if (named.isPresent()
                && (options.describesProcess()
                        || (options.daemons() != Daemons.UNDECLARED && !scheduleOptions.hasCrontab())
                        || scheduleOptions.job(context).isPresent()
                        || !resource.isEmpty())) {
            throw new UsageException("--schedule, --sign-for, --restart, --stop-signal, --signal-scope, --daemons and"
                    + " --stdin are for a program. They can't be used with a service or container.");
        }
        if (named.isEmpty() && scheduleOptions.hasCrontab()) {
            throw new UsageException(
                    "--crontab is for a service or container. Run a crontab alone with 'coordctl cron'.");
        }
        if (named.isEmpty() && options.healthMode() == HealthMode.PREFER) {
            throw new UsageException("--health-mode prefer is for a floating address, a service or a container."
                    + " It can't be used with a program.");
        }
        return named;
    }

    /** Refuses what isn't declared. But a unit may be older than that refusal, and an upgrade must not stop it. */
    private Member member() {
        Member given = memberOptions.member(pool, instance);
        if (FailedUnit.isShippedUnit(context)) {
            return UnitReport.withHostLabel(given);
        }
        accept.require(risks());
        return given;
    }

    private HostReport hostReport() {
        return UnitReport.of(service.isPresent() ? WorkKind.WORK_KIND_GROUP : WorkKind.WORK_KIND_PROGRAM, context)
                .addAllUndeclared(UnitsOfPool.undeclared(context.root(), pool))
                .addAllUndeclared(
                        accept.undeclared(risks()).stream().map(Risk::name).toList())
                .build();
    }

    private int run() throws InterruptedException {
        Member member = member();
        HostCommands commands = new SystemCommands(context.time());
        requireWork(commands);
        Optional<JobDefinition> job = job();
        Supplier<StopBudgets> budget = Suppliers.memoize(this::budget);
        Path wanted = stateRoot();
        restarts = FailedUnit.isShippedUnit(context) ? Optional.of(UnitRestarts.begin(wanted)) : Optional.empty();
        if (!SurroundingUnit.ofThisProcess(context::environmentVariable, commands)
                .isNotifiedByAnotherProcess()) {
            unit = UnitNotifier.open(context::environmentVariable, log.get()::alert, context.time());
        }
        Setup setup = setup(wanted, job, budget); // It rejects wrong options before any file is created.
        Path root = StateRoots.of(context).usable(wanted, pool, instance, this::report);
        if (!root.equals(wanted)) {
            setup = setup(root, job, budget);
        }
        try (StateDirectory directory = StateDirectory.open(root, pool, instance, this::report)) {
            return new RunExecution(context, member, directory, setup.health(), setup.token(), this::report)
                    .execute(setup.config(), hostReport(), unit, log.get()::alert);
        }
    }

    /** What depends on the root of the state directory, because processes get its paths in their environment. */
    private record Setup(Optional<TokenFileConfig> token, Optional<HealthChecker> health, RunConfig config) {}

    private Setup setup(Path root, Optional<JobDefinition> job, Supplier<StopBudgets> budget) {
        Optional<TokenFileConfig> token = resource.isEmpty()
                ? Optional.empty()
                : Optional.of(new TokenFileConfig(resource, StateDirectory.tokenFile(root, pool, instance)));
        Map<String, String> environment =
                ProcessSpec.instanceEnvironment(pool, instance, token.map(TokenFileConfig::file));
        unit.map(UnitNotifier::programEnvironment).ifPresent(environment::putAll);
        Supplier<ProgramGuard> guard =
                Suppliers.memoize(() -> ProgramGuard.choose(root, StateRoots.of(context), context.time()));
        Optional<HealthChecker> healthChecker = options.health(guard, environment, this::report, context.time());
        Path checkpoints = StateDirectory.checkpointDirectory(root, pool, instance);
        Map<String, String> ofPrimary = new TreeMap<>(environment);
        ofPrimary.put(
                "COORDINATOR_CHECKPOINT",
                CheckpointExchange.command(checkpoints).toString());
        return new Setup(
                token,
                healthChecker,
                runConfig(
                        StateDirectory.programLock(root, pool, instance),
                        ofPrimary,
                        job,
                        healthChecker,
                        budget,
                        guard));
    }

    private Optional<JobDefinition> job() {
        Optional<JobDefinition> job = scheduleOptions.job(context);
        if (job.isPresent() && options.restartsProgram()) {
            throw new UsageException("--restart can't be used with --schedule: a failed run is not repeated.");
        }
        if (job.isPresent() && livenessOptions.isGiven()) {
            throw new UsageException("A liveness check can't be used with --schedule. Limit a run with --time-limit.");
        }
        scheduleOptions.zoneWarnings(context).forEach(this::report);
        return job;
    }

    private RunConfig runConfig(
            Path programLock,
            Map<String, String> environment,
            Optional<JobDefinition> job,
            Optional<HealthChecker> health,
            Supplier<StopBudgets> budget,
            Supplier<ProgramGuard> guard) {
        ProcessSpec program = service.map(
                        each -> ProcessSpec.of(each, ProcessSpec.instanceEnvironment(pool, instance, Optional.empty())))
                .orElseGet(() -> new ProcessSpec(command, environment, options.stopSignal(), options.input())
                        .withDaemons(daemons()));
        List<HangDetector> detectors = hangDetectors(environment, guard);
        StartReadiness readiness = new StartReadiness(
                startChecker.get(),
                new ProcessNeed(guard),
                startNeeds(detectors),
                job.isPresent() || options.onPrimary(environment).isPresent(),
                log.get()::alert,
                context.time());
        return new RunConfig(
                job.isPresent() ? Optional.empty() : Optional.of(program),
                program.stopSignal(),
                options.onPrimary(environment).map(hook -> hook.withDaemons(daemons())),
                options.onStandby(environment),
                options.hookTimeout(),
                options.restarts(RandomGenerator.getDefault()),
                work(HangDetector.allOf(detectors), health, readiness),
                jobs(job, program, environment, readiness),
                readiness,
                budget.get(),
                guard,
                programLock,
                new RunSurroundings(
                        context.layout().columns().isPresent(),
                        options.signalScope(),
                        restarts,
                        jobPatience(job.isPresent() || service.isPresent())));
    }

    private Optional<HostJobs> jobs(
            Optional<JobDefinition> job,
            ProcessSpec program,
            Map<String, String> environment,
            StartReadiness readiness) {
        JobRole role = job.isPresent() ? JobRole.PROGRAM : JobRole.GROUP_MEMBER;
        return job.map(definition -> JobSupply.of(new JobSpec(
                        definition,
                        program,
                        JobSource.getDefaultInstance(),
                        scheduleOptions.timeLimit(),
                        0,
                        List.of())))
                .or(() -> crontab.get().map(source -> source.followInGroup(this::declarationsOfGroup)))
                .map(supply -> new HostJobs(
                        supply, role, environment, readiness, this::report, log.get()::alert, context.time()));
    }

    private Duration jobPatience(boolean mayHaveJob) {
        Duration wanted = waitForJobs.patience();
        if (!mayHaveJob) {
            return wanted;
        }
        Duration afterWait =
                options.stopTimeout().orElse(StopTimeBudget.DEFAULT).plus(options.hookTimeout());
        return SurroundingUnit.ofThisProcess(context::environmentVariable, new SystemCommands(context.time()))
                .limitWaitAtStop(wanted, afterWait);
    }

    /**
     * The hook of a service has no declaration. An installed program lacks one only if release 1.6.0 has installed it: its
     * daemons survive the upgrade, and are reported.
     */
    private Daemons daemons() {
        boolean mayBeUndeclared = service.isPresent() || UnitReport.isInstalled(context);
        return options.daemons() == Daemons.UNDECLARED && !mayBeUndeclared ? Daemons.STOP : options.daemons();
    }

    private SupervisedWork work(HangDetector liveness, Optional<HealthChecker> health, StartReadiness readiness) {
        if (service.isEmpty()) {
            return new ProgramWork(liveness, restarts, context.time());
        }
        Optional<HealthChecker> preference = health.filter(check -> !check.isRequired());
        return GroupRunner.of(
                service.get(),
                new GroupChecks(preference, liveness, readiness),
                this::otherRisksOfGroup,
                unit,
                this::report,
                log.get()::alert,
                this::crash,
                context.time());
    }

    /** Ends this process as a kill would: the guard stops the group, and systemd starts coordctl again. */
    private void crash(Throwable error) {
        try {
            log.get()
                    .alert("Exiting, because the group can't be watched any more: "
                            + Throwables.getStackTraceAsString(error));
            log.get().close();
        } finally {
            Runtime.getRuntime().halt(ExitStatus.FAILED.code());
        }
    }

    private List<HangDetector> hangDetectors(Map<String, String> environment, Supplier<ProgramGuard> guard) {
        List<HangDetector> detectors = new ArrayList<>();
        livenessOptions.check(guard, environment, this::report, context.time()).ifPresent(detectors::add);
        unit.ifPresent(notifier -> detectors.add(notifier.programWatchdog()));
        return detectors;
    }

    private List<StartNeed> startNeeds(List<HangDetector> detectors) {
        List<StartNeed> needs = new ArrayList<>();
        if (!command.isEmpty()) {
            needs.add(new ProgramNeed(command.getFirst(), searchPath(), FileAccess.OWN));
        }
        detectors.forEach(detector -> needs.addAll(detector.needs()));
        return needs;
    }

    private StopBudgets budget() {
        Duration statedTtl = memberOptions.member(pool, instance).leaseTtl();
        return CommonOptions.requireValid(
                pool,
                () -> new StopBudgets(
                        options.stopTimeout(),
                        () -> service.map(each -> ServiceStopTime.wanted(each.plan()))
                                .orElse(StopTimeBudget.DEFAULT),
                        LeaseSettings.expected(
                                context, pool, statedTtl.isZero() ? Optional.empty() : Optional.of(statedTtl)),
                        () -> LeaseSettings.current(context, pool),
                        RunCommand::readInBackground));
    }

    private static void readInBackground(Runnable reading) {
        try {
            Thread.ofPlatform().daemon().name("coordctl-settings").start(reading);
        } catch (OutOfMemoryError lacksThreads) {
            // The work continues with a provisional time to stop.
        }
    }

    private void report(String text) {
        log.get().report(text);
    }
}
