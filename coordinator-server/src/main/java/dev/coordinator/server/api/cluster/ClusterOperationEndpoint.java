package dev.coordinator.server.api.cluster;

import com.google.protobuf.Message;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.gateway.errors.ErrorStatuses;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.api.call.ReplicationErrors;
import dev.coordinator.server.api.call.RequestedBy;
import dev.coordinator.server.api.call.Responder;
import dev.coordinator.server.api.call.StateAccess.SigningContext;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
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
import dev.coordinator.v1.RemoveNodeRequest;
import dev.coordinator.v1.RemoveNodeResponse;
import dev.coordinator.v1.RotateSigningKeysRequest;
import dev.coordinator.v1.RotateSigningKeysResponse;
import dev.coordinator.v1.TransferLeadershipRequest;
import dev.coordinator.v1.TransferLeadershipResponse;
import dev.coordinator.v1.UndrainNodeRequest;
import dev.coordinator.v1.UndrainNodeResponse;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** gRPC service for operations on the nodes of the cluster. */
public final class ClusterOperationEndpoint extends ClusterOperationsServiceGrpc.ClusterOperationsServiceImplBase {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterOperationEndpoint.class);

    private final NodeId self;
    private final ClusterContext nodes;
    private final NodeDrain nodeDrain;
    private final SigningContext signingContext;
    private final ReplicationErrors errors;
    private final CallExecutors executors;

    public ClusterOperationEndpoint(
            NodeId self,
            ClusterContext nodes,
            NodeDrain nodeDrain,
            SigningContext signingContext,
            ReplicationErrors errors,
            CallExecutors executors) {
        this.self = self;
        this.nodes = nodes;
        this.nodeDrain = nodeDrain;
        this.signingContext = signingContext;
        this.errors = errors;
        this.executors = executors;
    }

    @Override
    public void addNode(AddNodeRequest request, StreamObserver<AddNodeResponse> observer) {
        Responder<AddNodeResponse> responder = Responder.to(observer, executors);
        NodeRequestParser.parse(request).ifValid(responder, nodeLocation -> {
            log("event=asked-to-add-node", nodeLocation.node(), nodeLocation.requester());
            nodes.clusterMembershipService()
                    .addNode(
                            nodeLocation.node(),
                            nodeLocation.api(),
                            nodeLocation.raft(),
                            nodeLocation.requester(),
                            responding(
                                    responder,
                                    roster -> AddNodeResponse.newBuilder()
                                            .addAllNodes(ClusterProtoMapper.toProto(roster))
                                            .build()));
        });
    }

    @Override
    public void removeNode(RemoveNodeRequest request, StreamObserver<RemoveNodeResponse> observer) {
        Responder<RemoveNodeResponse> responder = Responder.to(observer, executors);
        NodeRequestParser.parseReference("node_id", request.getNodeId(), request)
                .ifValid(responder, nodeReference -> {
                    log("event=asked-to-remove-node", nodeReference.node(), nodeReference.requester());
                    nodes.clusterMembershipService()
                            .removeNode(
                                    nodeReference.node(),
                                    nodeReference.requester(),
                                    responding(
                                            responder,
                                            roster -> RemoveNodeResponse.newBuilder()
                                                    .addAllNodes(ClusterProtoMapper.toProto(roster))
                                                    .build()));
                });
    }

    @Override
    public void moveNode(MoveNodeRequest request, StreamObserver<MoveNodeResponse> observer) {
        Responder<MoveNodeResponse> responder = Responder.to(observer, executors);
        NodeRequestParser.parse(request).ifValid(responder, nodeLocation -> {
            log("event=asked-to-move-node", nodeLocation.node(), nodeLocation.requester());
            nodes.clusterMembershipService()
                    .moveNode(
                            nodeLocation.node(),
                            nodeLocation.api(),
                            nodeLocation.raft(),
                            nodeLocation.requester(),
                            responding(
                                    responder,
                                    roster -> MoveNodeResponse.newBuilder()
                                            .addAllNodes(ClusterProtoMapper.toProto(roster))
                                            .build()));
        });
    }

    @Override
    public void transferLeadership(
            TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> observer) {
        Responder<TransferLeadershipResponse> responder = Responder.to(observer, executors);
        String to = request.getTo().isEmpty() ? self.value() : request.getTo();
        NodeRequestParser.parseReference("to", to, request).ifValid(responder, nodeReference -> {
            LOG.info(
                    "event=asked-to-transfer-leadership to=\"{}\" by=\"{}\" comment=\"{}\"",
                    request.getTo(),
                    nodeReference.requester().name(),
                    nodeReference.requester().comment());
            nodes.clusterMembershipService()
                    .transferLeadership(
                            self,
                            request.getTo().isEmpty() ? Optional.empty() : Optional.of(nodeReference.node()),
                            responding(
                                    responder,
                                    roster -> TransferLeadershipResponse.newBuilder()
                                            .setFormerLeaderId(self.value())
                                            .build()));
        });
    }

    @Override
    public void drainNode(DrainNodeRequest request, StreamObserver<DrainNodeResponse> observer) {
        Responder<DrainNodeResponse> responder = Responder.to(observer, executors);
        onThisNode(
                "event=asked-to-drain",
                NodeRequestParser.parseReference("node_id", request.getNodeId(), request),
                responder,
                () -> {
                    if (nodeDrain.isDraining()) {
                        responder.send(DrainNodeResponse::getDefaultInstance);
                        return;
                    }
                    nodes.clusterMembershipService().checkSafeToStop(self, membershipResult -> {
                        if (membershipResult instanceof MembershipResult.Accepted) {
                            nodeDrain.drain();
                        }
                        responding(responder, roster -> DrainNodeResponse.getDefaultInstance())
                                .accept(membershipResult);
                    });
                });
    }

    @Override
    public void undrainNode(UndrainNodeRequest request, StreamObserver<UndrainNodeResponse> observer) {
        Responder<UndrainNodeResponse> responder = Responder.to(observer, executors);
        onThisNode(
                "event=asked-to-undrain",
                NodeRequestParser.parseReference("node_id", request.getNodeId(), request),
                responder,
                () -> {
                    nodeDrain.undrain();
                    responder.send(UndrainNodeResponse::getDefaultInstance);
                });
    }

    @Override
    public void rotateSigningKeys(
            RotateSigningKeysRequest request, StreamObserver<RotateSigningKeysResponse> observer) {
        Responder<RotateSigningKeysResponse> responder = Responder.to(observer, executors);
        NodeRequestParser.parseReference("node_id", self.value(), request).ifValid(responder, nodeReference -> {
            LOG.info(
                    "event=asked-to-rotate-signing-keys revoke={} by=\"{}\" comment=\"{}\"",
                    request.getRevoke(),
                    nodeReference.requester().name(),
                    nodeReference.requester().comment());
            signingContext.log().propose(new KeyUpdate.Rotation(request.getRevoke()), new UpdateCallback() {
                @Override
                public void applied(boolean inForce) {
                    responder.send(() -> RotateSigningKeysResponse.newBuilder()
                            .setGeneration(signingContext.publicKeys().ring().generation())
                            .build());
                }

                @Override
                public void failed(CommandFailure failure) {
                    responder.fail(
                            failure == CommandFailure.NO_LEADER
                                    ? errors.notLeader()
                                    : errors.toError(failure, ReplicationErrors.RetryAdvice.SAME_REQUEST));
                }
            });
        });
    }

    private void onThisNode(
            String event, Validated<NodeRequestParser.NodeReference> request, Responder<?> responder, Runnable action) {
        request.ifValid(responder, nodeReference -> {
            if (nodeReference.node().equals(self)) {
                log(event, self, nodeReference.requester());
                action.run();
            } else {
                responder.fail(wrongNode(nodeReference.node()));
            }
        });
    }

    private <R> Consumer<MembershipResult> responding(Responder<R> responder, Function<Roster, R> response) {
        return membershipResult -> {
            if (membershipResult instanceof MembershipResult.Accepted accepted) {
                responder.send(() -> response.apply(accepted.roster()));
            } else if (membershipResult instanceof MembershipResult.Rejected rejected) {
                responder.fail(errors.rejected(rejected));
            } else if (membershipResult instanceof MembershipResult.Failed failed) {
                responder.fail(errors.toError(failed.commandFailure(), ReplicationErrors.RetryAdvice.SAME_REQUEST));
            } else {
                throw new IllegalStateException("unknown case: " + membershipResult);
            }
        };
    }

    private Status wrongNode(NodeId wanted) {
        Map<String, String> address = nodes.rosterHolder()
                .current()
                .member(wanted)
                .map(member -> Map.of("address", member.api().toString()))
                .orElse(Map.of());
        return ErrorStatuses.error(
                        Code.FAILED_PRECONDITION,
                        "this is node " + self + "; send this request to node " + wanted + " itself",
                        "WRONG_NODE",
                        address)
                .build();
    }

    private static void log(String event, NodeId node, Requester by) {
        LOG.info("{} node={} by=\"{}\" comment=\"{}\"", event, node, by.name(), by.comment());
    }

    /** Validates requests that concern nodes. */
    static final class NodeRequestParser {

        private static final String ADDRESS = "host:port that other nodes can connect to";

        private NodeRequestParser() {}

        /**
         * Node and its addresses.
         *
         * @param requester for the record
         */
        record NodeLocation(NodeId node, HostPort api, HostPort raft, Requester requester) {}

        /** Node without addresses. */
        record NodeReference(NodeId node, Requester requester) {}

        static Validated<NodeLocation> parse(AddNodeRequest request) {
            return parse(request.getNodeId(), request.getApiAddress(), request.getRaftAddress(), request);
        }

        static Validated<NodeLocation> parse(MoveNodeRequest request) {
            return parse(request.getNodeId(), request.getApiAddress(), request.getRaftAddress(), request);
        }

        private static Validated<NodeLocation> parse(String node, String api, String raft, Message request) {
            FieldViolations violations = new FieldViolations();
            validateNode("node_id", node, violations);
            validateAddress("api_address", api, violations);
            validateAddress("raft_address", raft, violations);
            RequestedBy.of(request).validate(violations);
            return violations.validated(() -> new NodeLocation(
                    new NodeId(node),
                    HostPort.parseVerbatim(api),
                    HostPort.parseVerbatim(raft),
                    RequestedBy.of(request).toRequester()));
        }

        /** @param field name of the field with the node's id */
        static Validated<NodeReference> parseReference(String field, String node, Message request) {
            FieldViolations violations = new FieldViolations();
            validateNode(field, node, violations);
            RequestedBy.of(request).validate(violations);
            return violations.validated(() ->
                    new NodeReference(new NodeId(node), RequestedBy.of(request).toRequester()));
        }

        private static void validateNode(String field, String node, FieldViolations violations) {
            try {
                new NodeId(node);
            } catch (IllegalArgumentException malformed) {
                violations.add(field, "1 to 64 characters of [A-Za-z0-9._-]", node);
            }
        }

        private static void validateAddress(String field, String text, FieldViolations violations) {
            try {
                HostPort address = HostPort.parseVerbatim(text);
                violations.require(!address.isWildcard(), field, ADDRESS, text);
            } catch (IllegalArgumentException malformed) {
                violations.add(field, ADDRESS, text);
            }
        }
    }
}
