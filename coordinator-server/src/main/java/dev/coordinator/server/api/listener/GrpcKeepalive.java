package dev.coordinator.server.api.listener;

import dev.coordinator.common.net.EventLoops;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.epoll.EpollChannelOption;
import java.util.concurrent.TimeUnit;

/**
 * How a node finds out that a gRPC client is gone, so that it can free the connection.
 *
 * <p>gRPC keeps a timer for each connection to send a ping. On a connection with regular check-ins, that timer wakes a
 * thread nearly as often as the check-ins do, only to be set again. So on TCP, {@link SilentConnectionPinger} sends the
 * regular pings, and the kernel closes the connection if the client's host doesn't acknowledge them. gRPC's own pings
 * are rare, and find what the kernel can't see: a frozen client, or one that has vanished behind a proxy.
 */
final class GrpcKeepalive {

    /** Longer than the default interval of check-ins, so that a working client is never probed. */
    private static final int SILENCE_SECONDS = 60;

    private static final int RESPONSE_SECONDS = 10;
    private static final int RARE_PING_MINUTES = 5;

    private GrpcKeepalive() {}

    /** For any listener. */
    static NettyServerBuilder withPings(NettyServerBuilder server) {
        return server.keepAliveTime(SILENCE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(RESPONSE_SECONDS, TimeUnit.SECONDS);
    }

    /** For a TCP listener. Without epoll, the needed socket option is missing, and gRPC's pings do that work. */
    static NettyServerBuilder forTcp(NettyServerBuilder server, EventLoops loops) {
        if (!loops.isNative()) {
            return withPings(server);
        }
        return server.keepAliveTime(RARE_PING_MINUTES, TimeUnit.MINUTES)
                .keepAliveTimeout(RESPONSE_SECONDS, TimeUnit.SECONDS)
                .withChildOption(EpollChannelOption.TCP_USER_TIMEOUT, EventLoops.UNACKNOWLEDGED_MILLIS);
    }
}
