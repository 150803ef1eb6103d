package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of the two times that users feel, beside etcd's own election: from the start of an instance to its work, and from the
 * shutdown of a primary to the work of its successor. Both products are reached through the same gRPC and TLS, and take turns, one
 * pool at a time. Start it with {@code -Plong -Drun=election}.
 */
@Tag("election")
final class ElectionFigures {

    private static final int RUNS = Integer.getInteger("election.runs", 3);
    private static final int ROUNDS = Integer.getInteger("election.rounds", 200);
    private static final int WARM_UP_ROUNDS = ROUNDS / 3;

    /** Lets the work of the step before end. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    /** etcd serves a new watch only every 100 ms, until that has caught up. A real standby has waited much longer. */
    private static final Duration TIME_AS_STANDBY = Duration.ofMillis(150);

    @TempDir
    Path folder;

    private record MeasuredProduct(
            Contender contender, ContenderNodes nodes, LatencyRecorder starts, LatencyRecorder handovers) {

        MeasuredProduct(Contender contender, ContenderNodes nodes) {
            this(contender, nodes, new LatencyRecorder(), new LatencyRecorder());
        }

        /** @param number counts the instances of the pool, from 1 */
        ElectionClient start(String pool, int number, int node) {
            String address = nodes.addresses().get(node % ContenderNodes.COUNT);
            return contender.isEtcd()
                    ? new EtcdElectionClient(address, nodes.tls(), pool, number)
                    : new OwnElectionClient(address, nodes.tls(), pool, "instance-" + number);
        }
    }

    @Test
    void startsAndHandovers() throws Exception {
        ComparisonTable table = new ComparisonTable("ELECTION", "etcd");
        for (int run = 0; run < RUNS; run++) {
            try (ContenderNodes ownNodes = Contender.PRESENT.start(folder);
                    ContenderNodes etcdNodes = Contender.ETCD.start(folder)) {
                MeasuredProduct own = new MeasuredProduct(Contender.PRESENT, ownNodes);
                MeasuredProduct etcd = new MeasuredProduct(Contender.ETCD, etcdNodes);
                for (int round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
                    usePool(own, round);
                    usePool(etcd, round);
                }
                for (int percentile : List.of(50, 99)) {
                    addRow(table, "from a start to the work", percentile, etcd.starts(), own.starts());
                    addRow(
                            table,
                            "from a shutdown to the successor's work",
                            percentile,
                            etcd.handovers(),
                            own.handovers());
                }
            }
        }
        table.printMedians();
    }

    /** The rounds go through all pairs of nodes. */
    private static void usePool(MeasuredProduct product, int round) throws Exception {
        String pool = "election-" + round;
        Time.system().sleep(PAUSE);
        long started = System.nanoTime();
        ElectionClient first = product.start(pool, 1, round);
        long toWork = first.elected().get(1, TimeUnit.MINUTES) - started;
        try (ElectionClient second = product.start(pool, 2, round / ContenderNodes.COUNT)) {
            await("the standby").pollInterval(PAUSE).until(second::hasJoined);
            Time.system().sleep(TIME_AS_STANDBY);
            assertThat(second.elected()).as("the standby's work").isNotDone();

            long shutDown = System.nanoTime();
            first.close();
            long toSuccessor = second.elected().get(1, TimeUnit.MINUTES) - shutDown;

            if (round >= WARM_UP_ROUNDS) {
                product.starts().recordResponse(toWork);
                product.handovers().recordResponse(toSuccessor);
            }
        }
    }

    private static void addRow(
            ComparisonTable table, String name, int percentile, LatencyRecorder etcd, LatencyRecorder own) {
        table.add(
                "p" + percentile + " " + name + " in ms",
                etcd.percentile(percentile) / 1e6,
                own.percentile(percentile) / 1e6);
    }
}
