package dev.coordinator.host.compose;

import dev.coordinator.command.Risk;
import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.ContainerMount;
import dev.coordinator.host.service.HostCommands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The ways in which a project can run on two hosts, or lose its data. */
final class ProjectRisks {

    private ProjectRisks() {}

    static List<Risk> of(ComposeOverride override, String slice, HostCommands commands) throws IOException {
        ComposeConfig config = override.config();
        List<Risk> risks = new ArrayList<>(new ProjectStorage(config, commands).risks());
        for (String service : override.leftOutside()) {
            risks.add(new Risk(
                    "outside-lease=" + service,
                    "The service " + service + " of an inactive profile can run on a standby",
                    "Give it the line 'cgroup_parent: " + slice + "'"));
        }
        for (String service : companions(override, slice, commands)) {
            risks.add(new Risk(
                    "outside-lease=" + service,
                    "The service " + service
                            + " runs beside the project, but outside the lease. It doesn't move, and can run on each host",
                    "Add it to the active services of the Compose file, or remove its container"));
        }
        for (String service : config.startedServices()) {
            if (config.service(service).isTrue("use_api_socket")
                    || config.mounts(service).stream().anyMatch(ContainerMount::reachesDocker)) {
                risks.add(ContainerEngine.riskOfSocketIn(service));
            }
            if (config.service(service).has("pre_start")) {
                risks.add(
                        new Risk(
                                "pre-start=" + service,
                                service
                                        + " has pre_start, which runs outside the gate. It also runs at an 'up' on a standby, and can outlive the lease",
                                "Use a one-shot service in its place, and name that in depends_on, with 'condition: service_completed_successfully'"));
            }
        }
        for (String service : config.services()) {
            if (config.service(service).has("provider")) {
                risks.add(new Risk(
                        "provider=" + service,
                        service
                                + " has a provider, which runs outside the gate. It also runs at an 'up' on a standby, and what it starts continues after a move",
                        "Use an ordinary service in its place"));
            }
        }
        return risks;
    }

    /** The services of the folder that run now, and that no stop of the project includes. */
    private static Set<String> companions(ComposeOverride override, String slice, HostCommands commands)
            throws IOException {
        ComposeConfig config = override.config();
        Set<String> services = new TreeSet<>();
        for (ProjectContainer container : ProjectContainer.of(config, commands)) {
            if (container.isUp()
                    && !container.isIn(slice)
                    && config.folder().isAt(container.folder())
                    && (!container.belongsTo(config) || override.isLeftOutsideByChoice(container))) {
                services.add(container.service());
            }
        }
        override.leftOutside().forEach(services::remove);
        return services;
    }
}
