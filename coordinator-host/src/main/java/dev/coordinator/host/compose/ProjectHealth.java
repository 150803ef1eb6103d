package dev.coordinator.host.compose;

import static java.util.Objects.requireNonNull;

import dev.coordinator.host.service.ContainerFault;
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

    /**
     * A service whose container is stopped or missing.
     *
     * @param text the end of a sentence about the subject
     */
    private record Absence(String service, String subject, String text) {

        Absence(ProjectContainer container, String text) {
            this(container.service(), subjectOf(container), text);
        }
    }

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
                container.fault().ifPresent(fault -> faults.add(subjectOf(container) + " " + fault.text()));
                isReady &= historyOf(container).observe(container) && !awaitsProbe(container);
            }
        }
        Map<String, Absence> absences = absences(config, containers);
        List<Absence> lasting = lasting(absences, config, containers);
        lasting.forEach(absence -> faults.add(absence.subject() + " " + absence.text()));
        isReady &= faults.isEmpty() && absences.isEmpty();
        hasBeenReady |= isReady;
        knownIds = isReady ? all.stream().map(ProjectContainer::id).toList() : List.of();
        return new ProjectLook(isReady, faults, runsOf(containers, services, lasting), all);
    }

    private ContainerHistory historyOf(ProjectContainer container) {
        return histories.computeIfAbsent(container.id(), _ -> new ContainerHistory(commands));
    }

    /** No update explains a crash, so that is an outage before its absence has lasted. */
    private List<PartRuns> runsOf(List<ProjectContainer> containers, List<String> services, List<Absence> absences)
            throws IOException {
        PartRuns.PartRole role = roleAmong(containers, services);
        List<PartRuns> runs = new ArrayList<>();
        for (ProjectContainer container : containers) {
            if (!services.contains(container.service())) {
                continue;
            }
            if (container.isUp()) {
                runs.add(historyOf(container)
                        .report(container, role, container.fault().flatMap(ContainerFault::outage)));
            } else if (container.status().equals("exited")
                    && container.exitStatus() != 0
                    && !ends.wasStopped(container)) {
                runs.add(historyOf(container).report(container, role, Optional.of(endOf(container))));
            }
        }
        for (Absence absence : absences) {
            if (runs.stream().noneMatch(part -> part.subject().equals(absence.subject()))) {
                runs.add(new PartRuns(
                        absence.service(),
                        absence.subject(),
                        role,
                        List.of(),
                        Duration.ZERO,
                        PartRuns.Restarts.PACED,
                        Optional.of(absence.text())));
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

    private boolean awaitsProbe(ProjectContainer container) {
        return container.health().equals("starting")
                && (container.probeStatus() != 0
                        || container.uptime(time.instant()).compareTo(LONGEST_WITHOUT_PROBE) < 0);
    }

    /** Returns them by their services. */
    private Map<String, Absence> absences(ComposeConfig config, List<ProjectContainer> containers) throws IOException {
        Map<String, Absence> absences = new TreeMap<>();
        for (String service : config.startedServices()) {
            List<ProjectContainer> own = containers.stream()
                    .filter(each -> each.service().equals(service))
                    .toList();
            if (own.isEmpty() && expected.contains(service) && !completed.contains(service)) {
                absences.put(service, new Absence(service, "the service " + service, "has no container"));
            }
            for (ProjectContainer container : own) {
                completed.remove(service);
                if (container.status().equals("exited")
                        && container.exitStatus() == 0
                        && (container.mayBeOneShot() || config.isAwaited(service))) {
                    if (ends.wasStopped(container)) {
                        absences.putIfAbsent(service, new Absence(container, "was stopped"));
                    } else {
                        completed.add(service);
                    }
                } else if (!container.isUp()) {
                    absences.putIfAbsent(service, new Absence(container, endOf(container)));
                }
            }
        }
        return absences;
    }

    /** Leaves out the absences that an update or a restart of the project may explain. */
    private List<Absence> lasting(
            Map<String, Absence> absences, ComposeConfig config, List<ProjectContainer> containers) {
        absentSinceNanos.keySet().retainAll(absences.keySet());
        if (containers.stream().anyMatch(each -> delaysOthers(each, config))) {
            containers.forEach(each -> absentSinceNanos.remove(each.service()));
        }
        absences.keySet().forEach(service -> absentSinceNanos.putIfAbsent(service, time.nanoTime()));
        Duration patience =
                hasBeenReady ? LONGEST_REPLACEMENT.plus(config.slowStopTime().orElse(Duration.ZERO)) : Duration.ZERO;
        return absences.values().stream()
                .filter(absence -> time.since(requireNonNull(absentSinceNanos.get(absence.service())))
                                .compareTo(patience)
                        >= 0)
                .toList();
    }

    private static boolean delaysOthers(ProjectContainer container, ComposeConfig config) {
        return (container.health().equals("starting") && config.isHealthAwaited(container.service()))
                || (container.isRunning() && config.isAwaited(container.service()));
    }

    private static String endOf(ProjectContainer container) {
        EngineData state = container.data().at("State");
        return (container.status().equals("created")
                        ? "has not started"
                        : "has exited with status " + container.exitStatus())
                + (state.isTrue("OOMKilled") ? ": out of memory" : ErrorCauses.causeIn(state.text("Error")));
    }

    private static String subjectOf(ProjectContainer container) {
        return "the container " + container.name();
    }
}
