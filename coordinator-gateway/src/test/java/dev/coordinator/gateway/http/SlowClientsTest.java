package dev.coordinator.gateway.http;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.coordinator.common.net.EventLoops;
import dev.coordinator.common.net.ListenerLimits;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.MemoryQuota;
import dev.coordinator.common.net.TcpListenAddress;
import dev.coordinator.gateway.http.GatewaySettings.ConsoleMode;
import dev.coordinator.gateway.http.HttpExchange.GatewayResponse;
import dev.coordinator.gateway.http.HttpGateway.Timeouts;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Slow clients of a gateway with short timeouts. */
final class SlowClientsTest {

    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final int MUCH = 64 << 20;

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final AtomicReference<HttpExchange> open = new AtomicReference<>();
    private final List<LimitKind> reached = new CopyOnWriteArrayList<>();
    private final CountDownLatch gone = new CountDownLatch(1);

    @AfterEach
    void stop() {
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    @FullTier("waits for a timer of Netty's event loop")
    void requestThatArrivesByteByByteTimesOut() throws IOException {
        HttpGateway gateway = gateway(new Timeouts(LONG, SHORT, LONG, LONG));
        try (Socket socket = connect(gateway)) {
            OutputStream out = socket.getOutputStream();
            out.write(bytes("GET / HTTP/1.1\r\nHost: x\r\nX: "));
            // One byte at a time: the timeout counts from the first byte, not from the last.
            await().pollInterval(Duration.ofMillis(10)).until(() -> {
                out.write('x');
                return socket.getInputStream().available() > 0;
            });

            assertThat(new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                    .isEqualTo("HTTP/1.1 408");
        }
    }

    @Test
    @FullTier("waits for a timer of Netty's event loop")
    void stalledBodyTimesOut() throws IOException {
        HttpGateway gateway = gateway(new Timeouts(LONG, SHORT, LONG, SHORT));
        try (Socket socket = connect(gateway)) {
            socket.getOutputStream().write(bytes("GET / HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nab"));

            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 408")
                    .contains("SLOW_REQUEST");
        }
    }

    @Test
    @FullTier("waits for a timer of Netty's event loop")
    void idleConnectionIsClosedWithoutAResponse() throws IOException {
        HttpGateway gateway = gateway(new Timeouts(SHORT, LONG, LONG, SHORT));
        try (Socket socket = connect(gateway)) {
            assertThat(socket.getInputStream().read()).isNegative();
        }
    }

    @Test
    @FullTier("waits for a timer of Netty's event loop")
    void unreadResponseTimesOut() throws IOException {
        HttpGateway gateway = gateway(new Timeouts(LONG, LONG, SHORT, SHORT));
        try (Socket socket = connect(gateway)) {
            socket.getOutputStream().write(bytes("GET /much HTTP/1.1\r\nHost: x\r\n\r\n"));
            assertThat(socket.getInputStream().read())
                    .as("the response has begun")
                    .isEqualTo('H');
            await().until(() -> gateway.connections() == 0);
        }
        assertThat(reached).isEmpty();
    }

    @Test
    @FullTier("waits for a timer of Netty's event loop")
    void unreadStreamTimesOutAndIsCounted() throws IOException {
        HttpGateway gateway = gateway(new Timeouts(LONG, LONG, SHORT, SHORT));
        try (Socket socket = connect(gateway)) {
            socket.getOutputStream().write(bytes("GET /stream HTTP/1.1\r\nHost: x\r\n\r\n"));
            assertThat(socket.getInputStream().read())
                    .as("the response has begun")
                    .isEqualTo('H');
            await().until(() -> gateway.connections() == 0);
        }
        await().untilAsserted(() -> assertThat(reached).containsExactly(LimitKind.BACKLOG));
    }

    @Test
    void disconnectCancelsTheRequest() throws Exception {
        HttpGateway gateway = gateway(new Timeouts(LONG, LONG, LONG, LONG));
        try (Socket socket = connect(gateway)) {
            socket.getOutputStream().write(bytes("GET /never HTTP/1.1\r\nHost: x\r\n\r\n"));
            await().until(() -> open.get() != null);
        }
        assertThat(gone.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    private HttpGateway gateway(Timeouts timeouts) throws IOException {
        GatewayResponse much = new GatewayResponse(
                HttpResponseStatus.OK, GatewayResponse.JSON, ByteString.copyFrom(new byte[MUCH]), Map.of());
        return HttpGateway.start(
                new GatewaySettings(
                        Optional.of(new TcpListenAddress("127.0.0.1", 0)),
                        Optional.empty(),
                        10,
                        1_000,
                        ConsoleMode.OFF,
                        Set.of()),
                new EventLoops(loops, false),
                List.of(
                        Route.get("/much", (gatewayRequest, httpExchange) -> httpExchange.respond(much)),
                        Route.get(
                                "/stream",
                                (gatewayRequest, httpExchange) ->
                                        httpExchange.stream().send("x".repeat(MUCH), () -> {})),
                        Route.get("/never", (gatewayRequest, httpExchange) -> {
                            httpExchange.onDisconnect(gone::countDown);
                            open.set(httpExchange);
                        })),
                TlsFrontend.NONE,
                timeouts,
                new ListenerLimits(new MemoryQuota(Long.MAX_VALUE), reached::add),
                new ManualTime());
    }

    private static Socket connect(HttpGateway gateway) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), gateway.port().orElseThrow());
        socket.setSoTimeout((int) PATIENCE.toMillis());
        return socket;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
