package dev.coordinator.server.raft.transport;

import static dev.coordinator.server.raft.transport.PeerClientTls.HANDSHAKE_MILLIS;

import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.time.Time;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * TLS of the connections that this node accepts on its raft port.
 *
 * <p>It uses BoringSSL only for a node that {@linkplain PeerClientTls says} that it does so too, and therefore has a key
 * that BoringSSL accepts. All others get the JDK's TLS, which accepts any key.
 */
final class PeerServerTls {

    private final SslContext jdk;
    private final Optional<SslContext> boringSsl;
    private final Predicate<X509Certificate> isExpected;
    private final Runnable onRejected;
    private final RateLimiter logLimiter;

    /**
     * @param prefersBoringSsl whether to load its native library, and to use it where the keys allow that
     * @param isExpected whether a certificate is that of a node
     * @param onRejected runs for each rejected peer
     */
    PeerServerTls(
            ListenerTls tls,
            boolean prefersBoringSsl,
            Predicate<X509Certificate> isExpected,
            Runnable onRejected,
            Time time) {
        this.jdk = tls.serverContext(List.of());
        this.boringSsl = prefersBoringSsl ? Optional.of(tls.boringSslServerContext()) : Optional.empty();
        this.isExpected = isExpected;
        this.onRejected = onRejected;
        this.logLimiter = RateLimiter.ofLogLines(time);
    }

    void addTo(ChannelPipeline pipeline) {
        pipeline.addLast(new FirstBytesHandler(), new PeerAuthHandler(false, isExpected, onRejected, logLimiter));
        limitHandshake(pipeline);
    }

    /** The limit of TLS itself would begin only with the first bytes. */
    @SuppressWarnings("FutureReturnValueIgnored") // Cancelling the timer can't fail.
    private static void limitHandshake(ChannelPipeline pipeline) {
        Runnable timeOut = () -> pipeline.fireUserEventTriggered(new SslHandshakeCompletionEvent(
                new SslHandshakeTimeoutException("handshake timed out after " + HANDSHAKE_MILLIS + "ms")));
        Future<?> timer = pipeline.channel().eventLoop().schedule(timeOut, HANDSHAKE_MILLIS, TimeUnit.MILLISECONDS);
        PeerAuthHandler.verdict(pipeline.channel()).whenComplete((verdict, _) -> timer.cancel(false));
    }

    /**
     * Replaces itself with TLS when the other side has sent something. Health checks and starting nodes only connect and
     * close, to see whether this node listens, so they cause no failed handshake.
     */
    private final class FirstBytesHandler extends ChannelInboundHandlerAdapter {

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            // The name is in the plain text of the ClientHello. If that arrives in pieces, the JDK serves the node as
            // well.
            boolean peerUsesBoringSsl =
                    ((ByteBuf) bytes).toString(StandardCharsets.ISO_8859_1).contains(PeerClientTls.USES_BORINGSSL);
            Optional<SslContext> chosen =
                    peerUsesBoringSsl ? boringSsl.filter(ListenerTls::usesBoringSsl) : Optional.of(jdk);
            if (chosen.isEmpty()) {
                // The peer might reject this node's key, which would be reported. It now connects again with the JDK.
                ReferenceCountUtil.release(bytes);
                var _ = context.close();
                return;
            }
            SslHandler handler = chosen.get().newHandler(context.alloc());
            handler.setHandshakeTimeoutMillis(0);
            context.pipeline().replace(this, null, handler);
            context.fireChannelRead(bytes);
        }
    }
}
