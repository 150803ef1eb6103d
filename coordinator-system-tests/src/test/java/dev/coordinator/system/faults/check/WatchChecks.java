package dev.coordinator.system.faults.check;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import dev.coordinator.system.faults.check.Event.Change;
import dev.coordinator.system.faults.check.Event.Watched;
import dev.coordinator.system.faults.check.History.Belief;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Checks of watches, each of which covers all pools of the history. */
final class WatchChecks {

    private WatchChecks() {}

    static List<String> faultyStreams(History history) {
        List<String> violations = new ArrayList<>();
        List<Belief> beliefs = history.beliefs();
        Map<String, NavigableMap<Long, List<Change>>> entries = new TreeMap<>();
        history.all(Watched.class).stream()
                .collect(groupingBy(Watched::stream, mapping(Watched::change, toList())))
                .forEach((stream, changes) -> {
                    checkOrder(stream, changes, violations);
                    checkGrants(stream, changes, beliefs, violations);
                    entries.put(stream, new TreeMap<>(changes.stream().collect(groupingBy(Change::index))));
                });
        entries.forEach((stream, own) ->
                entries.forEach((other, theirs) -> inner(theirs, own).forEach((index, changes) -> {
                    boolean isComplete = index > theirs.firstKey() && index < theirs.lastKey();
                    List<Change> received = own.getOrDefault(index, List.of());
                    if (isComplete ? !received.equals(changes) : !received.containsAll(changes)) {
                        violations.add(stream + " received " + received + ", and " + other + " " + changes);
                    }
                })));
        return violations;
    }

    /** A stream may begin and end in the middle of an entry. */
    private static Map<Long, List<Change>> inner(
            NavigableMap<Long, List<Change>> entries, NavigableMap<Long, List<Change>> range) {
        return entries.subMap(range.firstKey(), false, range.lastKey(), false);
    }

    private static void checkOrder(String stream, List<Change> changes, List<String> violations) {
        long index = 0;
        long epoch = 0;
        for (Change change : changes) {
            if (change.index() < index || (change.isGrant() && change.epoch() <= epoch)) {
                violations.add(stream + " received " + change + " after entry " + index + " and epoch " + epoch);
            }
            index = change.index();
            epoch = change.isGrant() ? change.epoch() : epoch;
        }
    }

    /** Epochs rise across all pools, so a stream must have every grant between its first and its last one. */
    private static void checkGrants(
            String stream, List<Change> changes, List<Belief> beliefs, List<String> violations) {
        NavigableMap<Long, Change> grants = new TreeMap<>();
        changes.stream().filter(Change::isGrant).forEach(grant -> grants.put(grant.epoch(), grant));
        for (Belief belief : beliefs) {
            if (grants.floorKey(belief.epoch()) != null && grants.ceilingKey(belief.epoch()) != null) {
                Change grant = grants.get(belief.epoch());
                if (grant == null
                        || !grant.pool().equals(belief.pool())
                        || !grant.to().equals(belief.instance())) {
                    violations.add(stream + " misses the grant of " + belief);
                }
            }
        }
    }
}
