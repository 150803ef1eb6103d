package dev.coordinator.server.api.text;

import dev.coordinator.common.text.BrokenLinkText;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.server.link.ElectionTimeout;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeLink;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.StatusResponseOrBuilder;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What an operator should know about the links between the nodes, as far as one node can tell. */
final class LinkFindings {

    /** The advice has room for a link that becomes a little slower. */
    private static final long ADVICE_STEP_MILLIS = 500;

    private LinkFindings() {}

    static List<Finding> of(StatusResponseOrBuilder status) {
        List<Finding> found = new ArrayList<>();
        for (NodeLink link : status.getLinksList()) {
            if (link.getBroken()) {
                Finding finding = broken(link, status);
                if (!found.contains(finding)) {
                    found.add(finding);
                }
            }
        }
        status.getNodesList().stream()
                .filter(node -> node.getNodeId().equals(status.getNodeId()) && node.getElectionTimeoutFixed())
                .forEach(self -> shortTimeout(self, status).ifPresent(found::add));
        return found;
    }

    static boolean isBroken(StatusResponseOrBuilder status, String from, String to) {
        return link(status, from, to).filter(NodeLink::getBroken).isPresent();
    }

    private static Optional<NodeLink> link(StatusResponseOrBuilder status, String from, String to) {
        return status.getLinksList().stream()
                .filter(link -> link.getFrom().equals(from) && link.getTo().equals(to))
                .findFirst();
    }

    /** Both ends and the leader find the same words, so that a reader of all nodes shows them once. */
    private static Finding broken(NodeLink link, StatusResponseOrBuilder status) {
        String from = link.getFrom();
        String to = link.getTo();
        boolean isOneWay = link(status, to, from).filter(NodeLink::getUp).isPresent();
        String text =
                isOneWay ? BrokenLinkText.oneWay(from, to) + " and reaches " + from : BrokenLinkText.bothWays(from, to);
        return NodeFindings.finding(Severity.SEVERITY_WARNING, "links", "", text, BrokenLinkText.REMEDY);
    }

    private static Optional<Finding> shortTimeout(Node self, StatusResponseOrBuilder status) {
        Optional<NodeLink> slowest = status.getLinksList().stream()
                .filter(link -> link.getFrom().equals(self.getNodeId()))
                .max(Comparator.comparingLong(NodeLink::getRoundTripUs));
        if (slowest.isEmpty() || needed(slowest.get()) <= self.getElectionTimeoutMs()) {
            return Optional.empty();
        }
        // All nodes should get the same value.
        long ofAll = status.getLinksList().stream()
                .mapToLong(LinkFindings::needed)
                .max()
                .orElseThrow();
        long advice = (ofAll / ADVICE_STEP_MILLIS + 1) * ADVICE_STEP_MILLIS;
        return Optional.of(NodeFindings.finding(
                Severity.SEVERITY_WARNING,
                "election-timeout",
                self.getNodeId(),
                "its raft.election_timeout of " + DurationText.exact(self.getElectionTimeoutMs())
                        + " is too short for the round trip of "
                        + DurationText.ofMicros(slowest.get().getRoundTripUs()) + " to "
                        + slowest.get().getTo()
                        + ": when the quorum needs that link, the leader may change again and again",
                "remove the key, so that the timeout follows the links, or set raft.election_timeout: "
                        + DurationText.write(Duration.ofMillis(advice)) + " on every node"));
    }

    private static long needed(NodeLink link) {
        return ElectionTimeout.neededFor(Duration.of(link.getRoundTripUs(), ChronoUnit.MICROS))
                .toMillis();
    }

    /** For the leader, if the number of nodes alone would tolerate a loss. */
    static Optional<Finding> criticalNodes(StatusResponseOrBuilder status) {
        List<String> critical = status.getCriticalNodeIdsList();
        if (critical.isEmpty()) {
            return Optional.empty();
        }
        String without =
                "without " + SiteVerdict.list(critical) + ", links that are broken or too slow leave no majority";
        return Optional.of(NodeFindings.finding(
                critical.size() == 1 ? Severity.SEVERITY_PROBLEM : Severity.SEVERITY_WARNING,
                "quorum",
                "",
                critical.size() == 1 ? "one more lost node can mean no quorum: " + without : without,
                "repair the links before any maintenance"));
    }
}
