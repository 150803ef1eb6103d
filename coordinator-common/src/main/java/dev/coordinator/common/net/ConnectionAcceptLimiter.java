package dev.coordinator.common.net;

import dev.coordinator.common.net.ListenerLimits.HandshakeFailureListener;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.time.Time;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import javax.net.ssl.SSLException;

/**
 * Limiter of accepted connections. It counts a connection before the first byte is read, so it also counts those that
 * never complete the TLS handshake or send nothing. It closes connections above its limit without a response. That
 * limit is somewhat higher than the limit of the server behind it, which rejects connections with a reason. It also
 * closes those for which the process can spare no file descriptor.
 */
@ChannelHandler.Sharable
public final class ConnectionAcceptLimiter extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = System.getLogger(ConnectionAcceptLimiter.class.getName());
    private static final int EXTRA_CONNECTIONS = 64;

    private final String listener;
    private final FairQuota quota;
    private final FairQuota descriptors;
    private final LimitMeter meter;
    private final HandshakeFailureListener handshakeFailures;
    private final RateLimiter logLimiter;

    /**
     * @param protocol server behind it: grpc or http
     * @param max connections that the server accepts
     */
    public ConnectionAcceptLimiter(String protocol, int max, ListenerLimits listenerLimits, Time time) {
        this.listener = protocol;
        this.logLimiter = RateLimiter.ofLogLines(time);
        this.quota = new FairQuota(max + max / 4 + EXTRA_CONNECTIONS);
        this.descriptors = listenerLimits.descriptors();
        this.meter = listenerLimits.meter();
        this.handshakeFailures = listenerLimits.handshakeFailures();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        Channel connection = (Channel) accepted;
        String origin = RemoteAddress.quotaKey(RemoteAddress.of(connection.remoteAddress()));
        if (tryAcquire(origin)) {
            connection.closeFuture().addListener(closed -> {
                quota.release(origin);
                descriptors.release(origin);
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

    private boolean tryAcquire(String origin) {
        if (!quota.tryAcquire(origin)) {
            return false;
        }
        if (!descriptors.tryAcquire(origin)) {
            quota.release(origin);
            return false;
        }
        return true;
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
                    listener, RemoteAddress.of(connection.remoteAddress()), HandshakeFailureText.of(failure));
        }
    }
}
