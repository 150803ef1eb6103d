package dev.coordinator.server.api.listener;

import dev.coordinator.common.net.EventLoops;
import dev.coordinator.common.net.ListenerLimits;
import dev.coordinator.common.net.TlsHandshakes;
import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.gateway.http.GatewaySettings;
import dev.coordinator.gateway.http.HttpGateway;
import dev.coordinator.gateway.http.LocalRoute;
import dev.coordinator.gateway.http.LongPolls;
import dev.coordinator.gateway.http.TlsFrontend;
import dev.coordinator.server.api.call.Caller.CallOrigin;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.time.Time;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import javax.net.ssl.SSLSession;

/** HTTP server of a node: a gateway in front of the gRPC services, which it calls over an in-process channel. */
public final class HttpServer {

    private static final List<String> HTTP = List.of("http/1.1");

    private final Server server;
    private final ManagedChannel channel;
    private final HttpGateway gateway;
    private final LongPolls longPolls;

    private HttpServer(Server server, ManagedChannel channel, HttpGateway gateway, LongPolls longPolls) {
        this.server = server;
        this.channel = channel;
        this.gateway = gateway;
        this.longPolls = longPolls;
    }

    /**
     * Starts to listen and serve.
     *
     * @param tls of the port; empty: plain text
     * @param listenerLimits shared by all listeners
     * @throws IOException if it can't listen; says where and why
     */
    public static HttpServer start(
            GatewaySettings settings,
            Optional<ListenerTls> tls,
            EventLoops loops,
            TlsHandshakes handshakes,
            List<ServerServiceDefinition> services,
            List<LocalRoute> localRoutes,
            LongPolls longPolls,
            ListenerLimits listenerLimits,
            Time time)
            throws IOException {
        String name = UUID.randomUUID().toString();
        Server server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addServices(services)
                .build()
                .start();
        ManagedChannel channel =
                InProcessChannelBuilder.forName(name).directExecutor().build();
        try {
            HttpGateway gateway = HttpGateway.start(
                    settings,
                    loops,
                    channel,
                    localRoutes,
                    longPolls,
                    tls.map(listener -> secure(listener, handshakes)).orElse(TlsFrontend.NONE),
                    listenerLimits,
                    time);
            return new HttpServer(server, channel, gateway, longPolls);
        } catch (IOException | RuntimeException e) {
            channel.shutdownNow();
            server.shutdownNow();
            throw e;
        }
    }

    /** Each new connection uses the current certificate. */
    private static TlsFrontend secure(ListenerTls tls, TlsHandshakes handshakes) {
        return new TlsFrontend() {
            @Override
            public ServerBootstrap secure(ServerBootstrap server, EventLoopGroup connections) {
                return server.group(handshakes.group(), connections)
                        .handler(handshakes.acceptor(tls.serverContext(HTTP), (_, _) -> true));
            }

            @Override
            public PresentedCertificate certificate(SSLSession session) {
                return CallOrigin.certificate(session, tls);
            }
        };
    }

    /** Number of open connections. */
    public int connections() {
        return gateway.connections();
    }

    public OptionalInt port() {
        return gateway.port();
    }

    /** Accepts no more connections; completes pending requests, and answers long polls at once. */
    public void drain() {
        longPolls.shutdown();
        gateway.drain();
    }

    /**
     * Stops the server.
     *
     * @param grace how long pending requests may take
     */
    public void close(Duration grace) throws InterruptedException {
        try {
            gateway.close(grace);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
