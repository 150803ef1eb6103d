package dev.coordinator.cli.bench;

import static dev.coordinator.cli.bench.GrowingSite.AS_ASKED;
import static dev.coordinator.cli.bench.GrowingSite.PATIENCE;
import static org.awaitility.Awaitility.await;

import dev.coordinator.cli.bench.SiteTally.SiteTotals;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;

/** Load of one storm on running nodes. */
final class StormRun {

    private static final Duration TIME_LIMIT = Duration.ofSeconds(Integer.getInteger("storm.seconds", 150));
    private static final Duration CONNECTED_RAMP = Duration.ofSeconds(15);

    /** The storm then begins while the connected instances renew for the first time. */
    private static final Duration CALM = Duration.ofSeconds(20);

    private static final int WARM_UP_INSTANCES = 900;

    private final StormCase storm;
    private final Contender contender;
    private final ContenderNodes nodes;

    StormRun(StormCase storm, Contender contender, ContenderNodes nodes) {
        this.storm = storm;
        this.contender = contender;
        this.nodes = nodes;
    }

    /** Lets Java compile the load. These nodes are no longer fresh afterwards. */
    void warmUp() throws SSLException {
        int count = Math.min(WARM_UP_INSTANCES, storm.arriving);
        try (Site site = startSite("warm-up-", count, Duration.ZERO, ConnectTurns.USUAL, new ConcurrentHashMap<>())) {
            awaitServed(site, count);
        }
    }

    StormResult measure() throws SSLException, InterruptedException {
        Map<Integer, Long> reconnected = new ConcurrentHashMap<>();
        try (Site connected = startSite("site-", storm.connected, CONNECTED_RAMP, ConnectTurns.USUAL, reconnected)) {
            if (storm.connected > 0) {
                awaitServed(connected, storm.connected);
                Time.system().sleep(CALM);
            }
            System.gc(); // Otherwise the storm would pause for earlier garbage.
            reconnected.clear();
            return measureArrivals(connected, reconnected.keySet());
        }
    }

    private StormResult measureArrivals(Site connected, Set<Integer> dropped)
            throws SSLException, InterruptedException {
        Map<Integer, Long> firstAttempts = new ConcurrentHashMap<>();
        Duration nodesBefore = nodes.cpuTime();
        Duration loadBefore = cpuTimeOfLoad();
        long began = System.nanoTime();
        // No instance waits for another one, so the nodes alone decide whether a check-in times out.
        try (Site arriving = startSite("storm-", storm.arriving, storm.ramp, storm.arriving, firstAttempts)) {
            LatencyRecorder attempts =
                    arriving.run(TIME_LIMIT, totals -> totals.served() == storm.arriving, part -> {});
            int joined = arriving.totals().served();
            double seconds = (System.nanoTime() - began) / 1e9;
            System.out.printf(
                    Locale.ROOT,
                    "STORM %s %s: all instances had begun after %.1f s; CPU time: load %.1f s, nodes %.1f s; failures: %s%n",
                    storm,
                    contender,
                    firstAttempts.values().stream()
                                    .mapToLong(at -> at - began)
                                    .max()
                                    .orElse(0)
                            / 1e9,
                    cpuTimeOfLoad().minus(loadBefore).toMillis() / 1e3,
                    nodes.cpuTime().minus(nodesBefore).toMillis() / 1e3,
                    attempts.failures());
            if (storm.connected > 0) {
                Time.system().sleep(Duration.ofNanos(SiteInstance.TIMEOUT_NANOS)); // A pending renewal may still fail.
            }
            List<SiteTotals> both = List.of(connected.totals(), arriving.totals());
            return new StormResult(
                    joined,
                    seconds,
                    attempts.failed(),
                    dropped.size(),
                    both.stream().mapToInt(SiteTotals::lostLeases).sum(),
                    both.stream()
                            .flatMap(totals -> totals.unexpected().stream())
                            .toList());
        }
    }

    /**
     * Starts instances.
     *
     * @param attemptNanos receives the number of each instance that tries to connect, with the time of its first attempt
     */
    private Site startSite(String prefix, int count, Duration ramp, int maxConnecting, Map<Integer, Long> attemptNanos)
            throws SSLException {
        SiteInstance.Connector clients =
                contender.clients(LeanChannel.opener(nodes.addresses(), ComparedClusters.tlsContext(nodes.tls())));
        SiteInstance.Connector recording = (instance, node, loop, listener) -> {
            attemptNanos.putIfAbsent(instance, System.nanoTime());
            return clients.connect(instance, node, loop, listener);
        };
        return Site.start(
                Time.system(),
                new Site.SitePlan(prefix, count, ContenderNodes.COUNT, ramp, AS_ASKED, maxConnecting),
                recording);
    }

    private static void awaitServed(Site site, int count) {
        await(count + " instances before the storm")
                .atMost(PATIENCE)
                .until(() -> site.totals().served() == count);
    }

    private static Duration cpuTimeOfLoad() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}
