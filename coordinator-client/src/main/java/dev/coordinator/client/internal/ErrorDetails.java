package dev.coordinator.client.internal;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.grpc.protobuf.StatusProto;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Details that the cluster sends with an error code.
 *
 * @param reason stable, such as {@code NO_LEADER}; empty if there is none
 * @param metadata the objects involved
 * @param violations each violated rule with its field
 * @param retryAfter how long to wait before a retry, if the cluster says so; at most an hour
 */
public record ErrorDetails(
        String reason, Map<String, String> metadata, List<ViolatedRule> violations, Optional<Duration> retryAfter) {

    public record ViolatedRule(String field, String rule) {}

    public ErrorDetails {
        metadata = Map.copyOf(metadata);
        violations = List.copyOf(violations);
    }

    /** Reads the details of a failed call. Unknown or unreadable details are ignored. */
    public static ErrorDetails of(Throwable failure) {
        Status status = StatusProto.fromThrowable(failure);
        return of(status == null ? Status.getDefaultInstance() : status);
    }

    public static ErrorDetails of(Status status) {
        String reason = "";
        Map<String, String> metadata = new HashMap<>();
        List<ViolatedRule> violations = new ArrayList<>();
        Optional<Duration> retryAfter = Optional.empty();
        for (Any detail : status.getDetailsList()) {
            try {
                if (detail.is(ErrorInfo.class) && reason.isEmpty()) {
                    ErrorInfo info = detail.unpack(ErrorInfo.class);
                    reason = info.getReason();
                    metadata.putAll(info.getMetadataMap());
                } else if (detail.is(BadRequest.class)) {
                    for (BadRequest.FieldViolation violation :
                            detail.unpack(BadRequest.class).getFieldViolationsList()) {
                        violations.add(new ViolatedRule(violation.getField(), violation.getDescription()));
                    }
                } else if (detail.is(RetryInfo.class) && retryAfter.isEmpty()) {
                    retryAfter =
                            Optional.of(bounded(detail.unpack(RetryInfo.class).getRetryDelay()));
                }
            } catch (InvalidProtocolBufferException unreadable) {
                // Ignored: the code and the description are still known.
            }
        }
        return new ErrorDetails(reason, metadata, violations, retryAfter);
    }

    private static Duration bounded(com.google.protobuf.Duration delay) {
        boolean valid = delay.getSeconds() >= 0 && delay.getNanos() >= 0;
        return valid ? Duration.ofSeconds(Math.min(delay.getSeconds(), 3600), delay.getNanos()) : Duration.ZERO;
    }
}
