package dev.coordinator.cli.connection;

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
 * @param retryAfter how long to wait before a retry, if the cluster says so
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
        String reason = "";
        Map<String, String> metadata = new HashMap<>();
        List<ViolatedRule> violations = new ArrayList<>();
        Optional<Duration> retryAfter = Optional.empty();
        for (Any detail : status == null ? List.<Any>of() : status.getDetailsList()) {
            try {
                if (detail.is(ErrorInfo.class)) {
                    ErrorInfo info = detail.unpack(ErrorInfo.class);
                    reason = info.getReason();
                    metadata.putAll(info.getMetadataMap());
                } else if (detail.is(BadRequest.class)) {
                    for (BadRequest.FieldViolation violation :
                            detail.unpack(BadRequest.class).getFieldViolationsList()) {
                        violations.add(new ViolatedRule(violation.getField(), violation.getDescription()));
                    }
                } else if (detail.is(RetryInfo.class)) {
                    com.google.protobuf.Duration delay =
                            detail.unpack(RetryInfo.class).getRetryDelay();
                    retryAfter = Optional.of(Duration.ofSeconds(delay.getSeconds(), delay.getNanos()));
                }
            } catch (InvalidProtocolBufferException unreadable) {
                // Ignored: the code and the description are still known.
            }
        }
        return new ErrorDetails(reason, metadata, violations, retryAfter);
    }
}
