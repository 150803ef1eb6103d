package dev.coordinator.common.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ServerChannel;
import java.util.concurrent.TimeUnit;

/**
 * Handler that shares an event loop fairly: in each turn of the loop it reads only a few kilobytes of each
 * connection, or accepts only a few new connections. Otherwise a client that sends thousands of calls at once, or
 * opens hundreds of connections, would be served completely before all others.
 *
 * <p>When a client disconnects, the library still reads all that it has sent at once.
 */
final class FairReadHandler extends ChannelDuplexHandler {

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
            var _ = ctx.executor().schedule(() -> readDeferred(ctx), 0, TimeUnit.NANOSECONDS);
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
