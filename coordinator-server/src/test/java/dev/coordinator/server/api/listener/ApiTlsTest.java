package dev.coordinator.server.api.listener;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.Membership;
import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.tls.TlsErrorMessages;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.config.NodeConfiguration.RaftTls;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.server.tls.TlsFiles;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.ListenerCertificate;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.StatusResponse;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.awaitility.Awaitility;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS between clients and a node: accepted and rejected certificates, error messages and rotation. */
final class ApiTlsTest {

    @TempDir
    Path folder;

    private final TestAuthority authority = new TestAuthority("An authority");
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final ManualTime time = new ManualTime();

    @BeforeEach
    void filesAreThere() {
        authority.writeTo(folder, "ca.crt");
        new TestAuthority("Another authority").writeTo(folder, "other.crt");
        authority.node("n1").writeTo(folder, "n1");
        authority.leaf("alice").names(GeneralName.dNSName, "alice").writeTo(folder, "alice");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void clientThatTrustsTheAuthorityIsServed() throws Exception {
        TestNode node = node(ClientAuth.NONE);

        assertThat(status(node, "localhost", trusting("ca.crt")).getNodeId()).isEqualTo("n1");
        assertThat(status(node, "127.0.0.1", trusting("ca.crt")).getNodeId()).isEqualTo("n1");
    }

    @Test
    void httpPortSpeaksTlsToo() throws Exception {
        int port = node(ClientAuth.NONE).server.httpPort().orElseThrow();
        HttpClient client =
                HttpClient.newBuilder().sslContext(trustingByJdk("ca.crt")).build();
        HttpClient foreign =
                HttpClient.newBuilder().sslContext(trustingByJdk("other.crt")).build();
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://localhost:" + port + "/livez"))
                .timeout(PATIENCE)
                .build();

        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.sslSession().orElseThrow().getProtocol()).isEqualTo("TLSv1.3");
        assertThatExceptionOfType(SSLException.class)
                .isThrownBy(() -> foreign.send(request, HttpResponse.BodyHandlers.ofString()));
        assertThatExceptionOfType(IOException.class)
                .isThrownBy(() -> client.send(
                        HttpRequest.newBuilder(URI.create("http://localhost:" + port + "/livez"))
                                .timeout(PATIENCE)
                                .build(),
                        HttpResponse.BodyHandlers.ofString()));
    }

    private SSLContext trustingByJdk(String ca) throws Exception {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(folder.resolve(ca))) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    @Test
    void clientRejectsANodeOfAnotherAuthority() throws Exception {
        assertThat(connectionError(node(ClientAuth.NONE), "localhost", trusting("other.crt")))
                .contains("its certificate is not issued by a trusted authority; check the CA file");
    }

    @Test
    void clientRejectsANodeWithAnotherName() throws Exception {
        authority.leaf("n1").names(GeneralName.dNSName, "n1.example").writeTo(folder, "n1");
        TestNode node = node(ClientAuth.NONE);

        assertThat(connectionError(node, "localhost", trusting("ca.crt")).orElseThrow())
                .startsWith("its certificate is for another host (No ")
                .contains("localhost");
        assertThat(connectionError(node, "127.0.0.1", trusting("ca.crt")).orElseThrow())
                .startsWith("its certificate is for another host (No ")
                .contains("127.0.0.1");
    }

    @Test
    void clientRejectsAnExpiredNodeCertificate() throws Exception {
        // The node's clock is within the validity, and the client uses the machine's clock.
        Instant now = TestAuthority.VALID_FROM.plusSeconds(60);
        time.setWallClock(now);
        authority.node("n1").valid(now.minusSeconds(60), now.plusSeconds(60)).writeTo(folder, "n1");

        assertThat(connectionError(node(ClientAuth.NONE), "localhost", trusting("ca.crt"))
                        .orElseThrow())
                .startsWith("its certificate has expired (NotAfter: ");
    }

    @Test
    void plaintextToATlsPortIsNamedInTheError() throws Exception {
        TestNode node = node(ClientAuth.NONE);

        assertThat(TlsErrorMessages.suspected(
                        catchThrowable(() -> status(node, "localhost", InsecureChannelCredentials.create()))))
                .contains("closed the connection without a response; does it require TLS, or has it stopped?");
    }

