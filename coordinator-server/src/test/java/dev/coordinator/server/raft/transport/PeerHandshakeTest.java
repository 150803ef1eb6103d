package dev.coordinator.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.util.Endpoint;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.raft.transport.PeerAuthHandler.PeerVerdict;
import dev.coordinator.server.tls.CertificateRoles;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.server.tls.TlsFiles;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.testing.ManualTime;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The handshake between two nodes: which implementation of TLS each uses, and which failures they report. */
final class PeerHandshakeTest {

    private static final int MAX_FLIGHTS = 10;

    @TempDir
    Path folder;

    private final ManualTime time = new ManualTime();
    private final TestAuthority authority = new TestAuthority("An authority");
    private final AtomicInteger refused = new AtomicInteger();
    private final EmbeddedChannel server = new EmbeddedChannel();
    private final EmbeddedChannel client = new EmbeddedChannel();

    @BeforeEach
    void prepare() {
        authority.writeTo(folder, "ca.crt");
        server.freezeTime();
        client.freezeTime();
    }

    @AfterEach
    void close() {
        server.finishAndReleaseAll();
        client.finishAndReleaseAll();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void bothNodesUseBoringSslAtTheFirstAttemptAndTheJdkAtTheSecond(boolean isFirstAttempt) throws Exception {
        accept(authority.node("n1"));
        connect(isFirstAttempt);

        exchange();

        assertThat(PeerAuthHandler.verdict(server)).isCompletedWithValue(PeerVerdict.ACCEPTED);
        assertThat(PeerAuthHandler.verdict(client)).isCompletedWithValue(PeerVerdict.ACCEPTED);
        assertThat(List.of(usesBoringSsl(server), usesBoringSsl(client))).containsOnly(isFirstAttempt);
        server.advanceTimeBy(1, TimeUnit.HOURS);
        server.runScheduledPendingTasks();
        assertThat(server.isOpen()).isTrue();
    }

    @Test
    void aClientHelloInPiecesIsServedByTheJdk() throws Exception {
        accept(authority.node("n1"));
        connect(true);
        ByteBuf hello = client.readOutbound();

        server.writeInbound(hello.readRetainedSlice(3));
        server.writeInbound(hello);
        exchange();

        assertThat(PeerAuthHandler.verdict(server)).isCompletedWithValue(PeerVerdict.ACCEPTED);
        assertThat(usesBoringSsl(server)).isFalse();
    }

    /** As a node of release 1.1.0 does, the server just begins the handshake with the JDK. */
    @Test
    void theJdkIsTriedNextIfTheServerHasNoKeyForBoringSsl() throws Exception {
        server.pipeline()
                .addLast(
                        tls(authority.node("n1").ed25519(), "n1")
                                .serverContext(List.of())
                                .newHandler(server.alloc()),
                        ignoringFailures());
        connect(true);
        CompletableFuture<PeerVerdict> verdict = PeerAuthHandler.verdict(client);

        exchange();

        assertThat(verdict).isCompletedWithValue(PeerVerdict.TRY_THE_JDK);
    }

    @Test
    void aSilentServerIsNotTriedAgain() throws Exception {
        connect(true);
        CompletableFuture<PeerVerdict> verdict = PeerAuthHandler.verdict(client);

        client.advanceTimeBy(PeerClientTls.HANDSHAKE_MILLIS, TimeUnit.MILLISECONDS);
        client.runScheduledPendingTasks();

        assertThat(verdict).isCompletedWithValue(PeerVerdict.REJECTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aConnectionThatClosesIsReportedOnlyIfItHasSentSomething(boolean sends) throws Exception {
        accept(authority.node("n1"));
        if (sends) {
            server.writeInbound(Unpooled.wrappedBuffer(new byte[] {0x16}));
        }

        server.pipeline().firstContext().close().sync();
        server.runPendingTasks();

        assertThat(refused).hasValue(sends ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLimitOfAHandshakeBeginsWithTheConnection(boolean sends) throws Exception {
        accept(authority.node("n1"));
        server.advanceTimeBy(PeerClientTls.HANDSHAKE_MILLIS - 1, TimeUnit.MILLISECONDS);
        if (sends) {
            server.writeInbound(Unpooled.wrappedBuffer(new byte[] {0x16}));
        }
        server.runScheduledPendingTasks();
        assertThat(server.isOpen()).isTrue();

        server.advanceTimeBy(1, TimeUnit.MILLISECONDS);
        server.runScheduledPendingTasks();
        server.runPendingTasks();

        assertThat(server.isOpen()).isFalse();
        assertThat(refused).hasValue(1);
    }

    private void accept(TestAuthority.Leaf leaf) throws ConfigurationException {
        new PeerServerTls(tls(leaf, "n1"), true, any -> true, refused::incrementAndGet, time).addTo(server.pipeline());
    }

    private void connect(boolean isFirstAttempt) throws ConfigurationException {
        new PeerClientTls(tls(authority.node("n2"), "n2"), true, time)
                .addTo(client.pipeline(), new Endpoint("127.0.0.1", 7401), isFirstAttempt);
        client.pipeline().addLast(ignoringFailures());
    }

    private static ChannelHandler ignoringFailures() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable ofTheHandshake) {}
        };
    }

    private void exchange() {
        for (int flight = 0; flight < MAX_FLIGHTS; flight++) {
            deliver(client, server);
            deliver(server, client);
        }
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            if (to.isOpen()) {
                to.writeInbound(bytes);
            } else {
                bytes.release();
            }
        }
    }

    private static boolean usesBoringSsl(EmbeddedChannel channel) {
        return channel.pipeline().get(SslHandler.class).engine() instanceof ReferenceCountedOpenSslEngine;
    }

    private ListenerTls tls(TestAuthority.Leaf leaf, String name) throws ConfigurationException {
        leaf.writeTo(folder, name);
        return ListenerTls.open(
                new TlsFiles(
                        "raft",
                        new ConfiguredFile("raft.tls.certificate", folder.resolve(name + ".crt")),
                        new ConfiguredFile("raft.tls.key", folder.resolve(name + ".key")),
                        Optional.of(new ConfiguredFile("raft.tls.ca", folder.resolve("ca.crt"))),
                        ClientAuth.REQUIRED,
                        Optional.of(CertificateRoles.RAFT_PEER)),
                Optional.empty(),
                time);
    }
}
