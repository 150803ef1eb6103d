package dev.coordinator.server.tls;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.common.net.EventLoops;
import dev.coordinator.common.net.TlsHandshakes;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handshakes on their own thread, in front of a server that echoes. */
final class TlsHandshakesTest {

    @TempDir
    Path folder;

    private final TlsHandshakes handshakes = new TlsHandshakes(new ManualTime());
    private final EventLoops loops = EventLoops.start("echo", 2);
    private final List<SSLEngine> welcomed = new CopyOnWriteArrayList<>();
    private final List<String> threads = new CopyOnWriteArrayList<>();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ManualTime time = new ManualTime();
    private final TestAuthority authority = new TestAuthority("An authority");
    private ListenerTls tls;
    private SSLContext client;
    private Channel listener;
    private int port;

    @BeforeEach
    void listen() throws Exception {
        authority.writeTo(folder, "ca.crt");
        authority.node("n1").writeTo(folder, "n1");
        tls = ListenerTls.open(ListenerTlsTest.sources(folder), Optional.empty(), time);
        client = newClient();
        listener = new ServerBootstrap()
                .group(handshakes.group(), loops.group())
                .channelFactory(loops.tcpServerChannels())
                .handler(handshakes.acceptor(tls.serverContext(List.of("http/1.1")), (connection, handler) -> {
                    threads.add(Thread.currentThread().getName());
                    return welcomed.add(handler.engine());
                }))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        threads.add(Thread.currentThread().getName());
                        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext ctx, Object bytes) {
                                var _ = ctx.writeAndFlush(bytes);
                            }
                        });
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        port = ((InetSocketAddress) listener.localAddress()).getPort();
    }

    private SSLContext newClient() {
        return ClientTls.trusting(folder.resolve("ca.crt"))
                .showing(folder.resolve("n1.crt"), folder.resolve("n1.key"))
                .context();
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        handshakes.stop(1_000);
        loops.stop(1_000);
    }

    @Test
    void serverReceivesAConnectionAfterItsHandshakeOnAnotherThread() {
        echo(1);

        assertThat(threads).map(name -> name.split("-", -1)[0]).containsExactly("handshake", "echo");
    }

    @Test
    void keyThatBoringSslLacksIsServedByTheJdk() {
        authority.node("n1").ed25519().writeTo(folder, "n1");
        tls.tick();
        tls.tick();

        echo(1);

        assertThat(welcomed).singleElement().isNotInstanceOf(ReferenceCountedOpenSslEngine.class);
    }

    @Test
    void rsaKeysWorkOnBothSides() {
        authority.node("n1").rsa().writeTo(folder, "n1");
        tls.tick();
        tls.tick();
        client = newClient();

        echo(1);

        assertThat(welcomed.get(0)
                        .getSession()
                        .getLocalCertificates()[0]
                        .getPublicKey()
                        .getAlgorithm())
                .isEqualTo("RSA");
    }

    /** The client sends at once, so bytes arrive before, while and after the connection moves. */
    @Test
    void noByteIsLostWhileAConnectionMoves() {
        IntStream.range(0, 200).parallel().forEach(i -> echo(1 + i * 150));

        assertThat(welcomed).hasSize(200);
    }

    /** What stays in the kernel's queue is served oldest first, even under overload. */
    @Test
    void allWaitingConnectionsAreAcceptedInOneTurn() throws Exception {
        CompletableFuture<Integer> inFirstTurn = new CompletableFuture<>();
        listener.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            private int accepted;

            @Override
            public void channelRead(ChannelHandlerContext ctx, Object connection) {
                accepted++;
                ctx.fireChannelRead(connection);
            }

            @Override
            public void channelReadComplete(ChannelHandlerContext ctx) {
                inFirstTurn.complete(accepted);
                ctx.fireChannelReadComplete();
            }
        });

        Future<?> connecting = handshakes.group().submit(() -> {
            for (int i = 0; i < 30; i++) {
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            return sockets;
        });

        connecting.get();
        assertThat(inFirstTurn.get()).isEqualTo(30);
    }

    @Test
    @FullTier("waits for a timer of Netty's event loop")
    void noHandshakeBeginsWhileEightConnectionsWaitForTheServer() throws Exception {
        CompletableFuture<Boolean> mayContinue = new CompletableFuture<>();
        loops.group().forEach(loop -> loop.execute(mayContinue::join));
        long began = System.nanoTime();
        try {
            for (int i = 0; i < 9; i++) {
                SSLSocket socket =
                        (SSLSocket) client.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
                sockets.add(socket);
                socket.startHandshake();
                await("the end of the handshake").until(() -> welcomed.size() == sockets.size());
            }
        } finally {
            mayContinue.complete(true);
        }

        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .as("the ninth begins when the first no longer counts")
                .isGreaterThanOrEqualTo(Duration.ofSeconds(3));
    }

    @Test
    @FullTier("waits for a timer of Netty's event loop")
    void clientsThatNeverFinishDoNotBlockOthers() throws Exception {
        SSLEngine engine = client.createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        for (int i = 0; i < 100; i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            sockets.add(socket);
            socket.getOutputStream().write(hello.array(), 0, hello.position());
        }

        echo(1);

        for (Socket socket : sockets.subList(0, 100)) {
            assertThat(socket.getInputStream().read()).as("each gets its turn").isEqualTo(22);
        }
        assertThat(welcomed).hasSize(1);
    }

    @Test
    @FullTier("waits for a timer of Netty's event loop")
    void clientsThatCloseAtOnceLeaveNoHandshakeInProgress() throws Exception {
        for (int i = 0; i < 60; i++) {
            try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port)) {
                plain.setSoLinger(true, 0);
                ((SSLSocket) client.getSocketFactory().createSocket(plain, "localhost", port, false)).startHandshake();
            }
        }
        echo(1);

        // A connection counts until a thread of the server has taken it.
        for (EventExecutor loop : loops.group()) {
            loop.submit(() -> {}).sync();
        }
        // Counts turns of the thread instead of time, because handshakes also stop counting after some seconds.
        boolean isCrowded = true;
        for (int turn = 0; turn < 1_000 && isCrowded; turn++) {
            isCrowded = handshakes
                    .group()
                    .schedule(handshakes::isCrowded, 1, TimeUnit.MILLISECONDS)
                    .get();
        }
        assertThat(isCrowded).isFalse();
    }

    /** A resumed session presents no certificate, so it must not outlive that of the client by much. */
    @Test
    void sessionIsResumedWithItsCertificateForFiveMinutes() throws Exception {
        assertThat(OpenSsl.unavailabilityCause()).isNull();

        for (int round = 0; round < 2; round++) {
            welcomed.clear();
            echo(1);
            echo(1);
            assertThat(welcomed).map(TlsHandshakesTest::isResumed).containsExactly(false, true);
            assertThat(welcomed.get(1).getSession().getPeerPrincipal().getName())
                    .isEqualTo("CN=n1");
            time.advance(Duration.ofMinutes(5));
            tls.tick();
        }
    }

    @Test
    void resumptionDoesNotExtendASessionOfTheJdk() throws Exception {
        authority.node("n1").ed25519().writeTo(folder, "n1");
        tls.tick();
        tls.tick();
        AtomicInteger fullHandshakes = new AtomicInteger();
        client = countingClient(fullHandshakes);

        List<Integer> counts = new ArrayList<>();
        for (int minute = 0; minute < 7; minute++) {
            echo(1);
            counts.add(fullHandshakes.get());
            time.advance(Duration.ofMinutes(1));
            tls.tick();
        }

        assertThat(welcomed).noneMatch(ReferenceCountedOpenSslEngine.class::isInstance);
        assertThat(counts).containsExactly(1, 1, 1, 1, 1, 2, 2);
    }

    /** A client that counts the server's certificates. A resumed session has none. */
    private SSLContext countingClient(AtomicInteger certificates) throws IOException {
        authority.leaf("client").writeTo(folder, "client");
        SslContext context = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager(
                        folder.resolve("client.crt").toFile(),
                        folder.resolve("client.key").toFile())
                .trustManager(new X509TrustManager() {
                    @Override
                    public void checkServerTrusted(X509Certificate[] chain, String authType) {
                        certificates.incrementAndGet();
                    }

                    @Override
                    public void checkClientTrusted(X509Certificate[] chain, String authType) {
                        throw new UnsupportedOperationException();
                    }

                    @Override
                    public X509Certificate[] getAcceptedIssuers() {
                        return new X509Certificate[0];
                    }
                })
                .build();
        return ((JdkSslContext) context).context();
    }

    private static boolean isResumed(SSLEngine engine) {
        return io.netty.internal.tcnative.SSL.isSessionReused(((ReferenceCountedOpenSslEngine) engine).sslPointer());
    }

    private void echo(int length) {
        byte[] sent = new byte[length];
        new SplittableRandom(length).nextBytes(sent);
        try {
            SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("localhost", port);
            sockets.add(socket);
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.setTcpNoDelay(true);
            for (int from = 0; from < length; from += 3_000) {
                socket.getOutputStream().write(Arrays.copyOfRange(sent, from, Math.min(length, from + 3_000)));
            }
            assertThat(socket.getInputStream().readNBytes(length)).isEqualTo(sent);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
