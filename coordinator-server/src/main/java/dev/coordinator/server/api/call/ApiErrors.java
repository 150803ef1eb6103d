package dev.coordinator.server.api.call;

import static dev.coordinator.gateway.errors.ErrorStatuses.error;
import static dev.coordinator.gateway.errors.ErrorStatuses.withRetryDelay;

import com.google.protobuf.Any;
import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.common.net.FairQuota;
import dev.coordinator.gateway.errors.ErrorStatuses;
import dev.coordinator.lease.BudgetRules;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.CommandResult.Violation;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.auth.RequiredPermission;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Errors of the API: each has a canonical code, a message for people, and details for programs. */
public final class ApiErrors {

    static final int RETRY_MILLIS = 1_000;

    private ApiErrors() {}

    /** The request has invalid fields; a retry is useless. */
    public static Status invalidFields(FieldViolations fieldViolations) {
        return badRequest("INVALID_FIELD", fieldViolations.summary(), fieldViolations.toList());
    }

    static Status badRequest(String reason, String message, List<BadRequest.FieldViolation> violations) {
        String fields = violations.stream()
                .map(BadRequest.FieldViolation::getField)
                .distinct()
                .collect(Collectors.joining(","));
        return error(Code.INVALID_ARGUMENT, message, reason, Map.of("fields", fields))
                .addDetails(Any.pack(BadRequest.newBuilder()
                        .addAllFieldViolations(violations)
                        .build()))
                .build();
    }

    /** The message can't be parsed; a retry is useless. */
    public static Status malformed(String why) {
        return error(Code.INVALID_ARGUMENT, "the message can't be parsed: " + why, "MALFORMED_MESSAGE", Map.of())
                .build();
    }

    /** A limit of this node is reached; another node may have capacity. */
    public static Status limitReached(String field, String limit, int max) {
        return limitReached(field, limit, max, max + 1L);
    }

    /** As above, with the requested number. */
    public static Status limitReached(String field, String limit, long max, long value) {
        return limitError(field, limit, max, value).build();
    }

    /** The quota is used up, or the caller has its fair share of it. */
    public static Status limitReached(String field, String limit, FairQuota fairQuota) {
        return limitReached(field, limit + fairQuota.fairnessRule(), fairQuota.max(), fairQuota.inUse() + 1L);
    }

    public static Status.Builder limitError(String field, String limit, long max, long value) {
        return error(
                Code.RESOURCE_EXHAUSTED,
                field + ": at most " + max + " " + limit,
                "LIMIT_REACHED",
                Map.of("field", field, "limit", Long.toString(max), "value", Long.toString(value)));
    }

    /** The client of a stream doesn't read fast enough. */
    public static Status tooSlow(String reason, String message) {
        return error(Code.RESOURCE_EXHAUSTED, message, reason, Map.of()).build();
    }

    /** This node is stopping; another one can serve the client at once. */
    public static Status nodeStopping() {
        return withRetryDelay(error(Code.UNAVAILABLE, "this node is stopping", "NODE_STOPPING", Map.of()), 0);
    }

    public static Status nodeStalled() {
        return withRetryDelay(
                error(
                        Code.UNAVAILABLE,
                        "this node makes no progress; the request was not processed, send it to another node",
                        "NODE_STALLED",
                        Map.of()),
                ReplicationErrors.NO_LEADER_MILLIS);
    }

    /** No node should install a revision of {@code coordctl setup}. */
    public static Status revisionRefused(String why) {
        return error(Code.FAILED_PRECONDITION, why, "REVISION_REFUSED", Map.of())
                .build();
    }

    /** This node can't install a revision, but others may. */
    public static Status filesNotManaged(String why) {
        return error(Code.FAILED_PRECONDITION, why, "FILES_NOT_MANAGED", Map.of())
                .build();
    }

    /** Internal error of this node; its log has the details. */
    public static Status internalError() {
        return error(Code.INTERNAL, "internal error; the log of this node has the details", "BROKEN", Map.of())
                .build();
    }

    public static StatusRuntimeException toException(Status status) {
        return StatusProto.toStatusRuntimeException(status);
    }

    /** A retry is useless, except after too many failures. */
    public static Status unauthenticated(AuthenticationFailure authenticationFailure) {
        String reason = authenticationFailure.reason().name();
        Code code = switch (authenticationFailure.reason()) {
            case TOO_MANY_FAILURES -> Code.RESOURCE_EXHAUSTED;
            case KEYS_UNAVAILABLE, REVOCATIONS_UNKNOWN -> Code.UNAVAILABLE;
            case NO_CREDENTIAL, BAD_CREDENTIAL, CREDENTIAL_EXPIRED -> Code.UNAUTHENTICATED;
        };
        Status.Builder error = error(code, authenticationFailure.message(), reason, Map.of());
        return authenticationFailure.isTemporary() ? withRetryDelay(error, RETRY_MILLIS) : error.build();
    }

    /** The caller's grants don't identify one instance. */
    public static Status ambiguousCaller(Caller caller) {
        String why = caller.isAuthenticated()
                ? "the check_in grants of " + caller.principal()
                        + " must name exactly one pool and one instance, without *"
                : "the cluster has no access rules, so no token names a pool and an instance; set api.access";
        return error(Code.FAILED_PRECONDITION, why, "AMBIGUOUS_CALLER", Map.of())
                .build();
    }

