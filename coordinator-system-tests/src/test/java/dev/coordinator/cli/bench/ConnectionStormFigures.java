package dev.coordinator.cli.bench;

import static dev.coordinator.cli.bench.GrowingSite.AS_ASKED;
import static dev.coordinator.cli.bench.GrowingSite.PATIENCE;
import static dev.coordinator.cli.bench.GrowingSite.RAMP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.bench.BenchReport.LatencyFormat;
import dev.coordinator.cli.bench.SiteTally.SiteTotals;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of thousands of instances that connect with mutual TLS within a short time. It fails if a lease is lost, or
 * instances stay without service.
 *
 * <p>Run it with {@code -Plong -Drun=storm}
 */
@Tag("storm")
final class ConnectionStormFigures {

    private static final int INSTANCES = Integer.getInteger("storm.instances", 7_500);
    private static final int STARTS = Integer.getInteger("storm.starts", 3);
    private static final Duration WARM_UP = Duration.ofSeconds(20);

    /** Instances that connect at the same time in a storm: more than the nodes let begin, so that their queues decide. */
    private static final int STORM = Integer.getInteger("storm.connecting", 1_024);

    private static final int CONNECTED = 300;
    private static final int WARM_UP_INSTANCES = 1_500;

    @TempDir
    Path folder;

    /** No instance waits for another one, so the nodes alone decide whether a check-in times out. */
    @Test
    void allStartWithinHalfAMinuteAfterTheNodes() throws Exception {
        warmUpThisProcess(folder);
        for (int run = 0; run < STARTS; run++) {
            connectWithinHalfAMinute("STORM", () -> ComparedClusters.startOwn(folder));
        }
    }

    /** Lets Java compile the load generator with nodes of its own. Otherwise the first measured nodes would pay for that. */
    static void warmUpThisProcess(Path folder) throws Exception {
        NodeCluster nodes = ComparedClusters.startOwn(folder);
        try (Site site = new Site(
                Time.system(),
                "warm-up-",
                WARM_UP_INSTANCES,
                3,
                sessions(nodes),
                Duration.ZERO,
                AS_ASKED,
                ConnectTurns.USUAL)) {
            site.run(PATIENCE, totals -> totals.served() == WARM_UP_INSTANCES, part -> {});
        } finally {
            nodes.stop();
        }
    }

    /**
     * Starts the nodes, connects the instances, stops the nodes, and returns the first check-ins.
     *
     * @param label beginning of the printed line
     */
    static LatencyRecorder connectWithinHalfAMinute(String label, Callable<NodeCluster> start) throws Exception {
        System.gc(); // Otherwise this run would pause for the garbage of the previous one.
        NodeCluster nodes = start.call();
        try (Site site = new Site(Time.system(), "ramp-", INSTANCES, 3, sessions(nodes), RAMP, AS_ASKED, INSTANCES)) {
            LatencyRecorder first = site.run(PATIENCE, totals -> totals.served() == INSTANCES, part -> {});
            System.out.printf(
                    "%s %d instances within %d s: all served after %d ms, p99 %s, failed attempts: %s%n",
                    label,
                    INSTANCES,
                    RAMP.toSeconds(),
                    site.totals().start().toMillis(),
                    LatencyFormat.of(first.percentile(99)),
                    first.failures());
            assertServed(site, INSTANCES);
            return first;
        } finally {
            nodes.stop();
        }
    }

    @Test
    void allConnectAtOnceToNodesThatHaveJustStarted() throws Exception {
        int instances = INSTANCES;
        for (int run = 0; run < STARTS; run++) {
            NodeCluster nodes = ComparedClusters.startOwn(folder);
            try (Site site = storm(instances, nodes)) {
                long failed = site.run(PATIENCE, totals -> totals.served() == instances, part -> {})
                        .failed();
                System.out.printf(
                        "STORM %d instances at once: %d served after %d ms, %d failed attempts%n",
                        instances, site.totals().served(), site.totals().start().toMillis(), failed);
                assertServed(site, instances);
            } finally {
                nodes.stop();
            }
        }
    }

    @Test
    void connectedInstancesAreServedWhileThousandsConnect() throws Exception {
        int instances = INSTANCES - CONNECTED;
        NodeCluster nodes = ComparedClusters.startOwn(folder);
        try (Site connected = new Site(
                Time.system(),
                "site-",
                CONNECTED,
                3,
                sessions(nodes),
                Duration.ZERO,
                Duration.ofSeconds(2),
                ConnectTurns.USUAL)) {
            connected.run(PATIENCE, totals -> totals.served() == CONNECTED, part -> {});
            connected.run(WARM_UP, totals -> false, part -> {});
            LatencyRecorder before = connected.run(WARM_UP, totals -> false, part -> {});
            try (Site site = storm(instances, nodes)) {
                LatencyRecorder during =
                        connected.run(PATIENCE, totals -> site.totals().served() == instances, part -> {});
                System.out.printf(
                        "STORM %d connected instances while %d connect: p99 %s, before %s%n",
                        CONNECTED,
                        instances,
                        LatencyFormat.of(during.percentile(99)),
                        LatencyFormat.of(before.percentile(99)));
                assertThat(during.failed()).isZero();
                assertServed(site, instances);
                assertServed(connected, CONNECTED);
            }
        } finally {
            nodes.stop();
        }
    }

    private static void assertServed(Site site, int instances) {
        SiteTotals totals = site.totals();
        assertThat(totals.unexpected()).isEmpty();
        assertThat(totals.served()).isEqualTo(instances);
        assertThat(totals.lostLeases()).isZero();
    }

    private static Site storm(int instances, NodeCluster nodes) throws SSLException {
        return new Site(Time.system(), "storm-", instances, 3, sessions(nodes), Duration.ZERO, AS_ASKED, STORM);
    }

    private static SiteInstance.Connector sessions(NodeCluster nodes) throws SSLException {
        return ComparedClusters.siteConnections(List.of(nodes.endpoints()), ComparedClusters.credentials(nodes.tls()))
                ::session;
    }
}