    @Test
    void tlsToAPlaintextPortIsNamedInTheError() throws Exception {
        TestNode node = TestNode.start();
        opened.add(node);

        assertThat(connectionError(node, "localhost", trusting("ca.crt"))).contains("uses plaintext, not TLS");
    }

    @Test
    void clientWithoutACertificateIsRejectedWhereOneIsRequired() throws Exception {
        TestNode node = node(ClientAuth.REQUIRED);

        assertThat(connectionError(node, "localhost", trusting("ca.crt")).orElseThrow())
                .startsWith("requires a client certificate");
        assertThat(status(node, "localhost", credentialsOf("alice")).getNodeId())
                .isEqualTo("n1");
    }

    @Test
    void forgedClientCertificateIsRejectedEvenWhereNoneIsRequired() throws Exception {
        TestNode node = node(ClientAuth.OPTIONAL);
        new TestAuthority("An authority").node("alice").writeTo(folder, "mallory"); // Signed by another key.

        assertThat(connectionError(node, "localhost", credentialsOf("mallory")).orElseThrow())
                .containsPattern("its issuer is not trusted|issued by an authority it trusts");
        assertThat(status(node, "localhost", trusting("ca.crt")).getNodeId()).isEqualTo("n1");
        assertThat(status(node, "localhost", credentialsOf("alice")).getNodeId())
                .isEqualTo("n1");
    }

    @Test
    void clientLogsWhyANodeCannotUseItsCertificate() throws Exception {
        TestNode node = node(ClientAuth.REQUIRED);
        authority.leaf("edwards").ed25519().writeTo(folder, "edwards");
        authority.leaf("large").p521().writeTo(folder, "large");
        authority.leaf("server").onlyFor(KeyPurposeId.id_kp_serverAuth).writeTo(folder, "server");
        new TestAuthority("Middle").leaf("stranger").writeTo(folder, "stranger");
        List<String> warnings = recordWarningsOfClients();

        status(node, "localhost", credentialsOf("alice"));
        for (String name : List.of("edwards", "large", "server", "stranger")) {
            assertThat(catchThrowable(() -> status(node, "localhost", credentialsOf(name))))
                    .isNotNull();
        }

        assertThat(warnings)
                .map(warning -> warning.replaceFirst("\\. .*", ""))
                .containsExactly(
                        "The node can't use the client certificate of CN=edwards: the node doesn't accept its type of key, Ed25519",
                        "The node can't use the client certificate of CN=large: the node doesn't accept its type of key, P-521",
                        "The node can't use the client certificate of CN=server: its extended key usage excludes TLS clients",
                        "The node can't use the client certificate of CN=stranger: the node doesn't trust its issuer CN=Middle");
    }

    @Test
    void nodeWithTheTlsOfTheJdkAcceptsOtherKeysWithoutAWarning() throws Exception {
        authority.node("n1").ed25519().writeTo(folder, "n1");
        TestNode node = node(ClientAuth.REQUIRED);
        authority.leaf("edwards").ed25519().writeTo(folder, "edwards");
        authority.leaf("large").p521().writeTo(folder, "large");
        List<String> warnings = recordWarningsOfClients();

        status(node, "localhost", credentialsOf("edwards"));
        status(node, "localhost", credentialsOf("large"));

        assertThat(warnings).isEmpty();
    }

