package dev.coordinator.gateway.http;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.net.EventLoops;
import dev.coordinator.common.net.ListenerLimits;
import dev.coordinator.common.net.MemoryQuota;
import dev.coordinator.common.net.TcpListenAddress;
import dev.coordinator.gateway.http.GatewaySettings.ConsoleMode;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A watch over HTTP sends changes in the order in which the call delivers them, on any thread. */
final class WatchOrderTest {

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @AfterEach
    void stop() {
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void messageDeliveredInTheEventLoopDoesNotOvertakeQueuedOnes() throws IOException {
        HttpGateway gateway = HttpGateway.start(
                new GatewaySettings(
                        Optional.of(new TcpListenAddress("127.0.0.1", 0)),
                        Optional.empty(),
                        10,
                        1_000,
                        ConsoleMode.OFF,
                        Set.of()),
                new EventLoops(loops, false),
                new CrossingChannel(),
                List.of(),
                new LongPolls(),
                TlsFrontend.NONE,
                new ListenerLimits(new MemoryQuota(Long.MAX_VALUE), limitKind -> {}),
                new ManualTime());
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), gateway.port().orElseThrow())) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.getOutputStream().write("GET /v1/pools:watch HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));

            assertThat(in.lines().filter(line -> line.startsWith("id: ")).limit(3))
                    .containsExactly("id: 1", "id: 2", "id: 3");
        }
    }

    /**
     * Its call delivers message 1 at once. When that one is written, the event loop asks for more: message 2 then comes
     * from another thread, and message 3 from the loop itself, as from gRPC's in-process transport.
     */
    private static final class CrossingChannel extends Channel {

        @Override
        @SuppressWarnings("unchecked")
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return (ClientCall<Q, R>) new CrossingCall();
        }

        @Override
        public String authority() {
            return "test";
        }
    }

    private static final class CrossingCall extends ClientCall<Object, WatchResponse> {

        private @Nullable Listener<WatchResponse> listener;
        private int requests;

        @Override
        public void start(Listener<WatchResponse> newListener, Metadata headers) {
            listener = newListener;
        }

        @Override
        public void request(int count) {
            requests++;
            if (requests == 2) {
                Thread other = new Thread(() -> deliver(2));
                other.start();
                try {
                    other.join();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
                deliver(3);
            }
        }

        @Override
        public void sendMessage(Object message) {
            deliver(1);
        }

        private void deliver(int cursor) {
            if (listener == null) {
                throw new IllegalStateException("not started");
            }
            listener.onMessage(WatchResponse.newBuilder()
                    .setCursor(Integer.toString(cursor))
                    .build());
        }

        @Override
        public void halfClose() {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {}
    }
}
