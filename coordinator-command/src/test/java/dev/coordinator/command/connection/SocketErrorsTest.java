package dev.coordinator.command.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Endpoint;
import dev.coordinator.command.connection.FailedAttempt.SocketErrors;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.StatusRequest;
import io.grpc.Status;
import java.io.IOException;
import java.net.BindException;
import java.net.NoRouteToHostException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Errors of sockets, as the operating system reports them. */
final class SocketErrorsTest {

    @TempDir
    Path folder;

    @Test
    void aMissingAndAnAbandonedSocketHaveDifferentErrors() throws IOException {
        Path left = folder.resolve("left.sock");
        try (ServerSocketChannel gone = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            gone.bind(UnixDomainSocketAddress.of(left));
        }

        assertThat(List.of(asked(folder.resolve("none.sock")), asked(left)))
                .doesNotHaveDuplicates()
                .noneMatch(String::isBlank)
                .doesNotContain("answered");
    }

    /** The exceptions are built as Java throws them, because the test may run as root. */
    @Test
    void knownErrorsOfTheSystemAreExplained() {
        assertThat(SocketErrors.of(
                        Endpoint.parse("unix:/run/api.sock"),
                        unavailable(new BindException("Permission denied: /run/api.sock"))))
                .isPresent();
        Endpoint port = Endpoint.parse("host:7400");
        assertThat(SocketErrors.of(port, unavailable(new NoRouteToHostException("No route to host: host:7400"))))
                .isPresent();
        assertThat(SocketErrors.of(port, unavailable(new IOException("Connection reset by peer"))))
                .isEmpty();
    }

    private static RuntimeException unavailable(IOException cause) {
        return Status.UNAVAILABLE.withCause(cause).asRuntimeException();
    }

    private static String asked(Path socket) {
        Endpoint endpoint = Endpoint.parse("unix:" + socket);
        Duration timeout = Duration.ofSeconds(20);
        try (ClusterClient clusterClient = new ClusterClient(new ManualTime(), List.of(endpoint), timeout)) {
            CallResult<?> callResult = clusterClient.callNode(
                    endpoint, ClusterServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), timeout);
            return callResult.failure().map(FailedAttempt::description).orElse("answered");
        }
    }
}
