package dev.coordinator.system.faults.check;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import dev.coordinator.system.faults.check.Event.Began;
import dev.coordinator.system.faults.check.Event.CheckIn;
import dev.coordinator.system.faults.check.Event.Exchange;
import dev.coordinator.system.faults.check.Event.Read;
import dev.coordinator.system.faults.check.Event.Replica;
import dev.coordinator.system.faults.check.Event.Stamp;
import dev.coordinator.system.faults.check.Event.Stored;
import dev.coordinator.system.faults.check.Event.WriteConfirmed;
import dev.coordinator.system.faults.check.Event.WriteSent;
import dev.coordinator.system.faults.check.History.Belief;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** Checks that the cluster remembers what it has answered. Each returns its violations. */
final class StateChecks {

    private StateChecks() {}

    static List<String> lostDecisions(History history) {
        List<String> violations = new ArrayList<>();
        List<CheckIn> answers = history.answers();
        List<Exchange> all = new ArrayList<>(answers);
        all.addAll(history.answersToClients());
        HighWaterMark committed = new HighWaterMark(all, Exchange::received, Exchange::index);
        for (Exchange answer : all) {
            if (answer.index() <= committed.before(answer.sent())) {
                violations.add(answer + " was sent after entry " + committed.before(answer.sent()) + " was answered");
            }
        }
        Map<String, List<Belief>> beliefs = history.beliefsByPool();
        for (Stored stored : history.all(Stored.class)) {
            answers.stream()
                    .filter(answer -> answer.pool().equals(stored.pool()))
                    .filter(answer -> answer.seq() > stored.seqs().getOrDefault(answer.instance(), 0L))
                    .forEach(answer -> violations.add(answer + " is missing in " + stored.seqs()));
            // The history of a pool forgets its oldest grants.
            long oldest = stored.grants().keySet().stream().min(Long::compare).orElse(0L);
            beliefs.getOrDefault(stored.pool(), List.of()).stream()
                    .filter(belief -> belief.epoch() >= oldest)
                    .filter(belief -> !belief.instance().equals(stored.grants().get(belief.epoch())))
                    .forEach(belief -> violations.add(belief + " is missing in " + stored.grants()));
        }
        return violations;
    }

    /**
     * The {@code seq} of an instance is a register with one writer and rising values. So three conditions replace the
     * search for a linear order. A check-in that has failed may take effect at any later time.
     */
    static List<String> wrongReads(History history) {
        List<String> violations = new ArrayList<>();
        Map<String, List<CheckIn>> writes = history.all(CheckIn.class).stream().collect(groupingBy(CheckIn::pool));
        history.all(Read.class).stream().collect(groupingBy(Read::pool)).forEach((pool, reads) -> {
            List<CheckIn> ofPool = writes.getOrDefault(pool, List.of());
            HighWaterMark sent = new HighWaterMark(ofPool, CheckIn::sent, CheckIn::seq);
            HighWaterMark answered = new HighWaterMark(
                    ofPool.stream().filter(CheckIn::isAnswered).toList(), CheckIn::received, CheckIn::seq);
            HighWaterMark seen = new HighWaterMark(reads, Read::received, Read::seq);
            for (Read read : reads) {
                if (read.seq() < answered.before(read.sent())) {
                    violations.add(read + " misses the answered check-in " + answered.before(read.sent()));
                } else if (read.seq() < seen.before(read.sent())) {
                    violations.add(read + " follows a read of " + seen.before(read.sent()));
                } else if (read.seq() > sent.before(read.received())) {
                    violations.add(read + " shows a check-in that was not sent yet");
                }
            }
        });
        return violations;
    }

    static List<String> differingReplicas(History history) {
        return history.all(Replica.class).stream().collect(groupingBy(Replica::index, toSet())).values().stream()
                .filter(same -> same.stream().map(Replica::digest).distinct().count() > 1)
                .map(same -> "different states at one entry: " + same)
                .toList();
    }

    /**
     * A confirmed write precedes every later grant in the log, even if the confirmation arrives after that grant. So
     * times don't matter.
     */
    static List<String> missedCheckpoints(History history) {
        Set<List<Object>> sent = history.all(WriteSent.class).stream()
                .map(write -> List.<Object>of(write.pool(), write.name(), write.value()))
                .collect(toSet());
        Map<String, Map<String, NavigableSet<Stamp>>> confirmed = new HashMap<>();
        history.all(WriteConfirmed.class)
                .forEach(write -> confirmed
                        .computeIfAbsent(write.pool(), pool -> new HashMap<>())
                        .computeIfAbsent(write.name(), name -> new TreeSet<>())
                        .add(write.value()));
        List<String> violations = new ArrayList<>();
        for (Began began : history.all(Began.class)) {
            confirmed.getOrDefault(began.pool(), Map.of()).forEach((name, values) -> {
                Stamp latest = values.lower(new Stamp(began.epoch(), 0));
                Stamp seen = began.checkpoints().get(name);
                if (latest != null && (seen == null || seen.compareTo(latest) < 0)) {
                    violations.add(began + " misses the confirmed write " + name + "=" + latest);
                }
            });
            began.checkpoints().forEach((name, seen) -> {
                if (seen.epoch() > began.epoch() || !sent.contains(List.of(began.pool(), name, seen))) {
                    violations.add(began + " has a value of " + name + " that no earlier primary wrote");
                }
            });
        }
        return violations;
    }
}
