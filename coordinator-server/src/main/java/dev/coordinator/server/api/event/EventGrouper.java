package dev.coordinator.server.api.event;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.api.text.ChangeText;
import dev.coordinator.v1.EventCause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Collector that groups the events of many pools, which arrive in any order of time. Its memory is limited: when it has
 * too many groups, it drops the least important ones.
 */
final class EventGrouper {

    /** The primaries of a dead host sent their last check-ins up to one interval apart. */
    private static final long NEAR_MILLIS = Duration.ofMinutes(2).toMillis();

    private static final int MAX_GROUPS = 4_000;
    private static final int FAIR_SHARE_OF_A_POOL = 3;

    /** For each origin, its groups by their first time. They are more than {@link #NEAR_MILLIS} apart. */
    private final Map<Origin, NavigableMap<Long, EventTally>> open = new LinkedHashMap<>();

    private final List<EventTally> closed = new ArrayList<>();
    private int groups;
    private long events;

    /** What the events of a group have in common: an operator's request, or else a host. Jobs that fail are kept apart, because each has its own error. */
    private record Origin(EventCause cause, ChangeKind kind, String host, Requester requester, String job) {

        static Origin of(HistoryEvent event) {
            Requester requester = ChangeText.requester(event.change());
            boolean isRequested = !event.isFailure()
                    && !requester.name().isEmpty()
                    && event.change().cause() != ChangeCause.NONE;
            boolean isOperation = event.cause() == EventCause.EVENT_CAUSE_OPERATION;
            boolean isOfCluster = event.cause() == EventCause.EVENT_CAUSE_START
                    || event.cause() == EventCause.EVENT_CAUSE_UNREACHABLE;
            boolean isOfHost = !isRequested && !isOperation && !isOfCluster;
            ChangeKind kind = event.change().kind();
            return new Origin(
                    event.cause(),
                    isOperation || kind.isJobEvent() ? kind : ChangeKind.GRANTED,
                    isOfHost ? event.host() : "",
                    isRequested ? requester : Requester.NONE,
                    kind == ChangeKind.JOB_FAILED
                            ? event.pool() + " "
                                    + event.change().job().orElseThrow().job()
                            : "");
        }
    }

    /** Adds an event to the group with the same origin and about the same time. It may join two groups. */
    void add(HistoryEvent event) {
        events++;
        NavigableMap<Long, EventTally> byTime = open.computeIfAbsent(Origin.of(event), _ -> new TreeMap<>());
        long time = event.startMillis();
        EventTally group = new EventTally(event);
        groups++;
        for (var near = byTime.floorEntry(time + NEAR_MILLIS);
                near != null && near.getValue().lastMillis() >= time - NEAR_MILLIS;
                near = byTime.floorEntry(time + NEAR_MILLIS)) {
            EventTally larger = near.getValue();
            byTime.remove(near.getKey());
            larger.add(group);
            group = larger;
            groups--;
        }
        byTime.put(group.firstMillis(), group);
        limitMemory();
    }

    /** Adds a group that takes no more events. */
    void addComplete(EventTally group) {
        events += group.count();
        closed.add(group);
        groups++;
        limitMemory();
    }

    private void limitMemory() {
        if (groups > MAX_GROUPS) {
            Set<EventTally> kept = new HashSet<>(mostImportant(MAX_GROUPS / 2));
            closed.retainAll(kept);
            open.values().forEach(byTime -> byTime.values().retainAll(kept));
            open.values().removeIf(Map::isEmpty);
            groups = kept.size();
        }
    }

    /** Number of all events that were added. */
    long events() {
        return events;
    }

    /** Returns the most important groups, newest first. A pool gets more than its share only if there is room left. */
    List<EventTally> mostImportant(int max) {
        List<EventTally> all = new ArrayList<>(closed);
        open.values().forEach(byTime -> all.addAll(byTime.values()));
        all.sort(EventTally.byImportance());
        Map<String, Integer> ofPool = new HashMap<>();
        List<EventTally> chosen = new ArrayList<>();
        List<EventTally> beyondShare = new ArrayList<>();
        for (EventTally group : all) {
            boolean isFair =
                    group.pool().isEmpty() || ofPool.merge(group.pool(), 1, Integer::sum) <= FAIR_SHARE_OF_A_POOL;
            (isFair ? chosen : beyondShare).add(group);
        }
        chosen.addAll(beyondShare);
        return chosen.stream()
                .limit(max)
                .sorted(Comparator.comparingLong(EventTally::lastMillis).reversed())
                .toList();
    }
}
