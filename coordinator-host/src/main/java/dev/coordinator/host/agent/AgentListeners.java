package dev.coordinator.host.agent;

import dev.coordinator.common.net.ConnectionAcceptLimiter;
import dev.coordinator.common.net.EventLoops;
import dev.coordinator.common.net.ListenerLimits;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.common.net.MemoryQuota;
import dev.coordinator.common.net.TcpListenAddress;
import dev.coordinator.common.net.UnixListenAddress;
import dev.coordinator.common.net.UnixSocketFile;
import dev.coordinator.gateway.errors.ErrorStatuses;
import dev.coordinator.gateway.http.GatewaySettings;
import dev.coordinator.gateway.http.GatewaySettings.ConsoleMode;
import dev.coordinator.gateway.http.HttpGateway;
import dev.coordinator.gateway.http.LocalRoute;
import dev.coordinator.gateway.http.LongPolls;
import dev.coordinator.gateway.http.TlsFrontend;
import dev.coordinator.time.Time;
import io.grpc.Attributes;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Listeners of the agent: gRPC, and HTTP through the same gateway that a node uses. */
final class AgentListeners {

    private static final int MAX_CONNECTIONS = 1_000;

    /**
     * Connection limit of the gateway, which grants one caller half of nine tenths of the total. All callers on a Unix
     * domain socket count as one.
     */
    private static final int SHARED_CONNECTIONS = 2 * MAX_CONNECTIONS * 10 / 9 + 1;

    private static final int MAX_CALLS_PER_CONNECTION = 1_000;
    private static final int MAX_BYTES = 1 << 20;
    private static final long MAX_HELD_BYTES = 32L << 20;
    private static final int MAX_METADATA_BYTES = 16 * 1024;
    private static final int HANDSHAKE_SECONDS = 10;
    private static final int MIN_KEEPALIVE_SECONDS = 5;

    private final Time time;
    private final EventLoops loops;
    private final CallRouter callRouter;
    private final LongPolls longPolls;
    private final AgentConnectionLimiter limiter = new AgentConnectionLimiter();
    private final ListenerLimits listenerLimits = new ListenerLimits(new MemoryQuota(MAX_HELD_BYTES), LimitMeter.NONE);
    private final ConnectionAcceptLimiter acceptLimiter;
    private final List<Server> servers = new ArrayList<>();
    private Optional<UnixSocketFile> socketFile = Optional.empty();
    private Optional<ManagedChannel> inProcessChannel = Optional.empty();
    private Optional<HttpGateway> http = Optional.empty();
    private OptionalInt grpcPort = OptionalInt.empty();

    private AgentListeners(Time time, EventLoops loops, CallRouter callRouter, LongPolls longPolls) {
        this.time = time;
        this.acceptLimiter = new ConnectionAcceptLimiter("grpc", SHARED_CONNECTIONS, listenerLimits, time);
        this.loops = loops;
        this.callRouter = callRouter;
        this.longPolls = longPolls;
    }

    /** @throws IOException when a listener can't be opened; the message says which and why */
    static AgentListeners open(
            Time time,
            ListenAddresses addresses,
            EventLoops loops,
            CallRouter callRouter,
            LongPolls longPolls,
            List<LocalRoute> pages)
            throws IOException {
        AgentListeners listeners = new AgentListeners(time, loops, callRouter, longPolls);
        try {
            if (addresses.grpcSocket().isPresent()) {
                listeners.listen(addresses.grpcSocket().get());
            }
            if (addresses.grpcPort().isPresent()) {
                listeners.listen(addresses.grpcPort().get());
            }
            if (addresses.httpSocket().isPresent() || addresses.httpPort().isPresent()) {
                listeners.serveHttp(addresses, pages);
            }
            return listeners;
        } catch (IOException | RuntimeException e) {
            listeners.close(Duration.ZERO);
            throw e;
        }
    }

    private void listen(UnixListenAddress address) throws IOException {
        try {
            UnixSocketFile made = UnixSocketFile.prepare(address);
            socketFile = Optional.of(made);
            serve(limited(loops.bindAddress(made))
                    .channelFactory(loops.withUnixConnectionListener(CallerProcess::passToCalls)
                            .unixServerChannels(acceptLimiter))
                    // The library sets it, but Unix domain sockets do not support it.
                    .withChildOption(ChannelOption.SO_KEEPALIVE, null));
            made.publish();
        } catch (IOException e) {
            throw new IOException("can't listen for gRPC on " + address + ": " + e.getMessage(), e);
        }
    }

