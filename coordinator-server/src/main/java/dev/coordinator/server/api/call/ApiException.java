package dev.coordinator.server.api.call;

import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.gateway.errors.ErrorStatuses;
import java.util.Map;

/** Error with which a handler ends its call. It is a response like any other, and so has no stack trace. */
public final class ApiException extends RuntimeException {

    private final Status status;

    public ApiException(Status status) {
        super(status.getMessage(), null, false, false);
        this.status = status;
    }

    /** For an error without details. */
    public ApiException(Code code, String message, String reason) {
        this(ErrorStatuses.error(code, message, reason, Map.of()).build());
    }

    public Status status() {
        return status;
    }
}
