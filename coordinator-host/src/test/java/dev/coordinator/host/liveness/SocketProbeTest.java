package dev.coordinator.host.liveness;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import dev.coordinator.testing.ManualTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Probes by HTTP and TCP, against a server that the test plays. */
class SocketProbeTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ManualTime time = new ManualTime();

    @AutoClose
    private final ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());

    private final HostAndPort address =
            HostAndPort.fromParts(server.getInetAddress().getHostAddress(), server.getLocalPort());
    private final Probe http = SocketProbe.http(URI.create("http://" + address + "/health?deep=1"), time);
    private final Probe tcp = SocketProbe.tcp(address, time);

    SocketProbeTest() throws IOException {}

    @Test
    void aStatusFrom200To399IsASuccess() throws Exception {
        assertThat(resultOf("HTTP/1.1 200 OK\r\n\r\n")).isEmpty();
        assertThat(resultOf("HTTP/1.0 302\r\nLocation: /elsewhere\r\n\r\n")).isEmpty();
        assertThat(resultOf("HTTP/1.1 400 Bad Request\r\n\r\n")).contains("got the status 400");
        assertThat(resultOf("HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 503 Busy\r\n\r\n"))
                .contains("got the status 503");
    }

    @Test
    void anythingButHttpIsAFailure() throws Exception {
        assertThat(resultOf("SSH-2.0\r\n")).contains("failed: the response is not HTTP/1");
        assertThat(resultOf("")).contains("failed: the connection was closed without a response");
    }

    /** The kernel accepts connections although the server never does. */
    @Test
    void aFrozenServerFailsByHttpButNotByTcp() throws Exception {
        Future<Optional<String>> request = start(http);
        time.awaitTimer(TIMEOUT);
        time.advance(TIMEOUT);

        assertThat(request).succeedsWithin(PATIENCE).isEqualTo(Optional.of("took longer than 5s"));
        assertThat(tcp.failure(TIMEOUT)).isEmpty();
    }

    @Test
    void eachAddressOfANameIsTried() throws Exception {
        List<InetAddress> hosts = List.of(InetAddresses.forString("127.0.0.2"), server.getInetAddress());

        try (Socket socket = SocketProbe.connect(hosts, server.getLocalPort(), TIMEOUT, new CompletableFuture<>())) {
            assertThat(socket.getInetAddress()).isEqualTo(server.getInetAddress());
        }
    }

    @Test
    void aLargePageIsReadToItsEnd() throws Exception {
        assertThat(resultOf("HTTP/1.1 200 OK\r\n\r\n" + "x".repeat(16 << 20))).isEmpty();
    }

    @Test
    void aClosedPortIsAFailure() throws Exception {
        server.close();

        assertThat(tcp.failure(TIMEOUT).orElseThrow()).startsWith("failed: ");
        assertThat(http.failure(TIMEOUT).orElseThrow()).startsWith("failed: ");
    }

    private Optional<String> resultOf(String response) throws Exception {
        Future<Optional<String>> result = start(http);
        try (Socket connection = server.accept()) {
            List<String> request = new BufferedReader(new InputStreamReader(connection.getInputStream(), US_ASCII))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            assertThat(request).startsWith("GET /health?deep=1 HTTP/1.1", "Host: " + address);
            connection.getOutputStream().write(response.getBytes(US_ASCII));
        }
        return result.get();
    }

    private static Future<Optional<String>> start(Probe probe) {
        FutureTask<Optional<String>> attempt = new FutureTask<>(() -> probe.failure(TIMEOUT));
        new Thread(attempt).start();
        return attempt;
    }
}
