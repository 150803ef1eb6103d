package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.bench.SiteTally.SiteTotals;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import javax.net.ssl.SSLException;
import org.awaitility.Awaitility;

/** The nodes of one cluster, and instances that are added in steps. */
final class GrowingSite implements AutoCloseable {

    /** Time over which the instances of one step start. */
    static final Duration RAMP = Duration.ofSeconds(30);

    /** After all instances are served. Some work begins only when the first leases are older than their TTL, which is 120 s. */
    private static final Duration WARM_UP = Duration.ofSeconds(Integer.getInteger("site.warm-up", 95));

    static final Duration MEASURED = Duration.ofSeconds(Integer.getInteger("site.measured", 30));

    static final Duration PATIENCE = Duration.ofSeconds(100);

    /** On a slow machine, two sites that grow at the same time need much longer than their ramp. */
    private static final Duration LONGEST_GROWTH = Duration.ofMinutes(6);

    /** As the longest interval: instances check in when the cluster asks for it. */
    static final Duration AS_ASKED = Duration.ofHours(1);

    private final List<ProcessHandle> nodes;
    private final SiteInstance.Connector connector;
    private final List<Site> steps = new ArrayList<>();
    private int instances;

    GrowingSite(List<ProcessHandle> nodes, SiteInstance.Connector connector) {
        this.nodes = nodes;
        this.connector = connector;
    }

    static GrowingSite of(NodeCluster nodes) throws SSLException {
        SiteConnections connections =
                ComparedClusters.siteConnections(List.of(nodes.endpoints()), ComparedClusters.credentials(nodes.tls()));
        return new GrowingSite(
                IntStream.range(0, 3)
                        .mapToObj(node -> nodes.process(node).handle())
                        .toList(),
                connections::session);
    }

    /** Measures the CPU time of both sites during the same {@link #MEASURED} time, and then their memory. */
    static void compareFootprints(ComparisonTable table, int instances, GrowingSite other, GrowingSite own)
            throws IOException, InterruptedException {
        Duration otherBefore = other.cpuTime();
        Duration ownBefore = own.cpuTime();
        Time.system().sleep(MEASURED);
        table.add(
                instances + " instances, CPU in % of a core",
                percent(other.cpuTime().minus(otherBefore)),
                percent(own.cpuTime().minus(ownBefore)));
        table.add(instances + " instances, MiB per node", other.residentMibPerNode(), own.residentMibPerNode());
    }

    private static double percent(Duration cpuTime) {
        return 100.0 * cpuTime.toMillis() / MEASURED.toMillis();
    }

    /** Lets both sites grow at the same time, and waits until their load is steady. */
    static void growAndWarmUp(int size, GrowingSite other, GrowingSite own) throws InterruptedException {
        other.growTo(size);
        own.growTo(size);
        Awaitility.await("all " + size + " instances of both sites")
                .atMost(LONGEST_GROWTH)
                .until(() -> other.sum(SiteTotals::served) == size && own.sum(SiteTotals::served) == size);
        Time.system().sleep(WARM_UP);
    }

    /** Starts further instances, in pools of their own. */
    private void growTo(int size) {
        int earlier = instances;
        if (size > earlier) {
            steps.add(new Site(
                    Time.system(),
                    "site-" + size + "-",
                    size - earlier,
                    nodes.size(),
                    (instance, node, loop, listener) -> connector.connect(earlier + instance, node, loop, listener),
                    RAMP,
                    AS_ASKED,
                    ConnectTurns.USUAL));
            instances = size;
        }
    }

    /** Returns the latencies and failures of check-ins since the last call. */
    LatencyRecorder endPhase() {
        LatencyRecorder all = new LatencyRecorder();
        steps.forEach(step -> all.add(step.run(Duration.ZERO, totals -> true, part -> {})));
        return all;
    }

    int sum(ToIntFunction<SiteTotals> count) {
        return steps.stream().map(Site::totals).mapToInt(count).sum();
    }

    /** Fails unless every instance is served, has received only what it expects, and has lost no lease. */
    void assertServed() {
        assertThat(steps)
                .allSatisfy(step -> assertThat(step.totals().unexpected()).isEmpty());
        assertThat(sum(SiteTotals::served)).isEqualTo(instances);
        assertThat(sum(SiteTotals::waiting)).isZero();
        assertThat(sum(SiteTotals::lostLeases)).isZero();
    }

    /** Kills a node, and returns the time until all its instances are served by the others. */
    Duration recoveryFromTheDeathOf(int node) {
        int earlier = sum(SiteTotals::interruptions);
        long killed = System.nanoTime();
        nodes.get(node).destroyForcibly();
        Awaitility.await("the instances of the killed node")
                .atMost(PATIENCE)
                .until(() ->
                        sum(SiteTotals::interruptions) - earlier >= instances / 4 && sum(SiteTotals::waiting) == 0);
        return Duration.ofNanos(System.nanoTime() - killed);
    }

    /** Of all nodes together, since their start. */
    Duration cpuTime() {
        return nodes.stream()
                .map(node -> node.info().totalCpuDuration().orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }

    double residentMibPerNode() throws IOException {
        double sum = 0;
        for (ProcessHandle node : nodes) {
            sum += ProcessMemory.residentMib(node);
        }
        return sum / nodes.size();
    }

    @Override
    public void close() {
        steps.forEach(Site::close);
    }
}
