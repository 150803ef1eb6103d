package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.faults.Network.Link;
import dev.coordinator.system.faults.check.Event.Ended;
import dev.coordinator.system.faults.check.Event.Incident;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Three sites with one node each, of which one is lost. The link between the other two is the slowest, and begins to lose
 * packets once the site is gone: until then, the third node would hide that. The clients are in those two sites.
 *
 * <p>The nodes have TLS and default settings. The clients don't know the sites, so they may use the distant node.
 *
 * @param lost the node whose site is lost
 * @param clientHosts they alternate between the two remaining sites, in such a way that each language is in both
 */
record SiteLoss(int lost, List<Integer> clientHosts) {

    static final Duration TTL = Duration.ofSeconds(20);

    private static final List<String> NAMES = List.of("fra", "ams", "hel");
    private static final int WITNESS = 2;
    private static final Duration REMAINING_ROUND_TRIP = Duration.ofMillis(300);
    private static final Duration OTHER_ROUND_TRIPS = Duration.ofMillis(80);
    private static final int LOSS_PERCENT = 2;

    /** The one that the loss may cause, and one more. */
    private static final int MAX_ELECTIONS = 2;

    /** Variables of the process of a node. */
    static Map<String, String> environment(int node) {
        return Map.of(
                "COORDINATOR_NODE_SITE", NAMES.get(node), "COORDINATOR_NODE_WITNESS", String.valueOf(node == WITNESS));
    }

    void delayLinks(Network network) throws IOException, InterruptedException {
        network.impair(remainingLink(), Impairment.delay(REMAINING_ROUND_TRIP.dividedBy(2), Duration.ZERO));
        network.impair(linksOfLostSite(), Impairment.delay(OTHER_ROUND_TRIPS.dividedBy(2), Duration.ZERO));
    }

    /** The lost site has the leader, unless it is that of the witness. */
    AutoCloseable inject(Stage stage) throws IOException, InterruptedException {
        if (lost != WITNESS) {
            stage.operate("cluster", "transfer-leader", "--to", "n" + lost);
            stage.recover();
        }
        long termBefore = term(stage);
        long since = System.nanoTime();
        stage.impair(List.of(lost));
        AutoCloseable cut = NetworkFaults.impair(stage, linksOfLostSite(), Impairment.CUT);
        Network.Impaired loss = stage.network().impair(remainingLink(), Impairment.loss(LOSS_PERCENT));
        return () -> {
            assertThat(loss.packets()).as("lost packets").isPositive();
            judge(stage, term(stage) - termBefore, since, loss.packets());
            loss.close();
            cut.close();
        };
    }

    private void judge(Stage stage, long elections, long since, long packets) {
        List<Ended> ended = stage.history.all(Ended.class).stream()
                .filter(end -> end.at() > since)
                .filter(end -> stage.clients.stream()
                        .anyMatch(client -> client.steadyPool().equals(end.pool())))
                .toList();
        stage.note("without %s: %d elections, %d lost leases of %d, %d lost packets"
                .formatted(NAMES.get(lost), elections, ended.size(), stage.clients.size(), packets));
        if (elections > MAX_ELECTIONS) {
            stage.history.add(new Incident(elections + " elections after the loss of " + NAMES.get(lost)));
        }
        ended.forEach(end -> stage.history.add(new Incident(end.instance() + " lost its lease "
                + Duration.ofNanos(end.at() - since).toMillis() + " ms after the loss of " + NAMES.get(lost))));
    }

    private long term(Stage stage) {
        return stage.others(List.of(lost)).stream()
                .mapToLong(node -> stage.status(node).getTerm())
                .max()
                .orElseThrow();
    }

    private Set<Link> remainingLink() {
        return Link.between(remainingSite(0), remainingSite(1));
    }

    private Set<Link> linksOfLostSite() {
        Set<Link> links = Link.between(Set.of(lost), remainingSite(0));
        links.addAll(Link.between(Set.of(lost), remainingSite(1)));
        return links;
    }

    private List<Integer> remainingSite(int which) {
        List<Integer> hosts = new ArrayList<>(List.of((lost + 1 + which) % NAMES.size()));
        int half = clientHosts.size() / 2;
        for (int at = 0; at < clientHosts.size(); at++) {
            if ((at % half + at / half) % 2 == which) {
                hosts.add(clientHosts.get(at));
            }
        }
        return hosts;
    }
}
