package dev.coordinator.gateway.http;

import com.google.protobuf.Message;
import dev.coordinator.gateway.http.HttpExchange.GatewayResponse;
import dev.coordinator.time.Time;
import dev.coordinator.v1.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Handler that serves a stream as server-sent events. In a watch, the id of an event is its cursor, so a client that
 * reconnects continues where it was.
 */
final class WatchHandler implements Route.Handler {

    static final String LAST_EVENT_ID = "Last-Event-ID";
    private static final String BEGIN = "retry: 1000\n\n";
    private static final String KEEP_ALIVE = ":\n\n";
    private static final int KEEP_ALIVE_SECONDS = 15;
    private static final int MAX_PENDING_EVENTS = 16;

    /** Most rejections arrive within this time, also from a node behind an agent. A later one is sent as an event. */
    private static final Duration REJECTION_WAIT = Duration.ofMillis(500);

    private final RpcRoute rpcRoute;
    private final Channel channel;
    private final Time time;
    private final Map<EventLoop, WatchEventQueue> queues = new ConcurrentHashMap<>();

    WatchHandler(RpcRoute rpcRoute, Channel channel, Time time) {
        this.time = time;
        this.rpcRoute = rpcRoute;
        this.channel = channel;
    }

    @Override
    public void handle(GatewayRequest gatewayRequest, HttpExchange httpExchange) throws RequestRejectedException {
        RpcHandler.requireJson(gatewayRequest, rpcRoute.takesBody());
        Map<String, List<String>> parameters =
                new HashMap<>(gatewayRequest.requestTarget().parameters());
        String last = gatewayRequest.headers().get(LAST_EVENT_ID, "");
        if (rpcRoute.isWatch() && !last.isEmpty()) {
            // A client that reconnects repeats the original URL, and adds this header.
            parameters.put("cursor", List.of(last));
        }
        Message message = rpcRoute.parseRequest(gatewayRequest.path(), parameters, gatewayRequest.content());
        new WatchStream(
                        httpExchange,
                        channel.newCall(rpcRoute.method(), CallOptions.DEFAULT),
                        rpcRoute.isWatch() && reconnects(gatewayRequest))
                .begin(gatewayRequest, message);
    }

    /**
     * Whether the client is a browser's {@code EventSource}. It reconnects when its stream ends, but never after a
     * status other than 200.
     */
    private static boolean reconnects(GatewayRequest gatewayRequest) {
        return gatewayRequest.headers().get(HttpHeaderNames.ACCEPT, "").equals(EventStream.TYPE);
    }

    /** Stream of one watch. Used in the event loop of its connection. */
    private final class WatchStream extends ClientCall.Listener<Message> {

        private final HttpExchange httpExchange;
        private final ClientCall<Message, Message> call;
        private final boolean reconnects;
        private final WatchEventQueue.Lane events;
        private final List<Future<?>> timers = new ArrayList<>();
        private Optional<EventStream> stream = Optional.empty();
        private boolean isStopped;

        WatchStream(HttpExchange httpExchange, ClientCall<Message, Message> call, boolean comesBack) {
            this.httpExchange = httpExchange;
            this.call = call;
            this.reconnects = comesBack;
            this.events = queues.computeIfAbsent(httpExchange.loop(), WatchEventQueue::new)
                    .newLane();
        }

        void begin(GatewayRequest gatewayRequest, Message message) {
            call.start(this, CallerHeaders.of(gatewayRequest));
            call.request(MAX_PENDING_EVENTS);
            call.sendMessage(message);
            call.halfClose();
            if (isStopped) {
                return;
            }
            httpExchange.onDisconnect(() -> {
                stop();
                call.cancel("the client has disconnected", null);
            });
            timers.add(time.schedule(REJECTION_WAIT, () -> events.add(this::startStream)));
            timers.add(httpExchange
                    .loop()
                    .scheduleWithFixedDelay(
                            this::sendKeepAlive, KEEP_ALIVE_SECONDS, KEEP_ALIVE_SECONDS, TimeUnit.SECONDS));
        }

        /**
         * The first event has arrived, or no rejection for some time: sends status 200, which can't be changed later.
         */
        private void startStream() {
            if (isStopped || stream.isPresent()) {
                return;
            }
            if (httpExchange.isHead()) {
                stop();
                call.cancel("only the status was requested", null);
                httpExchange.respond(GatewayResponse.withoutBody(
                        HttpResponseStatus.OK, Map.of(HttpHeaderNames.CONTENT_TYPE.toString(), EventStream.TYPE)));
            } else {
                EventStream eventStream = httpExchange.stream();
                stream = Optional.of(eventStream);
                eventStream.send(BEGIN, () -> {});
            }
        }

        private void stop() {
            isStopped = true;
            timers.forEach(timer -> timer.cancel(false));
        }

        /**
         * Queues each message. Messages arrive in order, but some on other threads and some in the event loop, when a
         * sent event makes room for the next. A message that was sent directly would overtake those that wait for the
         * loop.
         */
        @Override
        public void onMessage(Message message) {
            events.add(() -> {
                startStream();
                if (!isStopped) {
                    stream.orElseThrow().send(event(message), () -> call.request(1));
                }
            });
        }

        @Override
        public void onClose(io.grpc.Status status, Metadata trailers) {
            events.add(() -> {
                if (!isStopped && status.isOk()) {
                    startStream();
                    stop();
                    stream.ifPresent(EventStream::end);
                } else if (!isStopped) {
                    HttpError httpError = HttpError.of(status, trailers);
                    if (reconnects && httpError.httpStatus().equals(HttpResponseStatus.SERVICE_UNAVAILABLE)) {
                        startStream();
                    }
                    stop();
                    end(httpError);
                }
            });
        }

        private void end(HttpError httpError) {
            if (stream.isEmpty()) {
                httpExchange.respond(GatewayResponse.of(httpError));
            } else {
                EventStream eventStream = stream.get();
                eventStream.send("event: failure\ndata: " + GatewayJson.print(httpError.status()) + "\n\n", () -> {});
                eventStream.end();
            }
        }

        /**
         * Sends a comment. This detects clients that disappeared silently, and keeps proxies from closing an idle
         * connection.
         */
        private void sendKeepAlive() {
            stream.filter(EventStream::isFlushed).ifPresent(eventStream -> eventStream.send(KEEP_ALIVE, () -> {}));
        }

        private static String event(Message message) {
            String head = message instanceof WatchResponse watched
                    ? "id: " + watched.getCursor() + "\nevent: "
                            + watched.getMessageCase().name().toLowerCase(Locale.ROOT)
                    : "event: message";
            return head + "\ndata: " + GatewayJson.print(message) + "\n\n";
        }
    }
}
