package dev.coordinator.server.api.listener;

import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.EndableCall;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Rejects malformed requests with INVALID_ARGUMENT, and too large ones with RESOURCE_EXHAUSTED and the limit.
 *
 * <p>The library's error for large messages doesn't state the limit. So the library's limit is higher than this one,
 * and only bounds the memory.
 *
 * <p>The library parses a message before any interceptor sees it, and reports a parse error as UNKNOWN, as if the
 * server were broken. So the parser here never fails: it returns a marker object for the message, and the listener then
 * ends the call.
 */
public final class MessageParsing {

    private MessageParsing() {}

    /** Marker for a message that can't be parsed. */
    private record Unreadable(String why) {}

    /** Marker for a message above the limit, which is not parsed. */
    private record TooLarge(int size) {}

    /**
     * Returns the same service with these checks.
     *
     * @param maxBytes limit of one message
     * @param meter counts messages above the limit
     */
    public static ServerServiceDefinition wrap(ServerServiceDefinition service, int maxBytes, LimitMeter meter) {
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(
                        service.getServiceDescriptor().getName())
                .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
        var methods = service.getMethods().stream()
                .map(method -> wrap(method, maxBytes, meter))
                .toList();
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder guarded = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(guarded::addMethod);
        return guarded.build();
    }

    private static <Q, R> ServerMethodDefinition<Object, R> wrap(
            ServerMethodDefinition<Q, R> method, int maxBytes, LimitMeter meter) {
        MethodDescriptor<Q, R> plain = method.getMethodDescriptor();
        MethodDescriptor<Object, R> guarded = plain.toBuilder(
                        new CheckingMarshaller<>(plain.getRequestMarshaller(), maxBytes), plain.getResponseMarshaller())
                .build();
        // The cast is safe: a handler doesn't depend on the request type, and gets only messages that were parsed.
        @SuppressWarnings("unchecked")
        ServerCallHandler<Object, R> handler = (ServerCallHandler<Object, R>) method.getServerCallHandler();
        return ServerMethodDefinition.create(
                guarded, (call, headers) -> new ParsedCall<>(call, maxBytes, meter).start(headers, handler));
    }

    private record CheckingMarshaller<Q>(MethodDescriptor.Marshaller<Q> plain, int maxBytes)
            implements MethodDescriptor.Marshaller<Object> {

        @Override
        public Object parse(InputStream bytes) {
            try {
                if (bytes instanceof KnownLength) {
                    int size = bytes.available();
                    return size > maxBytes ? new TooLarge(size) : plain.parse(bytes);
                }
                byte[] unpacked = bytes.readNBytes(maxBytes + 1);
                return unpacked.length > maxBytes
                        ? new TooLarge(unpacked.length)
                        : plain.parse(new ByteArrayInputStream(unpacked));
            } catch (IOException e) {
                return new Unreadable(String.valueOf(e.getMessage()));
            } catch (StatusRuntimeException e) {
                Throwable cause = e.getCause();
                return new Unreadable(String.valueOf(cause == null ? e.getMessage() : cause.getMessage()));
            }
        }

        @Override
        @SuppressWarnings("unchecked")
        public InputStream stream(Object message) {
            return plain.stream((Q) message);
        }
    }

    private static final class ParsedCall<R> extends EndableCall<Object, R> {

        private final int maxBytes;
        private final LimitMeter meter;

        ParsedCall(ServerCall<Object, R> call, int maxBytes, LimitMeter meter) {
            super(call);
            this.maxBytes = maxBytes;
            this.meter = meter;
        }

        @Override
        protected void messageReceived(Object message) {
            switch (message) {
                case Unreadable(String why) -> end(ApiErrors.malformed(why));
                case TooLarge(int size) -> {
                    meter.reached(LimitKind.MESSAGE_BYTES);
                    end(ApiErrors.limitReached("message", "bytes in one message", maxBytes, size));
                }
                default -> super.messageReceived(message);
            }
        }
    }
}
