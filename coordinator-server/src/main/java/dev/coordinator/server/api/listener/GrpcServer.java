package dev.coordinator.server.api.listener;

import com.google.common.base.Throwables;
import dev.coordinator.common.net.ConnectionAcceptLimiter;
import dev.coordinator.common.net.EventLoops;
import dev.coordinator.common.net.ListenerLimits;
import dev.coordinator.common.net.TcpListenAddress;
import dev.coordinator.common.net.TlsHandshakes;
import dev.coordinator.common.net.UnixListenAddress;
import dev.coordinator.common.net.UnixSocketFile;
import dev.coordinator.server.api.call.ApiServerConfig;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.Caller.CallOrigin;
import dev.coordinator.server.config.NodeConfiguration.ApiLimits;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.time.Time;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * gRPC server of a node. Sets every limit that the library leaves open: with the defaults a single connection could use
 * all memory. Calls start on the event loops, and a service that blocks must leave them.
 */
public final class GrpcServer {

    /**
     * The library's limits are this much higher than ours. A request between the two is read and rejected with a
     * reason, by {@link MessageParsing} and {@link GrpcLimits}.
     */
    private static final int LIBRARY_LIMIT_FACTOR = 2;

    private static final int WINDOW_BYTES = 256 * 1024;
    private static final int MAX_RESETS = 200;
    private static final int RESETS_WINDOW_SECONDS = 30;
    private static final int HANDSHAKE_SECONDS = 10;
    private static final int MIN_CLIENT_KEEPALIVE_SECONDS = 5;
    private static final int IDLE_MINUTES = 10;
    private static final int KILL_MILLIS = 1_000;
    private static final List<String> HTTP2 = List.of("h2");

    private final List<Server> servers = new ArrayList<>();
    private final ApiLimits limits;
    private final EventLoops loops;
    private final List<ServerServiceDefinition> services;
    private final GrpcLimits clientLimits;
    private final ConnectionAcceptLimiter connectionAcceptLimiter;
    private final Time time;
    private Optional<UnixSocketFile> file = Optional.empty();

    private GrpcServer(
            ApiLimits limits,
            EventLoops loops,
            CallExecutors executors,
            ListenerLimits listenerLimits,
            List<ServerServiceDefinition> services,
            Time time) {
        this.time = time;
        this.clientLimits = new GrpcLimits(limits.maxConnections(), listenerLimits, executors);
        this.connectionAcceptLimiter =
                new ConnectionAcceptLimiter("grpc", limits.maxConnections(), listenerLimits, time);
        this.limits = limits;
        this.loops = loops;
        this.services = services;
    }

    /**
     * Starts to listen and serve.
     *
     * @param listenerLimits shared by all listeners
     * @throws IOException if it can't listen; says where and why
     */
    public static GrpcServer start(
            ApiServerConfig settings,
            EventLoops loops,
            TlsHandshakes handshakes,
            CallExecutors executors,
            ListenerLimits listenerLimits,
            List<ServerServiceDefinition> services,
            Time time)
            throws IOException {
        GrpcServer server = new GrpcServer(settings.limits(), loops, executors, listenerLimits, services, time);
        try {
            server.listen(settings.tcp(), settings.tls(), handshakes);
            if (settings.unix().isPresent()) {
                server.listen(settings.unix().get());
            }
            return server;
        } catch (IOException | RuntimeException e) {
            server.kill();
            throw e;
        }
    }

