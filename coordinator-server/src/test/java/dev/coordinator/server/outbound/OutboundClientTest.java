package dev.coordinator.server.outbound;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.coordinator.server.outbound.OutboundClient.AddressLookup;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.server.webhook.Receiver;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests to receivers on loopback, under names that the test resolves. */
final class OutboundClientTest {

    private static final InetAddress FIRST = InetAddress.getLoopbackAddress();
    private static final InetAddress SECOND = InetAddresses.forString("127.0.0.2");
    private static final String NO_CONTENT = "HTTP/1.1 204 No Content\r\n\r\n";

    @TempDir
    Path folder;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ManualTime time = new ManualTime();
    private final ScheduledExecutorService timer = time.newScheduler(Thread::new);
    private final TestAuthority authority = new TestAuthority("hooks");
    private final List<String> requestLines = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();
    private AddressLookup lookup = host -> List.of(FIRST);
    private Duration timeout = PATIENCE;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        threads.shutdownNow();
        timer.shutdownNow();
    }

    @Test
    void nextAddressIsTriedWhenOneRefusesTheConnection() throws Exception {
        int port = serve(FIRST, 0, NO_CONTENT);
        lookup = host -> List.of(SECOND, FIRST);

        assertThat(post(client("http://hooks.test:" + port))).isEqualTo("204");
    }

    @Test
    void addressThatFailsIsTriedLast() throws Exception {
        int port = serve(FIRST, 0, NO_CONTENT);
        serve(SECOND, port, "HTTP/1.1 503 Down\r\nContent-Length: 0\r\n\r\n");
        lookup = host -> List.of(SECOND, FIRST);
        OutboundClient client = client("http://hooks.test:" + port);

        assertThat(List.of(post(client), post(client), post(client))).containsExactly("503", "204", "204");
    }

    @Test
    @FullTier("waits for the timeout of a socket")
    void addressThatIsSilentInTheHandshakeLeavesTimeForTheNext() throws Exception {
        int port = serveTls(authority.leaf("h").names(GeneralName.dNSName, "hooks.test"));
        // The first handshake of a JVM loads many classes, which must not count against the short timeout.
        assertThat(post(client("https://hooks.test:" + port))).isEqualTo("200");
        opened.add(new ServerSocket(port, 1, SECOND));
        lookup = host -> List.of(SECOND, FIRST);
        timeout = Duration.ofSeconds(8);

        assertThat(post(client("https://hooks.test:" + port))).isEqualTo("200");
    }

    @Test
    void connectionIsReused() throws Exception {
        List<Integer> ports = new CopyOnWriteArrayList<>();
        try (Receiver receiver = Receiver.answering(exchange -> {
            ports.add(exchange.getRemoteAddress().getPort());
            exchange.sendResponseHeaders(204, -1);
        })) {
            OutboundClient client = client(receiver.url().toString());

            assertThat(List.of(post(client), post(client))).containsOnly("204");
            assertThat(ports.get(1)).isEqualTo(ports.get(0));
        }
    }

    @Test
    void connectionThatTheReceiverHasClosedCostsNoRequest() throws Exception {
        OutboundClient client = client("http://hooks.test:" + serve(FIRST, 0, NO_CONTENT));

        assertThat(List.of(post(client), post(client))).containsOnly("204");
    }

    @Test
    void everyKindOfBodyIsRead() throws Exception {
        for (String response : List.of(
                "HTTP/1.0 200 OK\r\n\r\nkeys",
                "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nkeys",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nk\r\n3\r\neys\r\n0\r\n\r\n")) {
            OutboundClient client = client("http://hooks.test:" + serve(FIRST, 0, response));

            assertThat(client.get(Map.of(), 4)
                            .get(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                            .body())
                    .contains("keys");
        }
    }

    @Test
    void failuresAreExplained() throws Exception {
        assertThat(post(client("http://hooks.test:" + serve(FIRST, 0, "SSH-2.0-x\r\n"))))
                .isEqualTo("the response is not HTTP");
        lookup = host -> {
            throw new UnknownHostException(host);
        };
        assertThat(post(client("http://hooks.test"))).isEqualTo("the host name can't be resolved");
    }

    @Test
    void nameLookupThatHangsEndsWithTheTimeout() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        opened.add(end::countDown);
        lookup = host -> {
            Uninterruptibles.awaitUninterruptibly(end);
            throw new UnknownHostException(host);
        };
        CompletableFuture<String> outcome = begin(client("http://hooks.test"));

        assertThat(time.advanceToNextTimer()).isEqualTo(timeout);

        assertThat(outcome).succeedsWithin(PATIENCE).isEqualTo("no response in time");
    }

    @Test
    void causeOfATlsFailureIsNamed() throws Exception {
        Instant past = TestAuthority.VALID_FROM;
        Instant future = TestAuthority.VALID_TO;

        assertThat(postTo(authority.node("h").valid(past, past.plusSeconds(1))))
                .startsWith("TLS failed: the certificate has expired");
        assertThat(postTo(authority.node("h").valid(future, future.plusSeconds(1))))
                .startsWith("TLS failed: the certificate is not valid yet");
        assertThat(postTo(new TestAuthority("other").node("h"))).startsWith("TLS failed: no trusted authority");
        assertThat(postTo(authority.leaf("h").names(GeneralName.dNSName, "other.test")))
                .startsWith("TLS failed: the certificate is for another host");
    }

    @Test
    void nameWithALastDotIsResolvedWithItAndVerifiedWithoutIt() throws Exception {
        int port = serveTls(authority.leaf("h").names(GeneralName.dNSName, "*.hooks.test"));
        lookup = host -> host.equals("a.hooks.test.") ? List.of(FIRST) : List.of();

        assertThat(post(client("https://a.hooks.test.:" + port))).isEqualTo("200");
    }

    @Test
    void proxyOfTheJavaOptionsIsUsed() throws Exception {
        int port = serve(FIRST, 0, "HTTP/1.1 407 Log in\r\nContent-Length: 0\r\n\r\n");
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress(FIRST, port)));
        opened.add(() -> ProxySelector.setDefault(before));

        assertThat(post(client("http://hooks.test/a?b"))).isEqualTo("407");
        assertThat(post(client("https://hooks.test/a?b"))).isEqualTo("the proxy responded with status 407");
        await().untilAsserted(() -> assertThat(requestLines)
                .containsExactly("POST http://hooks.test/a?b HTTP/1.1", "CONNECT hooks.test:443 HTTP/1.1"));
    }

    private String postTo(TestAuthority.Leaf certificate) throws Exception {
        return post(client("https://localhost:" + serveTls(certificate)));
    }

    private int serveTls(TestAuthority.Leaf certificate) throws Exception {
        certificate.writeTo(folder, "receiver");
        Receiver receiver = Receiver.withTls(folder.resolve("receiver.crt"), folder.resolve("receiver.key"));
        opened.add(receiver);
        return receiver.url().getPort();
    }

    /** Answers each request with these bytes, and then closes its connection. Returns the port. */
    private int serve(InetAddress address, int port, String response) throws IOException {
        ServerSocket server = new ServerSocket(port, 10, address);
        opened.add(server);
        var _ = threads.submit(() -> {
            while (!server.isClosed()) {
                try (Socket socket = server.accept()) {
                    BufferedReader in =
                            new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
                    requestLines.add(in.lines()
                            .takeWhile(line -> !line.isEmpty())
                            .toList()
                            .get(0));
                    socket.getOutputStream().write(response.getBytes(StandardCharsets.UTF_8));
                }
            }
            return null;
        });
        return server.getLocalPort();
    }

    private OutboundClient client(String url) throws IOException {
        SSLContext trust = TrustedAuthorities.parse(Files.readString(authority.writeTo(folder, "ca.crt")));
        OutboundClient client =
                new OutboundClient(URI.create(url), Optional.of(trust), timeout, threads, timer, lookup, time);
        opened.add(client);
        return client;
    }

    /** Returns the status, or the explanation of the failure. */
    private static String post(OutboundClient client) throws Exception {
        return begin(client).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private static CompletableFuture<String> begin(OutboundClient client) {
        return client.post(Map.of(), "", 100)
                .thenApply(response -> String.valueOf(response.status()))
                .exceptionally(OutboundFailures::describe);
    }
}
