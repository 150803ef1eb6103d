package dev.coordinator.client.internal;

import dev.coordinator.client.Endpoint;
import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.client.UnixEndpoint;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.EquivalentAddressGroup;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Factory of gRPC channels to nodes.
 *
 * <p>gRPC rejects host names that {@link URI} rejects, such as names with an underscore, which Docker and Compose
 * generate. For those, this class provides a name resolver and the authority from which TLS takes the name or address
 * to verify: a name without the port, an IPv6 address without its zone.
 */
public final class GrpcChannels {

    /**
     * Silence after which a channel for check-ins sends a ping. Longer than the default interval with its jitter: a ping
     * costs a node half as much as a renewal, and each check-in detects a silent node by its own timeout.
     */
    public static final int CHECK_IN_KEEPALIVE_SECONDS = 35;

    private static final String SCHEME = "coordinator-host";

    /** Holds the records of all jobs of a pool. */
    private static final int MAX_MESSAGE_BYTES = 4 << 20;

    private static final int MAX_METADATA_BYTES = 16 * 1024;
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final int TERMINATION_POLL_MILLIS = 20;

    private GrpcChannels() {}

    /** Opens a channel for check-ins. Limits on received data are low, because responses are small. */
    public static ManagedChannel openForCheckIns(
            Endpoint endpoint, ChannelCredentials credentials, Optional<ClientInterceptor> token) {
        NettyChannelBuilder builder = builder(endpoint, () -> credentials, token)
                .keepAliveTime(CHECK_IN_KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                // Without a fixed window, gRPC measures the link with a ping after each response.
                .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .maxInboundMetadataSize(MAX_METADATA_BYTES)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS);
        if (endpoint instanceof TcpEndpoint) {
            return builder.build();
        }
        // The threads that channels share support only TCP.
        EventLoopGroup thread = newEventLoops("coordinator-unix", 1);
        ManagedChannel channel = builder.eventLoopGroup(thread).build();
        onShutdown(channel, () -> stopAfterTermination(channel, thread));
        return channel;
    }

    /** Network threads that don't keep the process alive. */
    public static EventLoopGroup newEventLoops(String name, int threads) {
        return new MultiThreadIoEventLoopGroup(
                threads, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
    }

    /** The channel needs its thread to close the connection. gRPC has no callback for the end of that. */
    private static void stopAfterTermination(ManagedChannel channel, EventLoopGroup thread) {
        var _ = channel.isTerminated()
                ? thread.shutdownGracefully(0, 1, TimeUnit.SECONDS)
                : thread.schedule(
                        () -> stopAfterTermination(channel, thread), TERMINATION_POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static void onShutdown(ManagedChannel channel, Runnable then) {
        ConnectivityState state = channel.getState(false);
        if (state == ConnectivityState.SHUTDOWN) {
            then.run();
        } else {
            channel.notifyWhenStateChanged(state, () -> onShutdown(channel, then));
        }
    }

    /**
     * Returns the builder of a channel, which connects on first use. Callbacks run on the network thread. The keepalive
     * detects a node that disappeared silently within 15 s, the shortest time that gRPC allows.
     *
     * @param credentials for TCP. A Unix domain socket uses none, and the caller must set an NIO event loop for it
     * @param token adds the token to each call
     */
    public static NettyChannelBuilder builder(
            Endpoint endpoint, Supplier<ChannelCredentials> credentials, Optional<ClientInterceptor> token) {
        NettyChannelBuilder builder = switch (endpoint) {
            case TcpEndpoint tcp -> tcpBuilder(tcp, credentials.get());
            case UnixEndpoint unix -> unixBuilder(unix);
        };
        return builder.directExecutor()
                .disableRetry()
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS)
                .intercept(token.stream().toList());
    }

    private static NettyChannelBuilder unixBuilder(UnixEndpoint endpoint) {
        return NettyChannelBuilder.forAddress(
                        UnixDomainSocketAddress.of(endpoint.path()), InsecureChannelCredentials.create())
                .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                // gRPC sets this option, which Unix domain sockets don't support.
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .overrideAuthority("localhost");
    }

    private static NettyChannelBuilder tcpBuilder(TcpEndpoint endpoint, ChannelCredentials credentials) {
        String host = endpoint.host();
        int zone = host.indexOf('%');
        // The lookup needs the last dot of a name. Certificates have none, and TLS forbids it in the server's name.
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        if (zone < 0 && isKnownToUri(host)) {
            NettyChannelBuilder builder = NettyChannelBuilder.forAddress(host, endpoint.port(), credentials);
            return name.equals(host) ? builder : builder.overrideAuthority(name + ":" + endpoint.port());
        }
        HostResolverProvider.ensureRegistered();
        return NettyChannelBuilder.forTarget(uri("/" + endpoint).toString(), credentials)
                .overrideAuthority(zone < 0 ? name : "[" + host.substring(0, zone) + "]:" + endpoint.port());
    }

    private static boolean isKnownToUri(String host) {
        try {
            var _ = new URI(null, null, host, 1, null, null, null);
            return true;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static URI uri(String path) {
        try {
            return new URI(SCHEME, "", path, null);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(path, e);
        }
    }

    private static final class HostResolverProvider extends NameResolverProvider {

        static {
            NameResolverRegistry.getDefaultRegistry().register(new HostResolverProvider());
        }

        /** Registers the resolver, by loading this class. */
        static void ensureRegistered() {}

        @Override
        protected boolean isAvailable() {
            return true;
        }

        @Override
        protected int priority() {
            return 5;
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
            return target.getScheme().equals(SCHEME)
                    ? new HostResolver(
                            (TcpEndpoint) Endpoint.parse(target.getPath().substring(1)),
                            Objects.requireNonNull(args.getOffloadExecutor(), "gRPC's own"))
                    : null;
        }
    }

    /** Name resolver that uses Java's host lookup, again each time that gRPC asks for it. */
    private static final class HostResolver extends NameResolver {

        private final TcpEndpoint endpoint;
        private final Executor executor;
        private @Nullable Listener2 listener;

        HostResolver(TcpEndpoint endpoint, Executor executor) {
            this.endpoint = endpoint;
            this.executor = executor;
        }

        @Override
        public String getServiceAuthority() {
            return endpoint.host();
        }

        @Override
        public void start(Listener2 newListener) {
            listener = newListener;
            refresh();
        }

        @Override
        public void refresh() {
            Listener2 notified = Objects.requireNonNull(listener, "started");
            executor.execute(() -> notified.onResult(
                    ResolutionResult.newBuilder().setAddressesOrError(resolve()).build()));
        }

        private StatusOr<List<EquivalentAddressGroup>> resolve() {
            try {
                return StatusOr.fromValue(Arrays.stream(InetAddress.getAllByName(endpoint.host()))
                        .map(address -> new EquivalentAddressGroup(
                                Collections.singletonList(new InetSocketAddress(address, endpoint.port()))))
                        .toList());
            } catch (UnknownHostException e) {
                return StatusOr.fromStatus(Status.UNAVAILABLE
                        .withDescription("Unable to resolve host " + endpoint.host())
                        .withCause(e));
            }
        }

        @Override
        public void shutdown() {}
    }
}
