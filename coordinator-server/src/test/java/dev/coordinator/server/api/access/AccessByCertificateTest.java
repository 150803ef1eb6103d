package dev.coordinator.server.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.server.api.AccessControlledNode;
import dev.coordinator.server.api.HttpNode;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.server.tls.TlsFiles;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.Role;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Authentication of callers by their TLS client certificates, over gRPC and HTTPS. */
final class AccessByCertificateTest {

    @TempDir
    Path folder;

    private final TestAuthority authority = new TestAuthority("An authority");
    private ListenerTls tls;
    private AccessControlledNode guarded;

    @BeforeEach
    void start() throws IOException {
        authority.writeTo(folder, "ca.crt");
        authority.node("n1").writeTo(folder, "n1");
        authority.leaf("a").names(GeneralName.dNSName, "a.orders.example").writeTo(folder, "a");
        tls = ListenerTls.open(
                new TlsFiles(
                        "api",
                        new ConfiguredFile("api.tls.certificate", folder.resolve("n1.crt")),
                        new ConfiguredFile("api.tls.key", folder.resolve("n1.key")),
                        Optional.of(new ConfiguredFile("api.tls.client_ca", folder.resolve("ca.crt"))),
                        ClientAuth.OPTIONAL,
                        Optional.empty()),
                Optional.empty(),
                new ManualTime());
        guarded = new AccessControlledNode(
                folder,
                Optional.of(tls),
                "certificates: [{match: \"DNS:*.orders.example\", name: \"${1}\"}]",
                "grants: [{to: [a], may: [check_in], pools: [orders], instances: [\"${name}\"]}]");
    }

    @AfterEach
    void stop() {
        guarded.close();
    }

    @Test
    void callerIsIdentifiedByItsCertificate() {
        ClientTls tls = ClientTls.trusting(folder.resolve("ca.crt"));
        ManagedChannel certified = channel(tls.showing(folder.resolve("a.crt"), folder.resolve("a.key")));
        ManagedChannel withoutCertificate = channel(tls);
        try {
            var leases = LeaseServiceGrpc.newBlockingStub(certified);
            Status other = TestNode.statusOf(
                    () -> leases.checkIn(TestNode.checkIn("orders", "b", 1, 1).build()));
            Status anonymous = TestNode.statusOf(() -> LeaseServiceGrpc.newBlockingStub(withoutCertificate)
                    .checkIn(TestNode.checkIn("orders", "a", 1, 1).build()));

            assertThat(leases.checkIn(TestNode.checkIn("orders", "a", 1, 1).build())
                            .getRole())
                    .isEqualTo(Role.ROLE_PRIMARY);
            assertThat(other.getMessage()).isEqualTo("a may not check_in as \"b\" in pool \"orders\"");
            assertThat(anonymous.getCode()).isEqualTo(Code.UNAUTHENTICATED_VALUE);
        } finally {
            certified.shutdownNow();
            withoutCertificate.shutdownNow();
        }
    }

    @Test
    void callerIsIdentifiedByItsCertificateOverHttpsToo() throws Exception {
        HttpResponse<String> own = post(httpClient(Optional.of("a")), "a");
        HttpResponse<String> other = post(httpClient(Optional.of("a")), "b");
        HttpResponse<String> anonymous = post(httpClient(Optional.empty()), "a");

        assertThat(own.statusCode()).isEqualTo(200);
        assertThat(other.statusCode()).isEqualTo(403);
        assertThat(HttpNode.message(other)).isEqualTo("a may not check_in as \"b\" in pool \"orders\"");
        assertThat(anonymous.statusCode()).isEqualTo(401);
    }

    @Test
    void afterARotationNewHttpsConnectionsUseTheNewCertificateAndAuthority() throws Exception {
        HttpClient before = httpClient(Optional.of("a"));
        assertThat(post(before, "a").statusCode()).isEqualTo(200);

        TestAuthority next = new TestAuthority("The next authority");
        next.writeTo(folder, "ca.crt");
        next.node("n1").writeTo(folder, "n1");
        next.leaf("a").names(GeneralName.dNSName, "a.orders.example").writeTo(folder, "a-next");
        tls.tick();
        tls.tick();

        assertThat(post(before, "a").statusCode()).isEqualTo(200);
        assertThat(post(httpClient(Optional.of("a-next")), "a").statusCode()).isEqualTo(200);
        assertThat(post(httpClient(Optional.of("a")), "a").statusCode())
                .as("by the old authority, which isn't requested")
                .isEqualTo(401);
    }

    @Test
    void openConnectionsLoseTheirAccessWhenTheIntermediateExpires() throws Exception {
        Instant end = TestAuthority.VALID_TO.minus(Duration.ofDays(1));
        TestAuthority middle = new TestAuthority("Middle");
        middle.leaf("a").names(GeneralName.dNSName, "a.orders.example").writeTo(folder, "a");
        Files.writeString(
                folder.resolve("a.crt"),
                middle.certifiedBy(authority, TestAuthority.VALID_FROM, end),
                StandardOpenOption.APPEND);
        HttpClient http = httpClient(Optional.of("a"));
        ManagedChannel channel = channel(
                ClientTls.trusting(folder.resolve("ca.crt")).showing(folder.resolve("a.crt"), folder.resolve("a.key")));
        try {
            var leases = LeaseServiceGrpc.newBlockingStub(channel);
            assertThat(post(http, "a").statusCode()).isEqualTo(200);
            leases.checkIn(TestNode.checkIn("orders", "a", 1, 1).build());

            guarded.accessTime.setWallClock(end.plusSeconds(1));

            assertThat(post(http, "a").body()).contains("CREDENTIAL_EXPIRED");
            Status expired = TestNode.statusOf(
                    () -> leases.checkIn(TestNode.checkIn("orders", "a", 1, 2).build()));
            assertThat(TestNode.info(expired).getReason()).isEqualTo("CREDENTIAL_EXPIRED");
        } finally {
            channel.shutdownNow();
        }
    }

    private HttpResponse<String> post(HttpClient client, String instance) throws IOException, InterruptedException {
        URI place = URI.create("https://localhost:"
                + guarded.node.server.httpPort().orElseThrow() + "/v1/pools/orders/instances/" + instance + ":checkIn");
        return client.send(
                HttpRequest.newBuilder(place)
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** @param certificate name of the client certificate; empty: none */
    private HttpClient httpClient(Optional<String> certificate) throws IOException {
        SslContextBuilder tls = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(folder.resolve("ca.crt").toFile());
        certificate.ifPresent(name -> tls.keyManager(
                folder.resolve(name + ".crt").toFile(),
                folder.resolve(name + ".key").toFile()));
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(((JdkSslContext) tls.build()).context())
                .build();
    }

    private ManagedChannel channel(ClientTls tls) {
        return Grpc.newChannelBuilder("localhost:" + guarded.node.server.port(), tls.credentials())
                .build();
    }
}
