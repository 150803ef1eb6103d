package dev.coordinator.host.agent;

import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.gateway.errors.ErrorStatuses;
import java.util.Map;

/** Error responses of the agent itself, with the same reasons as those of a node where one exists. */
final class AgentErrors {

    private AgentErrors() {}

    /** No node can be reached; nothing was sent. */
    static Status noCoordinator(String why) {
        return status(
                Code.UNAVAILABLE,
                "NO_COORDINATOR",
                "the agent can't reach any node. Nothing was sent, and it is safe to retry: " + why,
                1);
    }

    /** The request was sent, but the connection to the node was lost. */
    static Status outcomeUnknown() {
        return outcomeUnknown("the connection to the node was lost");
    }

    /** The request was sent, but the node ended the stream with this status. */
    static Status outcomeUnknown(Status ofStream) {
        return outcomeUnknown("the node ended the agent's stream ("
                + io.grpc.Status.fromCodeValue(ofStream.getCode()).getCode() + ": " + ofStream.getMessage() + ")");
    }

    private static Status outcomeUnknown(String cause) {
        return status(
                Code.UNAVAILABLE,
                "OUTCOME_UNKNOWN",
                cause
                        + ", and the request may still be applied: retry with a higher seq, which makes this one harmless",
                0);
    }

    /** For streams to this agent: a new stream uses a node that serves. */
    static Status nodeStopping() {
        return status(Code.UNAVAILABLE, "NODE_STOPPING", "the agent has lost its node; open another stream", 0);
    }

    /** The process that has connected has exited before the agent could watch it. */
    static Status senderGone() {
        return status(
                Code.UNAVAILABLE,
                "NO_COORDINATOR",
                "the process that opened this connection has exited. Nothing was sent, and it is safe to retry",
                0);
    }

    static Status overloaded(int max) {
        return status(
                Code.RESOURCE_EXHAUSTED,
                "OVERLOADED",
                "the agent already waits for " + max + " responses; nothing was sent, and it is safe to retry",
                1);
    }

    static Status tooManyConnections(int max) {
        return status(
                Code.RESOURCE_EXHAUSTED,
                "LIMIT_REACHED",
                "connections: at most " + max + " connections to the agent",
                -1);
    }

    static Status invalidId(long id) {
        return status(
                Code.INVALID_ARGUMENT,
                "INVALID_FIELD",
                "id must be above 0 and not that of a request in flight, not " + Long.toUnsignedString(id),
                -1);
    }

    static Status unknownHandle(long handle) {
        return status(
                Code.NOT_FOUND,
                "UNKNOWN_HANDLE",
                "the agent doesn't know the handle " + Long.toUnsignedString(handle) + ": send the check-in in full",
                -1);
    }

    /** @param retrySeconds delay before a retry; negative: an unchanged retry is pointless */
    private static Status status(Code code, String reason, String message, int retrySeconds) {
        Status.Builder status = ErrorStatuses.error(code, message, reason, Map.of());
        return retrySeconds < 0 ? status.build() : ErrorStatuses.withRetryDelay(status, 1_000 * retrySeconds);
    }
}