    private void listen(TcpListenAddress address) throws IOException {
        try {
            serve(limited(address.address()).channelFactory(loops.tcpServerChannels(acceptLimiter)));
            grpcPort = OptionalInt.of(servers.getLast().getPort());
        } catch (IOException e) {
            throw new IOException("can't listen for gRPC on " + address + ": " + e.getMessage(), e);
        }
    }

    private void serve(NettyServerBuilder server) throws IOException {
        servers.add(server.fallbackHandlerRegistry(callRouter).build().start());
    }

    private NettyServerBuilder limited(SocketAddress address) {
        return NettyServerBuilder.forAddress(address, InsecureServerCredentials.create())
                .bossEventLoopGroup(loops.group())
                .workerEventLoopGroup(loops.group())
                .directExecutor()
                .addTransportFilter(limiter)
                .intercept(limiter)
                .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
                .maxInboundMessageSize(MAX_BYTES)
                .maxInboundMetadataSize(MAX_METADATA_BYTES)
                .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(MIN_KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true);
    }

    private void serveHttp(ListenAddresses addresses, List<LocalRoute> pages) throws IOException {
        String name = UUID.randomUUID().toString();
        servers.add(InProcessServerBuilder.forName(name)
                .directExecutor()
                .fallbackHandlerRegistry(callRouter)
                .build()
                .start());
        ManagedChannel channel =
                InProcessChannelBuilder.forName(name).directExecutor().build();
        inProcessChannel = Optional.of(channel);
        http = Optional.of(HttpGateway.start(
                new GatewaySettings(
                        addresses.httpPort(),
                        addresses.httpSocket(),
                        SHARED_CONNECTIONS,
                        MAX_BYTES,
                        ConsoleMode.READ_ONLY,
                        Set.of()),
                loops,
                channel,
                pages,
                longPolls,
                TlsFrontend.NONE,
                listenerLimits,
                time));
    }

    OptionalInt grpcPort() {
        return grpcPort;
    }

    OptionalInt httpPort() {
        return http.isPresent() ? http.get().port() : OptionalInt.empty();
    }

    /** Stops accepting requests, and aborts active ones after {@code grace}. */
    void close(Duration grace) {
        long end = time.nanoTime() + grace.toNanos();
        socketFile.ifPresent(UnixSocketFile::remove);
        longPolls.shutdown();
        http.ifPresent(HttpGateway::drain);
        servers.forEach(Server::shutdown);
        try {
            if (http.isPresent()) {
                http.get().close(grace);
            }
            for (Server server : servers) {
                if (!server.awaitTermination(Math.max(0, end - time.nanoTime()), TimeUnit.NANOSECONDS)) {
                    server.shutdownNow();
                }
            }
        } catch (InterruptedException _) {
            servers.forEach(Server::shutdownNow);
            Thread.currentThread().interrupt();
        }
        inProcessChannel.ifPresent(ManagedChannel::shutdownNow);
    }

    /**
     * Limiter for gRPC connections to the agent. On a connection above the limit every call is rejected, so that the
     * client learns why.
     */
    static final class AgentConnectionLimiter extends ServerTransportFilter implements ServerInterceptor {

        private static final Attributes.Key<Boolean> WITHIN_LIMIT = Attributes.Key.create("has-room");

        private final AtomicInteger open = new AtomicInteger();

        @Override
        public Attributes transportReady(Attributes attributes) {
            return attributes.toBuilder()
                    .set(WITHIN_LIMIT, open.incrementAndGet() <= MAX_CONNECTIONS)
                    .build();
        }

        @Override
        public void transportTerminated(@Nullable Attributes attributes) {
            if (attributes != null && attributes.get(WITHIN_LIMIT) != null) {
                open.decrementAndGet();
            }
        }

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (Boolean.FALSE.equals(call.getAttributes().get(WITHIN_LIMIT))) {
                ErrorStatuses.close(call, AgentErrors.tooManyConnections(MAX_CONNECTIONS));
                return new ServerCall.Listener<>() {};
            }
            return next.startCall(call, headers);
        }
    }

    /** Addresses on which the agent listens; each is optional. */
    record ListenAddresses(
            Optional<UnixListenAddress> grpcSocket,
            Optional<UnixListenAddress> httpSocket,
            Optional<TcpListenAddress> grpcPort,
            Optional<TcpListenAddress> httpPort) {}
}
