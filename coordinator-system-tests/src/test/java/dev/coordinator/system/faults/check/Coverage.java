package dev.coordinator.system.faults.check;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;

import dev.coordinator.system.faults.check.Event.Began;
import dev.coordinator.system.faults.check.Event.CheckIn;
import dev.coordinator.system.faults.check.Event.EndsWithProcess;
import dev.coordinator.system.faults.check.Event.Held;
import dev.coordinator.system.faults.check.Event.Phase;
import dev.coordinator.system.faults.check.Event.Read;
import dev.coordinator.system.faults.check.Event.Replica;
import dev.coordinator.system.faults.check.Event.Resumed;
import dev.coordinator.system.faults.check.Event.Settings;
import dev.coordinator.system.faults.check.Event.Stored;
import dev.coordinator.system.faults.check.Event.Watched;
import dev.coordinator.system.faults.check.Event.WriteConfirmed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What a run has exercised. A check without anything to examine proves nothing. */
public final class Coverage {

    /** Name of the phases without a fault. */
    public static final String HEALTHY = "healthy";

    private Coverage() {}

    /** What the workload has done, by name. */
    public static Map<String, Long> counts(History history) {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put("check-ins", (long) history.answers().size());
        counts.put("check-ins of clients", (long) history.answersToClients().size());
        counts.put("reads", (long) history.all(Read.class).size());
        counts.put(
                "expiries",
                history.answers().stream()
                        .filter(CheckIn::isGrant)
                        .collect(groupingBy(CheckIn::pool, counting()))
                        .values()
                        .stream()
                        .mapToLong(grants -> grants - 1)
                        .sum());
        counts.put("confirmed writes", (long) history.all(WriteConfirmed.class).size());
        counts.put(
                "inherited checkpoints",
                history.all(Began.class).stream()
                        .filter(began ->
                                began.checkpoints().values().stream().anyMatch(value -> value.epoch() < began.epoch()))
                        .count());
        counts.put(
                "watched grants",
                history.all(Watched.class).stream()
                        .filter(watched -> watched.change().isGrant())
                        .count());
        counts.put("resumed watches", (long) history.all(Resumed.class).size());
        return counts;
    }

    /** How many leases have ended early because of a death, by name. Empty for a run without agents. */
    public static Map<String, Long> countsOfDeaths(History history) {
        Map<String, Long> counts = new LinkedHashMap<>();
        if (!history.all(EndsWithProcess.class).isEmpty()) {
            counts.put("leases ended by agents", (long) ProcessChecks.holdersEndedBy(ProcessChecks.REPORTED, history)
                    .size());
            counts.put(
                    "leases ended by restarts", (long) ProcessChecks.holdersEndedBy(ProcessChecks.SUPERSEDED, history)
                            .size());
        }
        return counts;
    }

    /** The clients whose agent has never ended a lease. An agent that reports nothing would pass all checks. */
    public static List<String> gapsOfAgents(History history) {
        List<String> reported = ProcessChecks.holdersEndedBy(ProcessChecks.REPORTED, history);
        return history.all(EndsWithProcess.class).stream()
                .filter(client -> !reported.contains(client.instance()))
                .map(client -> "no reported death of " + client.instance())
                .toList();
    }

    /** What the workload has yet to do. */
    public static List<String> gapsOfWorkload(History history) {
        List<String> gaps = new ArrayList<>();
        counts(history).forEach((name, count) -> {
            if (count == 0) {
                gaps.add("no " + name);
            }
        });
        Set<String> held = history.all(Held.class).stream().map(Held::pool).collect(toSet());
        history.all(Settings.class).stream()
                .filter(settings -> settings.isSteady() && !held.contains(settings.pool()))
                .forEach(settings -> gaps.add("no primary of " + settings.pool()));
        return gaps;
    }

    static List<String> gaps(History history) {
        List<String> gaps = gapsOfWorkload(history);
        gaps.addAll(gapsOfAgents(history));
        List<Phase> phases = history.all(Phase.class);
        if (phases.stream().allMatch(phase -> phase.name().equals(HEALTHY))) {
            gaps.add("no fault");
        } else if (!phases.get(phases.size() - 1).serving().isEmpty()) {
            gaps.add("no end");
        }
        Set<Integer> nodes =
                phases.stream().flatMap(phase -> phase.serving().stream()).collect(toSet());
        if (!history.all(Replica.class).stream()
                .collect(groupingBy(Replica::index, mapping(Replica::node, toSet())))
                .containsValue(nodes)) {
            gaps.add("no entry at which all replicas were compared");
        }
        if (history.all(Stored.class).size() < history.all(Settings.class).size()) {
            gaps.add("no final state of each pool");
        }
        return gaps;
    }
}
