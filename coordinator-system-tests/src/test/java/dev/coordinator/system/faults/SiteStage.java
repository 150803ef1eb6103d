package dev.coordinator.system.faults;

import dev.coordinator.cli.CliRunner;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.faults.Network.Link;
import dev.coordinator.system.faults.SiteLayout.SiteNodes;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.time.Time;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.StatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** Nodes in sites that are 30 ms apart, each on its own host and with TLS, and pools with instances in these sites. */
final class SiteStage {

    static final Duration TTL = Duration.ofSeconds(8);

    private static final Duration BETWEEN_SITES = Duration.ofMillis(30);

    final List<Integer> all;
    final NodeCluster nodes;
    final List<SiteInstance> instances = new CopyOnWriteArrayList<>();

    private final List<String> sites;
    private final Path folder;
    private final Network network;
    private final Deque<AutoCloseable> repairs = new ArrayDeque<>();
    private volatile String lostSite = "";

    SiteStage(Path folder, SiteNodes layout) throws IOException, InterruptedException {
        this.folder = folder;
        sites = layout.sites();
        all = IntStream.range(0, sites.size()).boxed().toList();
        network = new Network(folder, all, 0);
        Set<Link> distant = Link.between(all, all);
        distant.removeIf(link -> sites.get(link.from()).equals(sites.get(link.to())));
        network.impair(distant, Impairment.delay(BETWEEN_SITES.dividedBy(2), Duration.ZERO));
        ClusterSpec spec = ClusterSpec.onHosts(
                        all.stream().map(Network::address).toList())
                .withTls(new TestAuthority("Sites"))
                .startedBy((node, configuration, output) -> {
                    List<String> wrapper = new ArrayList<>(network.on(node));
                    wrapper.addAll(List.of(
                            "env",
                            "COORDINATOR_NODE_SITE=" + sites.get(node),
                            "COORDINATOR_NODE_WITNESS=" + layout.isWitness(node)));
                    // The launch script compiles early, which is half of the work of a node that lives for minutes.
                    return new SickNode(Network.address(node))
                            .start(
                                    wrapper,
                                    ServerProcess.THIS_RELEASE,
                                    configuration,
                                    output,
                                    "-XX:CompileThresholdScaling=1");
                });
        nodes = (layout == SiteNodes.WITH_SET_TIMEOUT ? spec.withRaft("election_timeout: 600ms") : spec).start(folder);
    }

    List<String> siteNames() {
        return sites.stream().distinct().toList();
    }

    String siteOf(int node) {
        return sites.get(node);
    }

    /** Adds a pool until the next repair. The instance in the first site becomes the primary. */
    void addPool(String pool, String... instanceSites) {
        nodes.settings(pool, 1_000, TTL.toMillis());
        long since = System.nanoTime();
        for (int at = 0; at < instanceSites.length; at++) {
            String site = instanceSites[at];
            SiteInstance instance = new SiteInstance(
                    pool, "i" + at, site, nodes, () -> site.equals(lostSite) ? List.of() : survivors());
            instances.add(instance);
            repairs.addLast(() -> {
                instances.remove(instance);
                instance.leave();
            });
            boolean isFirst = at == 0;
            Threads.waitFor(
                    "a check-in in " + pool, () -> isFirst ? instance.isPrimary(since) : instance.hasCheckedIn(since));
        }
    }

    void cut(Set<Integer> some, Set<Integer> others) throws IOException, InterruptedException {
        repairs.push(network.impair(Link.between(some, others), Impairment.CUT)::close);
    }

    void delay(int one, int other, Duration roundTrip) throws IOException, InterruptedException {
        Impairment more = Impairment.delay(roundTrip.minus(BETWEEN_SITES).dividedBy(2), Duration.ZERO);
        repairs.push(network.impair(Link.between(Set.of(one), Set.of(other)), more)::close);
    }

    void stop(int node) throws InterruptedException {
        nodes.kill(node);
        repairs.push(nodes::startMissing);
    }

    void drain(int node) {
        operate("cluster", "drain", "n" + node);
        repairs.push(() -> operate("cluster", "drain", "n" + node, "--undo"));
    }

    /** Ends the layout. */
    void repair() throws Exception {
        while (!repairs.isEmpty()) {
            repairs.pop().close();
        }
    }

    /** Cuts off the nodes and instances of a site, until the result is closed. */
    AutoCloseable lose(String site) throws IOException, InterruptedException {
        List<Integer> inside =
                all.stream().filter(node -> siteOf(node).equals(site)).toList();
        List<Integer> outside =
                all.stream().filter(node -> !inside.contains(node)).toList();
        lostSite = site;
        Network.Impaired cut = network.impair(Link.between(inside, outside), Impairment.CUT);
        return () -> {
            cut.close();
            lostSite = "";
        };
    }

    /** The nodes that run outside the lost site. */
    List<Integer> survivors() {
        return all.stream()
                .filter(node ->
                        !siteOf(node).equals(lostSite) && nodes.process(node).isAlive())
                .toList();
    }

    /** The status of the survivor that leads. */
    Optional<StatusResponse> leader() {
        return survivors().stream()
                .flatMap(node -> nodes.status(node).stream())
                .filter(status -> status.getRole() == NodeRole.NODE_ROLE_LEADER)
                .findFirst();
    }

    CliRunner coordctl() {
        return new CliRunner()
                .withTime(Time.system())
                .with("COORDCTL_ENDPOINTS", nodes.endpointList())
                .with("COORDCTL_CA", folder.resolve("ca.crt").toString());
    }

    void operate(String... arguments) {
        Procedures.operate(coordctl(), arguments);
    }
}
