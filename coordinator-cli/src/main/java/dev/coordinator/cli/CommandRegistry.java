package dev.coordinator.cli;

import dev.coordinator.cli.Coordctl.VersionCommand;
import dev.coordinator.cli.backup.BackupCommand;
import dev.coordinator.cli.backup.BackupRestoreCommand;
import dev.coordinator.cli.backup.BackupSaveCommand;
import dev.coordinator.cli.backup.BackupVerifyCommand;
import dev.coordinator.cli.bench.BenchCleanCommand;
import dev.coordinator.cli.bench.BenchCommand;
import dev.coordinator.cli.bench.CheckInBenchCommand;
import dev.coordinator.cli.bench.FailoverBenchCommand;
import dev.coordinator.cli.bench.RegistrationBenchCommand;
import dev.coordinator.cli.bench.SiteBenchCommand;
import dev.coordinator.cli.bench.WatcherBenchCommand;
import dev.coordinator.cli.bundle.BundleCommand;
import dev.coordinator.cli.bundle.DebugCommand;
import dev.coordinator.cli.certs.CertsCommand;
import dev.coordinator.cli.certs.TokenCommand;
import dev.coordinator.cli.cluster.AddNodeCommand;
import dev.coordinator.cli.cluster.CapTtlCommand;
import dev.coordinator.cli.cluster.ClusterCommand;
import dev.coordinator.cli.cluster.ClusterStatusCommand;
import dev.coordinator.cli.cluster.DrainNodeCommand;
import dev.coordinator.cli.cluster.FinalizeUpgradeCommand;
import dev.coordinator.cli.cluster.HoldUpgradeCommand;
import dev.coordinator.cli.cluster.KeysCommand;
import dev.coordinator.cli.cluster.MoveNodeCommand;
import dev.coordinator.cli.cluster.NodeHistoryCommand;
import dev.coordinator.cli.cluster.RemoveNodeCommand;
import dev.coordinator.cli.cluster.ReplaceNodeCommand;
import dev.coordinator.cli.cluster.RotateKeysCommand;
import dev.coordinator.cli.cluster.StatusCommand;
import dev.coordinator.cli.cluster.TransferLeaderCommand;
import dev.coordinator.cli.completion.CompleteCommand;
import dev.coordinator.cli.completion.CompletionCommand;
import dev.coordinator.cli.doctor.DoctorCommand;
import dev.coordinator.cli.fleet.ApplyCommand;
import dev.coordinator.cli.fleet.DrainCommand;
import dev.coordinator.cli.fleet.ExportCommand;
import dev.coordinator.cli.fleet.PoolDeleteCommand;
import dev.coordinator.cli.fleet.RebalanceCommand;
import dev.coordinator.cli.fleet.SiteClearCommand;
import dev.coordinator.cli.fleet.SiteCommand;
import dev.coordinator.cli.fleet.SitePreferCommand;
import dev.coordinator.cli.instance.CheckInCommand;
import dev.coordinator.cli.instance.InstancesCommand;
import dev.coordinator.cli.instance.LeaveCommand;
import dev.coordinator.cli.job.JobPauseCommand;
import dev.coordinator.cli.job.JobResumeCommand;
import dev.coordinator.cli.job.JobRunCommand;
import dev.coordinator.cli.job.JobShowCommand;
import dev.coordinator.cli.job.JobStopCommand;
import dev.coordinator.cli.job.JobsCommand;
import dev.coordinator.cli.join.JoinPoolCommand;
import dev.coordinator.cli.operation.CallOffCommand;
import dev.coordinator.cli.operation.CheckpointClearCommand;
import dev.coordinator.cli.operation.CheckpointCommand;
import dev.coordinator.cli.operation.CheckpointSetCommand;
import dev.coordinator.cli.operation.CheckpointShowCommand;
import dev.coordinator.cli.operation.CordonCommand;
import dev.coordinator.cli.operation.EvictCommand;
import dev.coordinator.cli.operation.FailoverCommand;
import dev.coordinator.cli.operation.PauseCommand;
import dev.coordinator.cli.operation.ResumeCommand;
import dev.coordinator.cli.operation.SwitchoverCommand;
import dev.coordinator.cli.operation.UncordonCommand;
import dev.coordinator.cli.pool.ExplainCommand;
import dev.coordinator.cli.pool.HistoryCommand;
import dev.coordinator.cli.pool.PoolCommand;
import dev.coordinator.cli.pool.PoolSetCommand;
import dev.coordinator.cli.pool.PoolsCommand;
import dev.coordinator.cli.setup.SetupCommand;
import dev.coordinator.cli.top.TopCommand;
import dev.coordinator.cli.watch.WatchCommand;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.Environment;
import dev.coordinator.host.agent.AgentCommand;
import dev.coordinator.host.install.ForceStartCommand;
import dev.coordinator.host.install.HostInstallCommand;
import dev.coordinator.host.install.HostUninstallCommand;
import dev.coordinator.host.run.CronCommand;
import dev.coordinator.host.run.RunCommand;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Registry of the commands by name, in the order of the reference. {@link CommandTopic} has that of the help.
 *
 * <p>Creating a command reads its options from the annotations of its class, which needs milliseconds. Creating all of
 * them took half of the time from the shell to the output, so each command is created on demand.
 */
final class CommandRegistry {

    private static final Set<String> HELP_ARGUMENTS = Set.of("help", "-h", "--help");

    private static final String YES = "--yes";

    private final CommandContext context;
    private final Map<String, Supplier<Object>> factories = new LinkedHashMap<>();

