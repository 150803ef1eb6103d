package dev.coordinator.host.notify;

import com.google.common.base.Splitter;
import com.google.common.collect.Comparators;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.UnitProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The systemd unit in which coordctl runs. It decides whether coordctl or its program notifies systemd, and limits a stop.
 *
 * @param variables returns a variable of this process, or an empty text
 */
public record SurroundingUnit(
        UnaryOperator<String> variables, HostCommands commands, Path cgroupFile, long ownProcess) {

    private static final String[] PROPERTIES = {"Type", "NotifyAccess", "MainPID", "TimeoutStartUSec", "TimeoutStopUSec"
    };

    private static final Duration TIME_TO_LEAVE = Duration.ofSeconds(10);

    public static SurroundingUnit ofThisProcess(UnaryOperator<String> variables, HostCommands commands) {
        return new SurroundingUnit(
                variables,
                commands,
                Path.of("/proc/self/cgroup"),
                ProcessHandle.current().pid());
    }

    /**
     * Returns whether the unit expects its notifications from another process, so that coordctl must send none and pass
     * the socket on unchanged. That other process is the unit's main process, or the program.
     */
    public boolean isNotifiedByAnotherProcess() {
        if (variables.apply("NOTIFY_SOCKET").isEmpty()) {
            return false;
        }
        Optional<UnitProperties> unit = properties().filter(each -> each.is("NotifyAccess", "main", "exec", "all"));
        return !isMainProcess(unit)
                || unit.filter(SurroundingUnit::listensToProgram).isPresent();
    }

    /**
     * Shortens a wait at the beginning of a stop, so that the rest of the stop ends before systemd kills the unit. That would
     * end a job without a request to stop, and leave the lease to expire. Only the main process of a unit shortens it.
     *
     * @param afterWait the time for the program and its hook
     */
    public Duration limitWaitAtStop(Duration wanted, Duration afterWait) {
        return properties()
                .filter(unit -> isMainProcess(Optional.of(unit)))
                .flatMap(unit -> unit.time("TimeoutStopUSec"))
                .map(limit ->
                        Comparators.max(Duration.ZERO, limit.minus(afterWait).minus(TIME_TO_LEAVE)))
                .map(allowed -> Comparators.min(wanted, allowed))
                .orElse(wanted);
    }

    /** In doubt it is, as in a container. systemd sets the variable since its version 248. */
    private boolean isMainProcess(Optional<UnitProperties> unit) {
        if (unit.isPresent()) {
            boolean hasOwnNamespace = ownProcess == 1; // With PrivatePIDs=, systemd knows it by another id.
            return hasOwnNamespace || unit.get().is("MainPID", Long.toString(ownProcess));
        }
        String startedProcess = variables.apply("SYSTEMD_EXEC_PID");
        return startedProcess.isEmpty() || startedProcess.equals(Long.toString(ownProcess));
    }

    /** A standby never starts its program. So if the unit must be ready within a time limit, coordctl has to report that. */
    private static boolean listensToProgram(UnitProperties unit) {
        boolean mustBeReadyInTime =
                unit.is("Type", "notify", "notify-reload") && !unit.is("TimeoutStartUSec", "infinity");
        return unit.is("NotifyAccess", "all") && !mustBeReadyInTime;
    }

    /** Empty if systemd can't be asked, as in a container or without D-Bus. */
    private Optional<UnitProperties> properties() {
        try {
            List<String> units = unitsInCgroupPath();
            if (units.isEmpty()) {
                return Optional.empty();
            }
            String unit = units.getLast();
            boolean belongsToUser = units.size() > 1 && units.getFirst().startsWith("user@");
            UnitProperties shown = belongsToUser
                    ? UnitProperties.ofUserUnit(commands, variables.apply("XDG_RUNTIME_DIR"), unit, PROPERTIES)
                    : UnitProperties.of(commands, unit, PROPERTIES);
            return Optional.of(shown);
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    /**
     * A user's unit lies inside the unit of that user's own systemd, such as {@code user@1000.service}. The file has a line
     * for each hierarchy of cgroups, and ends with the unified one, which systemd prefers.
     */
    private List<String> unitsInCgroupPath() throws IOException {
        return Files.readAllLines(cgroupFile).stream()
                .filter(line -> line.startsWith("0::") || line.contains(":name=systemd:"))
                .map(line -> Splitter.on('/')
                        .splitToStream(line)
                        .filter(name -> name.endsWith(".service"))
                        .toList())
                .filter(units -> !units.isEmpty())
                .reduce(List.of(), (_, later) -> later);
    }
}
