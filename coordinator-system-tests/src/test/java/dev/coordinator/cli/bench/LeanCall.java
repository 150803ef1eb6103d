package dev.coordinator.cli.bench;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Call on a {@link LeanChannel}, without metadata, deadline or compression. Confined to the channel's event loop. */
final class LeanCall<Q, A> extends ClientCall<Q, A> {

    /** Each message begins with a byte for its compression, and four for its length. */
    private static final int PREFIX_BYTES = 5;

    private static final Status CLOSED = Status.UNAVAILABLE.withDescription("the connection or its stream was closed");

    private final MethodDescriptor<Q, A> method;
    private final String authority;
    private final Channel socket;
    private final Future<?> handshake;
    private final Promise<Http2StreamChannel> stream;

    LeanCall(MethodDescriptor<Q, A> method, String authority, Channel socket, Future<?> handshake) {
        this.method = method;
        this.authority = authority;
        this.socket = socket;
        this.handshake = handshake;
        this.stream = socket.eventLoop().newPromise();
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
        stream.addListener(opened -> {
            if (!opened.isSuccess()) {
                listener.onClose(CLOSED, new Metadata());
            }
        });
        handshake.addListener(ended -> {
            if (ended.isSuccess()) {
                var _ = new Http2StreamChannelBootstrap(socket)
                        .handler(new ResponseReader(listener))
                        .open(stream);
            } else {
                stream.tryFailure(ended.cause());
            }
        });
        write(new DefaultHttp2HeadersFrame(new DefaultHttp2Headers()
                .method("POST")
                .scheme("https")
                .authority(authority)
                .path("/" + method.getFullMethodName())
                .add("content-type", "application/grpc")
                .add("te", "trailers")));
    }

    @Override
    public void sendMessage(Q message) {
        try (InputStream encoded = method.streamRequest(message)) {
            byte[] bytes = encoded.readAllBytes();
            write(new DefaultHttp2DataFrame(
                    Unpooled.buffer().writeByte(0).writeInt(bytes.length).writeBytes(bytes)));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void halfClose() {
        write(new DefaultHttp2DataFrame(true));
    }

    /** The flush comes later, so that the frames of a request share a packet, as they do in gRPC. */
    private void write(Http2StreamFrame frame) {
        stream.addListener(opened -> {
            if (opened.isSuccess()) {
                var _ = stream.getNow().write(frame);
                socket.eventLoop().execute(stream.getNow()::flush);
            }
        });
    }

    @Override
    public void request(int messages) {
        // Every response is delivered at once.
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        write(new DefaultHttp2ResetFrame(Http2Error.CANCEL));
    }

    private final class ResponseReader extends SimpleChannelInboundHandler<Http2StreamFrame> {

        private final Listener<A> listener;
        private final ByteBuf received = Unpooled.buffer();
        private Status status = CLOSED;

        ResponseReader(Listener<A> listener) {
            super(Http2StreamFrame.class);
            this.listener = listener;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Http2StreamFrame frame) {
            if (frame instanceof Http2DataFrame data) {
                received.writeBytes(data.content());
                deliverCompleteMessages();
            } else if (frame instanceof Http2HeadersFrame trailers && trailers.isEndStream()) {
                status = Status.fromCodeValue(trailers.headers().getInt("grpc-status", Status.Code.UNKNOWN.value()))
                        .withDescription(
                                trailers.headers().get("grpc-message", "").toString());
                // Later, because a stream that both sides have ended closes without a reset.
                context.executor().execute(() -> {
                    var _ = context.close();
                });
            }
        }

        private void deliverCompleteMessages() {
            while (received.isReadable(PREFIX_BYTES) && received.isReadable(PREFIX_BYTES + received.getInt(1))) {
                int length = received.skipBytes(1).readInt();
                listener.onMessage(method.parseResponse(new ByteBufInputStream(received.readSlice(length))));
                received.discardReadBytes();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            listener.onClose(status, new Metadata());
        }
    }
}
