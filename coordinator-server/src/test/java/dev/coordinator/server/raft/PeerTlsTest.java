package dev.coordinator.server.raft;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.raft.RaftPeerTransport.PeerRequestProcessor;
import dev.coordinator.server.raft.transport.PeerClient;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcRequest;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcResponse;
import dev.coordinator.server.raft.transport.PeerServer;
import dev.coordinator.server.raft.transport.PeerServer.PeerHostVerifier;
import dev.coordinator.server.raft.transport.RecordingReplyCallback;
import dev.coordinator.server.raft.transport.ReplacementNotice;
import dev.coordinator.server.tls.CertificateRoles;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.server.tls.TlsFiles;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mutual TLS between nodes: both sides reject any other peer before they read its first message. */
final class PeerTlsTest {

    private static final String CLUSTER = "peer-tls-test";

    @TempDir
    Path folder;

    private final ManualTime time = new ManualTime();
    private final TestAuthority authority = new TestAuthority("An authority");
    private final List<Runnable> opened = new ArrayList<>();
    private final List<PeerServer> servers = new ArrayList<>();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicBoolean lost = new AtomicBoolean();
    private volatile List<String> hosts = List.of("127.0.0.1");

    @BeforeAll
    static void prepare() {
        JRaftProcessSetup.prepare(CLUSTER);
    }

    @BeforeEach
    void authorityIsThere() {
        authority.writeTo(folder, "ca.crt");
    }

    @AfterEach
    void close() {
        opened.forEach(Runnable::run);
    }

    @Test
    void nodesOfOneAuthorityReachEachOther() throws Exception {
        HostPort there = serve(Optional.of(tls(authority.node("n1"), "n1")));

        assertReached(client(Optional.of(tls(authority.node("n2"), "n2"))), there);
    }

    /** The other node and the authority have keys that BoringSSL accepts, so that node tries it first. */
    @ParameterizedTest
    @ValueSource(strings = {"Ed25519", "P-521", "RSA with a large exponent"})
    void aNodeWithAKeyThatBoringSslRejectsReachesTheOthersAndIsReached(String key) throws Exception {
        TestAuthority.Leaf leaf = authority.node("n1");
        ListenerTls unusual = tls(
                switch (key) {
                    case "Ed25519" -> leaf.ed25519();
                    case "P-521" -> leaf.p521();
                    default -> leaf.rsaWithLargeExponent();
                },
                "n1");
        ListenerTls usual = tls(authority.node("n2"), "n2");

        assertReached(client(Optional.of(usual)), serve(Optional.of(unusual)));
        assertReached(client(Optional.of(unusual)), serve(Optional.of(usual)));
        assertThat(refused).hasValue(0);
    }

    @Test
    void aNodeIsReachedAfterItsKeyWasReplacedByOneThatBoringSslRejects() throws Exception {
        ListenerTls changing = tls(authority.node("n1"), "n1");
        ListenerTls usual = tls(authority.node("n2"), "n2");
        HostPort there = serve(Optional.of(changing));
        PeerClient ofChanging = client(Optional.of(changing));

        authority.node("n1").ed25519().writeTo(folder, "n1");
        changing.tick();
        changing.tick();

        assertThat(ListenerTls.usesBoringSsl(changing.boringSslServerContext())).isFalse();
        assertReached(client(Optional.of(usual)), there);
        assertReached(ofChanging, serve(Optional.of(usual)));
        assertThat(refused).hasValue(0);
    }

