package dev.coordinator.system.faults;

import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.faults.Network.Link;
import dev.coordinator.system.faults.RecordingClient.Language;
import dev.coordinator.system.faults.SiteLayout.SiteNodes;
import dev.coordinator.system.faults.check.History;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.v1.StatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Nodes in sites that are 30 ms apart, each on its own host and with TLS, and pools with instances in these sites.
 *
 * <p>Each of the two data centres also has a host for each language. Every language uses an agent in one of them.
 */
final class SiteStage extends NodeStage {

    static final Duration TTL = Duration.ofSeconds(8);

    private static final Duration BETWEEN_SITES = Duration.ofMillis(30);

    private static final List<String> DATA_CENTRES = List.of("fra", "ams");
    private static final List<Language> LANGUAGES = List.of(Language.values());

    final NodeCluster nodes;
    final List<RecordingClient> instances = new CopyOnWriteArrayList<>();

    /** The site of each host: first those of the nodes, then those of the clients. */
    private final List<String> sites;

    private final List<Integer> hosts;
    private final Map<Integer, HostAgent> agents = new HashMap<>();
    private volatile String lostSite = "";
    private int addedPools;

    SiteStage(Path folder, SiteNodes layout) throws IOException, InterruptedException {
        this(folder, layout, sitesOfHosts(layout));
    }

    private SiteStage(Path folder, SiteNodes layout, List<String> sites) throws IOException, InterruptedException {
        super(folder, layout.sites().size(), Optional.of(new Network(folder, numbers(sites.size()), 0)));
        this.sites = sites;
        hosts = numbers(sites.size());
        Set<Link> distant = Link.between(all, hosts);
        distant.removeIf(link -> sites.get(link.from()).equals(sites.get(link.to())));
        network().impair(distant, Impairment.delay(BETWEEN_SITES.dividedBy(2), Duration.ZERO));
        ClusterSpec spec = spec(node -> new NodeLaunch(
                        ServerProcess.THIS_RELEASE,
                        List.of(
                                "COORDINATOR_NODE_SITE=" + sites.get(node),
                                "COORDINATOR_NODE_WITNESS=" + layout.isWitness(node)),
                        SHORT_LIFE))
                .withTls(new TestAuthority("Sites"));
        nodes = (layout == SiteNodes.WITH_SET_TIMEOUT ? spec.withRaft("election_timeout: 600ms") : spec).start(folder);
        for (int language = 0; language < LANGUAGES.size(); language++) {
            int host = hostOf(DATA_CENTRES.get(language % 2), language);
            agents.put(
                    host,
                    new HostAgent("agent-" + host, on(host), ServerProcess.THIS_RELEASE, folder, nodes, authority()));
        }
        agents.values().forEach(HostAgent::awaitStart);
    }

    private static List<String> sitesOfHosts(SiteNodes layout) {
        List<String> sites = new ArrayList<>(layout.sites());
        DATA_CENTRES.forEach(site -> sites.addAll(Collections.nCopies(LANGUAGES.size(), site)));
        return sites;
    }

    @Override
    NodeCluster nodes() {
        return nodes;
    }

    private int hostOf(String dataCentre, int language) {
        return all.size() + DATA_CENTRES.indexOf(dataCentre) * LANGUAGES.size() + language;
    }

    private List<String> on(int host) {
        return on(host, List.of("COORDINATOR_SITE=" + siteOf(host)));
    }

    @Override
    Optional<Path> authority() {
        return Optional.of(folder.resolve("ca.crt"));
    }

    List<String> siteNames() {
        return sites.stream().distinct().toList();
    }

    String siteOf(int host) {
        return sites.get(host);
    }

    /** Adds pools until the next repair, so that each language is a primary in fra and a standby in ams. */
    void addPoolsOfAllLanguages() throws IOException {
        for (int pool = 0; pool < LANGUAGES.size(); pool++) {
            addPool("fra", "ams");
        }
    }

    /** Adds a pool until the next repair, and returns its instances. The first is the primary. Languages take turns. */
    List<RecordingClient> addPool(String... instanceSites) throws IOException {
        String pool = "pool-" + ++addedPools;
        nodes.settings(pool, 1_000, TTL.toMillis());
        long since = System.nanoTime();
        List<RecordingClient> added = new ArrayList<>();
        for (String site : instanceSites) {
            RecordingClient instance = startInstance(pool, site, (addedPools + added.size()) % LANGUAGES.size());
            boolean isFirst = added.isEmpty();
            added.add(instance);
            Threads.waitFor(
                    "a check-in in " + pool, () -> isFirst ? instance.hasRenewed(since) : instance.hasCheckedIn(since));
        }
        instances.addAll(added);
        return added;
    }

    private RecordingClient startInstance(String pool, String site, int language) throws IOException {
        int host = hostOf(site, language);
        RecordingClient instance =
                new RecordingClient(LANGUAGES.get(language), host, on(host), folder, new History(), List.of(pool));
        HostAgent agent = agents.get(host);
        if (agent == null) {
            instance.start(nodes, all, authority());
        } else {
            instance.startBehind(agent);
        }
        return instance;
    }

    void cut(Set<Integer> some, Set<Integer> others) throws IOException, InterruptedException {
        impair(Link.between(some, others), Impairment.CUT);
    }

    void delay(int one, int other, Duration roundTrip) throws IOException, InterruptedException {
        Impairment more = Impairment.delay(roundTrip.minus(BETWEEN_SITES).dividedBy(2), Duration.ZERO);
        impair(Link.between(Set.of(one), Set.of(other)), more);
    }

    void stop(int node) throws InterruptedException {
        nodes.kill(node);
        untilRepair(nodes::startMissing);
    }

    void drain(int node) {
        operate("cluster", "drain", "n" + node);
        untilRepair(() -> operate("cluster", "drain", "n" + node, "--undo"));
    }

    /** Ends the layout, and removes its pools. */
    @Override
    void repair() throws Exception {
        List<String> pools =
                instances.stream().map(RecordingClient::steadyPool).distinct().toList();
        super.repair();
        for (RecordingClient instance : instances) {
            instance.kill();
        }
        instances.clear();
        pools.forEach(pool -> operate("pool", "delete", pool, "--yes"));
    }

    /** Cuts off the nodes and instances of a site, until the result is closed. */
    AutoCloseable lose(String site) throws IOException, InterruptedException {
        List<Integer> inside =
                hosts.stream().filter(host -> siteOf(host).equals(site)).toList();
        List<Integer> outside =
                hosts.stream().filter(host -> !inside.contains(host)).toList();
        lostSite = site;
        Network.Impaired cut = network().impair(Link.between(inside, outside), Impairment.CUT);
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
        return leaderAmong(survivors());
    }
}
