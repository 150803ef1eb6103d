package dev.coordinator.host.install;

import com.google.common.primitives.Booleans;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.group.ServiceOptions;
import dev.coordinator.host.install.HostPlan.HostStep;
import dev.coordinator.host.install.HostUnit.UnitKind;
import dev.coordinator.host.service.FloatingAddress;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.SystemCommands;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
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
                    + "also at a boot, and the command says how to enable it again. Needs root.",
        },
        footer = {
            "",
            "Examples:",
            "  sudo coordctl uninstall --unit mosquitto",
            "  sudo coordctl uninstall --pool billing"
        })
public final class HostUninstallCommand extends CliCommand {

    private static final String LEFTOVERS_REMOVED =
            "Removed what an earlier installation has left. That work has no lease any more.";

    @Mixin
    private final ServiceOptions serviceOptions = new ServiceOptions();

    @Mixin
    private final WorkOptions work = new WorkOptions();

    @Option(names = "--pool", order = 5, paramLabel = "POOL", description = "The group or program of this pool.")
    @Nullable
    private String pool;

    @Override
    public Integer call() throws InterruptedException {
        PlanExecution execution = new PlanExecution(context, work.isDryRun());
        return execution.attempt(() -> uninstall(execution));
    }

    private int uninstall(PlanExecution execution) throws IOException {
        HostCommands commands = new SystemCommands(context.time());
        Optional<ManagedService> named = serviceOptions.service(context.root(), commands);
        if (Booleans.countTrue(named.isPresent() || pool != null, work.crontab().isPresent(), work.isAgent()) != 1) {
            throw new UsageException("Give --pool, or the members of a group, or --crontab, or --agent.");
        }
        execution.requireRootAndSystemd();
        Optional<ManagedService> service = installedGroup(named, new InstalledGroups(context.root(), commands));
        HostUnit unit = service.map(HostUnit::of)
                .or(() -> work.crontab().map(HostUnit::ofCrontab))
                .or(() -> Optional.ofNullable(pool).map(HostUnit::ofProgram))
                .orElse(HostUnit.AGENT);
        InstallPlanner planner = new InstallPlanner(context.root(), commands);
        List<HostStep> steps = planner.uninstall(unit, service).steps();
        boolean wasInstalled =
                new HostPlan(context.root(), commands).read(unit.settingsFile()).isPresent();
        InstalledInstances instances = new InstalledInstances(context, commands);
        LoggedKills kills = new LoggedKills(commands, unit);
        execution.carryOut(steps);
        if (!work.isDryRun() && !steps.isEmpty()) {
            Stream.concat(kills.read().stream(), planner.freed().warnings().stream())
                    .forEach(text -> context.printDiagnostic("Warning: " + SanitizedText.of(text)));
        }
        instances.reportRemoved().forEach(warning -> context.printDiagnostic("Warning: " + warning));
        String outcome =
                unit.unit() + " is not installed." + new LeftoverGates(new HostPlan(context.root(), commands)).advice();
        execution.printResult(
                unit,
                steps,
                new JsonObjectBuilder(),
                steps.isEmpty()
                        ? outcome
                        : (wasInstalled || service.isPresent() ? remarks(unit, service) : LEFTOVERS_REMOVED)
                                + planner.freed()
                                        .advice()
                                        .map(text -> " " + text)
                                        .orElse(""));
        return 0;
    }

    private Optional<ManagedService> installedGroup(Optional<ManagedService> named, InstalledGroups installed) {
        if (named.isEmpty()) {
            return Optional.ofNullable(pool).flatMap(installed::inPool);
        }
        ManagedService group = installed.withMembersOf(
                named.get().inPool(Objects.requireNonNullElse(pool, named.get().name())));
        if (pool != null && !group.pool().equals(pool)) {
            throw new UsageException(
                    "--pool: " + group.subject() + " is in the pool " + group.pool() + ", not in " + pool + ".");
        }
        return Optional.of(group);
    }

    private static String remarks(ManagedService group) {
        return group.members(FloatingAddress.class).size() == group.members().size()
                ? "This host no longer takes " + String.join(", ", group.subjects()) + "."
                : "Removed the gate: " + group.subject() + " is stopped.";
    }

    private static String remarks(HostUnit unit, Optional<ManagedService> service) {
        return service.map(HostUninstallCommand::remarks)
                .orElse("Removed " + unit.unit() + "."
                        + (unit.kind() == UnitKind.CRONTAB ? " Its crontab remains in " + unit.base() + "." : ""));
    }
}
