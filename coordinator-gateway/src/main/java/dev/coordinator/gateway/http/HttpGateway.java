package dev.coordinator.gateway.http;

import dev.coordinator.common.net.ConnectionAcceptLimiter;
import dev.coordinator.common.net.EventLoops;
import dev.coordinator.common.net.ListenerLimits;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.MemoryQuota;
import dev.coordinator.common.net.RemoteAddress;
import dev.coordinator.common.net.TcpListenAddress;
import dev.coordinator.common.net.UnixListenAddress;
import dev.coordinator.common.net.UnixSocketFile;
import dev.coordinator.time.Time;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.compression.StandardCompressionOptions;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContentCompressor;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.handler.timeout.WriteTimeoutHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** HTTP server that turns requests into gRPC calls. Thread-safe. */
public final class HttpGateway {

    /** Limits the send buffer. The default would hold megabytes for each client that doesn't read. */
    private static final int SEND_BUFFER_BYTES = 128 * 1024;

    private static final int BACKLOG = 4_096;
    private static final int MIN_COMPRESSED_BYTES = 2 * 1024;

    /**
     * Timeouts of a connection.
     *
     * @param idle until the first byte of the next request
     * @param request from the first byte of a request to its last
     * @param response for sending a response, or a part of a stream
     * @param closing for closing the connection after a rejected request
     */
    record Timeouts(Duration idle, Duration request, Duration response, Duration closing) {

        static final Timeouts DEFAULT = new Timeouts(
                Duration.ofSeconds(75), Duration.ofSeconds(20), Duration.ofSeconds(30), Duration.ofSeconds(1));
    }

    private final EventLoops loops;
    private final ConnectionAcceptLimiter acceptLimiter;
    private final Consumer<Channel> opened;
    private final List<ServerChannel> listeners = new ArrayList<>();
    private final List<UnixSocketFile> socketFiles = new ArrayList<>();
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    /** @param opened receives each new connection below the limit */
    private HttpGateway(EventLoops loops, ConnectionAcceptLimiter acceptLimiter, Consumer<Channel> opened) {
        this.loops = loops;
        this.acceptLimiter = acceptLimiter;
        this.opened = opened;
    }

    /**
     * Starts to listen.
     *
     * @param calls in-process channel for all calls
     * @param localRoutes routes that the node answers itself
     * @param longPolls receives the changes of pools; must receive them before the first client connects
     * @param tlsFrontend TLS of the port
     * @param listenerLimits shared by all listeners
     * @throws IOException if an address can't be bound; the message names the address and the reason
     */
    public static HttpGateway start(
            GatewaySettings settings,
            EventLoops loops,
            io.grpc.Channel calls,
            List<LocalRoute> localRoutes,
            LongPolls longPolls,
            TlsFrontend tlsFrontend,
            ListenerLimits listenerLimits,
            Time time)
            throws IOException {
        List<Route> routes = new ArrayList<>(StaticPages.console(settings.console()));
        routes.addAll(StaticPages.description(settings.console()));
        localRoutes.forEach(each -> routes.add(StaticPages.of(each)));
        for (RpcRoute rpcRoute : RpcRoute.all()) {
            routes.add(new Route(rpcRoute.httpMethod(), rpcRoute.path(), handler(rpcRoute, calls, longPolls, time)));
        }
        LoadBalancerProbe.ALL.forEach(loadBalancerProbe -> routes.add(loadBalancerProbe.route(calls)));
        return start(settings, loops, routes, tlsFrontend, Timeouts.DEFAULT, listenerLimits, time);
    }

    private static Route.Handler handler(RpcRoute rpcRoute, io.grpc.Channel calls, LongPolls longPolls, Time time) {
        if (rpcRoute.isStream()) {
            return new WatchHandler(rpcRoute, calls, time);
        }
        return rpcRoute.isCheckIn()
                ? new CheckInHandler(rpcRoute, calls, longPolls)
                : RpcHandler.plain(rpcRoute, calls);
    }

    static HttpGateway start(
            GatewaySettings settings,
            EventLoops loops,
            List<Route> routes,
            TlsFrontend tlsFrontend,
            Timeouts timeouts,
            ListenerLimits listenerLimits,
            Time time)
            throws IOException {
        RequestDispatcher requestDispatcher = new RequestDispatcher(
                new Router(routes),
                new CsrfProtection(settings.hosts()),
                settings.maxConnections(),
                listenerLimits.meter(),
                tlsFrontend,
                time);
        HttpGateway gateway = new HttpGateway(
                loops,
                new ConnectionAcceptLimiter("http", settings.maxConnections(), listenerLimits, time),
                channel -> {
                    String client = RemoteAddress.quotaKey(RemoteAddress.of(channel.remoteAddress()));
                    MemoryQuota.Share memory = listenerLimits.memory().forConnection(client);
                    assemble(channel, requestDispatcher, settings.maxBodyBytes(), timeouts, memory, time);
                });
        try {
            if (settings.tcp().isPresent()) {
                gateway.listen(settings.tcp().get(), tlsFrontend);
            }
            if (settings.unix().isPresent()) {
                gateway.listen(settings.unix().get());
            }
        } catch (IOException | RuntimeException e) {
            gateway.stopListening();
            throw e;
        }
        return gateway;
    }

