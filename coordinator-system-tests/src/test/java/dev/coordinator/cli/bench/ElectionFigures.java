package dev.coordinator.cli.bench;

import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;

import dev.coordinator.cli.bench.ElectionCluster.ClientLanguage;
import dev.coordinator.cli.bench.ElectionCluster.ElectionPool;
import dev.coordinator.system.harness.MeasuredRelease;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of the times that users feel, beside etcd's own election: from the start of an instance to its work, and from a
 * shutdown or a switchover to the work of the successor. The products take turns, one pool at a time. Start it with
 * {@code -Plong -Drun=election}.
 *
 * <p>It measures new pools and old ones, whose clients have settled into their long polls and slow renewals, and the first
 * handover of nodes that have just started. In Java, both products are reached through the same gRPC and TLS. In Go, each has
 * its own client. The nodes of an earlier release get the present clients.
 */
@Tag("election")
final class ElectionFigures {

    private static final int RUNS = Integer.getInteger("election.runs", 1);
    private static final int ROUNDS = Integer.getInteger("election.rounds", 54);
    private static final int FRESH_CLUSTERS = Integer.getInteger("election.fresh", 3);
    private static final Duration OLD_AGE = Duration.ofSeconds(Integer.getInteger("election.age", 60));

    /** Handovers after the first one of new nodes, with which that one is compared. */
    private static final int LATER_HANDOVERS = 5;

    /** Lets the work of the step before end. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    /** etcd serves a new watch only every 100 ms, until that has caught up. A real standby has waited much longer. */
    private static final Duration TIME_AS_STANDBY = Duration.ofMillis(150);

    /** Lets the compilers of new nodes finish what the start has given them. */
    private static final Duration AFTER_NODE_START = Duration.ofSeconds(3);

    private static final Time TIME = Time.system();

    private final List<Contender> contenders = Stream.concat(
                    MeasuredRelease.available().stream().map(release -> Contender.valueOf(release.name())),
                    Stream.of(Contender.ETCD))
            .toList();
    private final Map<Contender, Optional<Path>> goPrograms = new EnumMap<>(Contender.class);
    private final Map<Contender, ComparisonTable> tables = new EnumMap<>(Contender.class);
    private int pools;

    @TempDir
    Path folder;

    /** The pool of one contender and language in a round. */
    private record Entrant(Contender contender, ClientLanguage language, ElectionPool pool) {}

    /** Times of one kind of step, for each language and contender. */
    private static final class StepTimes {
        private final Map<ClientLanguage, Map<Contender, LatencyRecorder>> times = new EnumMap<>(ClientLanguage.class);
        private final List<Entrant> entrants = new ArrayList<>();

        void measure(List<Entrant> round, ToLongFunction<ElectionPool> step) {
            record(round, pool -> {
                sleepUninterruptibly(PAUSE);
                return step.applyAsLong(pool);
            });
        }

        void record(List<Entrant> round, ToLongFunction<ElectionPool> step) {
            for (Entrant entrant : round) {
                times.computeIfAbsent(entrant.language(), first -> new EnumMap<>(Contender.class))
                        .computeIfAbsent(entrant.contender(), first -> new LatencyRecorder())
                        .recordResponse(step.applyAsLong(entrant.pool()));
            }
            entrants.addAll(round);
        }
    }

    @Test
    void startsAndHandovers() throws Exception {
        Optional<Path> own = Optional.of(GoInstances.buildOwn(folder));
        Optional<Path> etcd = GoInstances.buildEtcd(folder);
        System.out.println("ELECTION " + EtcdNodes.version() + "; the peer of the Go client is "
                + (etcd.isPresent() ? "etcd's Go client" : "etcd's gRPC API, called from Java"));
        for (Contender contender : contenders) {
            goPrograms.put(contender, contender.isEtcd() ? etcd : own);
        }
        for (int run = 0; run < RUNS; run++) {
            withNewClusters(this::measureWarmNodes);
        }
        // These come last, so that only the nodes are cold, and not the clients in this process.
        for (int number = 0; number < FRESH_CLUSTERS; number++) {
            for (ClientLanguage language : ClientLanguage.values()) {
                withNewClusters(clusters -> measureFreshNodes(clusters, language));
            }
        }
        tables.values().forEach(ComparisonTable::printMedians);
    }

    private void withNewClusters(Consumer<List<ElectionCluster>> measurement) throws IOException, InterruptedException {
        List<ElectionCluster> clusters = new ArrayList<>();
        try {
            for (Contender contender : contenders) {
                clusters.add(
                        new ElectionCluster(contender, goPrograms.getOrDefault(contender, Optional.empty()), folder));
            }
            TIME.sleep(AFTER_NODE_START);
            measurement.accept(clusters);
        } finally {
            clusters.forEach(ElectionCluster::close);
        }
    }

