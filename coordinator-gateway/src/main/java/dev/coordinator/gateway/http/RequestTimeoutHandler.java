package dev.coordinator.gateway.http;

import com.google.rpc.Code;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Timeout of a request from its first byte to its last. The library's read timeouts start again with each byte, so a
 * client could send one now and then and never time out. Fires an {@link HttpError} as a user event.
 */
final class RequestTimeoutHandler extends ChannelInboundHandlerAdapter {

    private final Duration max;
    private boolean isReceiving;
    private @Nullable Future<?> timer;
    private @Nullable ChannelHandlerContext context;

    RequestTimeoutHandler(Duration max) {
        this.max = max;
    }

    /** Most requests arrive in one piece, and need no timer. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        context = ctx;
        isReceiving = true;
        ctx.fireChannelRead(message);
        if (isReceiving && timer == null) {
            timer = ctx.executor().schedule(() -> timedOut(ctx), max.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void timedOut(ChannelHandlerContext ctx) {
        timer = null;
        ctx.fireUserEventTriggered(HttpError.of(
                HttpResponseStatus.REQUEST_TIMEOUT,
                Code.DEADLINE_EXCEEDED,
                "SLOW_REQUEST",
                "a request must arrive completely within " + max.toSeconds()
                        + " s of its first byte; this one was not processed"));
    }

    /** Whether a part of a request has arrived. */
    boolean isReceiving() {
        return isReceiving;
    }

    /** The input that is being read contains the start of another request. */
    void start() {
        isReceiving = true;
    }

    /** The request is complete. */
    void stop() {
        isReceiving = false;
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    /** Lets the decoder continue with bytes that waited for an earlier response. Their request has all of its time. */
    void restart() {
        stop();
        channelRead(Objects.requireNonNull(context), Unpooled.EMPTY_BUFFER);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        stop();
    }
}
