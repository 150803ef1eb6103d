package dev.coordinator.client;

import com.google.rpc.Status;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.client.tls.TlsErrorMessages;
import io.grpc.Status.Code;
import io.grpc.protobuf.StatusProto;
import java.time.Duration;
import java.util.Objects;

/**
 * Failure of a request. Whether the cluster applied the request is unknown in every case; the higher sequence number of
 * the next request makes that harmless.
 */
sealed interface RequestFailure {

    String NOT_HTTP_2 = "the response is not HTTP/2";

    String message();

    /** The node can't be reached. */
    record Unreachable(String message) implements RequestFailure {}

    /** The node can't serve the request at the moment. */
    record RetryLater(String message, Duration retryAfter) implements RequestFailure {}

    /** The cluster doesn't know the handle: the next request must report the state in full. */
    record UnknownHandle(String message) implements RequestFailure {}

    /**
     * The request was rejected, and will be rejected again until something is changed.
     *
     * @param invalidField whether only a change of the request itself can help
     * @param denied whether the cause is the caller's credential or permission
     */
    record PermanentRejection(String message, boolean invalidField, boolean denied) implements RequestFailure {

        PermanentRejection(String message) {
            this(message, false, false);
        }
    }

    /** Describes in one line why a node can't be reached: "Connection refused: n1/10.0.0.1:7400". */
    static String describe(Throwable error) {
        return TlsErrorMessages.suspected(error).orElseGet(() -> describeStatus(error));
    }

    private static String describeStatus(Throwable error) {
        io.grpc.Status status = io.grpc.Status.fromThrowable(error);
        String description = Objects.requireNonNullElse(status.getDescription(), "");
        Throwable cause = status.getCause();
        if (cause != null
                && cause.getMessage() != null
                && (description.isEmpty() || description.startsWith("io exception"))) {
            return cause.getMessage();
        }
        if (cause != null && String.valueOf(cause.getMessage()).contains("First received frame was not SETTINGS")) {
            return NOT_HTTP_2;
        }
        String line = description.lines().findFirst().orElse("");
        return status.getCode() == Code.UNAVAILABLE && !line.isEmpty() ? line : status.getCode() + " " + line;
    }

    static RequestFailure of(Throwable error) {
        Status status = StatusProto.fromThrowable(error);
        return status == null ? new Unreachable(error.toString()) : of(status);
    }

    static RequestFailure of(Status status) {
        Code code = io.grpc.Status.fromCodeValue(status.getCode()).getCode();
        ErrorDetails details = ErrorDetails.of(status);
        String reason = details.reason();
        String message = code + (reason.isEmpty() ? "" : " " + reason) + ": " + status.getMessage();
        RetryLater retryLater = new RetryLater(message, details.retryAfter().orElse(Duration.ZERO));
        return switch (code) {
            case UNAVAILABLE ->
                reason.isEmpty() || reason.equals("NODE_STALLED") ? new Unreachable(message) : retryLater;
            case OK, CANCELLED, UNKNOWN, INTERNAL, DEADLINE_EXCEEDED -> new Unreachable(message);
            case ABORTED -> retryLater;
            case UNAUTHENTICATED, PERMISSION_DENIED -> new PermanentRejection(message, false, true);
            case RESOURCE_EXHAUSTED -> reason.equals("LIMIT_REACHED") ? new PermanentRejection(message) : retryLater;
            case NOT_FOUND ->
                reason.equals("UNKNOWN_HANDLE") ? new UnknownHandle(message) : new PermanentRejection(message);
            case FAILED_PRECONDITION -> reason.equals("STALE_SEQUENCE") ? retryLater : new PermanentRejection(message);
            default -> new PermanentRejection(message, reason.equals("INVALID_FIELD"), false);
        };
    }
}
