package dev.coordinator.command.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Endpoint;
import dev.coordinator.command.connection.FailureReason.ReasonKind;
import io.grpc.Status;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateExpiredException;
import javax.net.ssl.SSLHandshakeException;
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

    @Test
    void kindFollowsTheCauseAndNotTheWords() {
        assertThat(kind(new ConnectException("Connection refused"))).isEqualTo(ReasonKind.REFUSED);
        assertThat(kind(new UnknownHostException("certificate.example"))).isEqualTo(ReasonKind.UNKNOWN_HOST);
        assertThat(kind(new SSLHandshakeException("bad"))).isEqualTo(ReasonKind.TLS);
        assertThat(kind(new SSLHandshakeException("bad").initCause(new CertificateExpiredException())))
                .isEqualTo(ReasonKind.CERTIFICATE_EXPIRED);
        assertThat(kind(Status.UNAUTHENTICATED.withDescription("its certificate has expired")))
                .isEqualTo(ReasonKind.DENIED);
        assertThat(kind(Status.INTERNAL.withDescription("connection refused"))).isEqualTo(ReasonKind.OTHER);
    }

    private static ReasonKind kind(Throwable cause) {
        return kind(Status.UNAVAILABLE.withCause(cause));
    }

    private static ReasonKind kind(Status status) {
        return attempt(status).reason().kind();
    }

    private static FailedAttempt attempt(Status status) {
        return new FailedAttempt(Endpoint.parse("127.0.0.1:7400"), status.asRuntimeException(), true);
    }
}
