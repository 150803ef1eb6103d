package dev.coordinator.gateway.http;

import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.MemoryQuota;
import dev.coordinator.common.net.RemoteAddress;
import dev.coordinator.gateway.http.HttpExchange.GatewayResponse;
import dev.coordinator.gateway.http.HttpExchange.PollingInstance;
import dev.coordinator.gateway.http.HttpGateway.Timeouts;
import dev.coordinator.gateway.http.RequestDispatcher.Client;
import dev.coordinator.time.Time;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContentCompressor;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.WriteTimeoutException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Date;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connection of a client. Serves one request after the other, and answers each before it looks at the next. Runs in the
 * event loop of the connection.
 */
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {

    private static final Duration MAX_GAP_BETWEEN_POLLS = Duration.ofSeconds(1);
    private static final Logger LOG = System.getLogger(HttpConnection.class.getName());

    private final RequestDispatcher requestDispatcher;
    private final Timeouts timeouts;
    private final RequestTimeoutHandler requestTimeout;
    private final PausableRequestDecoder decoder;
    private final Channel channel;
    private final MemoryQuota.Share memory;
    private final Time time;
    /** Request whose response isn't sent yet. */
    private @Nullable HttpExchange current;

    private @Nullable Client client;
    private Optional<PollingInstance> quietPoll = Optional.empty();
    private long quietPollEndNanos;
    private boolean isCounted;
    private boolean isStreaming;
    private volatile boolean draining;
    private boolean closing;

    HttpConnection(
            RequestDispatcher requestDispatcher,
            Timeouts timeouts,
            RequestTimeoutHandler requestTimeout,
            PausableRequestDecoder decoder,
            Channel channel,
            MemoryQuota.Share memory,
            Time time) {
        this.time = time;
        this.requestDispatcher = requestDispatcher;
        this.timeouts = timeouts;
        this.requestTimeout = requestTimeout;
        this.decoder = decoder;
        this.channel = channel;
        this.memory = memory;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        isCounted = requestDispatcher.tryOpen(RemoteAddress.of(channel.remoteAddress()));
        if (!isCounted) {
            reject(requestDispatcher.rejectConnection());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (isCounted) {
            requestDispatcher.closed(RemoteAddress.of(channel.remoteAddress()));
        }
        HttpExchange open = current;
        if (open != null) {
            current = null;
            open.disconnected();
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
        if (closing) {
            return;
        }
        requestTimeout.stop();
        decoder.pause();
        try {
            StrictRequestDecoder.requireValid(request);
        } catch (RequestRejectedException e) {
            if (e.httpError().httpStatus().equals(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE)) {
                requestDispatcher.limitReached(LimitKind.HEADERS);
            }
            reject(e.httpError());
            return;
        }
        HttpExchange httpExchange = new HttpExchange(this, channel.eventLoop(), request, time);
        current = httpExchange;
        requestDispatcher.dispatch(request, httpExchange, client());
    }

    /** Returns the client. The TLS handshake is complete when a request arrives. */
    private Client client() {
        Client known = client;
        if (known == null) {
            known = requestDispatcher.client(channel);
            client = known;
        }
        return known;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event.equals(PausableRequestDecoder.NEXT_REQUEST_WAITS) && current != null) {
            current.nextRequestWaits();
            return;
        }
        if (decoder.isPaused()) {
            // The next request has time until this one is answered.
            return;
        }
        if (event instanceof HttpError httpError) {
            reject(httpError);
        } else if (event instanceof IdleStateEvent) {
            close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // Clients may stop reading or disconnect at any time, also during a request.
        if (cause instanceof WriteTimeoutException) {
            if (isStreaming) {
                requestDispatcher.watcherTimedOut(RemoteAddress.of(channel.remoteAddress()), timeouts.response());
            }
        } else if (!(cause instanceof IOException || cause instanceof CodecException)) {
            LOG.log(Level.WARNING, "event=http-connection-broken peer=" + channel.remoteAddress(), cause);
        }
        close();
    }

    EventStream stream(HttpVersion version) {
        isStreaming = true;
        return new EventStream(channel, version, date());
    }

    /** The node is stopping: the next response is the last one, and says so. */
    void endAfterNextResponse() {
        draining = true;
    }

    /** Closes the connection unless a request is in progress. */
    void closeIfIdle() {
        channel.eventLoop().execute(() -> {
            if (current == null && !requestTimeout.isReceiving()) {
                close();
            }
        });
    }

    /** Sends a response. Call it in the event loop. */
    void send(HttpExchange httpExchange, Supplier<GatewayResponse> made) {
        if (httpExchange != current) {
            return;
        }
        boolean stays = httpExchange.keepsAlive() && !draining;
        GatewayResponse gatewayResponse = build(made);
        boolean hasRoom = memory.tryReserve(gatewayResponse.body().size());
        int size = hasRoom ? gatewayResponse.body().size() : 0;
        FullHttpResponse response = response(
                hasRoom ? gatewayResponse : GatewayResponse.of(requestDispatcher.rejectOverMemory()),
                httpExchange.isHead());
        if (!stays) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        } else if (httpExchange.version().equals(HttpVersion.HTTP_1_0)) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
        }
        channel.writeAndFlush(response).addListener(sent -> {
            memory.release(size);
            current = null;
            if (!sent.isSuccess() || !stays || draining) {
                close();
            } else {
                readNext();
            }
        });
    }

    private void readNext() {
        if (!decoder.hasWaitingBytes()) {
            decoder.resume();
            requestTimeout.stop();
            channel.config().setAutoRead(true);
            return;
        }
        if (decoder.isDecoding()) {
            // A task would come too late if the end of the client's input is read next.
            decoder.resume();
            requestTimeout.start();
            return;
        }
        // Not called directly, because many short requests would overflow the stack.
        channel.eventLoop().execute(() -> {
            if (channel.isActive()) {
                decoder.resume();
                requestTimeout.restart();
                if (!decoder.hasWaitingBytes()) {
                    channel.config().setAutoRead(true);
                }
            }
        });
    }

    private void close() {
        var _ = channel.close();
    }

    /**
     * Rejects an incomplete or malformed request and closes the connection, because the start of the next request can't
     * be determined.
     */
    private void reject(HttpError httpError) {
        if (closing) {
            return;
        }
        closing = true;
        // Closing a connection with unread data resets it, and the client may lose the response.
        channel.pipeline().replace(StrictRequestDecoder.class, "discard", new SimpleChannelInboundHandler<ByteBuf>() {
            @Override
            protected void channelRead0(ChannelHandlerContext ctx, ByteBuf ignored) {}
        });
        channel.config().setAutoRead(true);
        FullHttpResponse response = response(GatewayResponse.of(httpError), false);
        response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        // Bypasses the compressor, which expects a request for each response.
        var _ = channel.pipeline()
                .context(HttpContentCompressor.class)
                .writeAndFlush(response)
                .addListener(sent -> shutdownOutput());
        Future<?> timer = time.schedule(timeouts.closing(), this::close);
        channel.closeFuture().addListener(closed -> timer.cancel(false));
    }

    /** Signals the end of the response. With TLS, closing the connection does that. */
    private void shutdownOutput() {
        if (channel instanceof DuplexChannel duplex && channel.pipeline().get(SslHandler.class) == null) {
            var _ = duplex.shutdownOutput();
        }
    }

    private static GatewayResponse build(Supplier<GatewayResponse> made) {
        try {
            return made.get();
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            LOG.log(Level.ERROR, "event=answer-not-made", e);
            return GatewayResponse.of(HttpError.internalError());
        }
    }

    /** Returns the current time in the format of HTTP. */
    @SuppressWarnings("JavaUtilDate") // The library accepts no other type.
    private String date() {
        return DateFormatter.format(new Date(time.millis()));
    }

    private FullHttpResponse response(GatewayResponse gatewayResponse, boolean isHead) {
        ByteBuf body = isHead
                ? Unpooled.EMPTY_BUFFER
                : Unpooled.wrappedBuffer(gatewayResponse.body().asReadOnlyByteBuffer());
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, gatewayResponse.status(), body);
        if (!gatewayResponse.type().isEmpty()) {
            response.headers().set(HttpHeaderNames.CONTENT_TYPE, gatewayResponse.type());
        }
        if (gatewayResponse.status().code() != 204 && gatewayResponse.status().code() != 304) {
            response.headers()
                    .set(HttpHeaderNames.CONTENT_LENGTH, gatewayResponse.body().size());
        }
        response.headers()
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set(HttpHeaderNames.DATE, date());
        gatewayResponse.headers().forEach(response.headers()::set);
        return response;
    }

    void setQuietPoll(PollingInstance instance) {
        quietPoll = Optional.of(instance);
        quietPollEndNanos = time.nanoTime();
    }

    /**
     * Returns the instance of the previous request, once, if that was a long poll in which nothing happened, and has just
     * ended. After a longer gap, the instance may have been designated meanwhile.
     */
    Optional<PollingInstance> takeQuietPoll() {
        Optional<PollingInstance> previous =
                time.since(quietPollEndNanos).compareTo(MAX_GAP_BETWEEN_POLLS) <= 0 ? quietPoll : Optional.empty();
        quietPoll = Optional.empty();
        return previous;
    }
}
