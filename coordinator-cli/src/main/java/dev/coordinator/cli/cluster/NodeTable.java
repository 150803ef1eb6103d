package dev.coordinator.cli.cluster;

import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.Table.Cell;
import dev.coordinator.command.text.Table.Columns;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.LogWrites;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.NodeStanding;
import dev.coordinator.v1.StatusResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Tables of nodes. */
public final class NodeTable {

    private NodeTable() {}

    static Table of(List<NodeView> nodes, boolean wide) {
        LinkTable links = new LinkTable(nodes);
        return new Columns<NodeView>()
                .add("NODE", NodeView::nodeId)
                .addIf(hasPlaces(nodes), "SITE", NodeTable::place)
                .add("ROLE", NodeTable::role)
                .add("TERM", node -> node.status().map(StatusResponse::getTerm))
                .add("APPLIED", node -> node.status().map(StatusResponse::getAppliedIndex))
                .add("VERSION", node -> node.status().map(StatusResponse::getVersion))
                .add("API", NodeView::apiAddress)
                .add("PROBLEM", node -> problem(node, links))
                .addIf(wide, "COMMITTED", node -> node.status().map(StatusResponse::getCommittedIndex))
                .addIf(wide, "STORED", node -> node.status().map(StatusResponse::getLastLogIndex))
                .addIf(wide, "LEADER", node -> node.status().map(StatusResponse::getLeaderId))
                .addIf(wide, "UP", NodeTable::uptime)
                .addIf(wide, "POOLS", node -> node.status().map(StatusResponse::getPools))
                .addIf(wide, "INSTANCES", node -> node.status().map(StatusResponse::getInstances))
                .of(nodes);
    }

    private static boolean hasPlaces(List<NodeView> nodes) {
        return nodes.stream().anyMatch(node -> !place(node).isEmpty());
    }

    private static String place(NodeView node) {
        return (node.site() + (node.isWitness() ? " (witness)" : "")).strip();
    }

    private static Cell problem(NodeView node, LinkTable links) {
        List<String> reaching = links.reaching(node);
        return reaching.isEmpty()
                ? problem(node)
                : new Cell(node.error() + ", but responds to " + String.join(", ", reaching), Style.WARNING);
    }

    public static Optional<String> uptime(NodeView node) {
        return node.status().map(StatusResponse::getUptimeMs).map(DurationText::rough);
    }

    /** The node's problem, or why it is unreachable. */
    public static Cell problem(NodeView node) {
        if (node.isUnknownEndpoint()) {
            return new Cell("no node has this address; " + node.error(), Style.WARNING);
        }
        return new Cell(
                node.status().map(status -> problem(node, status.getRole())).orElse(node.error()), Style.BAD);
    }

    public static Cell role(NodeView node) {
        if (node.isUnknownEndpoint()) {
            return new Cell("unknown", Style.WARNING);
        }
        return node.status().map(status -> role(node, status)).orElse(new Cell("unreachable", Style.BAD));
    }

    private static Cell role(NodeView node, StatusResponse status) {
        if (node.isOutsideCluster()) {
            return new Cell(status.getWaitingToBeAdded() ? "waiting" : "outside", Style.WARNING);
        }
        if (node.hasLostData()) {
            return new Cell("waiting", Style.BAD);
        }
        return switch (node.listed().map(Node::getStanding).orElse(NodeStanding.NODE_STANDING_UNSPECIFIED)) {
            case NODE_STANDING_JOINING -> new Cell("joining", Style.WARNING);
            case NODE_STANDING_LEAVING -> new Cell("leaving", Style.WARNING);
            default -> new Cell(Formats.fromEnum(status.getRole()), style(status.getRole()));
        };
    }

