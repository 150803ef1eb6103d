package dev.coordinator.cli.daemon.install;

import dev.coordinator.cli.command.CliCommand;
import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.daemon.install.HostPlan.HostStep;
import dev.coordinator.cli.daemon.install.HostUnit.UnitKind;
import dev.coordinator.cli.daemon.service.HostCommands;
import dev.coordinator.cli.daemon.service.ManagedService;
import dev.coordinator.cli.daemon.service.ServiceOptions;
import dev.coordinator.cli.daemon.service.SystemCommands;
import dev.coordinator.cli.text.JsonObjectBuilder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "uninstall",
        sortOptions = false,
        description = {
            "Undo 'coordctl install' on this host.",
            "If this host is primary, its work stops and a standby takes over. A service or container stays stopped, "
                    + "but can be started again as before. Needs root.",
        },
        footer = {
            "",
            "Examples:",
            "  sudo coordctl uninstall --unit mosquitto",
            "  sudo coordctl uninstall --pool billing"
        })
public final class HostUninstallCommand extends CliCommand {

    @Mixin
    private final ServiceOptions serviceOptions = new ServiceOptions();

    @Mixin
    private final WorkOptions work = new WorkOptions();

    @Option(names = "--pool", order = 5, paramLabel = "POOL", description = "The program of this pool.")
    @Nullable
    private String pool;

    @Override
    public Integer call() throws InterruptedException {
        PlanExecution execution = new PlanExecution(context, work.isDryRun());
        return execution.attempt(() -> uninstall(execution));
    }

    private int uninstall(PlanExecution execution) throws IOException {
        HostCommands commands = new SystemCommands(context.time());
        Optional<ManagedService> service = serviceOptions.service(context.root(), commands);
        List<HostUnit> named = Stream.of(
                        service.map(HostUnit::of),
                        work.crontab().map(HostUnit::ofCrontab),
                        Optional.of(HostUnit.AGENT).filter(agent -> work.isAgent()),
                        Optional.ofNullable(pool).map(HostUnit::ofProgram))
                .flatMap(Optional::stream)
                .toList();
        if (named.size() != 1) {
            throw new UsageException("Give one of --unit, --container, --crontab, --agent and --pool.");
        }
        execution.requireRootAndSystemd();
        HostUnit unit = named.get(0);
        List<HostStep> steps = new InstallPlanner(context.root(), commands)
                .uninstall(unit, service)
                .steps();
        execution.carryOut(steps);
        String outcome = unit.unit() + " is not installed.";
        execution.printResult(unit, steps, new JsonObjectBuilder(), steps.isEmpty() ? outcome : remarks(unit, service));
        return 0;
    }

    private static String remarks(HostUnit unit, Optional<ManagedService> service) {
        return service.map(each ->
                        "Removed the gate: " + each.subject() + " is stopped, but no lease controls it any more."
                                + " If it starts at boot, it can run here beside the primary.")
                .orElse("Removed " + unit.unit() + "."
                        + (unit.kind() == UnitKind.CRONTAB ? " Its crontab remains in " + unit.base() + "." : ""));
    }
}
