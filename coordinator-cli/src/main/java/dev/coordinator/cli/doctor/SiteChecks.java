package dev.coordinator.cli.doctor;

import dev.coordinator.cli.cluster.LinkTable;
import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.common.text.BrokenLinkText;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.NodeLink;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.Site;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Checks of the links between the nodes, and of the loss of each site. The nodes make the verdicts. */
final class SiteChecks {

    private SiteChecks() {}

    /** The slowest link, if all work. The nodes report broken ones, unless only this machine can tell. */
    static Stream<Finding> links(InspectionData data) {
        LinkTable table = new LinkTable(data.later());
        List<NodeLink> links = table.all();
        long nodes =
                data.later().stream().filter(node -> node.listed().isPresent()).count();
        if (links.size() < nodes * (nodes - 1) || !links.stream().allMatch(NodeLink::getUp)) {
            return broken(table.brokenUnknownToNodes());
        }
        return links.stream()
                .filter(link -> link.getRoundTripUs() > 0)
                .max(Comparator.comparingLong(NodeLink::getRoundTripUs))
                .map(slowest -> Finding.ok(
                        Finding.CLUSTER,
                        "all nodes reach each other; the longest round trip is "
                                + DurationText.ofMicros(slowest.getRoundTripUs())))
                .stream();
    }

    private static Stream<Finding> broken(List<NodeLink> links) {
        return links.stream()
                .map(link -> describe(link.getFrom(), link.getTo(), links))
                .distinct()
                .map(text -> Finding.warning(Finding.CLUSTER, text, BrokenLinkText.REMEDY));
    }

    private static String describe(String from, String to, List<NodeLink> broken) {
        boolean isBackBroken = broken.stream()
                .anyMatch(back -> back.getFrom().equals(to) && back.getTo().equals(from));
        return isBackBroken ? BrokenLinkText.bothWays(from, to) : BrokenLinkText.oneWay(from, to);
    }

    static Stream<Finding> siteLoss(InspectionData data) {
        if (data.later().stream().allMatch(node -> node.site().isEmpty())) {
            return Stream.empty();
        }
        Stream<Finding> unnamed = data.later().stream()
                .filter(node -> node.countsForQuorum()
                        && node.status().isPresent()
                        && node.site().isEmpty())
                .map(NodeView::nodeId)
                .map(node -> Finding.warning(
                        node,
                        "names no site, although other nodes do",
                        "set node.site in its configuration, and restart it"));
        Stream<Finding> verdicts = data.sites().getSitesCount() == 0
                ? Stream.of(Finding.warning(
                        Finding.CLUSTER,
                        "no node has answered what the loss of a site would mean",
                        "run coordctl doctor again"))
                : data.sites().getSitesList().stream().filter(Site::hasVerdict).map(SiteChecks::verdict);
        Stream<Finding> unchecked = data.sites().getTruncated()
                ? Stream.of(Finding.warning(
                        Finding.CLUSTER,
                        "instances name too many sites, so the loss of some was not checked",
                        "set COORDINATOR_SITE to the data centre, not the host; coordctl site lists the first ones"))
                : Stream.empty();
        return Stream.of(unnamed, verdicts, unchecked).flatMap(findings -> findings);
    }

    private static Finding verdict(Site site) {
        String subject = Finding.SITE + site.getName();
        return site.getVerdict().getSeverity() == Severity.SEVERITY_INFO
                ? Finding.ok(subject, site.getVerdict().getText())
                : Finding.of(subject, site.getVerdict());
    }
}
