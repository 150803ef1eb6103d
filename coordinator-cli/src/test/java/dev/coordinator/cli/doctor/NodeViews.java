package dev.coordinator.cli.doctor;

import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.command.connection.FailureReason;
import dev.coordinator.v1.AccessRules;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.StatusResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Status of three nodes, as samples. */
public final class NodeViews {

    private NodeViews() {}

    static List<NodeView> nodes(Object... nodes) {
        return Stream.of(nodes)
                .map(node -> node instanceof StatusResponse.Builder status
                        ? responding(status.build(), status.getNodeId() + ":7400")
                        : (NodeView) node)
                .toList();
    }

    /** A node without a leader that lists only itself. */
    static NodeView outside(StatusResponse.Builder node) {
        StatusResponse status = node.setRole(NodeRole.NODE_ROLE_CANDIDATE)
                .setLeaderId("")
                .clearNodes()
                .addNodes(Node.newBuilder().setNodeId(node.getNodeId()))
                .build();
        return NodeView.responding(status, status.getNodeId() + ":7400", Optional.empty());
    }

    /** A node that the cluster lists. */
    public static NodeView responding(StatusResponse status, String apiAddress) {
        Node own = Node.newBuilder()
                .setNodeId(status.getNodeId())
                .setApiAddress(apiAddress)
                .build();
        return NodeView.responding(status, apiAddress, Optional.of(own));
    }

    public static NodeView unreachable(String nodeId, String apiAddress, FailureReason failure) {
        return NodeView.unreachable(nodeId, apiAddress, Optional.empty(), failure);
    }

    static NodeView silent(String id, FailureReason failure) {
        return unreachable(id, id + ":7400", failure);
    }

    static StatusResponse.Builder status(String id) {
        return StatusResponse.newBuilder()
                .setNewestRulesVersion(10)
                .setClusterId("prod")
                .setNodeId(id)
                .setRole(id.equals("n1") ? NodeRole.NODE_ROLE_LEADER : NodeRole.NODE_ROLE_FOLLOWER)
                .setTerm(7)
                .setLeaderId("n1")
                .setAppliedIndex(100)
                .setCommittedIndex(100)
                .setUptimeMs(60_000)
                .setAccess(AccessRules.newBuilder().setLoadedMs(1))
                .setVersion("1.2.3")
                .addNodes(Node.newBuilder().setNodeId("n1").setApiAddress("n1:7400"))
                .addNodes(Node.newBuilder().setNodeId("n2").setApiAddress("n2:7400"))
                .addNodes(Node.newBuilder().setNodeId("n3").setApiAddress("n3:7400"));
    }
}
