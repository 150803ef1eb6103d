package dev.coordinator.server.metrics;

import dev.coordinator.server.metrics.MetricFactory.Point;
import io.prometheus.metrics.model.snapshots.Unit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Metrics of this node's links, and of the sites. They are set before each scrape. Thread-safe. */
public final class LinkMetrics {

    private volatile Optional<Duration> electionTimeout = Optional.empty();
    private volatile List<MeasuredLink> links = List.of();
    private volatile List<SiteFigures> sites = List.of();
    private volatile int votersOfUnknownSite;

    /**
     * Link from this node.
     *
     * @param roundTrip empty if it is unknown, or the other node is unreachable
     */
    public record MeasuredLink(String node, boolean reachable, boolean broken, Optional<Duration> roundTrip) {}

    /** A site, and what its loss would mean. */
    public record SiteFigures(
            String name, boolean keepsQuorum, int poolsWithoutStandby, int nodes, int primaries, int instances) {}

    LinkMetrics(MetricFactory metrics) {
        metrics.optionalGauge(
                "coordinator_raft_election_timeout_seconds",
                "The election timeout that this node uses. It follows the slowest link unless it is configured.",
                () -> electionTimeout.map(LinkMetrics::seconds));
        metrics.labeledGauge(
                "coordinator_link_up",
                "1 while this node reaches that node, else 0.",
                "node",
                () -> links.stream().map(link -> Point.of(link.node(), link.reachable())));
        metrics.labeledGauge(
                "coordinator_link_broken",
                "1 while this node doesn't reach that node although another one does, else 0.",
                "node",
                () -> links.stream().map(link -> Point.of(link.node(), link.broken())));
        metrics.labeledGauge(
                "coordinator_link_round_trip_seconds",
                "Round trip from this node to that node, while it is reachable.",
                "node",
                () -> links.stream()
                        .flatMap(link -> link.roundTrip().stream().map(time -> Point.of(link.node(), seconds(time)))));
        bySite(
                metrics,
                "coordinator_site_loss_keeps_quorum",
                "On the leader: 1 if the nodes outside that site would certainly have a leader without it, else 0.",
                site -> site.keepsQuorum() ? 1 : 0);
        bySite(
                metrics,
                "coordinator_site_loss_pools_without_standby",
                "On the leader: pools that would have no primary after the loss of that site.",
                SiteFigures::poolsWithoutStandby);
        bySite(
                metrics,
                "coordinator_site_nodes",
                "On the leader: nodes in that site, whether or not they run.",
                SiteFigures::nodes);
        metrics.optionalGauge(
                "coordinator_site_unknown_voters",
                "On the leader, if nodes name sites: voters whose site is unknown, because no running node has reached them.",
                () -> sites.isEmpty() ? Optional.empty() : Optional.of((double) votersOfUnknownSite));
        bySite(metrics, "coordinator_site_primaries", "On the leader: primaries in that site.", SiteFigures::primaries);
        bySite(
                metrics,
                "coordinator_site_instances",
                "On the leader: live instances in that site.",
                SiteFigures::instances);
    }

    /** The label isn't called "site", because many installations attach that one to all series of a target. */
    private void bySite(MetricFactory metrics, String name, String help, Function<SiteFigures, Integer> value) {
        metrics.labeledGauge(
                name, help, "site_name", () -> sites.stream().map(site -> Point.of(site.name(), value.apply(site))));
    }

    private static double seconds(Duration duration) {
        return Unit.nanosToSeconds(duration.toNanos());
    }

    public void updateLinks(Duration timeout, List<MeasuredLink> measured) {
        electionTimeout = Optional.of(timeout);
        links = List.copyOf(measured);
    }

    public void updateSites(List<SiteFigures> figures, int unknownVoters) {
        votersOfUnknownSite = unknownVoters;
        sites = List.copyOf(figures);
    }
}
