package dev.coordinator.host.install;

import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.ServicePlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What is to be installed.
 *
 * @param connection content of the connection file
 * @param user runs the unit
 * @param member empty for the agent
 * @param crontab a file or a folder
 * @param extraStopTime how much longer a stop may take than with the default options
 */
record Installation(
        HostUnit unit,
        String connection,
        UnitSettings settings,
        String user,
        Optional<PoolMember> member,
        Optional<InspectedService> service,
        Optional<Path> crontab,
        Duration extraStopTime) {

    record PoolMember(String pool, String id) {}

    /**
     * @param stopTime how long its unit lets the group take to stop
     * @param givesWay whether a failing health check only prefers another host
     * @param accepted the values of {@code --accept}
     */
    record InspectedService(
            ManagedService service,
            ServicePlan plan,
            ProjectOptions projectOptions,
            Duration stopTime,
            boolean givesWay,
            List<String> accepted) {

        InspectedService declaring(List<String> names) {
            return new InspectedService(service, plan, projectOptions, stopTime, givesWay, names);
        }
    }
}
