package dev.coordinator.server.api.cluster;

import com.google.protobuf.Message;
import com.google.rpc.Code;
import dev.coordinator.gateway.errors.ErrorStatuses;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.api.call.ApiException;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.ReplicationErrors;
import dev.coordinator.server.api.call.ReplicationErrors.RetryAdvice;
import dev.coordinator.server.api.call.RequestedBy;
import dev.coordinator.server.api.call.StateAccess.SigningContext;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.membership.ClusterMembershipService;
import dev.coordinator.server.membership.ClusterMembershipService.MembershipResult;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.UpdateCallback;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import dev.coordinator.v1.AddNodeRequest;
import dev.coordinator.v1.AddNodeResponse;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.DrainNodeRequest;
import dev.coordinator.v1.DrainNodeResponse;
import dev.coordinator.v1.MoveNodeRequest;
import dev.coordinator.v1.MoveNodeResponse;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.RemoveNodeRequest;
import dev.coordinator.v1.RemoveNodeResponse;
import dev.coordinator.v1.RotateSigningKeysRequest;
import dev.coordinator.v1.RotateSigningKeysResponse;
import dev.coordinator.v1.TransferLeadershipRequest;
import dev.coordinator.v1.TransferLeadershipResponse;
import dev.coordinator.v1.UndrainNodeRequest;
import dev.coordinator.v1.UndrainNodeResponse;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** gRPC service for operations on the nodes of the cluster. */
public record ClusterOperationEndpoint(
        NodeId self,
        ClusterContext nodes,
        NodeDrain nodeDrain,
        SigningContext signingContext,
        ReplicationErrors errors) {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterOperationEndpoint.class);
    private static final String ADDRESS = "host:port that other nodes can connect to";

    public ServerServiceDefinition bind(BlockingCalls calls) {
        return ServerServiceDefinition.builder(ClusterOperationsServiceGrpc.getServiceDescriptor())
                .addMethod(ClusterOperationsServiceGrpc.getAddNodeMethod(), calls.blocking(this::addNode))
                .addMethod(ClusterOperationsServiceGrpc.getRemoveNodeMethod(), calls.blocking(this::removeNode))
                .addMethod(ClusterOperationsServiceGrpc.getMoveNodeMethod(), calls.blocking(this::moveNode))
                .addMethod(
                        ClusterOperationsServiceGrpc.getTransferLeadershipMethod(),
                        calls.blocking(this::transferLeadership))
                .addMethod(ClusterOperationsServiceGrpc.getDrainNodeMethod(), calls.blocking(this::drainNode))
                .addMethod(ClusterOperationsServiceGrpc.getUndrainNodeMethod(), calls.blocking(this::undrainNode))
                .addMethod(
                        ClusterOperationsServiceGrpc.getRotateSigningKeysMethod(),
                        calls.blocking(this::rotateSigningKeys))
                .build();
    }

    private AddNodeResponse addNode(AddNodeRequest request) {
        NodeLocation at =
                NodeLocation.parse(request.getNodeId(), request.getApiAddress(), request.getRaftAddress(), request);
        log("event=asked-to-add-node", at.node(), at.requester());
        List<Node> members =
                change((service, done) -> service.addNode(at.node(), at.api(), at.raft(), at.requester(), done));
        return AddNodeResponse.newBuilder().addAllNodes(members).build();
    }

    private MoveNodeResponse moveNode(MoveNodeRequest request) {
        NodeLocation at =
                NodeLocation.parse(request.getNodeId(), request.getApiAddress(), request.getRaftAddress(), request);
        log("event=asked-to-move-node", at.node(), at.requester());
        List<Node> members =
                change((service, done) -> service.moveNode(at.node(), at.api(), at.raft(), at.requester(), done));
        return MoveNodeResponse.newBuilder().addAllNodes(members).build();
    }

    private RemoveNodeResponse removeNode(RemoveNodeRequest request) {
        Requester requester = validate("node_id", request.getNodeId(), request);
        NodeId node = new NodeId(request.getNodeId());
        log("event=asked-to-remove-node", node, requester);
        List<Node> members = change((service, done) -> service.removeNode(node, requester, done));
        return RemoveNodeResponse.newBuilder().addAllNodes(members).build();
    }

    private TransferLeadershipResponse transferLeadership(TransferLeadershipRequest request) {
        String to = request.getTo();
        Requester by = validate("to", to.isEmpty() ? self.value() : to, request);
        LOG.info("event=asked-to-transfer-leadership to=\"{}\" by=\"{}\" comment=\"{}\"", to, by.name(), by.comment());
        Optional<NodeId> target = to.isEmpty() ? Optional.empty() : Optional.of(new NodeId(to));
        change((service, done) -> service.transferLeadership(self, target, done));
        return TransferLeadershipResponse.newBuilder()
                .setFormerLeaderId(self.value())
                .build();
    }

    private DrainNodeResponse drainNode(DrainNodeRequest request) {
        log("event=asked-to-drain", self, requireThisNode(request.getNodeId(), request));
        if (!nodeDrain.isDraining()) {
            change((service, done) -> service.checkSafeToStop(self, done));
            nodeDrain.drain();
        }
        return DrainNodeResponse.getDefaultInstance();
    }

    private UndrainNodeResponse undrainNode(UndrainNodeRequest request) {
        log("event=asked-to-undrain", self, requireThisNode(request.getNodeId(), request));
        nodeDrain.undrain();
        return UndrainNodeResponse.getDefaultInstance();
    }

    private RotateSigningKeysResponse rotateSigningKeys(RotateSigningKeysRequest request) {
        Requester by = RequestedBy.parseLast(request, new FieldViolations());
        LOG.info(
                "event=asked-to-rotate-signing-keys revoke={} by=\"{}\" comment=\"{}\"",
                request.getRevoke(),
                by.name(),
                by.comment());
        CompletableFuture<Boolean> rotated = new CompletableFuture<>();
        signingContext.log().propose(new KeyUpdate.Rotation(request.getRevoke()), new UpdateCallback() {
            @Override
            public void applied(boolean inForce) {
                rotated.complete(inForce);
            }

            @Override
            public void failed(CommandFailure failure) {
                rotated.completeExceptionally(new ApiException(
                        failure == CommandFailure.NO_LEADER
                                ? errors.notLeader()
                                : errors.toError(failure, RetryAdvice.SAME_REQUEST)));
            }
        });
        BlockingCalls.await(rotated);
        return RotateSigningKeysResponse.newBuilder()
                .setGeneration(signingContext.publicKeys().ring().generation())
                .build();
    }

    /** Waits for a request to the membership service, and returns the nodes after it. */
    private List<Node> change(BiConsumer<ClusterMembershipService, Consumer<MembershipResult>> request) {
        MembershipResult result =
                BlockingCalls.awaitCallback(done -> request.accept(nodes.clusterMembershipService(), done));
        return switch (result) {
            case MembershipResult.Accepted(Roster roster) -> ClusterProtoMapper.toProto(roster);
            case MembershipResult.Rejected rejected -> throw new ApiException(errors.rejected(rejected));
            case MembershipResult.Failed(CommandFailure failure) ->
                throw new ApiException(errors.toError(failure, RetryAdvice.SAME_REQUEST));
        };
    }

    /** Validates a request that only its own node can process, and returns the requester. */
    private Requester requireThisNode(String node, Message request) {
        Requester requester = validate("node_id", node, request);
        NodeId wanted = new NodeId(node);
        if (wanted.equals(self)) {
            return requester;
        }
        Map<String, String> address = nodes.rosterHolder()
                .current()
                .member(wanted)
                .map(member -> Map.of("address", member.api().toString()))
                .orElse(Map.of());
        String message = "this is node " + self + "; send this request to node " + wanted + " itself";
        throw new ApiException(ErrorStatuses.error(Code.FAILED_PRECONDITION, message, "WRONG_NODE", address)
                .build());
    }

    private static void log(String event, NodeId node, Requester by) {
        LOG.info("{} node={} by=\"{}\" comment=\"{}\"", event, node, by.name(), by.comment());
    }

    /** Node and its addresses, as a request names them. */
    private record NodeLocation(NodeId node, HostPort api, HostPort raft, Requester requester) {

        static NodeLocation parse(String node, String api, String raft, Message request) {
            FieldViolations violations = new FieldViolations();
            validateNode("node_id", node, violations);
            validateAddress("api_address", api, violations);
            validateAddress("raft_address", raft, violations);
            Requester requester = RequestedBy.parseLast(request, violations);
            return new NodeLocation(
                    new NodeId(node), HostPort.parseVerbatim(api), HostPort.parseVerbatim(raft), requester);
        }
    }

    /** Validates a request that names a node in this field, and returns the requester. */
    private static Requester validate(String field, String node, Message request) {
        FieldViolations violations = new FieldViolations();
        validateNode(field, node, violations);
        return RequestedBy.parseLast(request, violations);
    }

    private static void validateNode(String field, String node, FieldViolations violations) {
        try {
            new NodeId(node);
        } catch (IllegalArgumentException _) {
            violations.add(field, "1 to 64 characters of [A-Za-z0-9._-]", node);
        }
    }

    private static void validateAddress(String field, String text, FieldViolations violations) {
        try {
            violations.require(!HostPort.parseVerbatim(text).isWildcard(), field, ADDRESS, text);
        } catch (IllegalArgumentException _) {
            violations.add(field, ADDRESS, text);
        }
    }
}