    private List<String> recordWarningsOfClients() {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger(ClientTls.class.getPackageName());
        Handler handler = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord logged) {
                warnings.add(getFormatter().formatMessage(logged));
            }
        };
        logger.addHandler(handler);
        opened.add(() -> logger.removeHandler(handler));
        return warnings;
    }

    @Test
    void expiryOfAClientCertificateIsNamedInTheError() throws Exception {
        authority
                .leaf("old")
                .valid(TestAuthority.VALID_FROM, TestAuthority.VALID_FROM.plusSeconds(60))
                .writeTo(folder, "old");

        assertThat(connectionError(node(ClientAuth.REQUIRED), "localhost", credentialsOf("old"))
                        .orElseThrow())
                .startsWith("rejects the client certificate: it has expired");
    }

    @Test
    void chainOfAClientMayBeInAnyOrder() throws Exception {
        TestAuthority middle = new TestAuthority("Middle");
        middle.leaf("bob").writeTo(folder, "bob");
        Path file = folder.resolve("bob.crt");
        Files.writeString(
                file,
                Files.readString(folder.resolve("ca.crt"))
                        + middle.certifiedBy(authority, TestAuthority.VALID_FROM, TestAuthority.VALID_TO)
                        + Files.readString(file));

        assertThat(status(node(ClientAuth.REQUIRED), "localhost", credentialsOf("bob"))
                        .getNodeId())
                .isEqualTo("n1");
    }

    @Test
    void sessionSurvivesARotationAndNewConnectionsUseTheNewCertificate() throws Exception {
        ListenerTls tls = tls(ClientAuth.NONE);
        TestNode node = node(tls);
        ManagedChannel old = channel(node, "localhost", trusting("ca.crt"));
        Session session = new Session(old);
        session.checkIn(1);

        TestAuthority next = new TestAuthority("The next authority");
        next.node("n1-next").writeTo(folder, "n1");
        tls.tick();
        tls.tick();

        session.checkIn(2);
        assertThat(connectionError(node, "localhost", trusting("ca.crt"))).isPresent();
        next.writeTo(folder, "ca.crt");
        assertThat(status(node, "localhost", trusting("ca.crt")).getNodeId()).isEqualTo("n1");
    }

    @Test
    void clientReloadsItsFilesForNewConnections() throws Exception {
        ListenerTls tls = tls(ClientAuth.NONE);
        TestNode node = node(tls);
        ChannelCredentials credentials = trusting("ca.crt");
        assertThat(status(node, "localhost", credentials).getNodeId()).isEqualTo("n1");

        TestAuthority next = new TestAuthority("The next authority");
        next.node("n1-next").writeTo(folder, "n1");
        next.writeTo(folder, "ca.crt");
        tls.tick();
        tls.tick();

        assertThat(status(node, "localhost", credentials).getNodeId()).isEqualTo("n1");
    }

    @Test
    @FullTier("the client library runs on the machine's clock")
    void clientLibraryHoldsALeaseOverTls() throws Exception {
        TestNode node = node(ClientAuth.REQUIRED);
        ClientTls tls = ClientTls.trusting(folder.resolve("ca.crt"))
                .showing(folder.resolve("alice.crt"), folder.resolve("alice.key"));

        try (Coordinator coordinator = Coordinator.to(endpoint(node)).tls(tls).connect();
                Membership membership = coordinator.join(Member.of("p", "i"))) {
            Awaitility.await().until(() -> membership.status().role() == MemberRole.PRIMARY);
        }
    }

    @Test
    @FullTier("the client library runs on the machine's clock")
    void clientLibraryReportsWhyTlsFailed() throws Exception {
        TestNode node = node(ClientAuth.NONE);
        ClientTls tls = ClientTls.trusting(folder.resolve("other.crt"));

        try (Coordinator coordinator = Coordinator.to(endpoint(node))
                        .tls(tls)
                        .closeTimeout(Duration.ofMillis(100))
                        .connect();
                Membership membership = coordinator.join(Member.of("p", "i"))) {
            Awaitility.await()
                    .until(() -> membership.status().failure().orElse("").contains("by a trusted authority"));
        }
    }

    @Test
    void statusHasCertificatesAndFailedReloads() throws Exception {
        ListenerTls tls = tls(ClientAuth.REQUIRED);
        TestNode node = node(tls);
        authority.leaf("n1").writeTo(folder, "n1");
        tls.tick();
        tls.tick();
        node.nodes.certificates = List.of(tls.status());

        StatusResponse status = status(node, "localhost", credentialsOf("alice"));

        assertThat(status.getCertificatesList()).hasSize(1);
        ListenerCertificate shown = status.getCertificates(0);
        assertThat(shown.getListener()).isEqualTo("api");
        assertThat(shown.getSubject()).isEqualTo("CN=n1");
        assertThat(shown.getSubjectAltNamesList()).contains("DNS:localhost", "IP:127.0.0.1");
        assertThat(shown.getNotBeforeMs()).isLessThan(time.millis());
        assertThat(shown.getNotAfterMs()).isGreaterThan(time.millis());
        assertThat(shown.getAuthoritiesNotAfterMs()).isGreaterThan(time.millis());
        assertThat(shown.getLoadedMs()).isEqualTo(time.millis());
        assertThat(shown.getReloadFailedMs()).isEqualTo(time.millis());
        assertThat(shown.getReloadFailure()).contains("n1.crt: has no host or address");
    }

    @Test
    void statusReportsARaftCertificateThatTheOtherNodesReject() throws Exception {
        TestNode node = node(ClientAuth.NONE);
        RaftTls files = new RaftTls(
                Optional.of(folder.resolve("n1.crt")),
                Optional.of(folder.resolve("n1.key")),
                Optional.of(folder.resolve("other.crt")));
        node.nodes.certificates = List.of(ListenerTls.open(TlsFiles.of(files).orElseThrow(), Optional.empty(), time)
                .status());

        assertThat(status(node, "localhost", trusting("ca.crt")).getFindingsList())
                .filteredOn(finding -> finding.getCheck().equals("certificates"))
                .singleElement()
                .satisfies(finding -> assertThat(finding.getText()).contains("so the other nodes reject it"));
    }

    /** Stream of check-ins of one instance. */
    private static final class Session implements StreamObserver<SessionResponse> {

        private final BlockingQueue<SessionResponse> responses = new LinkedBlockingQueue<>();
        private final StreamObserver<SessionRequest> requests;

        Session(ManagedChannel channel) {
            requests = LeaseServiceGrpc.newStub(channel).session(this);
        }

        void checkIn(long seq) throws InterruptedException {
            requests.onNext(SessionRequest.newBuilder()
                    .setId(seq)
                    .setCheckIn(TestNode.checkIn("p", "i", 1, seq))
                    .build());
            SessionResponse response = responses.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertThat(response).isNotNull();
            assertThat(response.hasCheckIn()).as(response.toString()).isTrue();
        }

        @Override
        public void onNext(SessionResponse response) {
            responses.add(response);
        }

        @Override
        public void onError(Throwable cut) {}

        @Override
        public void onCompleted() {}
    }

    private TestNode node(ClientAuth clients) throws IOException {
        return node(tls(clients));
    }

    private TestNode node(ListenerTls tls) throws IOException {
        TestNode node = TestNode.withTls(tls);
        opened.add(node);
        return node;
    }

    private ListenerTls tls(ClientAuth clients) throws ConfigurationException {
        return ListenerTls.open(
                new TlsFiles(
                        "api",
                        new ConfiguredFile("api.tls.certificate", folder.resolve("n1.crt")),
                        new ConfiguredFile("api.tls.key", folder.resolve("n1.key")),
                        clients == ClientAuth.NONE
                                ? Optional.empty()
                                : Optional.of(new ConfiguredFile("api.tls.client_ca", folder.resolve("ca.crt"))),
                        clients,
                        Optional.empty()),
                Optional.empty(),
                time);
    }

    private ChannelCredentials trusting(String file) {
        return ClientTls.trusting(folder.resolve(file)).credentials();
    }

    private ChannelCredentials credentialsOf(String name) {
        return ClientTls.trusting(folder.resolve("ca.crt"))
                .showing(folder.resolve(name + ".crt"), folder.resolve(name + ".key"))
                .credentials();
    }

    private static List<Endpoint> endpoint(TestNode node) {
        return List.of(new TcpEndpoint("localhost", node.server.port()));
    }

    private Optional<String> connectionError(TestNode node, String host, ChannelCredentials credentials) {
        return TlsErrorMessages.of(catchThrowable(() -> status(node, host, credentials)));
    }

    private StatusResponse status(TestNode node, String host, ChannelCredentials credentials) {
        return ClusterServiceGrpc.newBlockingStub(channel(node, host, credentials))
                .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance());
    }

    private ManagedChannel channel(TestNode node, String host, ChannelCredentials credentials) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(host, node.server.port(), credentials)
                .build();
        opened.add(channel::shutdownNow);
        return channel;
    }
}
