package dev.coordinator.server.api.cluster;

import com.google.common.base.Throwables;
import com.google.rpc.Code;
import dev.coordinator.gateway.errors.ErrorStatuses;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.api.call.ApiException;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.Indexed;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.call.ReplicationErrors.RetryAdvice;
import dev.coordinator.server.api.call.RequestedBy;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.membership.UpgradeFinalizer;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.FinalizeUpgradeRequest;
import dev.coordinator.v1.FinalizeUpgradeResponse;
import dev.coordinator.v1.HoldUpgradeRequest;
import dev.coordinator.v1.HoldUpgradeResponse;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * gRPC service that finalizes an upgrade: the newest version of the rules comes into force, provided that every node
 * supports it. It also holds an upgrade, which the {@link UpgradeFinalizer} would otherwise finalize.
 *
 * @param newestRules version that each of the other nodes supports, without those that have not responded lately
 */
public record ClusterUpgradeEndpoint(
        NodeId self,
        RosterHolder nodes,
        Supplier<Map<NodeId, Integer>> newestRules,
        UpgradeFinalizer finalizer,
        Supplier<LogStatus> log,
        QueryExecutor queries,
        CommandDispatcher commands) {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterUpgradeEndpoint.class);
    private static final int NEWEST = RulesVersion.latestNumber();

    public ServerServiceDefinition bind(BlockingCalls calls) {
        return ServerServiceDefinition.builder(ClusterUpgradeServiceGrpc.getServiceDescriptor())
                .addMethod(ClusterUpgradeServiceGrpc.getFinalizeUpgradeMethod(), calls.blocking(this::finalizeUpgrade))
                .addMethod(ClusterUpgradeServiceGrpc.getHoldUpgradeMethod(), calls.blocking(this::holdUpgrade))
                .build();
    }

    private FinalizeUpgradeResponse finalizeUpgrade(FinalizeUpgradeRequest request) {
        RequestedBy.parseLast(request, new FieldViolations());
        if (log.get().role() != LogStatus.RaftRole.LEADER) {
            throw new ApiException(queries.errors().notLeader());
        }
        int inForce = readRules().value();
        if (inForce < NEWEST) {
            requireSupportOfAllNodes();
            commands.execute(
                    new Command.RaiseRules(RulesVersion.of(NEWEST)), RetryAdvice.SAME_REQUEST, CommandResult.class);
        }
        return FinalizeUpgradeResponse.newBuilder()
                .setRulesVersion(Math.max(inForce, NEWEST))
                .setPreviousRulesVersion(inForce)
                .build();
    }

    private HoldUpgradeResponse holdUpgrade(HoldUpgradeRequest request) {
        RequestedBy.parseLast(request, new FieldViolations());
        boolean isHeld = !request.getUndo();
        Indexed<Integer> inForce = readRules();
        if (isHeld && inForce.value() >= NEWEST) {
            throw new ApiException(
                    Code.FAILED_PRECONDITION,
                    "there is no upgrade to hold: version " + inForce.value() + " of the rules is active, and " + self
                            + " supports no later one",
                    "NO_UPGRADE");
        }
        try {
            BlockingCalls.await(finalizer.setHold(inForce.logIndex(), isHeld));
        } catch (RuntimeException failure) {
            String why = Throwables.getRootCause(failure).getMessage();
            throw new ApiException(Code.UNAVAILABLE, self + " can't store the decision: " + why, "NOT_STORED");
        }
        LOG.info("event=upgrade-hold-changed held={} index={}", isHeld, inForce.logIndex());
        return HoldUpgradeResponse.newBuilder().setRulesVersion(inForce.value()).build();
    }

    private Indexed<Integer> readRules() {
        return queries.read(
                ReadConsistency.LINEARIZABLE, machine -> machine.rules().number());
    }

    /**
     * Every node must support the new rules: one that applies the log by other rules would end up with another state.
     */
    private void requireSupportOfAllNodes() {
        Map<NodeId, Integer> newest = newestRules.get();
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
            return;
        }
        String why = Stream.of(
                        older.isEmpty() ? "" : "of an older release: " + names(older),
                        silent.isEmpty() ? "" : "not reached: " + names(silent))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
        String message =
                "every node must support version " + NEWEST + " of the rules; " + why + ". Nothing was changed";
        String reason = older.isEmpty() ? "NOT_REACHED" : "OLDER_RELEASE";
        String all = names(Stream.concat(older.stream(), silent.stream()).toList());
        throw new ApiException(ErrorStatuses.error(Code.FAILED_PRECONDITION, message, reason, Map.of("nodes", all))
                .build());
    }

    private static String names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining(", "));
    }
}
