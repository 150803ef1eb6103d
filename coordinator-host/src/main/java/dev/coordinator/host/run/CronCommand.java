package dev.coordinator.host.run;

import static dev.coordinator.command.CommonOptions.requireValid;

import com.google.common.base.Preconditions;
import com.google.common.base.Suppliers;
import dev.coordinator.client.Member;
import dev.coordinator.command.AcceptOption;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.MemberOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.host.cron.CrontabOptions;
import dev.coordinator.host.cron.CrontabSource;
import dev.coordinator.host.cron.CrontabSource.CrontabSettings;
import dev.coordinator.host.cron.JobOptions;
import dev.coordinator.host.cron.JobSupply;
import dev.coordinator.host.guard.DaemonsOption;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.guard.ProgramGuard;
import dev.coordinator.host.guard.SignalScope;
import dev.coordinator.host.guard.StopBudgets;
import dev.coordinator.host.guard.StopTimeBudget;
import dev.coordinator.host.linux.HostInfo;
import dev.coordinator.host.notify.SurroundingUnit;
import dev.coordinator.host.run.HostJobs.JobRole;
import dev.coordinator.host.run.RunExecution.RunConfig;
import dev.coordinator.host.service.SystemCommands;
import dev.coordinator.host.startcheck.ProcessNeed;
import dev.coordinator.host.startcheck.StartChecker;
import dev.coordinator.host.startcheck.StartReadiness;
import dev.coordinator.host.state.StateDirectory;
import dev.coordinator.host.state.StateOptions;
import dev.coordinator.host.state.StateRoots;
import dev.coordinator.time.Time;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.WorkKind;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cron",
        sortOptions = false,
        description = {
            "Run the jobs of a crontab on one host at a time.",
            "Start it with the same file on each host. Each due run is done, or reported by 'coordctl jobs'.",
        },
        footer = {
            "",
            "All jobs run on the primary of one pool, and move together. To spread jobs, use several files. A comment such as '# name: backup' above a line names its job, and so do those of Ansible, Puppet and Chef. "
                    + "Without one, the name is derived from the command, so a changed command is a new job.",
            "",
            "The file is read again when it changes, and on HUP; on a terminal, HUP ends the command. A file with an error changes nothing; at the start, its valid lines run. The output of the jobs "
                    + "goes to standard output, with their names. --spread is always on, and the label host defaults to the id.",
            "",
            "Examples:",
            "  coordctl cron --check /etc/billing.cron",
            "  coordctl cron /etc/billing.cron",
            "  coordctl cron --user-column --pool-prefix cron/web /etc/web/cron.d",
            "  coordctl cron --time-limit 2h --error-lines 5 /etc/billing.cron",
        })
public final class CronCommand extends CliCommand implements UnitCommand {

    @Parameters(paramLabel = "FILE", description = "The crontab, or a directory of crontabs such as /etc/cron.d.")
    private Path path = Path.of("");

    @Option(names = "--check", order = 0, description = "Only check the file, and show each job's next three runs.")
    private boolean check;

    @Option(
            names = "--id",
            order = 1,
            paramLabel = "INSTANCE",
            description = "The instance; each host needs its own. Default: the host name.")
    @Nullable
    private String instance;

    @Option(
            names = "--pool-prefix",
            order = 2,
            paramLabel = "POOL",
            description = "The pool: the same on all hosts, and different for each crontab. "
                    + "Default: cron/ and the name of the file.")
    @Nullable
    private String prefix;

    @Mixin
    private final MemberOptions memberOptions = new MemberOptions();

    @Mixin
    private final JobOptions jobOptions = new JobOptions();

    @Mixin
    private final CrontabOptions crontabOptions = new CrontabOptions();

    @Option(
            names = "--stop-timeout",
            order = 15,
            paramLabel = "DURATION",
            description =
                    "Time from TERM to KILL for a run that must stop. Default: 10s, or less if the lease is short.")
    @Nullable
    private Duration stopTimeout;

    @Mixin
    private final WaitForJobsOption waitForJobs = new WaitForJobsOption();

    @Mixin
    private final DaemonsOption daemons = new DaemonsOption();

    @Mixin
    private final AcceptOption accept = new AcceptOption();

    @Mixin
    private final StateOptions stateOptions = new StateOptions();

    /** The host's name and the time of the crontab, as the start has found them. Both may appear late in a boot. */
    private Optional<String> hostAtStart = Optional.empty();

    /** What {@code --check} has read. */
    private Optional<CrontabSource> checked = Optional.empty();

    @Override
    public Integer call() throws InterruptedException {
        hostAtStart = Optional.of(describeHost());
        var _ = waitForJobs.patience();
        if (stopTimeout != null) {
            CommonOptions.requireRange("--stop-timeout", stopTimeout, Duration.ZERO, Duration.ofHours(1));
        }
        Member member = member();
        try (RunLog log = new RunLog(context)) {
            CrontabSettings settings = new CrontabSettings(
                    crontabOptions,
                    jobOptions,
                    daemons.declaration(),
                    Optional.empty(),
                    FailedUnit.isShippedUnit(context));
            CrontabSource crontab = new CrontabSource(context, path, member.pool(), settings, log);
            if (!check) {
                return run(crontab, member, log);
            }
            crontab.check(stateOptions
                    .rootIfKnown(context)
                    .map(root -> StateDirectory.poolsOf(root, member.instanceId()))
                    .orElse(List.of()));
            accept.require(crontab.risks());
            checked = Optional.of(crontab);
            return 0;
        }
    }