    @Test
    void aNodeOfAReplacedClusterGetsTheNoticeAndNothingElse() throws Exception {
        HostPort there = serve(Optional.of(tls(authority.node("n1"), "n1")));
        ReplacementNotice notice = new ReplacementNotice("old", CLUSTER);
        servers.get(0).announce(notice);
        PeerClient stranger = client(Optional.of(ofAnotherHost()));
        stranger.connect(PeerAddressResolver.endpoint(there)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

        PeerRpcResponse response = (PeerRpcResponse) ask(stranger, there, new PeerRpcRequest("old", new byte[0]));

        assertThat(ReplacementNotice.in(response, "old")).hasValue(notice);
        assertThat(ReplacementNotice.in(response, "another")).isEmpty();
        assertRejected(stranger, there);
        PeerClient second = client(Optional.of(ofAnotherHost()));
        second.connect(PeerAddressResolver.endpoint(there)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertRejected(second, there);
        assertThat(refused).hasValue(1);
        assertReached(client(Optional.of(tls(authority.node("n2"), "n2"))), there);
    }

    @Test
    void aStrangerGetsNoVoteFromANodeThatAnnouncesAReplacement() throws Exception {
        HostPort there = serve(Optional.of(tls(authority.node("n1"), "n1")));
        AtomicInteger votes = new AtomicInteger();
        servers.get(0).announce(new ReplacementNotice("old", CLUSTER));
        servers.get(0).registerProcessor(new RpcProcessor<RequestVoteRequest>() {
            @Override
            public void handleRequest(RpcContext context, RequestVoteRequest request) {
                votes.incrementAndGet();
                context.getConnection().close();
            }

            @Override
            public String interest() {
                return RequestVoteRequest.class.getName();
            }
        });
        PeerClient stranger = client(Optional.of(ofAnotherHost()));
        stranger.connect(PeerAddressResolver.endpoint(there)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setGroupId(CLUSTER)
                .setServerId("n9:1")
                .setPeerId("n1:1")
                .setTerm(9)
                .setLastLogTerm(9)
                .setLastLogIndex(9)
                .setPreVote(false)
                .build();

        assertThatExceptionOfType(RemotingException.class).isThrownBy(() -> ask(stranger, there, request));

        assertThat(votes).hasValue(0);
        assertThat(refused).hasValue(1);
    }

    @Test
    void plaintextConnectionIsRejected() throws Exception {
        HostPort there = serve(Optional.of(tls(authority.node("n1"), "n1")));
        PeerClient client = client(Optional.empty());

        assertRejected(client, there);
    }

    @Test
    void plaintextServerIsRejected() throws Exception {
        assertNotReached(client(Optional.of(tls(authority.node("n2"), "n2"))), serve(Optional.empty()));
    }

    @Test
    void nodesOfAnotherAuthorityAreRejectedInBothDirections() throws Exception {
        ListenerTls ours = tls(authority.node("n1"), "n1");
        TestAuthority other = new TestAuthority("An authority"); // With the same name.
        other.writeTo(folder, "ca.crt");
        ListenerTls theirs = tls(other.node("n2"), "n2");

        assertNotReached(client(Optional.of(theirs)), serve(Optional.of(ours)));
        assertNotReached(client(Optional.of(ours)), serve(Optional.of(theirs)));
    }

    @Test
    void nodeOfAnotherAuthorityIsRejectedEvenIfItTrustsThisOne() throws Exception {
        HostPort there = serve(Optional.of(tls(authority.node("n1"), "n1")));
        ListenerTls foreign = tls(new TestAuthority("An authority").node("n2"), "n2"); // It trusts our authority.

        assertRejected(client(Optional.of(foreign)), there);
        await().untilAsserted(() -> assertThat(refused).hasPositiveValue());
    }

    /** A node may connect from any address, but the host in its certificate must be that of a node. */
    @Test
    void certificateOfAHostWithoutANodeIsRejected() throws Exception {
        HostPort there = serve(Optional.of(tls(authority.node("n1"), "n1")));

        assertRejected(client(Optional.of(ofAnotherHost())), there);
        await().untilAsserted(() -> assertThat(refused).hasPositiveValue());

        hosts = List.of("127.0.0.1", "n9.example");
        assertReached(client(Optional.of(ofAnotherHost())), there);
    }

    /** They may have joined while this node was away, and it would never learn of them otherwise. */
    @Test
    void unknownNodesAreAcceptedWhileThereIsNoLeader() throws Exception {
        HostPort there = serve(Optional.of(tls(authority.node("n1"), "n1")));
        lost.set(true);
        PeerClient joinedUnseen = client(Optional.of(ofAnotherHost()));
        assertReached(joinedUnseen, there);

        lost.set(false);
        servers.forEach(server -> server.disconnectFormerNodes(false));

        assertThat(ask(joinedUnseen, there)).isInstanceOf(PeerRpcResponse.class);

        servers.forEach(server -> server.disconnectFormerNodes(true));

        await().until(() -> !joinedUnseen.checkConnection(PeerAddressResolver.endpoint(there)));
        assertRejected(joinedUnseen, there);
    }

    @Test
    void removedNodeIsDisconnected() throws Exception {
        hosts = List.of("127.0.0.1", "n9.example");
        HostPort there = serve(Optional.of(tls(authority.node("n1"), "n1")));
        PeerClient leaving = client(Optional.of(ofAnotherHost()));
        PeerClient staying = client(Optional.of(tls(authority.node("n2"), "n2")));
        assertReached(leaving, there);
        assertReached(staying, there);

        hosts = List.of("127.0.0.1");
        servers.forEach(server -> server.disconnectFormerNodes(false));

        await().until(() -> !leaving.checkConnection(PeerAddressResolver.endpoint(there)));
        assertRejected(leaving, there);
        assertThat(ask(staying, there)).isInstanceOf(PeerRpcResponse.class);
    }

    @Test
    void nodesCanConnectAfterAnotherOneWasRemoved() throws Exception {
        hosts = List.of("127.0.0.1", "n9.example");
        HostPort there = serve(Optional.of(tls(authority.node("n1"), "n1")));
        assertReached(client(Optional.of(ofAnotherHost())), there);

        hosts = List.of("127.0.0.1");
        servers.forEach(server -> server.disconnectFormerNodes(true));

        assertReached(client(Optional.of(tls(authority.node("n2"), "n2"))), there);
        hosts = List.of("127.0.0.1", "n9.example");
        assertReached(client(Optional.of(ofAnotherHost())), there);
    }

    @Test
    void clientCertificateOfTheSameAuthorityIsRejected() throws Exception {
        ListenerTls node = tls(authority.node("n1"), "n1");
        ListenerTls client = tlsWithoutRole(
                authority
                        .leaf("alice")
                        .names(GeneralName.dNSName, "localhost")
                        .names(GeneralName.iPAddress, "127.0.0.1"),
                "alice");

        PeerClient alice = client(Optional.of(client));
        HostPort there = serve(Optional.of(node));
        assertRejected(alice, there);
        assertNotReached(client(Optional.of(node)), serve(Optional.of(client)));
    }

    @Test
    void nodeWithTheCertificateOfAnotherHostIsRejected() throws Exception {
        assertNotReached(client(Optional.of(tls(authority.node("n2"), "n2"))), serve(Optional.of(ofAnotherHost())));
    }

    @Test
    void openConnectionsSurviveANewCertificateAndNewOnesUseIt() throws Exception {
        ListenerTls n1 = tls(authority.node("n1"), "n1");
        ListenerTls n2 = tls(authority.node("n2"), "n2");
        HostPort there = serve(Optional.of(n1));
        PeerClient client = client(Optional.of(n2));
        assertReached(client, there);

        TestAuthority next = new TestAuthority("The next authority");
        next.writeTo(folder, "ca.crt");
        next.node("n1").writeTo(folder, "n1");
        next.node("n2").writeTo(folder, "n2");
        for (int look = 0; look < 2; look++) {
            n1.tick();
            n2.tick();
        }

        assertThat(client.checkConnection(PeerAddressResolver.endpoint(there))).isTrue();
        assertThat(ask(client, there)).isInstanceOf(PeerRpcResponse.class);
        assertReached(client(Optional.of(n2)), there);
        assertThat(n1.status().failure()).isEmpty();
    }

    private void assertReached(PeerClient client, HostPort there) throws Exception {
        client.connect(PeerAddressResolver.endpoint(there)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(client.checkConnection(PeerAddressResolver.endpoint(there))).isTrue();
        assertThat(ask(client, there)).isInstanceOf(PeerRpcResponse.class);
    }

    private void assertNotReached(PeerClient client, HostPort there) throws Exception {
        client.connect(PeerAddressResolver.endpoint(there)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        await().until(() -> !client.checkConnection(PeerAddressResolver.endpoint(there)));
        assertRejected(client, there);
    }

    private static void assertRejected(PeerClient client, HostPort there) {
        assertThatExceptionOfType(RemotingException.class).isThrownBy(() -> ask(client, there));
    }

    private static Object ask(PeerClient client, HostPort there) throws Exception {
        return ask(client, there, new PeerRpcRequest(CLUSTER, new byte[] {1}));
    }

    private static Object ask(PeerClient client, HostPort there, Object request) throws Exception {
        CompletableFuture<Object> answer = new CompletableFuture<>();
        client.invokeAsync(
                PeerAddressResolver.endpoint(there),
                request,
                null,
                new RecordingReplyCallback(answer),
                PATIENCE.toMillis());
        try {
            return answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw (Exception) failed.getCause();
        }
    }

    private PeerClient client(Optional<ListenerTls> tls) {
        PeerClient client = new PeerClient(time);
        tls.ifPresent(client::enableTls);
        opened.add(client::shutdown);
        return client;
    }

    private HostPort serve(Optional<ListenerTls> tls) throws IOException {
        HostPort address = TestGroup.freeAddress();
        PeerServer server = new PeerServer(
                PeerAddressResolver.endpoint(address),
                tls,
                new PeerHostVerifier(() -> hosts, lost::get),
                refused::incrementAndGet,
                time);
        server.registerProcessor(new PeerRequestProcessor(
                CLUSTER,
                remote -> {},
                () -> new NodeInfo(new NodeId("n1"), StorageId.FIRST, 0, false),
                reported -> {},
                Optional::empty,
                Runnable::run));
        server.init(null);
        opened.add(server::shutdown);
        servers.add(server);
        return address;
    }

    private ListenerTls ofAnotherHost() throws ConfigurationException {
        return tls(
                authority
                        .leaf("n9")
                        .names(GeneralName.dNSName, "n9.example")
                        .names(GeneralName.uniformResourceIdentifier, CertificateRoles.RAFT_PEER),
                "n9");
    }

    private ListenerTls tls(TestAuthority.Leaf leaf, String name) throws ConfigurationException {
        return tls(leaf, name, Optional.of(CertificateRoles.RAFT_PEER));
    }

    /** TLS with a certificate that lacks the role of a node. */
    private ListenerTls tlsWithoutRole(TestAuthority.Leaf leaf, String name) throws ConfigurationException {
        return tls(leaf, name, Optional.empty());
    }

    private ListenerTls tls(TestAuthority.Leaf leaf, String name, Optional<String> role) throws ConfigurationException {
        leaf.writeTo(folder, name);
        return ListenerTls.open(
                new TlsFiles(
                        "raft",
                        new ConfiguredFile("raft.tls.certificate", folder.resolve(name + ".crt")),
                        new ConfiguredFile("raft.tls.key", folder.resolve(name + ".key")),
                        Optional.of(new ConfiguredFile("raft.tls.ca", folder.resolve("ca.crt"))),
                        ClientAuth.REQUIRED,
                        role),
                Optional.empty(),
                time);
    }
}
