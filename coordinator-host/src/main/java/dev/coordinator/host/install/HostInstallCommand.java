package dev.coordinator.host.install;

import dev.coordinator.client.internal.Secrets;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.command.AcceptOption;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ErrorReporter;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.Risk;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.group.ServiceOptions;
import dev.coordinator.host.install.HostPlan.HostStep;
import dev.coordinator.host.install.JoinWait.JoinOutcome;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.SystemCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Unmatched;

@Command(
        name = "install",
        sortOptions = false,
        customSynopsis = {
            "coordctl install FILE [--floating-ip=ADDRESS]... [--unit=UNIT]...",
            "           [--compose=FOLDER | --container=NAME] [--crontab=FILE] [OPTION]...",
            "  or:  coordctl install FILE (--crontab=FILE | --agent) [OPTION]...",
            "  or:  coordctl install FILE [OPTION]... -- COMMAND...",
        },
        description = {
            "Set up services, addresses, containers, a program or a crontab to run on one host at a time.",
            "Run it as root on each host. It creates a unit of systemd, which starts now and at each boot, and waits "
                    + "until this host has joined its pool, and a group runs on the primary. "
                    + "It is safe to repeat, and 'coordctl uninstall' undoes it.",
        },
        footer = {
            "",
            "All other options are those of 'coordctl run', or of 'coordctl cron' or 'coordctl agent'.",
            "",
            "Addresses, units, a project of Compose and a crontab form one group, and move together. To add or remove a "
                    + "member, run the command again with all members.",
            "",
            "--crontab without other members joins the installed group of --pool, or runs on its own with "
                    + "--pool-prefix. With neither, a host that has a group asks which you mean.",
            "",
            "What could run on two hosts, or lose its data at a move, is refused until you declare it with --accept. A declaration is remembered until its subject changes.",
            "",
            "A service or container that runs is stopped first. From then on it starts only on the primary, also if "
                    + "it is started by hand. A container must have been created with the option "
                    + "--cgroup-parent coordinator-NAME.slice, in which _ replaces each - of its name.",
            "",
            "Examples:",
            "  sudo coordctl install orders.connection --unit mosquitto.service",
            "  sudo coordctl install orders.connection --pool orders/shop \\",
            "      --floating-ip 192.0.2.10/24 --unit nginx --unit worker",
            "  sudo coordctl install orders.connection --compose /srv/shop",
            "  sudo coordctl install orders.connection --container web --lease-ttl 20s",
            "  sudo coordctl install orders.connection --crontab ./nightly --dry-run",
            "  sudo coordctl install orders.connection --crontab ./dumps --pool orders/shop",
            "  sudo coordctl install orders.connection --user orders -- /opt/orders/serve",
        })
public final class HostInstallCommand extends CliCommand {

