package dev.coordinator.server.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;
import dev.coordinator.common.net.FairQuota;
import dev.coordinator.common.net.HandshakeFailureText;
import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.common.net.RemoteAddress;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.tls.CertificateRoles;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.server.tls.SubjectAlternativeNames;
import dev.coordinator.time.Time;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import java.net.SocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** TLS on the raft port: adds it, and the authentication of the peer behind it, to a channel's pipeline. */
public final class PeerTls {

    /** Limit for the whole handshake; a machine short of CPU needs a second. */
    static final long HANDSHAKE_MILLIS = 5_000;

    private final SslContext context;
    private final Predicate<X509Certificate> isExpected;
    private final Runnable onRejected;
    private final RateLimiter logLimiter;

    private PeerTls(SslContext context, Predicate<X509Certificate> isExpected, Runnable onRejected, Time time) {
        this.context = context;
        this.isExpected = isExpected;
        this.onRejected = onRejected;
        this.logLimiter = RateLimiter.ofLogLines(time);
    }

    /**
     * Returns the TLS of a listener.
     *
     * @param isExpected whether a certificate is that of a node
     * @param onRejected runs for each rejected peer
     */
    public static PeerTls forServer(
            ListenerTls tls, Predicate<X509Certificate> isExpected, Runnable onRejected, Time time) {
        return new PeerTls(tls.serverContext(List.of()), isExpected, onRejected, time);
    }

    /** No check of the host: TLS itself compares the certificate with the address that was called. */
    static PeerTls forClient(ListenerTls tls, Time time) {
        return new PeerTls(tls.clientContext(), certificate -> true, () -> {}, time);
    }

    /** Adds TLS to a connection that this node accepted. */
    public void addTo(ChannelPipeline pipeline) {
        add(context.newHandler(pipeline.channel().alloc()), pipeline);
    }

    /** Adds TLS to a connection that this node opens to {@code called}, which the certificate must name. */
    void addTo(ChannelPipeline pipeline, Endpoint called) {
        add(
                context.newHandler(
                        pipeline.channel().alloc(), HostPort.withoutLastDot(called.getIp()), called.getPort()),
                pipeline);
    }

