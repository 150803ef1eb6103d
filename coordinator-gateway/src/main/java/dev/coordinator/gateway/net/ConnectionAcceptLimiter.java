package dev.coordinator.gateway.net;

import dev.coordinator.gateway.net.ListenerLimits.HandshakeFailureListener;
import dev.coordinator.gateway.net.ListenerLimits.LimitKind;
import dev.coordinator.gateway.net.ListenerLimits.LimitMeter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Limiter of accepted connections. It counts a connection before the first byte is read, so it also counts those that
 * never complete the TLS handshake or send nothing. It closes connections above its limit without a response. That
 * limit is somewhat higher than the limit of the server behind it, which rejects connections with a reason.
 */
@ChannelHandler.Sharable
public final class ConnectionAcceptLimiter extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = System.getLogger(ConnectionAcceptLimiter.class.getName());
    private static final int EXTRA_CONNECTIONS = 64;

    private final String listener;
    private final FairQuota quota;
    private final LimitMeter meter;
    private final HandshakeFailureListener handshakeFailures;
    private final RateLimiter logLimiter = RateLimiter.ofLogLines();

    /**
     * @param protocol server behind it: grpc or http
     * @param max connections that the server accepts
     */
    public ConnectionAcceptLimiter(String protocol, int max, ListenerLimits listenerLimits) {
        this.listener = protocol;
        this.quota = new FairQuota(max + max / 4 + EXTRA_CONNECTIONS);
        this.meter = listenerLimits.meter();
        this.handshakeFailures = listenerLimits.handshakeFailures();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        Channel connection = (Channel) accepted;
        String origin = RemoteAddress.quotaKey(RemoteAddress.of(connection.remoteAddress()));
        if (quota.tryAcquire(origin)) {
            connection.closeFuture().addListener(closed -> {
                quota.release(origin);
                reportHandshakeFailure(connection);
            });
            FairReadHandler.install(connection);
            ctx.fireChannelRead(accepted);
        } else {
            connection.unsafe().closeForcibly();
            meter.reached(LimitKind.CONNECTIONS);
            if (logLimiter.tryAcquire()) {
                LOG.log(
                        Level.WARNING,
                        "event=connections-turned-away from=\"{0}\" open={1}",
                        origin,
                        Integer.toString(quota.inUse()));
            }
        }
    }

    /** Reports a failed handshake. A client that only disconnected has not failed. */
    private void reportHandshakeFailure(Channel connection) {
        SslHandler tls = connection.pipeline().get(SslHandler.class);
        Throwable failure = tls == null ? null : tls.handshakeFuture().cause();
        if (failure instanceof NotSslRecordException) {
            handshakeFailures.handshakeFailed(
                    listener,
                    RemoteAddress.of(connection.remoteAddress()),
                    "the client doesn't use TLS"); // The exception's message contains what the client sent.
        } else if (failure instanceof SSLException) {
            handshakeFailures.handshakeFailed(
                    listener, RemoteAddress.of(connection.remoteAddress()), String.valueOf(failure.getMessage()));
        }
    }

    /**
     * Handler that shares an event loop fairly: in each turn of the loop it reads only a few kilobytes of each
     * connection, or accepts only a few new connections. Otherwise a client that sends thousands of calls at once, or
     * opens hundreds of connections, would be served completely before all others.
     *
     * <p>When a client disconnects, the library still reads all that it has sent at once.
     */
    static final class FairReadHandler extends ChannelDuplexHandler {

        private static final int MIN_BYTES = 256;
        private static final int MAX_BYTES = 4 * 1024;

        /** A read of this size means that more data is probably available. */
        private static final int MORE_LIKELY_BYTES = MAX_BYTES / 2;

        private boolean isMoreLikely;
        private boolean isDeferred;

        /** Installs the handler. Must be called before any other handler is added to the pipeline. */
        static void install(Channel connection) {
            connection
                    .config()
                    .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(MIN_BYTES, MORE_LIKELY_BYTES, MAX_BYTES)
                            .maxMessagesPerRead(1));
            connection.pipeline().addFirst(new FairReadHandler());
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            isMoreLikely = !(message instanceof ByteBuf piece) || piece.readableBytes() >= MORE_LIKELY_BYTES;
            ctx.fireChannelRead(message);
        }

        /**
         * Defers the next read to the next turn of the event loop. A scheduled task achieves that; a plain task would
         * run in the same turn.
         */
        @Override
        public void read(ChannelHandlerContext ctx) {
            if (isDeferred) {
                return;
            }
            if (isMoreLikely) {
                isMoreLikely = false;
                isDeferred = true;
                var unused = ctx.executor().schedule(() -> readDeferred(ctx), 0, TimeUnit.NANOSECONDS);
            } else {
                ctx.read();
            }
        }

        private void readDeferred(ChannelHandlerContext ctx) {
            isDeferred = false;
            Channel channel = ctx.channel();
            // When the process runs out of file descriptors, the library pauses accepting for a second, then reads
            // itself.
            if (!(channel instanceof ServerChannel) || channel.config().isAutoRead()) {
                ctx.read();
            }
        }
    }
}