    private static final Pattern CALLER = Pattern.compile("# Connection file of (\\S+)\\. ");

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "The application's connection file, from 'coordctl setup'.")
    private Path file = Path.of("");

    @Mixin
    private final ServiceOptions serviceOptions = new ServiceOptions();

    @Mixin
    private final WorkOptions work = new WorkOptions();

    @Mixin
    private final ProjectOptions project = new ProjectOptions();

    @Mixin
    private final AcceptOption accept = new AcceptOption();

    @Option(
            names = "--pool",
            order = 5,
            paramLabel = "POOL",
            description = "The pool, which is the same on all hosts. Default: the application of the connection file; "
                    + "for a service or container, APPLICATION/NAME.")
    @Nullable
    private String pool;

    @Option(
            names = "--user",
            order = 6,
            paramLabel = "USER",
            description =
                    "The user of a program or crontab. Default: coordinator-run for a program, root for a crontab.")
    @Nullable
    private String user;

    @Option(
            names = "--check-options",
            order = 10,
            description = "Only check the options of a group. That works on any machine, and doesn't read FILE.")
    private boolean checksOptions;

    @Unmatched
    private final List<String> others = new ArrayList<>();

    private final List<String> warnings = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        PlanExecution execution = new PlanExecution(context, work.isDryRun());
        return execution.attempt(() -> install(execution));
    }

    private int install(PlanExecution execution) throws IOException, InterruptedException {
        HostCommands commands = new SystemCommands(context.time());
        Optional<ManagedService> service = serviceOptions.service(context.root(), commands);
        if (checksOptions) {
            new InstallationReader(context, commands, request(service, "")).checkOptions();
            return ExitStatus.OK.code();
        }
        String connection = readConnection();
        CommandContext cluster = context.withConnection(Files.isRegularFile(file) ? file.toString() : connection);
        InstallationReader reader = new InstallationReader(cluster, commands, request(service, connection));
        execution.requireRootAndSystemd();
        Installation wanted;
        try {
            wanted = reader.read();
        } catch (ClusterUnavailableException unavailable) {
            // Only this context knows that the endpoints are from the connection file.
            return new ErrorReporter(cluster).report(unavailable).code();
        }
        InstallPlanner planner = new InstallPlanner(context.root(), commands);
        HostPlan plan = planner.install(wanted, ShippedUnits.ofThisProcess());
        List<HostStep> steps = plan.steps();
        reader.warnings().forEach(this::warn);
        List<Risk> undeclared = accept.undeclared(
                Stream.concat(reader.risks().stream(), plan.risks().stream()).toList());
        if (!undeclared.isEmpty()) {
            undeclared.forEach(risk -> context.printError(risk.describe()));
            return ExitStatus.USAGE.code();
        }
        InstalledInstances instances = new InstalledInstances(context, commands);
        LoggedKills kills = new LoggedKills(commands, wanted.unit());
        execution.carryOut(steps);
        instances.reportRemoved().forEach(this::warn);
        if (!work.isDryRun()) {
            planner.freed().warnings().forEach(this::warn);
            planner.freed().advice().ifPresent(this::warn);
            wanted.service().ifPresent(each -> requestInspection(each.service()));
        }
        JoinWait wait = new JoinWait(
                cluster, commands, wanted, !steps.isEmpty() && !InstallPlanner.starts(wanted.unit(), steps));
        JoinOutcome outcome = work.isDryRun() ? new JoinOutcome("", true, "") : wait.await();
        if (!work.isDryRun() && !steps.isEmpty()) {
            kills.read().forEach(this::warn);
        }
        wait.warnings().forEach(clause -> warn(clause + "."));
        JsonObjectBuilder details = new JsonObjectBuilder()
                .with("role", outcome.role())
                .with("outcome", Secrets.hide(outcome.text()))
                .withTexts("warnings", warnings);
        wanted.member().ifPresent(member -> details.with("pool", member.pool()).with("instanceId", member.id()));
        execution.printResult(wanted.unit(), steps, details, outcome.isWorking() ? outcome.text() : "");
        if (!outcome.isWorking()) {
            context.printError(outcome.text());
        }
        return (outcome.isWorking() ? ExitStatus.OK : ExitStatus.FAILED).code();
    }

    /** Otherwise a coordctl that keeps running would report for a while what has just been repaired. */
    private static void requestInspection(ManagedService group) {
        try {
            Files.write(group.inspectionRequest(), new byte[0]);
        } catch (IOException notRunning) {
            // It inspects the group when it starts.
        }
    }

    private InstallRequest request(Optional<ManagedService> service, String connection) {
        return new InstallRequest(
                file,
                connection,
                application(connection),
                service,
                work,
                project,
                Optional.ofNullable(pool),
                Optional.ofNullable(user),
                accept.names(),
                others,
                context::environmentVariable);
    }

    private void warn(String text) {
        String shown = Secrets.hide(SanitizedText.of(text));
        warnings.add(shown);
        context.printDiagnostic("Warning: " + shown);
    }

    private String readConnection() {
        try {
            return TextFiles.read(file);
        } catch (IOException e) {
            throw new UsageException("The connection file can't be read: " + e.getMessage() + ".");
        }
    }

    /** The file may have been renamed, so its comment counts first. */
    private String application(String connection) {
        return CALLER.matcher(connection)
                .results()
                .findFirst()
                .map(comment -> comment.group(1))
                .orElse(String.valueOf(file.getFileName()).replaceFirst("\\.connection$", ""));
    }
}
