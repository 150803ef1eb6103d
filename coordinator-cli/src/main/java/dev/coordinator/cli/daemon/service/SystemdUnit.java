package dev.coordinator.cli.daemon.service;

import com.google.common.primitives.Ints;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** A service of systemd. */
final class SystemdUnit implements ManagedService {

    private static final String SUFFIX = ".service";

    /** A client of an engine. Its container lies outside the unit's cgroup, unless Podman has an option that keeps it there. */
    private static final Pattern ENGINE_CLIENT =
            Pattern.compile("\\b(docker|docker-compose|podman|podman-compose|nerdctl)\\s[^;]*?\\b(run|start|up)\\b");

    private static final Pattern CONTAINER_IN_UNIT = Pattern.compile("--cgroups[= ](split|disabled)\\b");

    private final String unit;
    private final Path root;
    private final HostCommands commands;

    SystemdUnit(String unit, Path root, HostCommands commands) {
        this.unit = unit;
        this.root = root;
        this.commands = commands;
    }

    @Override
    public String subject() {
        return unit;
    }

    @Override
    public String name() {
        return unit.endsWith(SUFFIX) ? unit.substring(0, unit.length() - SUFFIX.length()) : unit;
    }

    @Override
    public String key() {
        return name();
    }

    @Override
    public List<String> options() {
        return List.of("--unit=" + unit);
    }

    @Override
    public ServiceGate gate() {
        return new ServiceGate(unit);
    }

    @Override
    public ServicePlan inspect() throws IOException {
        requireSuitableName();
        CgroupTree cgroups = CgroupTree.of(root, commands);
        UnitProperties loaded = UnitProperties.of(
                commands,
                unit,
                "Id,LoadState,Type,ConsistsOf,PAMName,ExecStart,RefuseManualStart,RefuseManualStop",
                "Slice,ControlGroup,TriggeredBy,TimeoutStopUSec");
        requireLoaded(loaded);
        requireWorkInItsCgroup(loaded);
        Path cgroup = cgroups.ofService(loaded.get("Slice"), unit);
        if (cgroups.shownIn(loaded).filter(shown -> !shown.equals(cgroup)).isPresent()) {
            throw new UnsafeServiceException(
                    unit + " runs in the cgroup " + loaded.get("ControlGroup") + ", which is not that of its slice",
                    "Stop it first: systemctl stop " + unit);
        }
        String usualTimeout =
                UnitProperties.ofManager(commands, "DefaultTimeoutStopUSec").get("DefaultTimeoutStopUSec");
        return new ServicePlan(
                gate(),
                cgroup,
                withSockets(loaded),
                List.of(),
                loaded.time("TimeoutStopUSec"),
                !loaded.is("TimeoutStopUSec", usualTimeout));
    }

    private void requireSuitableName() throws UnsafeServiceException {
        if (!unit.endsWith(SUFFIX)) {
            throw new UnsafeServiceException(
                    unit + " is no service, so it has no processes that could be stopped",
                    unit.endsWith(".timer")
                            ? "For work at set times, install a crontab with --crontab"
                            : "Name the service that does the work");
        }
        if (name().endsWith("@")) {
            throw new UnsafeServiceException(
                    unit + " is a template", "Name one instance, such as " + name() + "NAME" + SUFFIX);
        }
        if (unit.startsWith("coordctl-") || unit.equals("coordinator-server.service")) {
            throw new UnsafeServiceException(
                    unit + " is a part of Coordinator, which must also run on a standby", "Name your own service");
        }
    }

    private void requireLoaded(UnitProperties loaded) throws UnsafeServiceException {
        if (loaded.is("LoadState", "not-found")) {
            throw new UnsafeServiceException("This host has no unit " + unit, "Install the service first");
        }
        if (!loaded.is("LoadState", "loaded")) {
            throw new UnsafeServiceException(
                    "systemd can't start " + unit + ", because its state is " + loaded.get("LoadState"),
                    "See: systemctl status " + unit);
        }
        if (!loaded.is("Id", unit)) {
            throw new UnsafeServiceException(unit + " is an alias", "Use --unit " + loaded.get("Id"));
        }
        if (loaded.is("RefuseManualStart", "yes") || loaded.is("RefuseManualStop", "yes")) {
            throw new UnsafeServiceException(
                    unit + " refuses to be started or stopped by systemctl",
                    "Turn RefuseManualStart= and RefuseManualStop= off: systemctl edit " + unit);
        }
    }

    private void requireWorkInItsCgroup(UnitProperties loaded) throws UnsafeServiceException {
        if (loaded.is("Type", "oneshot")) {
            List<String> parts = loaded.words("ConsistsOf");
            throw new UnsafeServiceException(
                    unit + " has Type=oneshot, so it keeps no process, and what it starts could outlive the lease",
                    "Name the service that does the work" + (parts.isEmpty() ? "" : ": " + String.join(", ", parts)));
        }
        if (!loaded.get("PAMName").isEmpty()) {
            throw new UnsafeServiceException(
                    unit + " has PAMName=, which moves its processes into a session outside its cgroup",
                    "Remove that setting: systemctl edit " + unit);
        }
        String start = loaded.get("ExecStart");
        if (ENGINE_CLIENT.matcher(start).find()
                && !CONTAINER_IN_UNIT.matcher(start).find()) {
            throw new UnsafeServiceException(
                    unit + " only starts a container, which runs outside its cgroup",
                    "Disable the unit and use --container, or give Podman the option --cgroups=split");
        }
    }

    /** On a standby, a socket would accept connections in vain, and then fail. So it starts and stops with the service. */
    private List<String> withSockets(UnitProperties loaded) throws IOException {
        List<String> units = new ArrayList<>(List.of(unit));
        for (String trigger : loaded.words("TriggeredBy").stream().sorted().toList()) {
            if (trigger.endsWith(".socket")
                    && !UnitProperties.of(commands, trigger, "UnitFileState")
                            .is("UnitFileState", "disabled", "masked")) {
                units.add(trigger);
            }
        }
        return units;
    }

    @Override
    public void requireGate() throws IOException {
        if (!UnitProperties.of(commands, unit, "ExecCondition")
                .get("ExecCondition")
                .contains(gate().lease())) {
            throw gate().notLoaded(unit);
        }
    }

    @Override
    public void start(ServicePlan plan) throws IOException {
        // The sockets come first, because systemd starts no socket of a running service.
        List<String> units = plan.units();
        for (int index = units.size() - 1; index >= 0; index--) {
            resetFailed(units.get(index));
            commands.run("systemctl", "start", "--no-block", "--", units.get(index));
        }
    }

    /** Starts that the gate has refused may have used up the unit's limit of starts. */
    private void resetFailed(String each) throws IOException {
        try {
            commands.run("systemctl", "reset-failed", "--", each);
        } catch (HostCommands.CommandFailedException notInMemory) {
            // systemd forgets a unit that is inactive, and with it the count.
        }
    }

    @Override
    public ServiceState state(ServicePlan plan) throws IOException {
        UnitProperties now = UnitProperties.of(commands, unit, "ActiveState,Job,NRestarts,Result,ExecMainStatus");
        return new ServiceState(
                now.is("ActiveState", "inactive", "failed") && now.is("Job", "", "0"),
                Objects.requireNonNullElse(Ints.tryParse(now.get("NRestarts")), 0),
                now.is("Result", "success")
                        ? "it is inactive"
                        : "result " + now.get("Result") + ", status " + now.get("ExecMainStatus"));
    }
}