    /** The unit names the crontab last. The parser may have taken the value of a mistyped option for it. */
    @Override
    public Member failedMember(List<String> commandLine) {
        return memberOptions.memberIgnoringErrors(poolOf(Path.of(commandLine.getLast())), instanceId());
    }

    @Override
    public Path stateRoot() {
        return stateOptions.root(context);
    }

    @Override
    public boolean mayBeRepaired() {
        return hostAtStart.isPresent() && !hostAtStart.get().equals(describeHost());
    }

    private String describeHost() {
        return context.userAtHost() + " " + path.toFile().lastModified();
    }

    /** Checks the crontab, and prints its jobs. It needs the option {@code --check}. */
    public void validate() {
        try {
            Preconditions.checkState(check && call() == 0, "the check has no result");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("a check doesn't wait", e);
        }
    }

    /** Refuses the pool of an unrelated crontab. Call it after {@link #validate}, for a host that is new to this one. */
    public void requireOwnPrefix() {
        try {
            accept.require(
                    checked.orElseThrow().findOtherCrontab(false).stream().toList());
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
                throw e;
            }
            context.printNotice("coordctl: The token may not read the pool " + poolOf(path)
                    + ". Make sure that no other crontab uses it.");
        }
    }

    private int run(CrontabSource crontab, Member member, RunLog log) throws InterruptedException {
        HostInfo.requireTools();
        String pool = member.pool();
        String id = member.instanceId();
        List<String> earlierPools = StateDirectory.poolsOf(stateRoot(), id);
        if (!earlierPools.contains(pool) && crontab.requireSomeJob() && !FailedUnit.isShippedUnit(context)) {
            accept.require(crontab.risks());
            requireNoOtherFile(crontab);
        }
        Path root = StateRoots.of(context).usable(stateRoot(), pool, id, log::report);
        HostReport host = UnitReport.of(WorkKind.WORK_KIND_CRONTAB, context)
                .addAllUndeclared(UnitsOfPool.undeclared(context.root(), pool))
                .build();
        try (StartChecker checker = new StartChecker(context.time());
                StateDirectory directory = StateDirectory.open(root, pool, id, log::report)) {
            return new RunExecution(context, member, directory, Optional.empty(), Optional.empty(), log::report)
                    .execute(
                            runConfig(crontab.follow(earlierPools, accept.names()), member, directory, checker, log),
                            host,
                            Optional.empty(),
                            log::alert);
        }
    }

    /** {@code install} has checked the crontab of a unit. A start needs no cluster, so it continues if that can't be asked. */
    private void requireNoOtherFile(CrontabSource crontab) {
        try {
            accept.require(crontab.findOtherCrontab(true).stream().toList());
        } catch (StatusRuntimeException | ClusterUnavailableException unknown) {
            // The cluster still reports that the files differ.
        }
    }

    private RunConfig runConfig(
            JobSupply jobs, Member member, StateDirectory directory, StartChecker checker, RunLog log) {
        Time time = context.time();
        Supplier<ProgramGuard> guard =
                Suppliers.memoize(() -> ProgramGuard.choose(directory.root(), StateRoots.of(context), time));
        StartReadiness readiness =
                new StartReadiness(checker, new ProcessNeed(guard), List.of(), true, log::alert, time);
        Map<String, String> environment =
                ProcessSpec.instanceEnvironment(member.pool(), member.instanceId(), Optional.empty());
        environment.put(
                "COORDINATOR_CHECKPOINT",
                CheckpointExchange.command(directory.checkpointDirectory().toAbsolutePath())
                        .toString());
        Optional<Duration> stopTime = Optional.ofNullable(stopTimeout);
        Duration patience = SurroundingUnit.ofThisProcess(context::environmentVariable, new SystemCommands(time))
                .limitWaitAtStop(waitForJobs.patience(), stopTime.orElse(StopTimeBudget.DEFAULT));
        return new RunConfig(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Duration.ZERO,
                new RestartPolicy(
                        RestartPolicy.Mode.NEVER, Duration.ZERO, Duration.ZERO, 0, RandomGenerator.getDefault()),
                ProgramWork.unwatched(time),
                Optional.of(new HostJobs(jobs, JobRole.CRONTAB, environment, readiness, log::report, log::alert, time)),
                readiness,
                StopBudgets.of(stopTime, Optional.empty()),
                guard,
                directory.programLock(),
                new RunSurroundings(
                        context.layout().columns().isPresent(), SignalScope.AUTO, Optional.empty(), patience));
    }

    private String poolOf(Path crontab) {
        if (prefix != null) {
            return prefix;
        }
        Path named = crontab.endsWith(".") || crontab.endsWith("..")
                ? crontab.toAbsolutePath().normalize()
                : crontab;
        return "cron/" + String.valueOf(named.getFileName()).replaceAll("[^A-Za-z0-9._:-]", "_");
    }

    private String instanceId() {
        return instance != null ? instance : hostName();
    }

    private Member member() {
        Member member = memberOptions.member(poolOf(path), instanceId());
        String host = member.labels().getOrDefault("host", member.instanceId());
        // 'coordctl drain' finds a host by its label.
        return requireValid(() -> member.label("host", host).spread(true));
    }

    private String hostName() {
        String userAtHost = context.userAtHost();
        String host = userAtHost.contains("@") ? userAtHost.substring(userAtHost.lastIndexOf('@') + 1) : "localhost";
        if (!check && host.matches("localhost(\\..*)?")) {
            throw new UsageException("This host has no name of its own. Give each host a different --id.");
        }
        return host;
    }
}
