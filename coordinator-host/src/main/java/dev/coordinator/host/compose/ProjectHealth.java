package dev.coordinator.host.compose;

import dev.coordinator.host.service.EngineData;
import dev.coordinator.host.service.ErrorCauses;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.PartRuns;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** State of the containers of a project since one start, from a series of looks. */
final class ProjectHealth {

    /** While Compose replaces a container, that is stopped or missing. */
    private static final Duration LONGEST_REPLACEMENT = Duration.ofSeconds(20);

    /** By default, the first health check comes after 30 s. One with a longer interval isn't awaited. */
    private static final Duration LONGEST_WITHOUT_PROBE = Duration.ofSeconds(45);

    private static final Duration LIST_INTERVAL = Duration.ofSeconds(20);

    private final ContainerEnds ends;
    private final HostCommands commands;
    private final Time time;
    private final Map<String, ContainerHistory> histories = new HashMap<>();
    private final Map<String, Long> absentSinceNanos = new HashMap<>();

    /** The one-shot services that have succeeded. {@code prune} removes their containers. */
    private final Set<String> completed = new HashSet<>();

    /** The services of the start, and those that have had a container since. One that was only added to the file isn't missing. */
    private final Set<String> expected = new HashSet<>();

    /** Empty unless the last look has found all well. */
    private List<String> knownIds = List.of();

    private long listedAtNanos;
    private boolean hasBeenReady;

    ProjectHealth(HostCommands commands) {
        this.ends = new ContainerEnds(commands);
        this.commands = commands;
        this.time = commands.time();
    }

    /**
     * @param faults a clause for each container that doesn't work
     * @param containers all that have the label of the project
     */
    record ProjectLook(boolean isReady, List<String> faults, List<PartRuns> runs, List<ProjectContainer> containers) {}

    /** @param invocationOfDocker changes whenever Docker starts */
    synchronized ProjectLook look(ComposeConfig config, String invocationOfDocker) throws IOException {
        List<ProjectContainer> all = containers(config);
        List<ProjectContainer> containers = ProjectContainer.ofServices(all);
        ends.observe(containers, invocationOfDocker);
        List<String> ids = containers.stream().map(ProjectContainer::id).toList();
        List<String> services = config.startedServices();
        expected.addAll(
                expected.isEmpty()
                        ? services
                        : containers.stream().map(ProjectContainer::service).toList());
        histories.keySet().retainAll(ids);
        List<String> faults = new ArrayList<>();
        boolean isReady = true;
        for (ProjectContainer container : containers) {
            if (container.isUp() && services.contains(container.service())) {
                faultOf(container).ifPresent(fault -> faults.add(about(container, fault)));
                isReady &= historyOf(container).observe(container) && !awaitsProbe(container);
            }
        }
        Map<String, String> absences = absences(config, containers);
        faults.addAll(lasting(absences, config, containers));
        isReady &= faults.isEmpty() && absences.isEmpty();
        hasBeenReady |= isReady;
        knownIds = isReady ? all.stream().map(ProjectContainer::id).toList() : List.of();
        return new ProjectLook(isReady, faults, runsOf(containers, services), all);
    }

    private ContainerHistory historyOf(ProjectContainer container) {
        return histories.computeIfAbsent(container.id(), _ -> new ContainerHistory(commands));
    }

    private List<PartRuns> runsOf(List<ProjectContainer> containers, List<String> services) throws IOException {
        PartRuns.PartRole role = roleAmong(containers, services);
        List<PartRuns> runs = new ArrayList<>();
        for (ProjectContainer container : containers) {
            if (!services.contains(container.service())) {
                continue;
            }
            if (container.isUp()) {
                runs.add(historyOf(container).report(container, role, PartRuns.Restarts.EAGERLY));
            } else if (container.status().equals("exited")
                    && container.exitStatus() != 0
                    && !ends.wasStopped(container)) {
                runs.add(historyOf(container).report(container, role, PartRuns.Restarts.NOT_AFTER_CRASH));
            }
        }
        return runs;
    }

