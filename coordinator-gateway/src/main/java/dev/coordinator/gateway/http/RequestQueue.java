package dev.coordinator.gateway.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Queue of the parts of requests that arrive before the previous request is answered. It precedes every handler that
 * responds or rejects, so that responses keep the order of the requests.
 *
 * <p>The library's flow control handler pauses only when reading stops. Then a disconnect would go unnoticed.
 */
final class RequestQueue extends ChannelInboundHandlerAdapter {

    private final Queue<Object> parts = new ArrayDeque<>();
    private final Channel channel;
    private boolean isPaused;

    RequestQueue(Channel channel) {
        this.channel = channel;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object part) {
        if (isPaused) {
            parts.add(part);
        } else {
            ctx.fireChannelRead(part);
        }
    }

    boolean isPaused() {
        return isPaused;
    }

    void pause() {
        isPaused = true;
    }

    /** Passes on the queued parts until the next pause. The connection reads again when none is left. */
    void resume() {
        if (parts.isEmpty()) {
            drain();
        } else {
            // Not called directly, because many short requests would overflow the stack.
            channel.eventLoop().execute(this::drain);
        }
    }

    private void drain() {
        isPaused = false;
        while (!isPaused && !parts.isEmpty()) {
            channel.pipeline().context(this).fireChannelRead(parts.remove());
        }
        if (parts.isEmpty()) {
            channel.config().setAutoRead(true);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        parts.forEach(ReferenceCountUtil::release);
        parts.clear();
    }
}
