package dev.coordinator.cli.cluster;

import dev.coordinator.command.connection.FailureReason.ReasonKind;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.Table.Cell;
import dev.coordinator.command.text.Table.Columns;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeLink;
import dev.coordinator.v1.StatusResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Links between the nodes, from all statuses. A node's own report comes first; the others fill in for a silent one. */
public final class LinkTable {

    /** Each node asks each other one every two seconds. */
    private static final Duration JUST_NOW = Duration.ofSeconds(3);

    /** By this time every node has reached one that has started, and has reported that. */
    private static final Duration SETTLED = Duration.ofSeconds(12);

    private final List<NodeView> nodes;

    public LinkTable(List<NodeView> all) {
        nodes = all.stream()
                .filter(node -> node.listed().isPresent())
                .sorted(Comparator.comparing(NodeView::nodeId))
                .toList();
    }

    private Stream<StatusResponse> statusesBeginningWith(String node) {
        return nodes.stream()
                .flatMap(each -> each.status().stream())
                .sorted(Comparator.comparing(status -> !status.getNodeId().equals(node)));
    }

    Optional<NodeLink> link(String from, String to) {
        return reports(from, to)
                .findFirst()
                .map(link -> isCutOff(link) ? link.toBuilder().setBroken(true).build() : link);
    }

    /** Nodes can't tell a stopped node from one that none of them reaches. This machine can, if it gets a response. */
    private boolean isCutOff(NodeLink link) {
        return !link.getUp()
                && link.getSilentMs() >= SETTLED.toMillis()
                && nodes.stream()
                        .filter(node -> node.nodeId().equals(link.getTo()) && !node.isOutsideCluster())
                        .flatMap(node -> node.status().stream())
                        .anyMatch(status -> status.getUptimeMs() >= SETTLED.toMillis());
    }

    /** The broken links that no node knows to be broken, in either direction. */
    public List<NodeLink> brokenUnknownToNodes() {
        return all().stream()
                .filter(NodeLink::getBroken)
                .filter(link -> !isReportedBroken(link.getFrom(), link.getTo())
                        && !isReportedBroken(link.getTo(), link.getFrom()))
                .toList();
    }

    private boolean isReportedBroken(String from, String to) {
        return reports(from, to).anyMatch(NodeLink::getBroken);
    }

    private Stream<NodeLink> reports(String from, String to) {
        return statusesBeginningWith(from)
                .flatMap(status -> status.getLinksList().stream())
                .filter(link -> link.getFrom().equals(from) && link.getTo().equals(to));
    }

    public List<NodeLink> all() {
        return nodes.stream()
                .flatMap(from -> nodes.stream().flatMap(to -> link(from.nodeId(), to.nodeId()).stream()))
                .toList();
    }

    /** Of a node that doesn't respond to this machine: the other nodes to which it has just responded. */
    public List<String> reaching(NodeView silent) {
        // It may have ended a moment ago.
        if (silent.status().isPresent() || silent.hasFailed(ReasonKind.REFUSED)) {
            return List.of();
        }
        return all().stream()
                .filter(link -> link.getTo().equals(silent.nodeId()) && link.getUp())
                .filter(link -> link.getSilentMs() < JUST_NOW.toMillis())
                .map(NodeLink::getFrom)
                .toList();
    }

    /** Whether the links tell more than that all nodes are on one network. */
    boolean isNotable() {
        return nodes.size() > 1
                && (nodes.stream().anyMatch(node -> !node.site().isEmpty())
                        || all().stream().anyMatch(NodeLink::getBroken));
    }

    /** One row for each node from which links lead; none if no node reports links. */
    Table table() {
        Columns<NodeView> columns = new Columns<NodeView>().add("LINK FROM", NodeView::nodeId);
        for (NodeView to : nodes) {
            columns = columns.add("TO " + to.nodeId(), from -> cell(from.nodeId(), to.nodeId()));
        }
        return columns.add("ELECTION TIMEOUT", this::timeout).of(all().isEmpty() ? List.of() : nodes);
    }

    private Cell cell(String from, String to) {
        return link(from, to).map(LinkTable::cell).orElse(Cell.of(from.equals(to) ? "" : "unknown"));
    }

    private static Cell cell(NodeLink link) {
        if (!link.getUp()) {
            return new Cell(link.getBroken() ? "broken" : "no response", Style.BAD);
        }
        return Cell.of(link.getRoundTripUs() == 0 ? "up" : DurationText.ofMicros(link.getRoundTripUs()));
    }

    private Optional<String> timeout(NodeView node) {
        return statusesBeginningWith(node.nodeId())
                .flatMap(status -> status.getNodesList().stream())
                .filter(each -> each.getNodeId().equals(node.nodeId()) && each.getElectionTimeoutMs() > 0)
                .findFirst()
                .map(LinkTable::timeout);
    }

    private static String timeout(Node node) {
        return DurationText.exact(node.getElectionTimeoutMs()) + (node.getElectionTimeoutFixed() ? " (set)" : "");
    }
}
