package dev.coordinator.gateway.http;

import com.google.rpc.Code;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.MemoryQuota;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.FullHttpMessage;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import org.jspecify.annotations.Nullable;

/**
 * Aggregator of complete requests. The library's alone has no limit for all connections together, and sends no reason
 * with a rejection. This one fires an {@link HttpError} as a user event.
 */
final class RequestAggregator extends HttpObjectAggregator {

    private final RequestDispatcher requestDispatcher;
    private final MemoryQuota.Share memory;
    private int reservedBytes;

    /** @param memory quota for the body until it is complete */
    RequestAggregator(int maxBodyBytes, RequestDispatcher requestDispatcher, MemoryQuota.Share memory) {
        super(maxBodyBytes);
        this.requestDispatcher = requestDispatcher;
        this.memory = memory;
    }

    @Override
    protected void aggregate(FullHttpMessage begun, HttpContent more) throws Exception {
        int bytes = more.content().readableBytes();
        if (memory.tryReserve(bytes)) {
            reservedBytes += bytes;
            super.aggregate(begun, more);
        } else {
            ctx().fireUserEventTriggered(requestDispatcher.rejectOverMemory());
        }
    }

    @Override
    protected void finishAggregation(FullHttpMessage complete) throws Exception {
        releaseMemory();
        super.finishAggregation(complete);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) throws Exception {
        releaseMemory();
        super.handlerRemoved(ctx);
    }

    private void releaseMemory() {
        memory.release(reservedBytes);
        reservedBytes = 0;
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext ctx, HttpMessage message) {
        requestDispatcher.limitReached(LimitKind.MESSAGE_BYTES);
        ctx.fireUserEventTriggered(
                HttpError.tooLarge(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, "body", maxContentLength()));
    }

    /** Responds to a client that waits for permission to send its body. A body that is too large is rejected later. */
    @Override
    protected @Nullable Object newContinueResponse(HttpMessage start, int maxBytes, ChannelPipeline pipeline) {
        if (start.headers().contains(HttpHeaderNames.EXPECT) && !HttpUtil.is100ContinueExpected(start)) {
            ctx().fireUserEventTriggered(HttpError.of(
                    HttpResponseStatus.EXPECTATION_FAILED,
                    Code.INVALID_ARGUMENT,
                    "EXPECTATION_FAILED",
                    "the only supported expectation is 100-continue"));
            return null;
        }
        boolean isTooLarge = HttpUtil.is100ContinueExpected(start) && HttpUtil.getContentLength(start, -1L) > maxBytes;
        return isTooLarge ? null : super.newContinueResponse(start, maxBytes, pipeline);
    }
}
