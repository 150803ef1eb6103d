package dev.coordinator.gateway.http;

import com.google.protobuf.Message;
import com.google.rpc.Code;
import dev.coordinator.gateway.http.HttpExchange.GatewayResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Handler that makes a unary gRPC call. */
record RpcHandler(RpcRoute rpcRoute, Channel channel, Translation translation) implements Route.Handler {

    /** Longer than any operation takes. An operation that exceeds it may still be applied. */
    private static final int DEADLINE_SECONDS = 30;

    /** Parameters are ignored: JSON has no charset but UTF-8, and a body in another one is rejected when it is read. */
    private static final Pattern JSON = Pattern.compile("application/json[ \t]*(;.*)?", Pattern.CASE_INSENSITIVE);

    /** Translates the response of a call to HTTP. */
    @FunctionalInterface
    interface Translation {
        GatewayResponse of(GatewayRequest gatewayRequest, Message response);
    }

    /** Returns a handler that sends the response of the call as JSON. */
    static RpcHandler plain(RpcRoute rpcRoute, Channel channel) {
        return new RpcHandler(rpcRoute, channel, (_, response) -> GatewayResponse.json(GatewayJson.print(response)));
    }

    @Override
    public void handle(GatewayRequest gatewayRequest, HttpExchange httpExchange) throws RequestRejectedException {
        requireJson(gatewayRequest, rpcRoute.takesBody());
        handle(gatewayRequest, gatewayRequest.requestTarget().parameters(), httpExchange);
    }

    /** @param parameters query parameters that belong to the call */
    void handle(GatewayRequest gatewayRequest, Map<String, List<String>> parameters, HttpExchange httpExchange)
            throws RequestRejectedException {
        Message message = rpcRoute.parseRequest(gatewayRequest.path(), parameters, gatewayRequest.content());
        httpExchange.onDisconnect(call(
                channel,
                rpcRoute.method(),
                message,
                CallerHeaders.of(gatewayRequest),
                response -> httpExchange.respond(() -> translation.of(gatewayRequest, response)),
                httpError -> httpExchange.respond(() -> GatewayResponse.of(httpError))));
    }

    /**
     * Makes a call.
     *
     * @param headers identify the caller
     * @param answered receives the response. Either this or {@code failed} is called, once, on any thread, possibly
     *     before this method returns
     * @return cancels the call
     */
    static Runnable call(
            Channel channel,
            MethodDescriptor<Message, Message> method,
            Message message,
            Metadata headers,
            Consumer<Message> answered,
            Consumer<HttpError> failed) {
        ClientCall<Message, Message> call = ClientInterceptors.intercept(
                        channel, MetadataUtils.newAttachHeadersInterceptor(headers))
                .newCall(method, CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS));
        ClientCalls.asyncUnaryCall(call, message, new StreamObserver<>() {
            private @Nullable Message response;

            @Override
            public void onNext(Message message) {
                response = message;
            }

            @Override
            public void onError(Throwable e) {
                Metadata trailers = Status.trailersFromThrowable(e);
                failed.accept(HttpError.of(Status.fromThrowable(e), trailers == null ? new Metadata() : trailers));
            }

            @Override
            public void onCompleted() {
                answered.accept(Objects.requireNonNull(response));
            }
        });
        return () -> call.cancel("the client has disconnected", null);
    }

    /**
     * Requires the content type JSON for a body. A page of another site can't make a browser send that type without
     * this node's consent.
     */
    static void requireJson(GatewayRequest gatewayRequest, boolean takesBody) throws RequestRejectedException {
        if (!gatewayRequest.content().isReadable()) {
            return;
        }
        if (!takesBody) {
            throw new RequestRejectedException(HttpError.badRequest("this request must not have a body"));
        }
        HttpHeaders headers = gatewayRequest.headers();
        if (headers.contains(HttpHeaderNames.CONTENT_ENCODING)) {
            throw unsupported("the body must not be encoded", HttpHeaderNames.ACCEPT_ENCODING, "identity");
        }
        if (!JSON.matcher(headers.get(HttpHeaderNames.CONTENT_TYPE, "")).matches()) {
            throw unsupported(
                    "a body needs the header Content-Type: application/json (curl --json, or -H)",
                    HttpHeaderNames.ACCEPT,
                    "application/json");
        }
    }

    private static RequestRejectedException unsupported(String message, CharSequence header, String value) {
        return new RequestRejectedException(HttpError.of(
                        HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
                        Code.INVALID_ARGUMENT,
                        "UNSUPPORTED_MEDIA_TYPE",
                        message)
                .with(header, value));
    }
}
