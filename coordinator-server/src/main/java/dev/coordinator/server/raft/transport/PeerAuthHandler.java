package dev.coordinator.server.raft.transport;

import dev.coordinator.common.net.FairQuota;
import dev.coordinator.common.net.HandshakeFailureText;
import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.common.net.RemoteAddress;
import dev.coordinator.server.tls.CertificateRoles;
import dev.coordinator.server.tls.SubjectAlternativeNames;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import java.net.SocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authentication handler behind TLS on the raft port. Lets no data of a peer pass until its certificate has shown
 * the role of a node, and then removes itself.
 *
 * <p>A certificate of the right authority is not sufficient, because clients have such certificates too, and any peer
 * accepted here can write the log.
 */
final class PeerAuthHandler extends ChannelInboundHandlerAdapter {

    /** Result of the handshake and of the check of the certificate. */
    enum PeerVerdict {
        ACCEPTED,
        REJECTED,
        /** The handshake with BoringSSL has failed, perhaps only because of the other node's key. */
        TRY_THE_JDK
    }

    private static final Logger LOG = LoggerFactory.getLogger(PeerAuthHandler.class);
    private static final AttributeKey<CompletableFuture<PeerVerdict>> VERDICT =
            AttributeKey.valueOf("coordinator-peer-verdict");

    /** Quota of connections that have not authenticated yet, so that they do not displace authenticated peers. */
    private static final FairQuota UNAUTHENTICATED = new FairQuota(1_000);

    private final CompletableFuture<PeerVerdict> verdict = new CompletableFuture<>();
    private final boolean canTryTheJdk;
    private final Predicate<X509Certificate> isExpected;
    private final Runnable onRejected;

    /** Limits the log lines, because every connection to the port could cause one. */
    private final RateLimiter logLimiter;

    private boolean rejected;

    /**
     * @param canTryTheJdk whether this node connects again after a failed handshake, and reports only that attempt
     * @param isExpected whether to accept a certificate that has the role
     * @param onRejected runs for each rejected peer
     */
    PeerAuthHandler(
            boolean canTryTheJdk, Predicate<X509Certificate> isExpected, Runnable onRejected, RateLimiter logLimiter) {
        this.canTryTheJdk = canTryTheJdk;
        this.isExpected = isExpected;
        this.onRejected = onRejected;
        this.logLimiter = logLimiter;
    }

    /** Completes with whether the remote side has authenticated as a peer. Rejects a channel without this handler. */
    static CompletableFuture<PeerVerdict> verdict(Channel channel) {
        CompletableFuture<PeerVerdict> verdict = channel.attr(VERDICT).get();
        return verdict == null ? CompletableFuture.completedFuture(PeerVerdict.REJECTED) : verdict;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().attr(VERDICT).set(verdict);
        SocketAddress caller = context.channel().remoteAddress();
        if (caller != null) { // Null if this node initiated the connection.
            limitUnauthenticated(context, RemoteAddress.quotaKey(RemoteAddress.of(caller)));
        }
    }

    private void limitUnauthenticated(ChannelHandlerContext context, String origin) {
        if (UNAUTHENTICATED.tryAcquire(origin)) {
            var _ = verdict.whenComplete((_, _) -> UNAUTHENTICATED.release(origin));
        } else {
            reportRejected(context, "too many unauthenticated connections");
            var _ = context.close();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        verdict.complete(PeerVerdict.REJECTED);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            handshakeCompleted(context, handshake);
        }
        super.userEventTriggered(context, event);
    }

    private void handshakeCompleted(ChannelHandlerContext context, SslHandshakeCompletionEvent handshake) {
        if (!handshake.isSuccess() && canTryTheJdk && !(handshake.cause() instanceof SslHandshakeTimeoutException)) {
            verdict.complete(PeerVerdict.TRY_THE_JDK);
            var _ = context.close();
            return;
        }
        Optional<String> objection = handshake.isSuccess()
                ? findRejectionReason(peerCertificate(context.channel()))
                : Optional.of(HandshakeFailureText.of(handshake.cause()));
        if (objection.isEmpty()) {
            verdict.complete(PeerVerdict.ACCEPTED);
            context.pipeline().remove(this);
        } else {
            reportRejected(context, objection.get());
            var _ = context.close();
        }
    }

    private Optional<String> findRejectionReason(Optional<X509Certificate> shown) {
        if (shown.isEmpty() || !SubjectAlternativeNames.hasUri(shown.get(), CertificateRoles.RAFT_PEER)) {
            return Optional.of("its certificate lacks URI:" + CertificateRoles.RAFT_PEER);
        }
        return isExpected.test(shown.get())
                ? Optional.empty()
                : Optional.of("its certificate names no host where a node of this cluster listens: "
                        + String.join(", ", SubjectAlternativeNames.list(shown.get())));
    }

    /** The certificate of the remote side; empty before its handshake. */
    static Optional<X509Certificate> peerCertificate(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            return Optional.empty();
        }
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
                    "event=peer-refused remote={} why=\"{}\"", context.channel().remoteAddress(), why);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object tooEarly) {
        ReferenceCountUtil.release(tooEarly);
        var _ = context.close();
    }
}