    /** The only lasting container is the whole project. Until that is ready, it may be restarted while it waits for a database. */
    private PartRuns.PartRole roleAmong(List<ProjectContainer> containers, List<String> services) {
        List<String> lasting = services.stream()
                .filter(service -> !completed.contains(service))
                .toList();
        boolean isAlone = lasting.size() == 1
                && containers.stream()
                                .filter(each -> lasting.contains(each.service()))
                                .count()
                        == 1;
        return hasBeenReady && isAlone ? PartRuns.PartRole.WHOLE : PartRuns.PartRole.CONTAINER;
    }

    /** While all is well, most looks need only one process. */
    private List<ProjectContainer> containers(ComposeConfig config) throws IOException {
        if (!knownIds.isEmpty() && time.since(listedAtNanos).compareTo(LIST_INTERVAL) < 0) {
            try {
                return ProjectContainer.withIds(knownIds, commands);
            } catch (HostCommands.CommandFailedException replaced) {
                // The list has its successor.
            }
        }
        listedAtNanos = time.nanoTime();
        return ProjectContainer.withOneOffs(config, commands);
    }

    private static Optional<String> faultOf(ProjectContainer container) {
        if (container.health().equals("unhealthy")) {
            return Optional.of("is unhealthy: its health check " + failureOfProbe(container));
        }
        return container.status().equals("paused") ? Optional.of("is paused") : Optional.empty();
    }

    private static String failureOfProbe(ProjectContainer container) {
        if (container.probeStatus() > 0) {
            return "exits with " + container.probeStatus();
        }
        String output = container.lastProbe().text("Output");
        return output.contains("exec failed") ? "can't be run" + ErrorCauses.causeIn(output) : "doesn't complete";
    }

    private boolean awaitsProbe(ProjectContainer container) {
        return container.health().equals("starting")
                && (container.probeStatus() != 0
                        || container.uptime(time.instant()).compareTo(LONGEST_WITHOUT_PROBE) < 0);
    }

    /** Returns a clause for each service whose container is stopped or missing. */
    private Map<String, String> absences(ComposeConfig config, List<ProjectContainer> containers) throws IOException {
        Map<String, String> absences = new TreeMap<>();
        for (String service : config.startedServices()) {
            List<ProjectContainer> own = containers.stream()
                    .filter(each -> each.service().equals(service))
                    .toList();
            if (own.isEmpty() && expected.contains(service) && !completed.contains(service)) {
                absences.put(service, "the service " + service + " has no container");
            }
            for (ProjectContainer container : own) {
                completed.remove(service);
                if (container.status().equals("exited")
                        && container.exitStatus() == 0
                        && (container.mayBeOneShot() || config.isAwaited(service))) {
                    if (ends.wasStopped(container)) {
                        absences.putIfAbsent(service, about(container, "was stopped"));
                    } else {
                        completed.add(service);
                    }
                } else if (!container.isUp()) {
                    absences.putIfAbsent(service, about(container, endOf(container)));
                }
            }
        }
        return absences;
    }

    /** Leaves out the absences that an update of the project may explain. */
    private List<String> lasting(
            Map<String, String> absences, ComposeConfig config, List<ProjectContainer> containers) {
        absentSinceNanos.keySet().retainAll(absences.keySet());
        if (containers.stream().anyMatch(each -> delaysOthers(each, config))) {
            containers.stream()
                    .filter(each -> each.status().equals("created"))
                    .forEach(each -> absentSinceNanos.remove(each.service()));
        }
        Duration patience =
                hasBeenReady ? LONGEST_REPLACEMENT.plus(config.slowStopTime().orElse(Duration.ZERO)) : Duration.ZERO;
        List<String> lasting = new ArrayList<>();
        absences.forEach((service, clause) -> {
            if (time.since(absentSinceNanos.computeIfAbsent(service, _ -> time.nanoTime()))
                            .compareTo(patience)
                    >= 0) {
                lasting.add(clause);
            }
        });
        return lasting;
    }

    private static boolean delaysOthers(ProjectContainer container, ComposeConfig config) {
        return container.health().equals("starting")
                || (container.isRunning() && config.isAwaited(container.service()));
    }

    private static String endOf(ProjectContainer container) {
        EngineData state = container.data().at("State");
        return (container.status().equals("created")
                        ? "has not started"
                        : "has exited with status " + container.exitStatus())
                + (state.isTrue("OOMKilled") ? ": out of memory" : ErrorCauses.causeIn(state.text("Error")));
    }

    private static String about(ProjectContainer container, String fault) {
        return "the container " + container.name() + " " + fault;
    }
}
