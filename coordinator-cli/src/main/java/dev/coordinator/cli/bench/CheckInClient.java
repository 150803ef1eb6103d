package dev.coordinator.cli.bench;

import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.bootstrap.Bootstrap;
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
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Client that sends check-ins over one connection. Confined to its event loop. */
interface CheckInClient {

    /** Listener for the results, called on the same event loop, but never during {@link #send}. */
    interface ResponseListener {

        void onResponse(SimulatedInstance instance);

        /**
         * The check-in was rejected, or its outcome is unknown.
         *
         * @param why short reason, the same text for the same error
         */
        void onFailure(SimulatedInstance instance, String why);
    }

    /** Label for a failed call: the same text for the same error, so that they can be counted. */
    static String label(Status status) {
        String description = status.getDescription();
        return status.getCode() + (description == null ? "" : ": " + description);
    }

    void send(SimulatedInstance instance);

    void close();

    /** Client that sends all check-ins on one stream, as an agent does. Opens a new stream when one has ended. */
    final class SessionCheckInClient implements CheckInClient {

        private static final int READ_AHEAD = 1024;

        private final ManagedChannel channel;
        private final EventLoop loop;
        private final ResponseListener listener;
        private final LongObjectMap<SimulatedInstance> waiting = new LongObjectHashMap<>();
        private @Nullable ClientCall<SessionRequest, SessionResponse> stream;
        private long lastId;

        SessionCheckInClient(ManagedChannel channel, EventLoop loop, ResponseListener listener) {
            this.channel = channel;
            this.loop = loop;
            this.listener = listener;
        }

        @Override
        public void send(SimulatedInstance instance) {
            ClientCall<SessionRequest, SessionResponse> open = stream;
            if (open == null) {
                open = open();
                stream = open;
            }
            long id = ++lastId;
            waiting.put(id, instance);
            open.sendMessage(instance.request(id));
        }

        private ClientCall<SessionRequest, SessionResponse> open() {
            ClientCall<SessionRequest, SessionResponse> call =
                    channel.newCall(LeaseServiceGrpc.getSessionMethod(), CallOptions.DEFAULT);
            call.start(new SessionResponseHandler(call), new Metadata());
            call.request(READ_AHEAD);
            return call;
        }

        private void handle(SessionResponse response) {
            SimulatedInstance instance = waiting.remove(response.getId());
            if (instance == null) {
                return; // A nudge. The instance checks in soon anyway.
            }
            if (response.hasCheckIn()) {
                instance.applyResponse(response.getCheckIn());
                listener.onResponse(instance);
            } else {
                com.google.rpc.Status error = response.getError();
                instance.forgetHandle();
                listener.onFailure(
                        instance, Status.fromCodeValue(error.getCode()).getCode() + ": " + error.getMessage());
            }
        }

        private void onStreamEnded(ClientCall<SessionRequest, SessionResponse> call, String why) {
            if (call != stream) {
                return;
            }
            stream = null;
            List<SimulatedInstance> unanswered = new ArrayList<>(waiting.values());
            waiting.clear();
            for (SimulatedInstance instance : unanswered) {
                instance.forgetHandle();
                listener.onFailure(instance, why);
            }
        }

        @Override
        public void close() {
            stream = null;
            channel.shutdownNow();
        }

        private final class SessionResponseHandler extends ClientCall.Listener<SessionResponse> {

            private final ClientCall<SessionRequest, SessionResponse> call;

            SessionResponseHandler(ClientCall<SessionRequest, SessionResponse> call) {
                this.call = call;
            }

            @Override
            public void onMessage(SessionResponse response) {
                call.request(1);
                handle(response);
            }

            /** May be called on any thread, and while the stream is being opened. */
            @Override
            public void onClose(Status status, Metadata trailers) {
                loop.execute(() -> onStreamEnded(call, CheckInClient.label(status)));
            }
        }
    }

    /** Client that sends each check-in in full, as a unary call. */
    final class UnaryCheckInClient implements CheckInClient {

        private final ManagedChannel channel;
        private final EventLoop loop;
        private final ResponseListener listener;

        UnaryCheckInClient(ManagedChannel channel, EventLoop loop, ResponseListener listener) {
            this.channel = channel;
            this.loop = loop;
            this.listener = listener;
        }

        @Override
        public void send(SimulatedInstance instance) {
            ClientCalls.asyncUnaryCall(
                    channel.newCall(LeaseServiceGrpc.getCheckInMethod(), CallOptions.DEFAULT),
                    instance.checkIn(),
                    new StreamObserver<CheckInResponse>() {
                        @Override
                        public void onNext(CheckInResponse response) {
                            instance.applyResponse(response);
                        }

                        @Override
                        public void onError(Throwable failure) {
                            loop.execute(() ->
                                    listener.onFailure(instance, CheckInClient.label(Status.fromThrowable(failure))));
                        }

                        @Override
                        public void onCompleted() {
                            listener.onResponse(instance);
                        }
                    });
        }

        @Override
        public void close() {
            channel.shutdownNow();
        }
    }

    /**
     * Client that sends check-ins as HTTP/1.1 requests without a body, one at a time, like a shell script, but over one
     * connection.
     */
    final class HttpCheckInClient implements CheckInClient {

        private static final int MAX_RESPONSE_BYTES = 1 << 20;

        private final TcpEndpoint endpoint;
        private final Optional<ClientToken> token;
        private final EventLoop loop;
        private final ResponseListener listener;
        private @Nullable Channel connection;
        private @Nullable SimulatedInstance waiting;

        HttpCheckInClient(
                TcpEndpoint endpoint, Optional<ClientToken> token, EventLoop loop, ResponseListener listener) {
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
                connect().addListener((ChannelFuture connected) -> {
                    if (connected.isSuccess()) {
                        connection = connected.channel();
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
                    Unpooled.EMPTY_BUFFER);
            request.headers().set(HttpHeaderNames.HOST, endpoint.toString()).set(HttpHeaderNames.CONTENT_LENGTH, 0);
            token.ifPresent(
                    credential -> request.headers().set(HttpHeaderNames.AUTHORIZATION, "Bearer " + credential.get()));
            var unused = open.writeAndFlush(request, open.voidPromise());
        }

        private void onHttpStatus(HttpResponseStatus status) {
            SimulatedInstance instance = waiting;
            waiting = null;
            if (instance != null && status.equals(HttpResponseStatus.OK)) {
                listener.onResponse(instance);
            } else if (instance != null) {
                listener.onFailure(instance, "HTTP " + status);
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
                var unused = open.close();
            }
        }

        private final class HttpResponseHandler extends SimpleChannelInboundHandler<FullHttpResponse> {

            @Override
            protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
                onHttpStatus(response.status());
            }

            @Override
            public void channelInactive(ChannelHandlerContext context) {
                onConnectionLost("connection lost");
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                var unused = context.close();
            }
        }
    }
}
