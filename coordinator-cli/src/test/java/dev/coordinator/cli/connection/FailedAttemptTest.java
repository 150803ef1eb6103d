package dev.coordinator.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Endpoint;
import io.grpc.Status;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

final class FailedAttemptTest {

    /** That is how gRPC reports a node that is killed while the request is being written. */
    @Test
    void connectionThatClosesDuringAWriteIsLostLikeAnyOther() {
        Status closed = Status.UNKNOWN.withDescription("channel closed");

        FailedAttempt attempt = attempt(closed.withCause(new ClosedChannelException()));

        assertThat(attempt.isWorthAnotherNode()).isTrue();
        assertThat(attempt.mayHaveTakenEffect()).isTrue();
        assertThat(attempt.description()).isEqualTo("connection lost");
        assertThat(attempt(closed).isWorthAnotherNode())
                .as("a node's own error")
                .isFalse();
    }

    private static FailedAttempt attempt(Status status) {
        return new FailedAttempt(Endpoint.parse("127.0.0.1:7400"), status.asRuntimeException(), true);
    }
}