    /** @param whole the command line with all commands */
    CommandRegistry(Environment environment, CommandContext context, Supplier<CommandLine> whole) {
        this.context = context;
        factories.put("status", StatusCommand::new);
        factories.put("pools", PoolsCommand::new);
        factories.put("pool", () -> group(new PoolCommand(), new PoolSetCommand(), new PoolDeleteCommand()));
        factories.put(
                "cluster",
                () -> group(
                        new ClusterCommand(),
                        new ClusterStatusCommand(),
                        new NodeHistoryCommand(),
                        new AddNodeCommand(),
                        new RemoveNodeCommand(),
                        new ReplaceNodeCommand(),
                        new MoveNodeCommand(),
                        new TransferLeaderCommand(),
                        new DrainNodeCommand(),
                        new CapTtlCommand(),
                        new KeysCommand(),
                        new RotateKeysCommand(),
                        new FinalizeUpgradeCommand(),
                        new HoldUpgradeCommand()));
        factories.put("instances", InstancesCommand::new);
        factories.put("history", HistoryCommand::new);
        factories.put("explain", ExplainCommand::new);
        factories.put(
                "jobs",
                () -> group(
                        new JobsCommand(),
                        new JobShowCommand(),
                        new JobRunCommand(),
                        new JobPauseCommand(),
                        new JobResumeCommand(),
                        new JobStopCommand()));
        factories.put("switchover", SwitchoverCommand::new);
        factories.put("failover", FailoverCommand::new);
        factories.put("call-off", CallOffCommand::new);
        factories.put("pause", PauseCommand::new);
        factories.put("resume", ResumeCommand::new);
        factories.put("cordon", CordonCommand::new);
        factories.put("uncordon", UncordonCommand::new);
        factories.put("evict", EvictCommand::new);
        factories.put("drain", DrainCommand::new);
        factories.put("rebalance", RebalanceCommand::new);
        factories.put("site", () -> group(new SiteCommand(), new SitePreferCommand(), new SiteClearCommand()));
        factories.put("apply", ApplyCommand::new);
        factories.put("export", ExportCommand::new);
        factories.put(
                "checkpoint",
                () -> group(
                        new CheckpointCommand(),
                        new CheckpointShowCommand(),
                        new CheckpointSetCommand(),
                        new CheckpointClearCommand()));
        factories.put("check-in", CheckInCommand::new);
        factories.put("leave", LeaveCommand::new);
        factories.put("join", JoinPoolCommand::new);
        factories.put("install", HostInstallCommand::new);
        factories.put("uninstall", HostUninstallCommand::new);
        factories.put("force-start", ForceStartCommand::new);
        factories.put("run", () -> new CommandLine(new RunCommand()).setStopAtPositional(true));
        factories.put("cron", CronCommand::new);
        factories.put("agent", AgentCommand::new);
        factories.put("watch", WatchCommand::new);
        factories.put("doctor", DoctorCommand::new);
        factories.put("debug", () -> group(new DebugCommand(), new BundleCommand()));
        factories.put("top", TopCommand::new);
        factories.put(
                "backup",
                () -> group(
                        new BackupCommand(),
                        new BackupSaveCommand(),
                        new BackupVerifyCommand(),
                        new BackupRestoreCommand()));
        factories.put(
                "bench",
                () -> group(
                        new BenchCommand(),
                        new SiteBenchCommand(),
                        new CheckInBenchCommand(),
                        new RegistrationBenchCommand(),
                        new FailoverBenchCommand(),
                        new WatcherBenchCommand(),
                        new BenchCleanCommand()));
        factories.put("setup", SetupCommand::new);
        factories.put("certs", CertsCommand::new);
        factories.put("token", TokenCommand::new);
        factories.put("completion", CompletionCommand::new);
        factories.put("complete", () -> new CompleteCommand(whole));
        factories.put("version", VersionCommand::new);
        factories.put("help", () -> new HelpCommand(environment, whole));
    }

    private static CommandLine group(Object parent, CliCommand... subcommands) {
        CommandLine group = new CommandLine(parent);
        Stream.of(subcommands).forEach(group::addSubcommand);
        return group;
    }

    void addAll(CommandLine root) {
        add(root, _ -> true);
        HelpLayout.groupCommands(root);
    }

    /**
     * Adds the commands whose names occur in the arguments: if the command line is valid, it means one of them. Returns
     * false and adds nothing if no name occurs, or if the arguments ask for the help of all commands.
     */
    boolean addNamed(CommandLine root, String... arguments) {
        List<String> given = Arrays.asList(arguments);
        if (Stream.of(arguments).anyMatch(HELP_ARGUMENTS::contains)
                || factories.keySet().stream().noneMatch(given::contains)) {
            return false;
        }
        add(root, given::contains);
        return true;
    }

    private void add(CommandLine root, Predicate<String> wanted) {
        factories.forEach((name, maker) -> {
            if (wanted.test(name)) {
                root.addSubcommand(name, maker.get());
            }
        });
        root.getSubcommands().values().forEach(this::initialize);
        HelpLayout.apply(root);
    }

    /** Sets the context. Every command accepts {@code --yes}, so that scripts can always pass it. */
    private void initialize(CommandLine command) {
        if (command.getCommandSpec().userObject() instanceof CliCommand cliCommand) {
            cliCommand.setContext(context);
        }
        CommandSpec spec = command.getCommandSpec();
        if (spec.findOption(YES) == null) {
            spec.addOption(OptionSpec.builder(YES)
                    .type(boolean.class)
                    .hidden(true)
                    .description("Do not ask for confirmation.")
                    .build());
        }
        command.getSubcommands().values().forEach(this::initialize);
    }
}
