package dev.coordinator.gateway.http;

import com.google.protobuf.ByteString;
import dev.coordinator.time.Time;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A request and its response. It may be answered from any thread; only the first response counts. */
final class HttpExchange {

    private final HttpConnection connection;
    private final EventLoop loop;
    private final boolean isHead;
    private final boolean keepsAlive;
    private final HttpVersion version;
    private final Time time;
    private final long receivedNanos;
    private final Optional<PollingInstance> previousQuietPoll;
    private Runnable onDisconnect = () -> {};
    private Runnable onNextRequest = () -> {};
    private boolean hasNextRequest;
    private UnaryOperator<GatewayResponse> transformation = UnaryOperator.identity();
    private boolean answered;

    /** @param loop event loop of the connection */
    HttpExchange(HttpConnection connection, EventLoop loop, HttpRequest request, Time time) {
        this.connection = connection;
        this.loop = loop;
        this.isHead = request.method().equals(HttpMethod.HEAD);
        this.keepsAlive = HttpUtil.isKeepAlive(request);
        this.version = request.protocolVersion();
        this.time = time;
        this.receivedNanos = time.nanoTime();
        this.previousQuietPoll = connection.takeQuietPoll();
    }

    /** The process of an instance that sends long polls, and what it reports about itself. */
    record PollingInstance(String pool, String id, long incarnation, boolean electable, long holdingEpoch) {

        boolean isSameProcess(PollingInstance other) {
            return pool.equals(other.pool) && id.equals(other.id) && incarnation == other.incarnation;
        }
    }

    /** Time since the request was received. */
    Duration age() {
        return time.since(receivedNanos);
    }

    /** Records that this is a long poll in which nothing has happened. Called in the event loop of the connection. */
    void markAsQuietPollOf(PollingInstance instance) {
        connection.setQuietPoll(instance);
    }

    /** Present if the previous request on this connection was {@linkplain #markAsQuietPollOf such a long poll}. */
    Optional<PollingInstance> previousQuietPoll() {
        return previousQuietPoll;
    }

    boolean isHead() {
        return isHead;
    }

    boolean keepsAlive() {
        return keepsAlive;
    }

    HttpVersion version() {
        return version;
    }

    /**
     * Sets what to do if the client disconnects before the response is sent. Called in the event loop of the
     * connection.
     */
    void onDisconnect(Runnable task) {
        onDisconnect = task;
    }

    /** Runs a task when another request waits behind this one: at once if it does. Called in the event loop of the connection. */
    void whenNextRequestWaits(Runnable task) {
        onNextRequest = task;
        if (hasNextRequest) {
            task.run();
        }
    }

    /** A part of the next request has arrived. */
    void nextRequestWaits() {
        hasNextRequest = true;
        onNextRequest.run();
    }

    /** Omits the body of the response, and adds headers. Call it before the response is sent. */
    void omitBody(Map<String, String> more) {
        transformation = gatewayResponse -> {
            Map<String, String> headers = new HashMap<>(gatewayResponse.headers());
            headers.putAll(more);
            return GatewayResponse.withoutBody(gatewayResponse.status(), headers);
        };
    }

    void respond(GatewayResponse gatewayResponse) {
        respond(() -> gatewayResponse);
    }

    /** @param gatewayResponse called in the event loop of the connection */
    void respond(Supplier<GatewayResponse> gatewayResponse) {
        runInEventLoop(() -> {
            if (!answered) {
                answered = true;
                connection.send(this, () -> transformation.apply(gatewayResponse.get()));
            }
        });
    }

    /** Returns the event loop of the connection. */
    EventLoop loop() {
        return loop;
    }

    /** Runs a task in the event loop of the connection: at once if the caller is in that loop. */
    void runInEventLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            enqueue(task);
        }
    }

    /** Runs a task in the event loop of the connection, after all tasks that were submitted before. */
    void enqueue(Runnable task) {
        if (!loop.isShuttingDown()) {
            loop.execute(task);
        }
    }

    /**
     * Starts a stream as the response. Call it in the event loop. {@link #onDisconnect} applies until the connection
     * ends.
     */
    EventStream stream() {
        return connection.stream(version);
    }

    /** The client has disconnected. */
    void disconnected() {
        if (!answered) {
            answered = true;
            onDisconnect.run();
        }
    }

    /**
     * Complete response.
     *
     * @param type content type of the body; empty if there is no body
     * @param headers in addition to those of every response
     */
    record GatewayResponse(HttpResponseStatus status, AsciiString type, ByteString body, Map<String, String> headers) {

        static final AsciiString JSON = AsciiString.cached("application/json");

        static GatewayResponse json(String text) {
            return new GatewayResponse(HttpResponseStatus.OK, JSON, ByteString.copyFromUtf8(text + "\n"), Map.of());
        }

        GatewayResponse with(Map<String, String> more) {
            return new GatewayResponse(status, type, body, more);
        }

        static GatewayResponse of(HttpError httpError) {
            return new GatewayResponse(
                    httpError.httpStatus(),
                    JSON,
                    ByteString.copyFromUtf8(GatewayJson.print(httpError.status()) + "\n"),
                    httpError.headers());
        }

        /** Returns a response without a body. */
        static GatewayResponse withoutBody(HttpResponseStatus status, Map<String, String> headers) {
            return new GatewayResponse(status, AsciiString.EMPTY_STRING, ByteString.EMPTY, headers);
        }
    }
}
