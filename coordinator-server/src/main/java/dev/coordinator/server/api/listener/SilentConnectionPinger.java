package dev.coordinator.server.api.listener;

import dev.coordinator.time.Time;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Handler of a gRPC listener that pings each client after 50 to 60 s of silence.
 *
 * <p>A proxy closes a connection on which no data flows, such as that of a watch in which nothing happens. TCP keepalive
 * doesn't prevent that, because it carries no data. One timer serves all connections, and runs only while there are
 * some: see {@link GrpcKeepalive} for the cost of a timer for each.
 */
final class SilentConnectionPinger extends ChannelInboundHandlerAdapter {

    static final Duration CHECK_PERIOD = Duration.ofSeconds(10);

    private static final int CHECKS_UNTIL_PING = 6;

    /** The payload of gRPC's own pings. It logs a warning about a response with any other. */
    private static final long PAYLOAD = 0xDEAD;

    private final Time time;
    private final Set<PingedConnection> connections = ConcurrentHashMap.newKeySet();
    private boolean isScheduled;

    SilentConnectionPinger(Time time) {
        this.time = time;
    }

    @Override
    public void channelRead(ChannelHandlerContext listener, Object accepted) {
        PingedConnection connection = new PingedConnection((Channel) accepted);
        connection.channel.pipeline().addFirst(connection);
        connections.add(connection);
        var _ = connection.channel.closeFuture().addListener(_ -> connections.remove(connection));
        scheduleCheck();
        listener.fireChannelRead(accepted);
    }

    private synchronized void scheduleCheck() {
        if (!isScheduled && !connections.isEmpty()) {
            isScheduled = true;
            var _ = time.schedule(CHECK_PERIOD, this::check);
        }
    }

    private void check() {
        synchronized (this) {
            isScheduled = false;
        }
        scheduleCheck();
        connections.forEach(PingedConnection::check);
    }

    private final class PingedConnection extends ChannelInboundHandlerAdapter {

        private final Channel channel;
        private final AtomicInteger silentChecks = new AtomicInteger();

        PingedConnection(Channel channel) {
            this.channel = channel;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object data) {
            silentChecks.set(0);
            context.fireChannelRead(data);
        }

        void check() {
            if (silentChecks.incrementAndGet() % CHECKS_UNTIL_PING != 0) {
                return;
            }
            if (!channel.isOpen()) {
                connections.remove(this); // Netty reports no close of a connection that it couldn't register.
            } else if (channel.isRegistered()) {
                try {
                    channel.eventLoop().execute(this::ping);
                } catch (RejectedExecutionException nodeHasStopped) {
                    connections.remove(this);
                }
            }
        }

        private void ping() {
            ChannelHandlerContext http2 = channel.pipeline().context(Http2ConnectionHandler.class);
            if (http2 != null) {
                var _ = ((Http2ConnectionHandler) http2.handler())
                        .encoder()
                        .writePing(http2, false, PAYLOAD, http2.newPromise());
                http2.flush();
            }
        }
    }
}
