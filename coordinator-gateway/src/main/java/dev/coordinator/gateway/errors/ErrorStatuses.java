package dev.coordinator.gateway.errors;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Map;
import java.util.Objects;

/** Form of every error that a node, its gateway or an agent sends: a code, a message, and a reason for programs. */
public final class ErrorStatuses {

    private static final String DOMAIN = "coordinator.dev";

    private ErrorStatuses() {}

    public static Status.Builder error(Code code, String message, String reason, Map<String, String> metadata) {
        return Status.newBuilder()
                .setCode(code.getNumber())
                .setMessage(message)
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason(reason)
                        .setDomain(DOMAIN)
                        .putAllMetadata(metadata)
                        .build()));
    }

    /** Adds when to retry. Without it, an unchanged retry is pointless. */
    public static Status withRetryDelay(Status.Builder status, int millis) {
        Duration delay = Duration.newBuilder()
                .setSeconds(millis / 1000)
                .setNanos(millis % 1000 * 1_000_000)
                .build();
        return status.addDetails(
                        Any.pack(RetryInfo.newBuilder().setRetryDelay(delay).build()))
                .build();
    }

    /** Ends a call with an error and its details. */
    public static void close(ServerCall<?, ?> call, Status status) {
        StatusRuntimeException error = StatusProto.toStatusRuntimeException(status);
        call.close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
    }
}
