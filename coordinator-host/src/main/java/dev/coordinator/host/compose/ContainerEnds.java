package dev.coordinator.host.compose;

import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.HostCommands;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Record of why containers have ended. One that exits with 0 on TERM looks like one that has finished its work. */
final class ContainerEnds {

    /** One run of a container. */
    private record ContainerRun(String id, Instant startedAt) {

        ContainerRun(ProjectContainer container) {
            this(container.id(), container.look().startedAt());
        }
    }

    private final HostCommands commands;

    /** The invocation of {@code docker.service} in which a run was last seen. Docker forgets its events when it stops. */
    private final Map<ContainerRun, String> seenUnder = new HashMap<>();

    private final Map<ContainerRun, Boolean> wasStopped = new HashMap<>();
    private final Set<ContainerRun> askedOnce = new HashSet<>();
    private String invocation = "";

    ContainerEnds(HostCommands commands) {
        this.commands = commands;
    }

    void observe(Collection<ProjectContainer> containers, String invocationOfDocker) {
        invocation = invocationOfDocker;
        List<ContainerRun> runs = containers.stream().map(ContainerRun::new).toList();
        seenUnder.keySet().retainAll(runs);
        wasStopped.keySet().retainAll(runs);
        askedOnce.retainAll(runs);
        containers.stream()
                .filter(ProjectContainer::isUp)
                .forEach(each -> seenUnder.put(new ContainerRun(each), invocation));
    }

    /** Whether a command or the stop of Docker has ended a container that has exited. */
    boolean wasStopped(ProjectContainer container) throws IOException {
        ContainerRun run = new ContainerRun(container);
        if (wasStopped.containsKey(run)) {
            return wasStopped.getOrDefault(run, false);
        }
        boolean isStop = !seenUnder.getOrDefault(run, invocation).equals(invocation) || hasStopEvent(run);
        // Docker records a stop only after the end, so the first question may come too early.
        if (isStop || !askedOnce.add(run)) {
            wasStopped.put(run, isStop);
        }
        return isStop;
    }

    private boolean hasStopEvent(ContainerRun run) throws IOException {
        return ContainerEngine.endEventsOfDocker(run.id(), run.startedAt(), commands).stream()
                .anyMatch(event -> !event.startsWith("die"));
    }
}
