package dev.coordinator.host.cycle;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import dev.coordinator.client.internal.ErrorDetails;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Error for a program, with one of Cycle's codes. A code begins with its HTTP status: {@code 422.invalid-argument}. */
final class CycleException extends RuntimeException {

    private final String code;
    private final boolean isTransient;

    CycleException(String code, String title) {
        this(code, title, false, null);
    }

    private CycleException(String code, String title, boolean isTransient, @Nullable Throwable cause) {
        super(title, cause, false, false);
        this.code = code;
        this.isTransient = isTransient;
    }

    /** Returns an error after which an attempt in a moment may succeed. */
    static CycleException notReady(String title) {
        return new CycleException("503.not-ready", title, true, null);
    }

    /** Translates the failure of a call to the cluster. */
    static CycleException of(StatusRuntimeException failure) {
        String reason = ErrorDetails.of(failure).reason();
        String title = Objects.requireNonNullElse(failure.getStatus().getDescription(), "the cluster can't be reached");
        return switch (failure.getStatus().getCode()) {
            case UNAVAILABLE, CANCELLED -> new CycleException("503.not-ready", title, true, failure);
            case DEADLINE_EXCEEDED ->
                new CycleException("504.not-available", "the cluster has not responded in time", true, failure);
            case UNAUTHENTICATED ->
                permanent(reason.equals("CREDENTIAL_EXPIRED") ? "401.auth-expired" : "401.auth-invalid", failure);
            case PERMISSION_DENIED -> permanent("403.permissions", failure);
            case FAILED_PRECONDITION -> permanent("403.not-allowed", failure);
            case NOT_FOUND -> permanent("404.container", failure);
            case INVALID_ARGUMENT -> permanent("422.invalid-argument", failure);
            case RESOURCE_EXHAUSTED -> new CycleException("429.rate-limiting", title, true, failure);
            case UNIMPLEMENTED ->
                new CycleException(
                        "503.not-enabled",
                        "the cluster is too old for an agent without --pool and --id. Upgrade it first",
                        false,
                        failure);
            default -> permanent("500.unknown", failure);
        };
    }

    private static CycleException permanent(String code, StatusRuntimeException failure) {
        return new CycleException(code, String.valueOf(failure.getStatus().getDescription()), false, failure);
    }

    int status() {
        return Integer.parseInt(code.substring(0, code.indexOf('.')));
    }

    boolean isTransient() {
        return isTransient;
    }

    /** Whether the cluster has rejected the token, or its permissions. */
    boolean isDenial() {
        return status() == 401 || status() == 403;
    }

    JsonObject envelope() {
        JsonObject error = new JsonObject();
        error.addProperty("status", status());
        error.addProperty("code", code);
        error.addProperty("title", getMessage());
        JsonObject envelope = new JsonObject();
        envelope.add("error", error);
        envelope.add("data", JsonNull.INSTANCE);
        return envelope;
    }
}
