package dev.coordinator.cli.daemon.service;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How a service that has passed its inspection is started and stopped.
 *
 * @param cgroup has all its processes
 * @param units the unit of the gate, and then the sockets that would start it
 * @param engineStop asks a container to stop; empty for a systemd service
 * @param stopTimeout how long systemd or the engine lets it take to stop; empty: without a limit
 * @param hasOwnStopTimeout whether that time was set for this service, and so says what it needs
 */
public record ServicePlan(
        ServiceGate gate,
        Path cgroup,
        List<String> units,
        List<String> engineStop,
        Optional<Duration> stopTimeout,
        boolean hasOwnStopTimeout) {

    public ServicePlan {
        units = List.copyOf(units);
        engineStop = List.copyOf(engineStop);
    }

    public boolean hasProcess() {
        return CgroupTree.hasProcess(cgroup);
    }
}
