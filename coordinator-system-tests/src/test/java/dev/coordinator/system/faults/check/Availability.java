package dev.coordinator.system.faults.check;

import dev.coordinator.system.faults.check.Event.CheckIn;
import dev.coordinator.system.faults.check.Event.ClientFault;
import dev.coordinator.system.faults.check.Event.Ended;
import dev.coordinator.system.faults.check.Event.Phase;
import dev.coordinator.system.faults.check.Event.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Checks that the cluster serves whenever it can. The last phase of a history is its end.
 *
 * <p>The bound applies to each node of a healthy, connected majority, and after a fault to all nodes that run. For
 * guarantee 6, a response counts as failed if it took more than a third of the check-in interval.
 */
public final class Availability {

    /**
     * Longest time without a successful check-in at a node that must serve. A hung disk is replaced after 10 s and a
     * hand-over if the other nodes were slow shortly before; the rest is for a loaded machine.
     */
    public static final Duration BOUND = Duration.ofSeconds(20);

    /** Probes check in more often than this, so a longer silence is a failure of the cluster. */
    private static final Duration NOTICEABLE = Duration.ofSeconds(1);

    /** After a failure of the whole cluster, a probe may succeed this long before all clients have connected again. */
    private static final Duration COLD_START = Duration.ofSeconds(5);

    private Availability() {}

    /** Time without a successful check-in. */
    private record Silence(long from, long until) {
        Duration length() {
            return Duration.ofNanos(until - from);
        }
    }

    static List<String> longSilences(History history) {
        List<String> violations = new ArrayList<>();
        Map<Integer, Phase> servingSince = new HashMap<>();
        for (Phase phase : history.all(Phase.class)) {
            for (int node : List.copyOf(servingSince.keySet())) {
                if (!phase.serving().contains(node)) {
                    NavigableSet<Long> successes = successes(history, answer -> answer.node() == node);
                    silences(successes, servingSince.remove(node).at(), phase.at()).stream()
                            .filter(silence -> silence.length().compareTo(BOUND) > 0)
                            .forEach(silence -> violations.add("n%d answered no check-in for %d ms: %s"
                                    .formatted(node, silence.length().toMillis(), silence)));
                }
            }
            phase.serving().forEach(node -> servingSince.putIfAbsent(node, phase));
        }
        return violations;
    }

    /** A steady primary may stop only after a fault of its own, or if the cluster failed or was slow for too long. */
    static List<String> lostLeases(History history) {
        List<String> violations = new ArrayList<>();
        for (Ended ended : history.all(Ended.class)) {
            Settings settings = history.settings(ended.pool());
            long from = ended.at() - settings.ttl().toNanos();
            if (!settings.isSteady() || wasFaulted(history, ended, from)) {
                continue;
            }
            // Clients give up their first attempt after a third of the interval.
            long patience = settings.interval().toNanos() / 3;
            NavigableSet<Long> successes = successes(history, answer -> answer.received() - answer.sent() <= patience);
            Duration failed = silences(successes, from, ended.at()).stream()
                    .map(Silence::length)
                    .filter(length -> length.compareTo(NOTICEABLE) > 0)
                    .reduce(Duration.ZERO, Duration::plus);
            boolean wasDown = wasDown(history, from, ended.at());
            if (failed.plus(wasDown ? COLD_START : NOTICEABLE).compareTo(tolerated(settings)) < 0) {
                violations.add(ended + ", although the cluster failed for only " + failed.toMillis() + " ms");
            }
        }
        return violations;
    }

    /** Whether no node had to serve at some time between these two. */
    private static boolean wasDown(History history, long from, long until) {
        boolean wasDown = false;
        for (Phase phase : history.all(Phase.class)) {
            if (phase.at() <= from) {
                wasDown = phase.serving().isEmpty();
            } else if (phase.at() < until) {
                wasDown |= phase.serving().isEmpty();
            }
        }
        return wasDown;
    }

    /** Guarantee 6: TTL − margin − 1.1 intervals. */
    private static Duration tolerated(Settings settings) {
        return settings.ttl()
                .multipliedBy(9)
                .minus(settings.interval().multipliedBy(11))
                .dividedBy(10);
    }

    private static boolean wasFaulted(History history, Ended ended, long from) {
        return history.all(ClientFault.class).stream()
                .anyMatch(fault ->
                        fault.instance().equals(ended.instance()) && fault.from() < ended.at() && fault.until() > from);
    }

    /** For each name of a phase: the longest silence of a node that must serve, once per such phase, sorted. */
    public static Map<String, List<Duration>> longestSilences(History history) {
        Map<String, List<Duration>> byName = new TreeMap<>();
        Map<Integer, NavigableSet<Long>> successes = new HashMap<>();
        List<Phase> phases = history.all(Phase.class);
        for (int i = 1; i < phases.size(); i++) {
            Phase phase = phases.get(i - 1);
            long until = phases.get(i).at();
            phase.serving().stream()
                    .map(node ->
                            successes.computeIfAbsent(node, key -> successes(history, answer -> answer.node() == node)))
                    .flatMap(times -> silences(times, phase.at(), until).stream())
                    .map(Silence::length)
                    .max(Duration::compareTo)
                    .ifPresent(longest -> byName.computeIfAbsent(phase.name(), name -> new ArrayList<>())
                            .add(longest));
        }
        byName.values().forEach(times -> times.sort(Duration::compareTo));
        return byName;
    }

    private static NavigableSet<Long> successes(History history, Predicate<CheckIn> which) {
        return new TreeSet<>(
                history.answers().stream().filter(which).map(CheckIn::received).toList());
    }

    private static List<Silence> silences(NavigableSet<Long> successes, long from, long until) {
        List<Silence> silences = new ArrayList<>();
        long last = from;
        for (long success : successes.subSet(from, until)) {
            silences.add(new Silence(last, success));
            last = success;
        }
        silences.add(new Silence(last, until));
        return silences;
    }
}
