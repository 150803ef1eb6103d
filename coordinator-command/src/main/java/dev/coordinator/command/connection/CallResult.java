package dev.coordinator.command.connection;

import io.grpc.StatusRuntimeException;
import java.util.Optional;

/** Result of a request to one node: either a response or a failure. */
public record CallResult<A>(Optional<A> response, Optional<FailedAttempt> failure) {

    static <A> CallResult<A> succeeded(A response) {
        return new CallResult<>(Optional.of(response), Optional.empty());
    }

    static <A> CallResult<A> failed(FailedAttempt failure) {
        return new CallResult<>(Optional.empty(), Optional.of(failure));
    }

    /** Description of the failure; empty if there is a response. */
    public String error() {
        return failure.map(FailedAttempt::description).orElse("");
    }

    /** Returns the response, or throws the failure as a {@link StatusRuntimeException}. */
    public A orThrow() {
        return response.orElseThrow(() -> failure.orElseThrow().failure());
    }
}