    /** @param tls empty: plain text, without client certificates */
    private void listen(TcpListenAddress listenAddress, Optional<ListenerTls> tls, TlsHandshakes handshakes)
            throws IOException {
        ChannelFactory<ServerChannel> channels = loops.tcpServerChannels(connectionAcceptLimiter);
        NettyServerBuilder server = GrpcKeepalive.forTcp(limitedServer(listenAddress.address()), loops);
        if (tls.isPresent()) {
            server.bossEventLoopGroup(handshakes.group());
        }
        server.channelFactory(() -> {
            ServerChannel channel = channels.newChannel();
            // The library receives connections after their handshake, and takes them for plain text.
            tls.ifPresent(listener -> channel.pipeline()
                    .addLast(handshakes.acceptor(
                            listener.serverContext(HTTP2),
                            (connection, handler) -> welcome(connection, handler, listener, handshakes.isCrowded()))));
            channel.pipeline().addLast(new SilentConnectionPinger(time));
            return channel;
        });
        try {
            serve(server);
        } catch (IOException e) {
            throw cannotListen(listenAddress, e);
        }
    }

    private static boolean welcome(Channel connection, SslHandler tls, ListenerTls listener, boolean cameWithMany) {
        CallOrigin.remember(
                connection.remoteAddress(), CallOrigin.certificate(tls.engine().getSession(), listener), cameWithMany);
        return HTTP2.getFirst().equals(tls.applicationProtocol());
    }

    private void listen(UnixListenAddress listenAddress) throws IOException {
        try {
            UnixSocketFile made = UnixSocketFile.prepare(listenAddress);
            file = Optional.of(made);
            serve(GrpcKeepalive.withPings(limitedServer(loops.bindAddress(made)))
                    .channelFactory(loops.unixServerChannels(connectionAcceptLimiter))
                    .withChildOption(ChannelOption.SO_KEEPALIVE, null)); // Unix domain sockets don't support it.
            made.publish();
        } catch (IOException e) {
            throw cannotListen(listenAddress, e);
        }
    }

    private static IOException cannotListen(Object listenAddress, IOException cause) {
        String why = Throwables.getRootCause(cause).getMessage();
        return new IOException("the API can't listen on " + listenAddress + ": " + why, cause);
    }

    private void serve(NettyServerBuilder server) throws IOException {
        servers.add(server.addServices(services).build().start());
    }

    private NettyServerBuilder limitedServer(SocketAddress address) {
        return NettyServerBuilder.forAddress(address, InsecureServerCredentials.create())
                .bossEventLoopGroup(loops.group())
                .workerEventLoopGroup(loops.group())
                .directExecutor()
                .addTransportFilter(CallOrigin.FILTER)
                .addTransportFilter(clientLimits)
                .addStreamTracerFactory(clientLimits.tracers())
                .intercept(clientLimits)
                .maxConcurrentCallsPerConnection(limits.maxCallsPerConnection())
                .maxRstFramesPerWindow(MAX_RESETS, RESETS_WINDOW_SECONDS)
                .maxInboundMessageSize(LIBRARY_LIMIT_FACTOR * limits.maxMessageBytes())
                .maxInboundMetadataSize(LIBRARY_LIMIT_FACTOR * GrpcLimits.MAX_HEADER_BYTES)
                .flowControlWindow(WINDOW_BYTES)
                .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(MIN_CLIENT_KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .maxConnectionIdle(IDLE_MINUTES, TimeUnit.MINUTES);
    }

    /** Number of open connections. */
    public int connections() {
        return clientLimits.connections();
    }

    public int port() {
        return servers.getFirst().getPort();
    }

    /** Accepts no more calls. */
    public void drain() {
        servers.forEach(Server::shutdown);
        file.ifPresent(UnixSocketFile::remove);
    }

    /**
     * Stops the server.
     *
     * @param grace how long pending calls may take after {@link #drain}; after that they are cancelled
     */
    public void close(Duration grace) throws InterruptedException {
        long end = time.nanoTime() + grace.toNanos();
        for (Server server : servers) {
            if (!server.awaitTermination(Math.max(0, end - time.nanoTime()), TimeUnit.NANOSECONDS)) {
                server.shutdownNow();
                server.awaitTermination(KILL_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** Stops at once. */
    public void kill() {
        servers.forEach(Server::shutdownNow);
        file.ifPresent(UnixSocketFile::remove);
    }
}
