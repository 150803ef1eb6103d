package dev.coordinator.host.install;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.ServiceStartWait;
import dev.coordinator.command.StartVerdict;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.notify.UnitStatusText;
import dev.coordinator.host.service.FloatingAddress;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.ServiceGate;
import dev.coordinator.host.service.ServicePlan;
import dev.coordinator.host.service.SystemCommands;
import dev.coordinator.host.service.UnitProperties;
import dev.coordinator.host.service.UnsafeServiceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "force-start",
        description = {
            "Start an installed service on this host while the cluster is down.",
            "It then runs without a lease, so first stop the unit of coordctl on all other hosts. Needs root.",
        },
        footer = {
            "",
            "When the cluster is back, the service is stopped, and starts again on the primary. "
                    + "It also stops with the unit of coordctl on this host, and doesn't return after a boot.",
            "",
            "Example:",
            "  sudo coordctl force-start orders/shop",
        })
public final class ForceStartCommand extends CliCommand {

    @Parameters(index = "0", paramLabel = "POOL", description = "The pool of the service, container or group.")
    private String pool = "";

    @Option(
            names = "--epoch",
            paramLabel = "EPOCH",
            description = "The fencing token for the service: the last one that the cluster has granted. Default: 0.")
    private long epoch;

    @Option(
            names = "--take-address",
            description =
                    "Start although another machine responds for a floating address, such as a router with proxy ARP.")
    private boolean takesAddress;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    public Integer call() throws InterruptedException {
        if (epoch < 0) {
            throw new UsageException("--epoch must be at least 0, not " + epoch + ".");
        }
        PlanExecution execution = new PlanExecution(context, false);
        return execution.attempt(() -> start(execution));
    }

    private int start(PlanExecution execution) throws IOException, InterruptedException {
        execution.requireRootAndSystemd();
        HostCommands commands = new SystemCommands(context.time());
        InstalledGroups installed = new InstalledGroups(context.root(), commands);
        ManagedService group = installed
                .inPool(pool)
                .orElseThrow(() -> new UsageException("This host has no service in the pool " + SanitizedText.of(pool)
                        + ". Its pools are: "
                        + installed.all().stream().map(ManagedService::pool).toList()));
        HostUnit unit = HostUnit.of(group);
        ServicePlan plan = group.inspect();
        requireOutage(unit, commands);

        if (!yes && !context.confirm(warning(group, unit), pool)) {
            return ExitStatus.FAILED.code();
        }
        requireOutage(unit, commands); // The question may have waited for long.
        if (!takesAddress) {
            requireFreeAddresses(group, commands);
        }

        HostPlan host = new HostPlan(context.root(), commands);
        String variables = variables(host.read(unit.settingsFile()).orElse(""), commands);
        if (!group.gate().isOpen()) {
            host.add("Open the gate", () -> open(host, group.gate(), variables));
        }
        host.add("Start " + group.subject(), plan::start);
        execution.carryOut(host.steps());
        StartVerdict verdict = new ServiceStartWait("this host", context.time(), () -> false, context::printNotice)
                .await(new ForcedStartLook(plan, context.time()));
        execution.printResult(
                unit,
                host.steps(),
                new JsonObjectBuilder().with("pool", pool),
                (verdict.isSuccess() ? "It runs" : "It was started") + " without a lease. When 'systemctl status "
                        + unit.unit() + "' shows Primary, enable that unit on the other hosts again.");
        if (!verdict.isSuccess()) {
            context.printError(verdict.text() + ".");
        }
        return verdict.status().code();
    }

    /** The running coordctl knows best whether it reaches the cluster. It also ends the forced start when it does again. */
    private void requireOutage(HostUnit unit, HostCommands commands) throws IOException {
        UnitProperties now = UnitProperties.of(commands, unit.unit(), "ActiveState,StatusText");
        String status = now.get("StatusText");
        if (!now.is("ActiveState", "active")) {
            throw new UnsafeServiceException(
                    unit.unit() + " doesn't run, so nothing would stop the service when the cluster is back",
                    "Run: systemctl enable --now " + unit.unit());
        }
        if (status.isEmpty() || status.equals(UnitStatusText.BEFORE_JOIN)) {
            throw new UnsafeServiceException(
                    unit.unit() + " is not ready yet",
                    "Try again in some seconds, or see: journalctl --unit " + unit.unit());
        }
        if (UnitStatusText.showsLease(status)) {
            throw new UnsafeServiceException(
                    "This host still has the lease", "If the service doesn't run, try again in some seconds");
        }
        if (!UnitStatusText.showsOutage(status)) {
            throw new UnsafeServiceException(
                    "The last check-in of this host has succeeded (" + status + ")",
                    "To move the service, use 'coordctl switchover' or 'coordctl failover'");
        }
    }

    private void requireFreeAddresses(ManagedService group, HostCommands commands)
            throws IOException, InterruptedException {
        for (FloatingAddress address : group.members(FloatingAddress.class)) {
            Optional<String> neighbour = new AddressProbe(context, commands, address).neighbour();
            if (neighbour.isPresent()) {
                throw new UnsafeServiceException(
                        "The machine " + neighbour.get() + " has " + address.subject()
                                + ", and may run the service too",
                        "Stop it there. If that machine is no host of this pool, such as a router with proxy ARP, add --take-address");
            }
        }
    }

    private List<String> warning(ManagedService group, HostUnit unit) {
        return List.of(
                "This starts " + group.subject()
                        + " without a lease. If another host runs it too, you have two primaries.",
                "First run this on each other host, and turn off those that you can't reach:",
                "  sudo systemctl disable --now " + unit.unit());
    }

    private String variables(String settings, HostCommands commands) throws IOException {
        return """
                COORDINATOR_EPOCH=%d
                %s
                COORDINATOR_INSTANCE=%s
                COORDINATOR_POOL=%s
                """.formatted(
                        epoch,
                        ServiceGate.FORCED,
                        UnitSettings.memberOf(settings, commands).id(),
                        pool);
    }

    /** It fails if a guard has just opened the gate. */
    private static void open(HostPlan host, ServiceGate gate, String variables) throws IOException {
        Path lease = Files.writeString(host.path(gate.lease()), variables, StandardOpenOption.CREATE_NEW);
        Files.setPosixFilePermissions(lease, PosixFilePermissions.fromString(HostPlan.READABLE_BY_ALL));
        Files.writeString(host.path(gate.variables()), variables);
    }
}
