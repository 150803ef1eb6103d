package dev.coordinator.common.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/**
 * Handler that drops a flush if nothing was written since the previous one. HTTP/2 flushes after each read, and TLS does
 * nearly as much work for an empty flush as for a response.
 */
final class EmptyFlushFilter extends ChannelOutboundHandlerAdapter {

    private boolean hasWritten;

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        hasWritten = true;
        var _ = context.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (hasWritten) {
            hasWritten = false;
            context.flush();
        }
    }
}