    private void add(SslHandler handler, ChannelPipeline pipeline) {
        handler.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS);
        pipeline.addLast(
                new AwaitingFirstByte(),
                handler,
                new PeerAuthHandler(handler, CertificateRoles.RAFT_PEER, isExpected, onRejected, logLimiter));
    }

    /** Marker that is in the pipeline until the other side has sent something. */
    private static final class AwaitingFirstByte extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            context.pipeline().remove(this);
            context.fireChannelRead(bytes);
        }
    }

    /**
     * Authentication handler behind TLS on the raft port. Lets no data of a peer pass until its certificate has shown
     * the role of a node, and then removes itself.
     *
     * <p>A certificate of the right authority is not sufficient, because clients have such certificates too, and any peer
     * accepted here can write the log.
     */
    static final class PeerAuthHandler extends ChannelInboundHandlerAdapter {

        private static final Logger LOG = LoggerFactory.getLogger(PeerAuthHandler.class);
        private static final AttributeKey<CompletableFuture<Boolean>> AUTHENTICATED =
                AttributeKey.valueOf("coordinator-peer-authenticated");

        /** Limits the log lines, because every connection to the port could cause one. */

        /** Quota of connections that have not authenticated yet, so that they do not displace authenticated peers. */
        private static final FairQuota UNAUTHENTICATED = new FairQuota(1_000);

        private final CompletableFuture<Boolean> authenticated = new CompletableFuture<>();
        private final SslHandler tls;
        private final String role;
        private final Predicate<X509Certificate> isExpected;
        private final Runnable onRejected;
        private final RateLimiter logLimiter;
        private boolean rejected;

        /**
         * @param isExpected whether to accept a certificate that has the role
         * @param onRejected runs for each rejected peer
         */
        PeerAuthHandler(
                SslHandler tls,
                String role,
                Predicate<X509Certificate> isExpected,
                Runnable onRejected,
                RateLimiter logLimiter) {
            this.tls = tls;
            this.role = role;
            this.isExpected = isExpected;
            this.onRejected = onRejected;
            this.logLimiter = logLimiter;
        }

        /**
         * Completes with whether the remote side has authenticated as a peer. False for a channel without this handler.
         */
        static CompletableFuture<Boolean> authenticated(Channel channel) {
            CompletableFuture<Boolean> verdict = channel.attr(AUTHENTICATED).get();
            return verdict == null ? CompletableFuture.completedFuture(false) : verdict;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            context.channel().attr(AUTHENTICATED).set(authenticated);
            SocketAddress caller = context.channel().remoteAddress();
            if (caller != null) { // Null if this node initiated the connection.
                limitUnauthenticated(context, RemoteAddress.quotaKey(RemoteAddress.of(caller)));
            }
        }

        private void limitUnauthenticated(ChannelHandlerContext context, String origin) {
            if (UNAUTHENTICATED.tryAcquire(origin)) {
                CompletableFuture<Boolean> unused =
                        authenticated.whenComplete((known, never) -> UNAUTHENTICATED.release(origin));
            } else {
                reportRejected(context, "too many unauthenticated connections");
                ChannelFuture unused = context.close();
            }
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            authenticated.complete(false);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
            if (event instanceof SslHandshakeCompletionEvent handshake) {
                handshakeCompleted(context, handshake);
            }
            super.userEventTriggered(context, event);
        }

        private void handshakeCompleted(ChannelHandlerContext context, SslHandshakeCompletionEvent handshake) {
            Optional<String> objection = handshake.isSuccess()
                    ? findRejectionReason(peerCertificate(tls))
                    : Optional.of(HandshakeFailureText.of(handshake.cause()));
            if (objection.isEmpty()) {
                authenticated.complete(true);
                context.pipeline().remove(this);
            } else if (!isPortCheck(context)) {
                reportRejected(context, objection.get());
                ChannelFuture unused = context.close();
            }
        }

        /** Health checks and starting nodes connect and close, to see whether this node listens. */
        private boolean isPortCheck(ChannelHandlerContext context) {
            return !tls.engine().getUseClientMode()
                    && !context.channel().isOpen()
                    && context.pipeline().get(AwaitingFirstByte.class) != null;
        }

        private Optional<String> findRejectionReason(Optional<X509Certificate> shown) {
            if (shown.filter(own -> SubjectAlternativeNames.hasUri(own, role)).isEmpty()) {
                return Optional.of("its certificate lacks URI:" + role);
            }
            return shown.filter(isExpected).isPresent()
                    ? Optional.empty()
                    : Optional.of("its certificate names no host where a node of this cluster listens: "
                            + String.join(", ", SubjectAlternativeNames.list(shown.get())));
        }

        /** The certificate of the remote side. */
        static Optional<X509Certificate> peerCertificate(SslHandler tls) {
            try {
                Certificate[] chain = tls.engine().getSession().getPeerCertificates();
                return chain[0] instanceof X509Certificate own ? Optional.of(own) : Optional.empty();
            } catch (SSLPeerUnverifiedException noCertificate) {
                return Optional.empty();
            }
        }

        /** Only once per connection: closing it during the handshake causes a handshake failure as well. */
        private void reportRejected(ChannelHandlerContext context, String why) {
            if (rejected) {
                return;
            }
            rejected = true;
            onRejected.run();
            if (logLimiter.tryAcquire()) {
                LOG.warn(
                        "event=peer-refused remote={} why=\"{}\"",
                        context.channel().remoteAddress(),
                        why);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object tooEarly) {
            ReferenceCountUtil.release(tooEarly);
            ChannelFuture unused = context.close();
        }
    }
}
