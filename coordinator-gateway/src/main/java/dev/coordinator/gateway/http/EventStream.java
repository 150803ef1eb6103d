package dev.coordinator.gateway.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.flush.FlushConsolidationHandler;

/**
 * Response that is a stream of server-sent events, until one side closes the connection. Used in the event loop of the
 * connection.
 */
final class EventStream {

    static final String TYPE = "text/event-stream";

    private final Channel channel;
    private int pendingWrites;

    /**
     * Starts the response.
     *
     * @param version of the client's HTTP: version 1.0 has no chunks, and reads until the connection ends
     */
    EventStream(Channel channel, HttpVersion version, String date) {
        this.channel = channel;
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        head.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, TYPE)
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set(HttpHeaderNames.DATE, date)
                .set("X-Accel-Buffering", "no")
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        if (version.equals(HttpVersion.HTTP_1_1)) {
            head.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        // Events that are ready together then share one system call.
        channel.pipeline().addLast(new FlushConsolidationHandler(WatchEventQueue.TURN, true));
        var _ = channel.write(head);
    }

    /** @param taken called when the data has been sent */
    void send(String text, Runnable taken) {
        pendingWrites++;
        channel.writeAndFlush(new DefaultHttpContent(ByteBufUtil.writeUtf8(channel.alloc(), text)))
                .addListener((ChannelFuture sent) -> {
                    pendingWrites--;
                    if (sent.isSuccess()) {
                        taken.run();
                    }
                });
    }

    boolean isFlushed() {
        return pendingWrites == 0;
    }

    void end() {
        var _ = channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).addListener(ChannelFutureListener.CLOSE);
    }
}
