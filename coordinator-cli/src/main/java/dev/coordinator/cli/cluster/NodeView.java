package dev.coordinator.cli.cluster;

import dev.coordinator.command.connection.FailureReason;
import dev.coordinator.command.connection.FailureReason.ReasonKind;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.NodeStanding;
import dev.coordinator.v1.StatusResponse;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One node and its own status.
 *
 * @param nodeId empty if an endpoint didn't respond and no other node lists it
 * @param status empty if the node didn't respond
 * @param listed the node's entry in the newest list of nodes; empty if it is not in that list
 * @param failure why the node didn't respond; empty if it did
 * @param provesQuorum whether a read that needs a quorum has succeeded through the node
 */
public record NodeView(
        String nodeId,
        String apiAddress,
        Optional<StatusResponse> status,
        Optional<Node> listed,
        Optional<FailureReason> failure,
        AddressKind kind,
        boolean provesQuorum) {

    /** What is behind an address. */
    public enum AddressKind {
        /** A node, as far as is known. */
        NODE,
        /** Probably only another address of a listed node. */
        ALIAS,
        /** Nothing that the cluster knows, such as the address of a former node. */
        UNKNOWN_ENDPOINT
    }

    /** Nodes with problems, then the leader, then the others by id. */
    static final Comparator<NodeView> PROBLEMS_FIRST = Comparator.comparingInt(NodeView::rank)
            .thenComparing(NodeView::nodeId)
            .thenComparing(NodeView::apiAddress);

    /** An endpoint that doesn't respond, and that no node lists. */
    public static NodeView unlisted(AddressKind kind, String apiAddress, FailureReason failure) {
        return new NodeView("", apiAddress, Optional.empty(), Optional.empty(), Optional.of(failure), kind, false);
    }

    public static NodeView responding(StatusResponse status, String apiAddress, Optional<Node> listed) {
        return new NodeView(
                status.getNodeId(), apiAddress, Optional.of(status), listed, Optional.empty(), AddressKind.NODE, false);
    }

    public static NodeView unreachable(String nodeId, String apiAddress, Optional<Node> listed, FailureReason failure) {
        return new NodeView(
                nodeId, apiAddress, Optional.empty(), listed, Optional.of(failure), AddressKind.NODE, false);
    }

    /** The same node after a read that needs a quorum has succeeded through it. */
    public NodeView provingQuorum() {
        return new NodeView(nodeId, apiAddress, status, listed, failure, kind, true);
    }

    /** Why the node didn't respond, for people; empty if it did. */
    public String error() {
        return failure.map(FailureReason::text).orElse("");
    }

    /** Its site; empty if it names none, or that is unknown. */
    public String site() {
        return ownEntry().map(Node::getSite).orElse("");
    }

    boolean isWitness() {
        return ownEntry().filter(Node::getWitness).isPresent();
    }

    private Optional<Node> ownEntry() {
        return status.stream()
                .flatMap(own -> own.getNodesList().stream())
                .filter(node -> node.getNodeId().equals(nodeId))
                .findFirst()
                .or(() -> listed);
    }

    /** Whether the node responded and is not, or no longer, part of the cluster. */
    public boolean isOutsideCluster() {
        return status.isPresent() && listed.isEmpty();
    }

    /** Whether the node counts for the majority: it is a voter, or might be one. */
    public boolean countsForQuorum() {
        return !isOutsideCluster()
                && kind == AddressKind.NODE
                && listed.filter(node -> node.getStanding() == NodeStanding.NODE_STANDING_JOINING)
                        .isEmpty();
    }

    /** Whether the node runs with an empty data directory. It says so in its status, or when it refuses the token. */
    boolean isWaitingToBeAdded() {
        return status.filter(StatusResponse::getWaitingToBeAdded).isPresent() || hasFailed(ReasonKind.NOT_ADDED);
    }

    /** Whether the node is listed as a voter but runs with a new, empty data directory. */
    public boolean hasLostData() {
        return countsForQuorum()
                && status.filter(StatusResponse::getWaitingToBeAdded).isPresent();
    }

    /** What the node reports about itself and the links, and as the leader about the cluster and all nodes. */
    public Stream<Finding> findings() {
        if (status.isEmpty() || hasLostData()) {
            return Stream.empty();
        }
        return status.get().getFindingsList().stream()
                .filter(finding -> isLeader()
                        || finding.getCheck().equals("links")
                        || finding.getNodeId().equals(nodeId));
    }

    /** Whether the node reports that it is the leader. */
    public boolean isLeader() {
        return status.filter(own -> own.getRole() == NodeRole.NODE_ROLE_LEADER).isPresent();
    }

    public boolean hasFailed(ReasonKind reason) {
        return failure.filter(why -> why.kind() == reason).isPresent();
    }

    public boolean isUnknownEndpoint() {
        return kind == AddressKind.UNKNOWN_ENDPOINT;
    }

    public boolean isDraining() {
        return status.filter(StatusResponse::getDraining).isPresent();
    }

    /** The id of the node; its address if the id is unknown. */
    public String name() {
        return nodeId.isEmpty() ? apiAddress : nodeId;
    }

    /** The leader that the node follows; empty if it follows none. */
    String leader() {
        return status.filter(view ->
                        view.getRole() == NodeRole.NODE_ROLE_LEADER || view.getRole() == NodeRole.NODE_ROLE_FOLLOWER)
                .map(StatusResponse::getLeaderId)
                .orElse("");
    }

    private int rank() {
        if (status.isEmpty()) {
            return 0;
        }
        return switch (status.get().getRole()) {
            case NODE_ROLE_FAILED -> 1;
            case NODE_ROLE_LEADER -> 3;
            case NODE_ROLE_FOLLOWER -> 4;
            default -> 2;
        };
    }
}
