package dev.coordinator.server.raft.transport;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.coordinator.common.net.EventLoops;
import dev.coordinator.server.cluster.RoutedAddress;
import dev.coordinator.server.raft.transport.PeerAuthHandler.PeerVerdict;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcRequest;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.time.Time;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Client for the raft port of the other nodes, with one connection to each. Connects in the background, one attempt
 * per peer at a time, and fails immediately while there is no connection.
 *
 * <p>JRaft connects while it holds the lock of its node. When connecting blocked for a second per peer, with two of
 * five nodes silently cut off, there was no leader for a minute. A candidate therefore waits at most
 * {@link #MAX_SYNC_WAIT} for each peer.
 */
public final class PeerClient implements RpcClient, AutoCloseable {

    /**
     * After this long without a message a keepalive is sent to the peer; after as long again the connection is closed.
     */
    static final int KEEPALIVE_SECONDS = 5;

    /** Permission for a request that needs no check. */
    public static final CompletableFuture<Boolean> ALLOWED = CompletableFuture.completedFuture(true);

    private static final Logger LOG = LoggerFactory.getLogger(PeerClient.class);
    private static final Duration MAX_SYNC_WAIT = Duration.ofMillis(50);
    private static final int CONNECT_MILLIS = 1000;
    private static final int MAX_CONNECTORS = 64;
    private static final int THREADS = 4;
    private static final long STOP_MILLIS = 2_000;

    /** A peer that failed authentication will fail again a moment later, and a handshake costs both sides. */
    private static final long PAUSE_AFTER_REJECTION_MILLIS = 250;

    /** A peer that closes each connection at once must not cause a loop. */
    private static final Duration MIN_AGE_TO_RECONNECT = Duration.ofSeconds(1);

    /**
     * Name lookups and handshakes block, so each attempt has its own thread; there are none while all peers are
     * connected.
     */
    private static final ThreadPoolExecutor CONNECTORS = new ThreadPoolExecutor(
            0,
            MAX_CONNECTORS,
            1,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().daemon().name("raft-dial-", 0).factory());

    private final Time time;
    private final EventLoops eventLoops = EventLoops.start("raft-out", THREADS);
    private final ConcurrentMap<Endpoint, CompletableFuture<Void>> attempts = new ConcurrentHashMap<>();
    /** By address of the peer. */
    private final ConcurrentMap<Endpoint, PeerConnection> connections = new ConcurrentHashMap<>();

    private Function<Endpoint, Optional<Endpoint>> addressResolver = Optional::of;
    private Consumer<Endpoint> connectedListener = peer -> {};
    private Optional<PeerClientTls> tls = Optional.empty();
    private Function<Object, CompletableFuture<Boolean>> permission = request -> ALLOWED;
    private Interceptor interceptor = Interceptor.NONE;
    private volatile boolean closed;

    /** Sends a request on a connection. */
    @FunctionalInterface
    public interface Sender {
        void send(Object request, InvokeCallback callback, long timeoutMillis) throws RemotingException;
    }

    /** Passes each permitted request to its connection, and may replace its callback and timeout. Must not block. */
    @FunctionalInterface
    public interface Interceptor {

        Interceptor NONE =
                (request, callback, timeoutMillis, connection) -> connection.send(request, callback, timeoutMillis);

        void send(Object request, InvokeCallback callback, long timeoutMillis, Sender connection)
                throws RemotingException;
    }

    public PeerClient(Time time) {
        this.time = time;
    }

    /** Sets how peer names are resolved to addresses. To be called before the first request. */
    public void resolveAddressesWith(Function<Endpoint, Optional<Endpoint>> newResolver) {
        addressResolver = newResolver;
    }

    /** Sets what decides whether a request is sent or fails. To be called before the first request. */
    public void checkRequestsWith(Function<Object, CompletableFuture<Boolean>> newPermission) {
        permission = newPermission;
    }

    /** To be called before the first request. */
    public void interceptRequestsWith(Interceptor newInterceptor) {
        interceptor = newInterceptor;
    }

    /** Enables TLS: peers must authenticate before anything is sent to them. To be called before the first request. */
    public void enableTls(ListenerTls listener) {
        tls = Optional.of(new PeerClientTls(listener, true, time));
    }

    /** Like {@link #enableTls}, for a process that has no data directory into which BoringSSL could be unpacked. */
    public void enableTlsOfTheJdk(ListenerTls listener) {
        tls = Optional.of(new PeerClientTls(listener, false, time));
    }

    @Override
    public boolean init(RpcOptions nothing) {
        return true;
    }

    /**
     * Starts an attempt to connect, unless one is in progress. The future completes when the attempt has ended,
     * successfully or not; {@link #checkConnection} tells which.
     */
    public CompletableFuture<Void> connect(Endpoint peer) {
        try {
            return attempts.computeIfAbsent(
                    peer, absent -> CompletableFuture.runAsync(() -> connectBlocking(absent), CONNECTORS));
        } catch (RejectedExecutionException tooMany) {
            return CompletableFuture.completedFuture(null);
        }
    }

    private void connectBlocking(Endpoint peer) {
        boolean refused = false;
        try {
            Optional<Endpoint> target = closed ? Optional.empty() : addressResolver.apply(peer);
            if (target.isPresent() && !connections.containsKey(target.get())) {
                refused = !tryConnect(peer, target.get(), true);
            }
            if (checkConnection(peer)) {
                connectedListener.accept(peer);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            allowNextAttempt(peer, refused ? PAUSE_AFTER_REJECTION_MILLIS : 0);
        }
    }

    private void allowNextAttempt(Endpoint peer, long pauseMillis) {
        if (pauseMillis == 0) {
            attempts.remove(peer);
        } else {
            var _ = time.schedule(Duration.ofMillis(pauseMillis), () -> attempts.remove(peer));
        }
    }

    /** False if the remote side is not a peer. */
    private boolean tryConnect(Endpoint peer, Endpoint target, boolean isFirstAttempt) throws InterruptedException {
        InetSocketAddress address = RoutedAddress.of(target.getIp(), target.getPort());
        if (address.isUnresolved()) {
            LOG.debug("event=not-connected place={} why=\"unknown host name\"", target);
            return true;
        }
        ChannelFuture connecting = new Bootstrap()
                .group(eventLoops.group())
                .channelFactory(eventLoops.tcpClientChannels())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .handler(initializer(target, isFirstAttempt))
                .connect(address)
                .await();
        if (!connecting.isSuccess()) {
            LOG.debug(
                    "event=not-connected place={} why=\"{}\"",
                    target,
                    connecting.cause().getMessage());
            return true;
        }
        Channel channel = connecting.channel();
        PeerVerdict verdict = awaitAuthentication(channel);
        if (verdict != PeerVerdict.ACCEPTED) {
            var _ = channel.close();
            return verdict == PeerVerdict.TRY_THE_JDK && !closed && tryConnect(peer, target, false);
        }
        PeerConnection connection = channel.pipeline().get(PeerConnection.class);
        connections.put(target, connection);
        long openedNanos = time.nanoTime();
        var _ = channel.closeFuture().addListener(gone -> {
            if (connections.remove(target, connection)) {
                connectionLost(peer, time.since(openedNanos));
            }
        });
        return true;
    }

    /**
     * Connects again before the next heartbeat is due. If only that heartbeat began to connect, it would be lost, and the
     * follower would take the closed connection and the silence for the leader's death.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The next request sees the result.
    private void connectionLost(Endpoint peer, Duration age) {
        if (!closed && age.compareTo(MIN_AGE_TO_RECONNECT) >= 0) {
            connect(peer);
        }
    }

    /** Waits for the handshake, so that nothing is sent into one with an unknown result. */
    private PeerVerdict awaitAuthentication(Channel channel) throws InterruptedException {
        try {
            return tls.isEmpty()
                    ? PeerVerdict.ACCEPTED
                    : time.get(PeerAuthHandler.verdict(channel), Duration.ofMillis(PeerClientTls.HANDSHAKE_MILLIS));
        } catch (TimeoutException | ExecutionException failed) {
            return PeerVerdict.REJECTED;
        }
    }

    private Optional<PeerConnection> connectionTo(Endpoint peer) {
        return addressResolver.apply(peer).map(connections::get).filter(PeerConnection::isOpen);
    }

    @Override
    public boolean checkConnection(Endpoint peer) {
        return connectionTo(peer).isPresent();
    }

    @Override
    public boolean checkConnection(Endpoint peer, boolean createIfAbsent) {
        return (createIfAbsent ? connectionOrConnect(peer) : connectionTo(peer)).isPresent();
    }

    /** The open connection. If there is none, starts an attempt to connect for the next call. */
    @SuppressWarnings("FutureReturnValueIgnored") // The next call sees the result.
    private Optional<PeerConnection> connectionOrConnect(Endpoint peer) {
        Optional<PeerConnection> connection = connectionTo(peer);
        if (connection.isEmpty()) {
            connect(peer);
        }
        return connection;
    }

    /**
     * JRaft sends pings in order to connect, so an open connection is the response. No other request is synchronous.
     */
    @Override
    public Object invokeSync(Endpoint peer, Object request, @Nullable InvokeContext context, long timeoutMillis)
            throws InterruptedException, RemotingException {
        if (!(request instanceof PingRequest)) {
            throw new UnsupportedOperationException("only pings are supported");
        }
        if (!checkConnection(peer)) {
            awaitBriefly(connect(peer));
            requireConnected(connectionTo(peer), peer);
        }
        return ErrorResponse.newBuilder().setErrorCode(0).build();
    }

    @Override
    public void invokeAsync(
            Endpoint peer, Object request, @Nullable InvokeContext context, InvokeCallback callback, long timeoutMillis)
            throws RemotingException {
        PeerConnection connection = requireConnected(connectionOrConnect(peer), peer);
        CompletableFuture<Boolean> allowed = permission.apply(request);
        if (allowed.getNow(false)) {
            interceptor.send(request, callback, timeoutMillis, connection::sendRequest);
            return;
        }
        var _ = allowed.thenAccept(isAllowed -> {
            try {
                if (!isAllowed) {
                    throw new RemotingException("the request was withheld");
                }
                interceptor.send(
                        request, callback, timeoutMillis, requireConnected(connectionTo(peer), peer)::sendRequest);
            } catch (RemotingException notSent) {
                callback.executor().execute(() -> callback.complete(null, notSent));
            }
        });
    }

    /** Sends a one-way message if the peer is connected; otherwise connects to it for the next time. */
    public void sendOneWay(Endpoint peer, PeerRpcRequest message) throws RemotingException {
        Optional<PeerConnection> connection = connectionOrConnect(peer);
        if (connection.isPresent()) {
            connection.get().sendOneWay(message);
        }
    }

    @Override
    public void closeConnection(Endpoint peer) {
        addressResolver.apply(peer).map(connections::remove).ifPresent(PeerConnection::close);
    }

    /**
     * JRaft would identify connections by their addresses, which differ from its peer names; so the listener receives
     * the name.
     */
    @Override
    public void registerConnectEventListener(ReplicatorGroup replicators) {
        connectedListener = peer -> replicators.checkReplicator(new PeerId(peer, 0), true);
    }

    @Override
    public void shutdown() {
        closed = true;
        connections.values().forEach(PeerConnection::close);
        eventLoops.stop(STOP_MILLIS);
    }

    @Override
    public void close() {
        shutdown();
    }

    private static PeerConnection requireConnected(Optional<PeerConnection> connection, Endpoint peer)
            throws RemotingException {
        return connection.orElseThrow(() -> new RemotingException("not connected to " + peer + " yet"));
    }

    private void awaitBriefly(CompletableFuture<Void> attempt) throws InterruptedException {
        try {
            time.get(attempt, MAX_SYNC_WAIT);
        } catch (TimeoutException | ExecutionException notYetConnected) {
            return; // The caller checks the connection next.
        }
    }

    private ChannelInitializer<Channel> initializer(Endpoint target, boolean isFirstAttempt) {
        return new ChannelInitializer<>() {

            @Override
            protected void initChannel(Channel channel) {
                ChannelPipeline pipeline = channel.pipeline();
                tls.ifPresent(peerTls -> peerTls.addTo(pipeline, target, isFirstAttempt));
                pipeline.addLast(
                        new IdleStateHandler(KEEPALIVE_SECONDS, 0, 0),
                        PeerFrameCodec.decoder(),
                        new PeerConnection(channel));
            }
        };
    }
}
