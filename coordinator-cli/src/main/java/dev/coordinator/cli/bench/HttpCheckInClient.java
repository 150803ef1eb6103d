package dev.coordinator.cli.bench;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import dev.coordinator.cli.bench.CheckInClient.ResponseListener;
import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Client that sends check-ins as HTTP/1.1 requests, one at a time, over one connection. */
final class HttpCheckInClient implements CheckInClient {

    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private final TcpEndpoint endpoint;
    private final Optional<ClientToken> token;
    private final EventLoop loop;
    private final ResponseListener listener;
    private final Supplier<Optional<SSLEngine>> tls;
    private final Imitated imitated;
    private @Nullable Channel connection;
    private @Nullable SimulatedInstance waiting;

    /** The kind of client whose requests this one sends. */
    enum Imitated {
        /** Requests have no body, and only the status of a response counts. */
        SHELL_SCRIPT,
        /** It sends incarnation and epoch, and reads the response. */
        LIBRARY
    }

    HttpCheckInClient(
            Imitated imitated,
            TcpEndpoint endpoint,
            Optional<ClientToken> token,
            EventLoop loop,
            ResponseListener listener,
            Supplier<Optional<SSLEngine>> tls) {
        this.imitated = imitated;
        this.tls = tls;
        this.endpoint = endpoint;
        this.token = token;
        this.loop = loop;
        this.listener = listener;
    }

    @Override
    public void send(SimulatedInstance instance) {
        waiting = instance;
        Channel open = connection;
        if (open != null) {
            write(open, instance);
        } else {
            ChannelFuture connecting = connect();
            connection = connecting.channel();
            connecting.addListener((ChannelFuture connected) -> {
                if (connected.isSuccess()) {
                    write(connected.channel(), instance);
                } else {
                    onConnectionLost("not connected");
                }
            });
        }
    }

    private ChannelFuture connect() {
        return new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        tls.get().ifPresent(engine -> channel.pipeline().addLast(new SslHandler(engine)));
                        channel.pipeline()
                                .addLast(
                                        new HttpClientCodec(),
                                        new HttpObjectAggregator(MAX_RESPONSE_BYTES),
                                        new HttpResponseHandler());
                    }
                })
                .connect(endpoint.host(), endpoint.port());
    }

    private void write(Channel open, SimulatedInstance instance) {
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.POST,
                "/v1/pools/" + instance.pool() + "/instances/" + instance.instance() + ":checkIn",
                imitated == Imitated.LIBRARY ? body(instance.checkIn()) : Unpooled.EMPTY_BUFFER);
        request.headers()
                .set(HttpHeaderNames.HOST, endpoint.toString())
                .set(HttpHeaderNames.CONTENT_LENGTH, request.content().readableBytes());
        if (imitated == Imitated.LIBRARY) {
            request.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json");
        }
        token.ifPresent(
                credential -> request.headers().set(HttpHeaderNames.AUTHORIZATION, "Bearer " + credential.get()));
        var _ = open.writeAndFlush(request, open.voidPromise());
    }

    private static ByteBuf body(CheckInRequest request) {
        return Unpooled.copiedBuffer(
                "{\"incarnation\":\"" + request.getIncarnation() + "\",\"seq\":" + request.getSeq()
                        + ",\"holdingEpoch\":" + request.getHoldingEpoch() + ",\"nonce\":\""
                        + Long.toUnsignedString(request.getNonce()) + "\"}",
                StandardCharsets.UTF_8);
    }

    private void onResponse(FullHttpResponse response) throws InvalidProtocolBufferException {
        SimulatedInstance instance = waiting;
        if (instance == null) {
            return;
        }
        boolean isOk = response.status().equals(HttpResponseStatus.OK);
        if (isOk && imitated == Imitated.LIBRARY) {
            CheckInResponse.Builder parsed = CheckInResponse.newBuilder();
            JsonFormat.parser()
                    .ignoringUnknownFields()
                    .merge(response.content().toString(StandardCharsets.UTF_8), parsed);
            instance.applyResponse(parsed.build());
        }
        waiting = null;
        if (isOk) {
            listener.onResponse(instance);
        } else {
            listener.onFailure(instance, "HTTP " + response.status());
        }
    }

    private void onConnectionLost(String why) {
        connection = null;
        SimulatedInstance instance = waiting;
        waiting = null;
        if (instance != null) {
            listener.onFailure(instance, why);
        }
    }

    @Override
    public void close() {
        Channel open = connection;
        waiting = null;
        if (open != null) {
            var _ = open.close();
        }
    }

    private final class HttpResponseHandler extends SimpleChannelInboundHandler<FullHttpResponse> {

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response)
                throws InvalidProtocolBufferException {
            onResponse(response);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            onConnectionLost("connection lost");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