    /** Adds the handlers that a request passes, in order. */
    static void assemble(
            Channel channel,
            RequestDispatcher requestDispatcher,
            int maxBodyBytes,
            Timeouts timeouts,
            MemoryQuota.Share memory,
            Time time) {
        RequestTimeoutHandler requestTimeout = new RequestTimeoutHandler(timeouts.request());
        StrictRequestDecoder decoder =
                new StrictRequestDecoder(memory, () -> requestDispatcher.limitReached(LimitKind.HELD_BYTES));
        channel.pipeline()
                .addLast(new IdleStateHandler(0, 0, timeouts.idle().toMillis(), TimeUnit.MILLISECONDS))
                .addLast(new WriteTimeoutHandler(timeouts.response().toMillis(), TimeUnit.MILLISECONDS))
                .addLast(requestTimeout)
                .addLast(decoder)
                .addLast(new HttpResponseEncoder())
                .addLast(new ResponseCompressor())
                .addLast(new RequestAggregator(maxBodyBytes, requestDispatcher, memory))
                .addLast(new HttpConnection(
                        requestDispatcher, timeouts, requestTimeout, decoder, channel, memory, time));
    }

    private void listen(TcpListenAddress listenAddress, TlsFrontend tlsFrontend) throws IOException {
        try {
            bind(
                    loops.closeVanishedClients(server(loops.tcpServerChannels(acceptLimiter), tlsFrontend))
                            .option(ChannelOption.SO_REUSEADDR, true)
                            .childOption(ChannelOption.TCP_NODELAY, true),
                    listenAddress.address());
        } catch (IOException e) {
            throw new IOException("can't listen for HTTP on " + listenAddress + ": " + e.getMessage(), e);
        }
    }

    private void listen(UnixListenAddress listenAddress) throws IOException {
        try {
            UnixSocketFile file = UnixSocketFile.prepare(listenAddress);
            socketFiles.add(file);
            bind(server(loops.unixServerChannels(acceptLimiter), TlsFrontend.NONE), loops.bindAddress(file));
            file.publish();
        } catch (IOException e) {
            throw new IOException("can't listen for HTTP on " + listenAddress + ": " + e.getMessage(), e);
        }
    }

    private ServerBootstrap server(ChannelFactory<ServerChannel> channels, TlsFrontend tlsFrontend) {
        return tlsFrontend
                .secure(new ServerBootstrap(), loops.group())
                .channelFactory(channels)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        connections.add(channel);
                        opened.accept(channel);
                    }
                });
    }

    private void bind(ServerBootstrap server, SocketAddress address) throws IOException {
        ChannelFuture bound = server.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        listeners.add((ServerChannel) bound.channel());
    }

    /**
     * Compressor of large responses for clients that accept gzip. Responses to check-ins are too small to benefit, and
     * streams must not be delayed.
     */
    private static final class ResponseCompressor extends HttpContentCompressor {

        ResponseCompressor() {
            super(MIN_COMPRESSED_BYTES, StandardCompressionOptions.gzip());
        }

        @Override
        protected @Nullable Result beginEncode(HttpResponse response, String acceptEncoding) throws Exception {
            return response instanceof FullHttpResponse ? super.beginEncode(response, acceptEncoding) : null;
        }
    }

    /** Returns the TCP port; empty if there is none. */
    public OptionalInt port() {
        return listeners.stream()
                .map(Channel::localAddress)
                .filter(InetSocketAddress.class::isInstance)
                .mapToInt(address -> ((InetSocketAddress) address).getPort())
                .findFirst();
    }

    /** Returns the number of open connections. */
    public int connections() {
        return connections.size();
    }

    private void stopListening() {
        listeners.forEach(channel -> channel.close().awaitUninterruptibly());
        socketFiles.forEach(UnixSocketFile::remove);
    }

    /** Stops accepting connections, and closes each one when it is idle. */
    public void drain() {
        stopListening();
        List<HttpConnection> open = connections.stream()
                .map(channel -> channel.pipeline().get(HttpConnection.class))
                .filter(Objects::nonNull)
                .toList();
        // In this order, so that no response offers to keep its connection after another one was closed.
        open.forEach(HttpConnection::endAfterNextResponse);
        open.forEach(HttpConnection::closeIfIdle);
    }

    /** Waits after {@link #drain} until all connections are closed, up to {@code grace}. Then closes the rest. */
    public void close(Duration grace) throws InterruptedException {
        connections.newCloseFuture().await(grace.toMillis(), TimeUnit.MILLISECONDS);
        connections.close().awaitUninterruptibly();
    }
}
