package dev.coordinator.system.faults.check;

import static java.util.stream.Collectors.groupingBy;

import dev.coordinator.system.faults.check.Event.CheckIn;
import dev.coordinator.system.faults.check.Event.ClientCheckIn;
import dev.coordinator.system.faults.check.Event.Held;
import dev.coordinator.system.faults.check.Event.Settings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Events of a run, in the order in which they were recorded. Thread-safe. */
public final class History {

    private final List<Event> events = new ArrayList<>();
    private final Map<Class<?>, List<Event>> byKind = new HashMap<>(Map.of(Event.class, events));

    /**
     * Time in which an instance was certain to be primary. It is empty if the response came after the lease had ended.
     */
    record Belief(String pool, String instance, long epoch, long from, long until) {

        private Belief with(Belief other) {
            return new Belief(pool, instance, epoch, Math.min(from, other.from), Math.max(until, other.until));
        }
    }

    public synchronized History add(Event event) {
        events.add(event);
        byKind.computeIfAbsent(event.getClass(), kind -> new ArrayList<>()).add(event);
        return this;
    }

    public synchronized <T extends Event> List<T> all(Class<T> kind) {
        return byKind.getOrDefault(kind, List.of()).stream().map(kind::cast).toList();
    }

    List<CheckIn> answers() {
        return all(CheckIn.class).stream().filter(CheckIn::isAnswered).toList();
    }

    List<ClientCheckIn> answersToClients() {
        return all(ClientCheckIn.class).stream()
                .filter(ClientCheckIn::isAnswered)
                .toList();
    }

    Settings settings(String pool) {
        return all(Settings.class).stream()
                .filter(settings -> settings.pool().equals(pool))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no settings of " + pool));
    }

    /** One belief per pool, instance and epoch, of libraries and probes, by their beginning. */
    List<Belief> beliefs() {
        Stream<Belief> ofLibraries = all(Held.class).stream()
                .map(held -> new Belief(held.pool(), held.instance(), held.epoch(), held.at(), held.at()));
        Stream<Belief> ofProbes = answers().stream()
                .filter(answer -> answer.epoch() > 0)
                .map(answer -> new Belief(
                        answer.pool(),
                        answer.instance(),
                        answer.epoch(),
                        answer.received(),
                        answer.sent() + answer.valid().toNanos()));
        Map<List<Object>, Belief> merged = new HashMap<>();
        Stream.concat(ofLibraries, ofProbes)
                .forEach(each -> merged.merge(List.of(each.pool(), each.instance(), each.epoch()), each, Belief::with));
        return merged.values().stream()
                .sorted(Comparator.comparingLong(Belief::from))
                .toList();
    }

    Map<String, List<Belief>> beliefsByPool() {
        return new TreeMap<>(beliefs().stream().collect(groupingBy(Belief::pool)));
    }
}
