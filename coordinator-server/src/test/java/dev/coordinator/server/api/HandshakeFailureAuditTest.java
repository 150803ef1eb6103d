package dev.coordinator.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.server.api.access.ApiSecurity;
import dev.coordinator.server.api.access.Audit;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.server.tls.TlsFiles;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.testing.ManualTime;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Audit of failed TLS handshakes, without the bytes that the client sent. */
final class HandshakeFailureAuditTest {

    @TempDir
    Path folder;

    private final List<Audit.AuditEntry> audited = new CopyOnWriteArrayList<>();
    private final AtomicInteger counted = new AtomicInteger();
    private TestNode node;

    @BeforeEach
    void start() throws Exception {
        TestAuthority authority = new TestAuthority("An authority");
        authority.writeTo(folder, "ca.crt");
        authority.node("n1").writeTo(folder, "n1");
        ListenerTls tls = ListenerTls.open(
                new TlsFiles(
                        "api",
                        new ConfiguredFile("api.tls.certificate", folder.resolve("n1.crt")),
                        new ConfiguredFile("api.tls.key", folder.resolve("n1.key")),
                        Optional.of(new ConfiguredFile("api.tls.client_ca", folder.resolve("ca.crt"))),
                        ClientAuth.REQUIRED,
                        Optional.empty()),
                Optional.empty(),
                new ManualTime());
        node = TestNode.withTls(
                tls,
                new ApiSecurity(
                        Optional.empty(), audited::add, LimitMeter.NONE, counted::incrementAndGet, outcome -> {}));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void handshakesWithoutACertificateOrTlsAreAudited() throws Exception {
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), node.server.port())) {
            plain.getOutputStream().write("GET /?token=secret HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            await().until(() -> audited.size() == 1);
        }
        int http = node.server.httpPort().orElseThrow();
        // Closed without sending anything, which isn't audited.
        new Socket(InetAddress.getLoopbackAddress(), http).close();
        try (SSLSocket withoutCertificate = (SSLSocket) ClientTls.trusting(folder.resolve("ca.crt"))
                .context()
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), http)) {
            withoutCertificate.startHandshake();
            await().until(() -> audited.size() == 2);
        }

        assertThat(counted).hasValue(2);
        assertThat(audited)
                .allMatch(line -> line.kind() == Audit.AuditKind.UNAUTHENTICATED
                        && line.from().equals("127.0.0.1"))
                .allMatch(line -> line.outcome().equals("HANDSHAKE_FAILED"))
                .extracting(Audit.AuditEntry::protocol)
                .containsExactly("grpc", "http");
        assertThat(audited.get(0).why()).isEqualTo("the client doesn't use TLS");
        assertThat(audited.get(1).why()).contains("certificate");
    }
}
