package dev.coordinator.server.api.cluster;

import com.google.common.base.Throwables;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.gateway.errors.ErrorStatuses;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.ReplicationErrors;
import dev.coordinator.server.api.call.RequestedBy;
import dev.coordinator.server.api.call.Responder;
import dev.coordinator.server.api.call.StateAccess;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.membership.UpgradeFinalizer;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.Urgency;
import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.FinalizeUpgradeRequest;
import dev.coordinator.v1.FinalizeUpgradeResponse;
import dev.coordinator.v1.HoldUpgradeRequest;
import dev.coordinator.v1.HoldUpgradeResponse;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * gRPC service that finalizes an upgrade: the newest version of the rules comes into force, provided that every node
 * supports it. It also holds an upgrade, which the {@link UpgradeFinalizer} would otherwise finalize.
 */
public final class ClusterUpgradeEndpoint extends ClusterUpgradeServiceGrpc.ClusterUpgradeServiceImplBase {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterUpgradeEndpoint.class);

    private static final int NEWEST = RulesVersion.latestNumber();

    private final NodeId self;
    private final RosterHolder nodes;
    private final KnownRules known;
    private final UpgradeFinalizer finalizer;
    private final StateAccess state;
    private final CommandDispatcher commands;
    private final ReplicationErrors errors;
    private final CallExecutors executors;

    /** Newest version of the rules that each of the other nodes supports. */
    @FunctionalInterface
    public interface KnownRules {

        /** Omits nodes that have not responded lately. Never blocks. */
        Map<NodeId, Integer> newestRules();
    }

    public ClusterUpgradeEndpoint(
            NodeId self,
            RosterHolder nodes,
            KnownRules known,
            UpgradeFinalizer finalizer,
            StateAccess state,
            CommandDispatcher commands,
            ReplicationErrors errors,
            CallExecutors executors) {
        this.self = self;
        this.nodes = nodes;
        this.known = known;
        this.finalizer = finalizer;
        this.state = state;
        this.commands = commands;
        this.errors = errors;
        this.executors = executors;
    }

    @Override
    public void finalizeUpgrade(FinalizeUpgradeRequest request, StreamObserver<FinalizeUpgradeResponse> observer) {
        Responder<FinalizeUpgradeResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        RequestedBy.of(request).validate(violations);
        Caller caller = Caller.current();
        if (!violations.isEmpty()) {
            responder.fail(ApiErrors.invalidFields(violations));
        } else if (state.status().get().role() != LogStatus.RaftRole.LEADER) {
            responder.fail(errors.notLeader());
        } else {
            state.stateReader().readLinearizable(LeaseStateMachine::rules, new StateReader.ReadCallback<>() {
                @Override
                public void succeeded(long logIndex, RulesVersion inForce) {
                    finalizeUpgradeFrom(inForce.number(), caller, responder);
                }

                @Override
                public void failed(CommandFailure failure) {
                    responder.fail(errors.toError(failure, ReplicationErrors.RetryAdvice.SAME_REQUEST));
                }
            });
        }
    }

    @Override
    public void holdUpgrade(HoldUpgradeRequest request, StreamObserver<HoldUpgradeResponse> observer) {
        Responder<HoldUpgradeResponse> responder = Responder.to(observer, executors);
        FieldViolations violations = new FieldViolations();
        RequestedBy.of(request).validate(violations);
        if (!violations.isEmpty()) {
            responder.fail(ApiErrors.invalidFields(violations));
            return;
        }
        state.stateReader().readLinearizable(LeaseStateMachine::rules, new StateReader.ReadCallback<>() {
            @Override
            public void succeeded(long logIndex, RulesVersion inForce) {
                setHold(logIndex, inForce.number(), !request.getUndo(), responder);
            }

            @Override
            public void failed(CommandFailure failure) {
                responder.fail(errors.toError(failure, ReplicationErrors.RetryAdvice.SAME_REQUEST));
            }
        });
    }

    private void setHold(long logIndex, int inForce, boolean isHeld, Responder<HoldUpgradeResponse> responder) {
        if (isHeld && inForce >= NEWEST) {
            responder.fail(ErrorStatuses.error(
                            Code.FAILED_PRECONDITION,
                            "there is no upgrade to hold: version " + inForce + " of the rules is active, and " + self
                                    + " supports no later one",
                            "NO_UPGRADE",
                            Map.of())
                    .build());
            return;
        }
        Future<?> unused = finalizer.setHold(logIndex, isHeld).whenComplete((stored, failure) -> {
            if (failure == null) {
                LOG.info("event=upgrade-hold-changed held={} index={}", isHeld, logIndex);
                responder.send(() -> HoldUpgradeResponse.newBuilder()
                        .setRulesVersion(inForce)
                        .build());
            } else {
                responder.fail(ErrorStatuses.error(
                                Code.UNAVAILABLE,
                                self + " can't store the decision: "
                                        + Throwables.getRootCause(failure).getMessage(),
                                "NOT_STORED",
                                Map.of())
                        .build());
            }
        });
    }

    private void finalizeUpgradeFrom(int inForce, Caller caller, Responder<FinalizeUpgradeResponse> responder) {
        if (inForce >= NEWEST) {
            responder.send(() -> response(inForce, inForce));
            return;
        }
        Optional<Status> obstacle = obstacle();
        if (obstacle.isPresent()) {
            responder.fail(obstacle.get());
            return;
        }
        commands.submit(caller, new Command.RaiseRules(RulesVersion.of(NEWEST)), Urgency.NOW, new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult commandResult) {
                responder.send(() -> response(inForce, NEWEST));
            }

            @Override
            public void failed(CommandFailure failure) {
                responder.fail(commands.replicationError(failure, ReplicationErrors.RetryAdvice.SAME_REQUEST));
            }
        });
    }

    private static FinalizeUpgradeResponse response(int before, int now) {
        return FinalizeUpgradeResponse.newBuilder()
                .setRulesVersion(now)
                .setPreviousRulesVersion(before)
                .build();
    }

    /**
     * Every node must support the new rules: one that applies the log by other rules would end up with another state.
     */
    private Optional<Status> obstacle() {
        Map<NodeId, Integer> newest = known.newestRules();
        List<NodeId> others = nodes.current().members().keySet().stream()
                .filter(node -> !node.equals(self))
                .sorted()
                .toList();
        List<NodeId> older = others.stream()
                .filter(node -> newest.getOrDefault(node, NEWEST) < NEWEST)
                .toList();
        List<NodeId> silent =
                others.stream().filter(node -> !newest.containsKey(node)).toList();
        if (older.isEmpty() && silent.isEmpty()) {
            return Optional.empty();
        }
        String why = Stream.of(
                        older.isEmpty() ? "" : "of an older release: " + names(older),
                        silent.isEmpty() ? "" : "not reached: " + names(silent))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
        return Optional.of(ErrorStatuses.error(
                        Code.FAILED_PRECONDITION,
                        "every node must support version " + NEWEST + " of the rules; " + why + ". Nothing was changed",
                        older.isEmpty() ? "NOT_REACHED" : "OLDER_RELEASE",
                        Map.of(
                                "nodes",
                                names(Stream.concat(older.stream(), silent.stream())
                                        .toList())))
                .build());
    }

    private static String names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining(", "));
    }
}