    /** The caller lacks a permission; the error names it. */
    public static Status permissionDenied(
            String principal, RequiredPermission required, Optional<String> claimProblem) {
        Map<String, String> metadata = new HashMap<>();
        metadata.put("verb", required.permission().configName());
        metadata.put("principal", principal);
        metadata.put(
                "pool",
                required.scope() == RequiredPermission.Scope.ALL_POOLS
                        ? "*"
                        : FieldViolations.truncated(required.pool()));
        if (required.scope() == RequiredPermission.Scope.INSTANCE) {
            metadata.put("instance", FieldViolations.truncated(required.instance()));
        }
        String hint = claimProblem
                .map(why -> "; a grant matches nothing, because " + why)
                .orElse("");
        return error(Code.PERMISSION_DENIED, principal + missingPermission(required) + hint, "NOT_PERMITTED", metadata)
                .build();
    }

    private static String missingPermission(RequiredPermission required) {
        String pool = '"' + FieldViolations.truncated(required.pool()) + '"';
        String may = " may not " + required.permission().configName();
        return switch (required.scope()) {
            case INSTANCE -> may + " as \"" + FieldViolations.truncated(required.instance()) + "\" in pool " + pool;
            case POOL -> may + " pool " + pool;
            case ANY_POOL -> may + " any pool";
            case ALL_POOLS -> may + " the cluster; that requires a grant for the pools \"*\"";
        };
    }

    public static Status rejected(CommandResult.Rejected rejected) {
        return switch (rejected.reason()) {
            case INVALID_SETTINGS -> badRequest(rejected, "settings.");
            case OUT_OF_RANGE -> badRequest(rejected, "");
            default -> rejection(rejected);
        };
    }

    private static Status rejection(CommandResult.Rejected rejected) {
        ErrorTemplate meaning = meaning(rejected.reason());
        String reason = rejected.reason().name();
        if (rejected.violations().isEmpty()) {
            return error(meaning.code(), meaning.message(), reason, Map.of()).build();
        }
        Violation why = rejected.violations().getFirst();
        String value = FieldViolations.truncated(why.value());
        return error(
                        meaning.code(),
                        meaning.message() + ": " + details(rejected, why, value),
                        reason,
                        Map.of("field", why.field(), "limit", why.limit(), "value", value))
                .build();
    }

    private static String details(CommandResult.Rejected rejected, Violation why, String value) {
        return switch (rejected.reason()) {
            case LIMIT_REACHED, UPGRADE_NOT_FINALIZED ->
                why.field().equals(BudgetRules.FIELD)
                        ? why.limit() + ", not " + value + "; " + BudgetRules.REMEDY
                        : why.limit() + (value.isEmpty() ? "" : ", and there are " + value);
            case UNKNOWN_POOL, UNKNOWN_INSTANCE, NO_PRIMARY, NO_SUCCESSOR, POOL_DELETED, NO_HANDOVER -> value;
            case WRONG_SUCCESSOR -> why.limit() + " would take over by now, instead of " + value;
            default -> why.field() + " must be " + why.limit() + ", not " + value;
        };
    }

    private static Status badRequest(CommandResult.Rejected rejected, String prefix) {
        FieldViolations all = new FieldViolations();
        rejected.violations()
                .forEach(each -> all.add(prefix + each.field(), each.limit(), new UnquotedText(each.value())));
        List<BadRequest.FieldViolation> reported = all.toList();
        return badRequest(rejected.reason().name(), all.summary(), reported);
    }

    /** Value that is printed without quotes. */
    private record UnquotedText(String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    /** Canonical code and message of a reason. */
    private record ErrorTemplate(Code code, String message) {}

    private static ErrorTemplate meaning(RejectionReason reason) {
        return switch (reason) {
            case STALE_SEQUENCE -> failedPrecondition("a later request of this incarnation was already applied");
            case INCARNATION_REQUIRED ->
                failedPrecondition("another client uses this instance id, so this request needs an incarnation");
            case WRONG_INCARNATION -> failedPrecondition("another incarnation uses this instance id");
            case WRONG_EPOCH -> failedPrecondition("the pool has another epoch by now, or none");
            case OPERATOR_HAS_ACTED -> failedPrecondition("an operator has acted on the pool in the meantime");
            case WRONG_SUCCESSOR -> failedPrecondition("the successor has changed");
            case UPGRADE_NOT_FINALIZED -> failedPrecondition("the upgrade of the cluster is not finalized");
            case NO_PRIMARY -> failedPrecondition("the pool has no primary");
            case UNFIT_TARGET -> failedPrecondition("the target can't become primary");
            case NO_SUCCESSOR -> failedPrecondition("no other instance is live, electable and not cordoned");
            case POOL_QUIET ->
                failedPrecondition("the pool grants nothing yet, because a lease of a lost cluster may still be valid");
            case POOL_DELETED -> failedPrecondition("the pool was deleted, and its last lease has not ended yet");
            case NO_HANDOVER ->
                failedPrecondition(
                        "there is no handover to call off: the primary must stop because it may not be primary");
            case UNKNOWN_POOL -> new ErrorTemplate(Code.NOT_FOUND, "there is no such pool");
            case UNKNOWN_INSTANCE -> new ErrorTemplate(Code.NOT_FOUND, "the pool has no such instance");
            case UNKNOWN_HANDLE ->
                new ErrorTemplate(Code.NOT_FOUND, "the handle is unknown or no longer valid; send a full check-in");
            case LIMIT_REACHED -> new ErrorTemplate(Code.RESOURCE_EXHAUSTED, "a limit of the cluster is reached");
            case INVALID_SETTINGS -> new ErrorTemplate(Code.INVALID_ARGUMENT, "the settings break a rule");
            case OUT_OF_RANGE -> new ErrorTemplate(Code.INVALID_ARGUMENT, "a number is out of range");
        };
    }

    private static ErrorTemplate failedPrecondition(String message) {
        return new ErrorTemplate(Code.FAILED_PRECONDITION, message);
    }

    /** Closes a call that never reaches its service. */
    public static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, Status why) {
        ErrorStatuses.close(call, why);
        return new ServerCall.Listener<>() {};
    }
}