    /** The node's problem, as text that follows its name; empty if there is none. */
    public static String problem(NodeView node, NodeRole role) {
        if (node.isOutsideCluster()) {
            return node.status().filter(StatusResponse::getWaitingToBeAdded).isPresent()
                    ? "is not in the cluster yet; see 'coordctl cluster add'"
                    : "was removed from the cluster or never added";
        }
        if (node.hasLostData()) {
            return "lost its data; see 'coordctl cluster replace'";
        }
        String problem = node.listed().map(Node::getTrouble).orElse("");
        if (!problem.isEmpty()) {
            return problem;
        }
        if (node.isDraining()) {
            return "is being drained";
        }
        return switch (role) {
            case NODE_ROLE_CANDIDATE -> "has no leader";
            case NODE_ROLE_FAILED -> "stopped after a failure; see its log";
            default -> "";
        };
    }

    public static Style style(NodeRole role) {
        return switch (role) {
            case NODE_ROLE_LEADER -> Style.GOOD;
            case NODE_ROLE_FOLLOWER -> Style.PLAIN;
            case NODE_ROLE_CANDIDATE -> Style.WARNING;
            default -> Style.BAD;
        };
    }

    /** Table of the nodes' health: log position, lag, clock, disk, sessions. */
    static Table health(ClusterStatus clusterStatus, boolean wide) {
        Optional<StatusResponse> leader = clusterStatus.leaderStatus();
        return new Columns<NodeView>()
                .add("NODE", NodeView::nodeId)
                .addIf(hasPlaces(clusterStatus.nodes()), "SITE", NodeTable::place)
                .add("ROLE", NodeTable::role)
                .add("TERM", node -> node.status().map(StatusResponse::getTerm))
                .add("APPLIED", node -> node.status().map(StatusResponse::getAppliedIndex))
                .add("LAG", node -> node.status().flatMap(status -> lag(status, leader)))
                .add(
                        "CLOCK",
                        node -> node.status()
                                .map(StatusResponse::getClusterTimeMs)
                                .map(DurationText::rough))
                .add(
                        "DISK FREE",
                        node -> node.status()
                                .filter(status -> status.getDiskTotalBytes() > 0)
                                .map(status -> Formats.bytes(status.getDiskFreeBytes())))
                .add("WRITE", node -> writeLatency(node.status(), LogWrites::getP99Us))
                .add("SESS", node -> node.status().map(StatusResponse::getSessions))
                .add("VERSION", node -> node.status().map(StatusResponse::getVersion))
                .addIf(wide, "UP", NodeTable::uptime)
                .addIf(wide, "STORED", node -> node.status().map(StatusResponse::getLastLogIndex))
                .addIf(wide, "COMMITTED", node -> node.status().map(StatusResponse::getCommittedIndex))
                .addIf(wide, "WRITE P50", node -> writeLatency(node.status(), LogWrites::getMedianUs))
                .addIf(wide, "WRITE MAX", node -> writeLatency(node.status(), LogWrites::getMaxUs))
                .addIf(
                        wide,
                        "REACHED",
                        node -> node.listed()
                                .filter(Node::hasWithinReach)
                                .map(listed -> listed.getWithinReach() ? Cell.of("yes") : new Cell("no", Style.BAD)))
                .addIf(wide, "API", NodeView::apiAddress)
                .addIf(wide, "RAFT", node -> node.listed().map(Node::getRaftAddress))
                .of(clusterStatus.nodes());
    }

    /** Empty if the last minute had no writes, or the node has not responded. */
    private static Cell writeLatency(Optional<StatusResponse> status, ToLongFunction<LogWrites> which) {
        if (status.isEmpty() || status.get().getLogWrites().getCount() == 0) {
            return Cell.of("");
        }
        boolean isSlow = status.get().getFindingsList().stream()
                .anyMatch(finding -> finding.getCheck().equals("disk-latency"));
        return new Cell(
                DurationText.ofMicros(which.applyAsLong(status.get().getLogWrites())),
                isSlow ? Style.BAD : Style.PLAIN);
    }

    /**
     * Number of entries by which a node's log is behind the leader's, by their last responses; empty without a leader.
     */
    static Optional<Long> lag(StatusResponse status, Optional<StatusResponse> leader) {
        return leader.map(other -> Math.max(0, other.getLastLogIndex() - status.getLastLogIndex()));
    }
}