    /** The old pools age while the new ones are measured. Their starts and a few handovers warm the nodes up. */
    private void measureWarmNodes(List<ElectionCluster> clusters) {
        List<List<Entrant>> oldRounds = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            oldRounds.add(startRound(clusters, ClientLanguage.values()));
        }
        long agingSinceNanos = TIME.nanoTime();
        for (int round = 0; round < ROUNDS / 3; round++) {
            new StepTimes()
                    .measure(
                            startNewRound(clusters, ClientLanguage.values()),
                            round % 2 == 0 ? ElectionPool::shutDown : ElectionPool::switchOver);
        }

        StepTimes starts = new StepTimes();
        StepTimes newShutdowns = new StepTimes();
        for (int round = 0; round < ROUNDS; round++) {
            List<Entrant> entrants = startNewRound(clusters, ClientLanguage.values());
            starts.record(entrants, ElectionPool::startNanos);
            newShutdowns.measure(entrants, ElectionPool::shutDown);
        }

        StepTimes oldShutdowns = new StepTimes();
        StepTimes switchovers = new StepTimes();
        // The pools that began last come first, so that their ages differ, and with them the phases of their check-ins.
        sleepUninterruptibly(OLD_AGE.minus(TIME.since(agingSinceNanos)));
        for (int round = ROUNDS - 1; round >= 0; round--) {
            if (round % 2 == 0) {
                oldShutdowns.measure(oldRounds.get(round), ElectionPool::shutDown);
            } else {
                switchovers.measure(oldRounds.get(round), ElectionPool::switchOver);
            }
        }

        addRows("from a start to the work", starts);
        addHandoverRows("from a shutdown in a new pool", newShutdowns);
        addHandoverRows("from a shutdown in an old pool", oldShutdowns);
        addHandoverRows("from a switchover in an old pool (etcd: a shutdown)", switchovers);
    }

    private void measureFreshNodes(List<ElectionCluster> clusters, ClientLanguage language) {
        StepTimes first = new StepTimes();
        StepTimes later = new StepTimes();
        for (int round = 0; round <= LATER_HANDOVERS; round++) {
            (round == 0 ? first : later).measure(startNewRound(clusters, language), ElectionPool::shutDown);
        }
        addRow("the first handover of new nodes", first, 50);
        addRow("p50 of the next " + LATER_HANDOVERS, later, 50);
    }

    private List<Entrant> startNewRound(List<ElectionCluster> clusters, ClientLanguage... languages) {
        List<Entrant> entrants = startRound(clusters, languages);
        sleepUninterruptibly(TIME_AS_STANDBY);
        return entrants;
    }

    private List<Entrant> startRound(List<ElectionCluster> clusters, ClientLanguage... languages) {
        int number = pools++;
        List<Entrant> entrants = new ArrayList<>();
        for (ClientLanguage language : languages) {
            for (ElectionCluster cluster : clusters) {
                sleepUninterruptibly(PAUSE);
                String name = language.name().toLowerCase(Locale.ROOT) + "-" + number;
                entrants.add(new Entrant(cluster.contender(), language, cluster.startPool(language, name, number)));
            }
        }
        return entrants;
    }

    private void addHandoverRows(String name, StepTimes step) {
        addRows(name, step);
        Map<String, List<Boolean>> inOneCommit = new LinkedHashMap<>();
        for (Entrant entrant : step.entrants) {
            if (!entrant.contender().isEtcd()) {
                inOneCommit
                        .computeIfAbsent(entrant.contender() + " " + entrant.language(), first -> new ArrayList<>())
                        .add(entrant.pool().wasOneCommit());
            }
        }
        inOneCommit.forEach((entrant, results) -> System.out.printf(
                "ELECTION %s, %s: %d of %d in one commit%n",
                entrant, name, Collections.frequency(results, true), results.size()));
    }

    private void addRows(String name, StepTimes step) {
        addRow("p50 " + name, step, 50);
        addRow("p99 " + name, step, 99);
    }

    /** Compares each release with etcd. */
    private void addRow(String name, StepTimes step, int percentile) {
        step.times.forEach((language, byContender) -> byContender.forEach((contender, own) -> {
            if (!contender.isEtcd()) {
                tables.computeIfAbsent(contender, first -> new ComparisonTable("ELECTION " + contender, "etcd"))
                        .add(
                                language + ", " + name + " in ms",
                                Objects.requireNonNull(byContender.get(Contender.ETCD))
                                                .percentile(percentile)
                                        / 1e6,
                                own.percentile(percentile) / 1e6);
            }
        }));
    }
}
