package dev.coordinator.server.raft.transport;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.common.net.EventLoops;
import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcRequest;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.server.tls.SubjectAlternativeNames;
import dev.coordinator.time.Time;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Server on the raft port. Processors without an executor run on the event loop of the connection, in the order of the
 * requests; this saves a thread switch for each batch of entries.
 */
public final class PeerServer implements RpcServer {

    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);

    /** Two connections for each of the other nodes, of which there are usually at most four. */
    private static final int THREADS = 8;

    private static final long STOP_MILLIS = 2_000;

    /** Longer than the interval of the peers' keepalives. */
    private static final int MAX_IDLE_SECONDS = 4 * PeerClient.KEEPALIVE_SECONDS;

    private final RateLimiter logLimiter;
    private final RateLimiter noticeLogLimiter;

    private final InetSocketAddress address;
    private final Map<PeerRpc, RpcProcessor<?>> processors = new EnumMap<>(PeerRpc.class);
    private final List<ConnectionClosedEventListener> listeners = new CopyOnWriteArrayList<>();
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final EventLoops acceptLoop = EventLoops.start("raft-accept", 1);
    private final EventLoops ioLoops = EventLoops.start("raft-in", THREADS);
    private final PeerHostVerifier hosts;
    private final Optional<PeerServerTls> tls;
    private final Runnable meter;

    /** Certificates of connected peers, and whether each was ever that of a known node. */
    private final Map<X509Certificate, Boolean> admittedCertificates = new ConcurrentHashMap<>();

    private volatile @Nullable Channel listening;
    private volatile Optional<ReplacementNotice> notice = Optional.empty();

    /**
     * Creates the server without opening the port.
     *
     * @param tls authenticates the peers; without it every connection is accepted
     * @param hosts verifies the hosts in their certificates
     * @param meter runs for each rejected peer
     */
    public PeerServer(Endpoint bind, Optional<ListenerTls> tls, PeerHostVerifier hosts, Runnable meter, Time time) {
        this(bind, tls, true, hosts, meter, time);
    }

    /** A server that accepts any host, for a process that has no data directory into which BoringSSL could be unpacked. */
    public static PeerServer withoutDataDirectory(Endpoint bind, Optional<ListenerTls> tls, Time time) {
        return new PeerServer(bind, tls, false, PeerHostVerifier.ANY, () -> {}, time);
    }

    private PeerServer(
            Endpoint bind,
            Optional<ListenerTls> tls,
            boolean prefersBoringSsl,
            PeerHostVerifier hosts,
            Runnable meter,
            Time time) {
        this.address = new InetSocketAddress(bind.getIp(), bind.getPort());
        this.hosts = hosts;
        this.logLimiter = RateLimiter.ofLogLines(time);
        this.noticeLogLimiter = RateLimiter.ofLogLines(time);
        this.meter = meter;
        this.tls = tls.map(ours -> new PeerServerTls(
                ours, prefersBoringSsl, certificate -> isAdmitted(certificate) || notice.isPresent(), meter, time));
    }

    /**
     * Answers the nodes of a replaced cluster with this notice; to be called before {@link #init}. They are no members,
     * so any peer with the role of a node may now connect. If it is no member, it gets nothing but the notice.
     */
    public void announce(ReplacementNotice replacement) {
        notice = Optional.of(replacement);
    }

    private boolean isAdmitted(X509Certificate certificate) {
        boolean isAdmitted = admittedCertificates.containsKey(certificate) || hosts.isAdmitted(certificate);
        if (isAdmitted) {
            admittedCertificates.merge(certificate, hosts.isKnownNode(certificate), Boolean::logicalOr);
        }
        return isAdmitted;
    }

    /**
     * Closes the connections of nodes that have left the cluster. To be called when one may have left.
     *
     * @param knowsRoster whether this node knows the current members; until then a certificate that was never known may be
     *     that of a node that has just joined
     */
    public void disconnectFormerNodes(boolean knowsRoster) {
        admittedCertificates.forEach((certificate, wasKnown) -> {
            if (hosts.isKnownNode(certificate)) {
                admittedCertificates.put(certificate, true);
            } else if (wasKnown || knowsRoster) {
                admittedCertificates.remove(certificate);
                disconnect(certificate);
            }
        });
    }

    /** One by one: after any close of the group itself, that closes every connection that is added to it. */
    private void disconnect(X509Certificate certificate) {
        for (Channel channel : connections) {
            if (isOf(certificate, channel)) {
                var _ = channel.close();
            }
        }
    }

    private static boolean isOf(X509Certificate certificate, Channel channel) {
        return PeerAuthHandler.peerCertificate(channel)
                .filter(certificate::equals)
                .isPresent();
    }

    @Override
    public void registerProcessor(RpcProcessor<?> processor) {
        processors.put(PeerRpc.ofRequest(processor.interest()), processor);
    }

    @Override
    public void registerConnectionClosedEventListener(ConnectionClosedEventListener listener) {
        listeners.add(listener);
    }

    /** @throws IllegalStateException if it can't listen on the address, with the reason as its cause */
    @Override
    public boolean init(@Nullable Void nothing) {
        ChannelFuture binding = new ServerBootstrap()
                .group(acceptLoop.group(), ioLoops.group())
                .channelFactory(acceptLoop.tcpServerChannels())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ServerChannelInitializer())
                .bind(address)
                .awaitUninterruptibly();
        if (!binding.isSuccess()) {
            throw new IllegalStateException("can't listen on " + address, binding.cause());
        }
        listening = binding.channel();
        connections.add(binding.channel());
        return true;
    }

    @Override
    public void shutdown() {
        connections.close().awaitUninterruptibly(STOP_MILLIS);
        acceptLoop.stop(STOP_MILLIS);
        ioLoops.stop(STOP_MILLIS);
    }

    @Override
    public int boundPort() {
        return address.getPort();
    }

    @Override
    public boolean isStarted() {
        Channel channel = listening;
        return channel != null && channel.isActive();
    }

    private final class ServerChannelInitializer extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            connections.add(channel);
            ChannelPipeline pipeline = channel.pipeline();
            tls.ifPresent(peerTls -> peerTls.addTo(pipeline));
            pipeline.addLast(
                    new IdleStateHandler(MAX_IDLE_SECONDS, 0, 0),
                    PeerFrameCodec.decoder(),
                    new IncomingConnection(channel));
        }
    }

    /** An accepted connection, with the attributes that JRaft stores for it. */
    private final class IncomingConnection extends SimpleChannelInboundHandler<ByteBuf> implements Connection {

        private final Channel channel;
        private final ConcurrentMap<String, Object> attributes = new ConcurrentHashMap<>();

        private boolean isMember;

        IncomingConnection(Channel channel) {
            this.channel = channel;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame)
                throws InvalidProtocolBufferException {
            byte kind = frame.readByte();
            int number = frame.readInt();
            if (kind != PeerRpc.MESSAGE.number() && !isMember()) {
                refuse();
                return;
            }
            if (kind == PeerFrameCodec.KEEPALIVE) {
                send(PeerFrameCodec.encodeEmpty(context.alloc(), PeerFrameCodec.RESPONSE, number));
                return;
            }
            PeerRpc rpc = PeerRpc.ofNumber(kind).orElseThrow(() -> unknownRequest(kind));
            RpcProcessor<?> processor = processors.get(rpc);
            if (processor == null) {
                throw unknownRequest(kind);
            }
            IncomingRequest incoming = new IncomingRequest(this, number);
            Object request = rpc.parseRequest(frame.nioBuffer());
            Optional<ReplacementNotice> due = notice;
            if (due.isPresent()
                    && request instanceof PeerRpcRequest message
                    && due.get().concerns(message)) {
                tellOldNode(due.get(), incoming);
            } else if (isMember()) {
                dispatch(processor, request, incoming);
            } else {
                refuse();
            }
        }

        /** Without a notice, only members get through the handshake. */
        private boolean isMember() {
            if (!isMember) {
                isMember = tls.isEmpty()
                        || notice.isEmpty()
                        || PeerAuthHandler.peerCertificate(channel)
                                .filter(PeerServer.this::isAdmitted)
                                .isPresent();
            }
            return isMember;
        }

        private void tellOldNode(ReplacementNotice due, IncomingRequest incoming) {
            if (noticeLogLimiter.tryAcquire()) {
                LOG.warn("event=old-node-running remote={} cluster={}", channel.remoteAddress(), due.oldClusterId());
            }
            incoming.sendResponse(due.response());
            if (!isMember()) {
                close();
            }
        }

        private void refuse() {
            meter.run();
            if (logLimiter.tryAcquire()) {
                LOG.warn(
                        "event=peer-refused remote={} why=\"its certificate names no host where a node of this"
                                + " cluster listens\"",
                        channel.remoteAddress());
            }
            close();
        }

        private static InvalidProtocolBufferException unknownRequest(byte kind) {
            return new InvalidProtocolBufferException("no call between nodes has the number " + kind);
        }

        @SuppressWarnings("unchecked") // A processor is registered for what it reads.
        private <T> void dispatch(RpcProcessor<T> processor, Object request, IncomingRequest incomingRequest) {
            Executor executor = processor.executor();
            if (executor == null) {
                handle(processor, (T) request, incomingRequest);
            } else {
                executor.execute(() -> handle(processor, (T) request, incomingRequest));
            }
        }

        private <T> void handle(RpcProcessor<T> processor, T request, IncomingRequest incomingRequest) {
            try {
                processor.handleRequest(incomingRequest, request);
            } catch (RuntimeException broken) {
                LOG.error("event=peer-request-failed remote={}", channel.remoteAddress(), broken);
                incomingRequest.sendResponse(ErrorResponse.newBuilder()
                        .setErrorCode(-1)
                        .setErrorMsg("the request failed at the peer")
                        .build());
            }
        }

        private void send(ByteBuf frame) {
            var _ = channel.writeAndFlush(frame);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
            if (event instanceof IdleStateEvent) {
                close();
            } else {
                super.userEventTriggered(context, event);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (!isOrdinaryDisconnect(cause) && logLimiter.tryAcquire()) {
                LOG.warn("event=peer-cut-off remote={} why=\"{}\"", channel.remoteAddress(), cause.getMessage());
            }
            close();
        }

        /**
         * Ordinary ends of connections, and rejected ones, which {@link PeerAuthHandler} has already logged.
         */
        private static boolean isOrdinaryDisconnect(Throwable cause) {
            return cause.getCause() instanceof SSLException
                    || (cause instanceof IOException && !(cause instanceof InvalidProtocolBufferException));
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            String remote = String.valueOf(channel.remoteAddress());
            listeners.forEach(listener -> listener.onClosed(remote, this));
        }

        @Override
        public @Nullable Object getAttribute(String key) {
            return attributes.get(key);
        }

        @Override
        public void setAttribute(String key, Object value) {
            attributes.put(key, value);
        }

        @Override
        public @Nullable Object setAttributeIfAbsent(String key, Object value) {
            return attributes.putIfAbsent(key, value);
        }

        @Override
        public void close() {
            var _ = channel.close();
        }
    }

    /** A request that awaits its response, which any thread may send. */
    private record IncomingRequest(IncomingConnection incomingConnection, int number) implements RpcContext {

        @Override
        public void sendResponse(Object response) {
            if (number == PeerFrameCodec.ONE_WAY) {
                return;
            }
            byte kind = response instanceof ErrorResponse ? PeerFrameCodec.ERROR : PeerFrameCodec.RESPONSE;
            try {
                incomingConnection.send(
                        PeerFrameCodec.encode(incomingConnection.channel.alloc(), kind, number, response));
            } catch (IllegalArgumentException | OutOfMemoryError tooMuch) {
                LOG.error("event=peer-not-answered remote={} why=\"{}\"", getRemoteAddress(), tooMuch.getMessage());
                incomingConnection.close(); // So that the sender does not wait in vain.
            }
        }

        @Override
        public Connection getConnection() {
            return incomingConnection;
        }

        @Override
        public String getRemoteAddress() {
            return String.valueOf(incomingConnection.channel.remoteAddress());
        }
    }

    /**
     * Verifier of connecting peers: a name in the certificate must be that of a host where a node of the cluster
     * listens. The source address does not matter, because NAT may have changed it.
     *
     * <p>A node that does not know the other nodes yet accepts every certificate with the role, and so does a node that
     * has had no leader for a while: it may have missed that a node joined, and could otherwise be locked out
     * permanently.
     *
     * @param hosts where the nodes listen, as far as known
     * @param mayBeOutdated whether this node may have missed changes to the members
     */
    public record PeerHostVerifier(Supplier<List<String>> hosts, BooleanSupplier mayBeOutdated) {

        /** Accepts every peer; for servers that request no certificates. */
        public static final PeerHostVerifier ANY = new PeerHostVerifier(List::of, () -> true);

        boolean isAdmitted(X509Certificate certificate) {
            return isKnownNode(certificate) || mayBeOutdated.getAsBoolean();
        }

        /** Whether the certificate is that of a known node. */
        boolean isKnownNode(X509Certificate certificate) {
            return hosts.get().stream().anyMatch(host -> SubjectAlternativeNames.matchesHost(certificate, host));
        }
    }
}
