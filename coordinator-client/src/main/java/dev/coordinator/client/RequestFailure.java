package dev.coordinator.client;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import dev.coordinator.client.tls.TlsErrorMessages;
import io.grpc.Status.Code;
import io.grpc.protobuf.StatusProto;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Failure of a request. Whether the cluster applied the request is unknown in every case; the higher sequence number of
 * the next request makes that harmless.
 */
sealed interface RequestFailure {

    String message();

    /** The node can't be reached. */
    record Unreachable(String message) implements RequestFailure {}

    /** The node can't serve the request at the moment. */
    record RetryLater(String message, Duration retryAfter) implements RequestFailure {}

    /** The cluster doesn't know the handle: the next request must report the state in full. */
    record UnknownHandle(String message) implements RequestFailure {}

    /** The request was rejected, and will be rejected again until something is changed. */
    record PermanentRejection(String message) implements RequestFailure {}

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
        String line = description.lines().findFirst().orElse("");
        return status.getCode() == Code.UNAVAILABLE && !line.isEmpty() ? line : status.getCode() + " " + line;
    }

    static RequestFailure of(Throwable error) {
        Status status = StatusProto.fromThrowable(error);
        return status == null ? new Unreachable(error.toString()) : of(status);
    }

    static RequestFailure of(Status status) {
        Code code = io.grpc.Status.fromCodeValue(status.getCode()).getCode();
        String reason =
                detail(status, ErrorInfo.class).map(ErrorInfo::getReason).orElse("");
        String message = code + (reason.isEmpty() ? "" : " " + reason) + ": " + status.getMessage();
        return switch (code) {
            case UNAVAILABLE -> reason.isEmpty() ? new Unreachable(message) : retryLater(status, message);
            case OK, CANCELLED, UNKNOWN, INTERNAL, DEADLINE_EXCEEDED -> new Unreachable(message);
            case ABORTED -> retryLater(status, message);
            case RESOURCE_EXHAUSTED ->
                reason.equals("LIMIT_REACHED") ? new PermanentRejection(message) : retryLater(status, message);
            case NOT_FOUND ->
                reason.equals("UNKNOWN_HANDLE") ? new UnknownHandle(message) : new PermanentRejection(message);
            case FAILED_PRECONDITION ->
                reason.equals("STALE_SEQUENCE") ? retryLater(status, message) : new PermanentRejection(message);
            default -> new PermanentRejection(message);
        };
    }

    private static RequestFailure retryLater(Status status, String message) {
        Optional<Duration> delay = detail(status, RetryInfo.class).map(info -> bounded(info.getRetryDelay()));
        return new RetryLater(message, delay.orElse(Duration.ZERO));
    }

    private static Duration bounded(com.google.protobuf.Duration delay) {
        boolean valid = delay.getSeconds() >= 0 && delay.getNanos() >= 0;
        return valid ? Duration.ofSeconds(Math.min(delay.getSeconds(), 3600), delay.getNanos()) : Duration.ZERO;
    }

    private static <T extends Message> Optional<T> detail(Status status, Class<T> type) {
        for (Any detail : status.getDetailsList()) {
            try {
                if (detail.is(type)) {
                    return Optional.of(detail.unpack(type));
                }
            } catch (InvalidProtocolBufferException unreadable) {
                // Ignored: the code of the status is still known.
            }
        }
        return Optional.empty();
    }
}
