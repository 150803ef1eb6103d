package dev.coordinator.system.faults.check;

import static java.util.stream.Collectors.groupingBy;

import dev.coordinator.system.faults.check.Event.CheckIn;
import dev.coordinator.system.faults.check.Event.ClientCheckIn;
import dev.coordinator.system.faults.check.Event.Held;
import dev.coordinator.system.faults.check.History.Belief;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Checks of who was primary when. Each returns its violations. */
public final class LeaseChecks {

    /** How much faster or slower than true time the clock of a node may run. The default margin covers it. */
    public static final int MAX_DRIFT_PERCENT = 5;

    /** Cluster time is truncated to milliseconds, at both ends of a lease. */
    private static final long ROUNDING_NANOS = 2_000_000;

    private LeaseChecks() {}

    static List<String> overlaps(History history) {
        List<String> violations = new ArrayList<>();
        for (List<Belief> ofPool : history.beliefsByPool().values()) {
            Belief longest = null;
            for (Belief next : ofPool) {
                if (next.until() < next.from()) {
                    continue;
                }
                if (longest != null && next.from() < longest.until()) {
                    violations.add(longest + " overlaps " + next);
                }
                longest = longest == null || next.until() > longest.until() ? next : longest;
            }
        }
        return violations;
    }

    static List<String> fallingEpochs(History history) {
        List<String> violations = new ArrayList<>();
        List<Belief> beliefs = history.beliefs();
        Map<Long, Belief> byEpoch = new HashMap<>();
        Map<String, Long> highestOfPool = new HashMap<>();
        for (Belief belief : beliefs) {
            Belief same = byEpoch.putIfAbsent(belief.epoch(), belief);
            if (same != null) {
                violations.add("one epoch was granted twice: " + same + " and " + belief);
            }
            long highest = highestOfPool.merge(belief.pool(), belief.epoch(), Math::max);
            if (belief.epoch() < highest && belief.from() <= belief.until()) {
                violations.add(belief + " began after epoch " + highest);
            }
        }
        HighWaterMark known = new HighWaterMark(beliefs, Belief::from, Belief::epoch);
        for (CheckIn answer : history.answers()) {
            if (answer.isGrant() && answer.epoch() <= known.before(answer.sent())) {
                violations.add(answer + " was sent after the grant of epoch " + known.before(answer.sent()));
            }
        }
        return violations;
    }

    /** A library believes only for as long as the responses with that epoch allow, which it has received by then. */
    static List<String> unfoundedBeliefs(History history) {
        Map<List<Object>, HighWaterMark> ends = new HashMap<>();
        history.answersToClients().stream()
                .collect(groupingBy(answer -> List.<Object>of(answer.pool(), answer.instance(), answer.epoch())))
                .forEach((grant, answers) -> ends.put(
                        grant,
                        new HighWaterMark(
                                answers,
                                ClientCheckIn::received,
                                answer -> answer.sent() + answer.valid().toNanos() + ROUNDING_NANOS)));
        List<String> violations = new ArrayList<>();
        for (Held held : history.all(Held.class)) {
            HighWaterMark end = ends.get(List.of(held.pool(), held.instance(), held.epoch()));
            long until = end == null ? 0 : end.before(held.at());
            if (held.at() > until) {
                violations.add(held + (until == 0 ? " before any response" : ", but its lease ended at " + until));
            }
        }
        return violations;
    }

    /** The lease of a probe lasts a whole TTL from its last answered check-in, the safety margin included. */
    static List<String> earlyEnds(History history) {
        List<String> violations = new ArrayList<>();
        history.answers().stream()
                .filter(answer -> answer.epoch() > 0)
                .collect(groupingBy(CheckIn::pool))
                .forEach((pool, answers) -> {
                    long shortest = history.settings(pool).ttl().toNanos() * 100 / (100 + MAX_DRIFT_PERCENT);
                    NavigableMap<Long, CheckIn> lastOfEpoch = new TreeMap<>();
                    answers.forEach(answer -> lastOfEpoch.merge(
                            answer.epoch(), answer, (one, other) -> one.sent() > other.sent() ? one : other));
                    for (CheckIn answer : answers) {
                        Map.Entry<Long, CheckIn> earlier = lastOfEpoch.lowerEntry(answer.epoch());
                        if (earlier != null
                                && answer.received() - earlier.getValue().sent() < shortest - ROUNDING_NANOS) {
                            violations.add(answer + " came less than a TTL after " + earlier.getValue());
                        }
                    }
                });
        return violations;
    }
}
