package dev.coordinator.server.node.runtime;

import dev.coordinator.server.api.query.SiteCensus;
import dev.coordinator.server.link.LinkMatrix;
import dev.coordinator.server.link.LinkReport;
import dev.coordinator.server.membership.PeerStatusTracker;
import dev.coordinator.server.metrics.LinkMetrics;
import dev.coordinator.server.metrics.LinkMetrics.MeasuredLink;
import dev.coordinator.server.metrics.LinkMetrics.SiteFigures;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.StateReader;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Collector of links and sites for this node's metrics. Only a leader whose nodes name sites reads the pools for it. */
record LinkStatusCollector(
        LinkMetrics metrics, PeerStatusTracker peers, Supplier<LogStatus> status, StateReader reader) {

    /** Updates the metrics, now or soon, and then runs the argument. */
    void collect(Runnable then) {
        LinkMatrix links = peers.links();
        LinkReport own = links.reportOf(links.self()).orElseThrow();
        metrics.updateLinks(
                own.electionTimeout(),
                own.links().stream()
                        .map(link -> new MeasuredLink(
                                link.to().value(),
                                link.reachable(),
                                links.isBroken(links.self(), link.to()),
                                link.reachable() ? link.roundTrip() : Optional.empty()))
                        .toList());
        if (status.get().role() != LogStatus.RaftRole.LEADER || !links.hasSites()) {
            metrics.updateSites(List.of(), 0);
            then.run();
            return;
        }
        SiteCensus census = new SiteCensus(links);
        census.countAll(
                reader,
                () -> {
                    try {
                        metrics.updateSites(
                                census.figures(status.get().leader(), SiteFigures::new),
                                links.votersOfUnknownSite().size());
                    } finally {
                        then.run();
                    }
                },
                then);
    }
}
