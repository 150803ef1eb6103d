package dev.coordinator.server.api.call;

import static dev.coordinator.gateway.errors.ErrorStatuses.error;
import static dev.coordinator.gateway.errors.ErrorStatuses.withRetryDelay;
import static dev.coordinator.server.api.call.ApiErrors.RETRY_MILLIS;

import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.membership.ClusterMembershipService.MembershipResult;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Errors for requests that got no decision. They say when to retry, and which node leads. */
public record ReplicationErrors(RosterHolder nodes, Supplier<LogStatus> log) {

    static final int NO_LEADER_MILLIS = 200;
    private static final int OVERLOADED_MILLIS = 100;

    /** How to repeat a request whose outcome is unknown. */
    public enum RetryAdvice {
        /** For check-ins and leaves. */
        WITH_HIGHER_SEQ("it may still be applied: repeat it with a higher seq, which supersedes this request"),
        /** For idempotent requests. */
        SAME_REQUEST("it may still be applied, and is safe to repeat"),
        /** For requests that would have their effect twice. */
        CHECK_POOL_FIRST("it may still be applied: check the pool before you repeat it");

        private final String advice;

        RetryAdvice(String advice) {
            this.advice = advice;
        }
    }

    public Status toError(CommandFailure failure, RetryAdvice retryAdvice) {
        return switch (failure) {
            case NO_LEADER ->
                retryable(
                        Code.UNAVAILABLE,
                        "the cluster has no leader at the moment; the request was not processed and is safe to repeat",
                        failure.name(),
                        NO_LEADER_MILLIS);
            case OVERLOADED ->
                retryable(
                        Code.RESOURCE_EXHAUSTED,
                        "this node is overloaded; the request was not processed and is safe to repeat",
                        failure.name(),
                        OVERLOADED_MILLIS);
            case NODE_STALLED -> ApiErrors.nodeStalled();
            case OUTCOME_UNKNOWN ->
                retryable(
                        Code.UNAVAILABLE,
                        "the outcome is unknown; " + retryAdvice.advice,
                        failure.name(),
                        NO_LEADER_MILLIS);
        };
    }

    private Status retryable(Code code, String message, String reason, int millis) {
        return withRetryDelay(error(code, message, reason, leader()), millis);
    }

    /** Rejects a change of the nodes; a conflict with another change is worth a retry. */
    public Status rejected(MembershipResult.Rejected rejected) {
        String reason = rejected.reason().name();
        return switch (rejected.reason()) {
            case NOT_LEADER -> notLeader();
            case UNKNOWN_NODE ->
                error(Code.NOT_FOUND, rejected.message(), reason, Map.of()).build();
            case KNOWN_NODE ->
                error(Code.ALREADY_EXISTS, rejected.message(), reason, Map.of()).build();
            case CHANGE_UNDER_WAY, NOT_NOW ->
                withRetryDelay(error(Code.FAILED_PRECONDITION, rejected.message(), reason, Map.of()), RETRY_MILLIS);
            case BROKEN_RULE, QUORUM_AT_RISK, NOT_REACHED, DRAINED, WITNESS, OTHER_NODE_THERE ->
                error(Code.FAILED_PRECONDITION, rejected.message(), reason, Map.of())
                        .build();
        };
    }

    /** Rejects a request that only the leader can process; names the leader. */
    public Status notLeader() {
        boolean known = log.get().leader().isPresent();
        return known
                ? retryable(
                        Code.UNAVAILABLE,
                        "only the leader can do this; the request was not processed, send it to the leader",
                        "NOT_LEADER",
                        0)
                : toError(CommandFailure.NO_LEADER, RetryAdvice.SAME_REQUEST);
    }

    private Map<String, String> leader() {
        Map<String, String> metadata = new HashMap<>();
        Optional<NodeId> leader = log.get().leader();
        leader.ifPresent(id -> metadata.put("leader", id.value()));
        leader.flatMap(nodes.current()::member)
                .ifPresent(clusterMember ->
                        metadata.put("leader_address", clusterMember.api().toString()));
        return metadata;
    }
}
