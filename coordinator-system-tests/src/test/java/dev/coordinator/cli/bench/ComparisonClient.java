package dev.coordinator.cli.bench;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Client that sends another server's equivalent of a check-in, on one stream or as single calls.
 */
final class ComparisonClient implements CheckInClient {

    private static final int READ_AHEAD = 1024;

    private final ManagedChannel channel;
    private final EventLoop loop;
    private final ResponseListener responseListener;
    private final MethodDescriptor<byte[], byte[]> method;
    private final Function<SimulatedInstance, byte[]> request;
    private final Predicate<byte[]> success;
    private final IdentityHashMap<SimulatedInstance, byte[]> requests = new IdentityHashMap<>();
    private @Nullable Answers stream;

    /**
     * Creates a client of one server.
     *
     * @param request the constant request of an instance
     * @param success whether a response reports success
     */
    ComparisonClient(
            ManagedChannel channel,
            EventLoop loop,
            ResponseListener responseListener,
            MethodDescriptor<byte[], byte[]> method,
            Function<SimulatedInstance, byte[]> request,
            Predicate<byte[]> success) {
        this.channel = channel;
        this.loop = loop;
        this.responseListener = responseListener;
        this.method = method;
        this.request = request;
        this.success = success;
    }

    @Override
    public void send(SimulatedInstance simulatedInstance) {
        Answers answers = stream;
        if (answers == null) {
            answers = new Answers();
        }
        answers.awaited.add(simulatedInstance);
        answers.call.sendMessage(requests.computeIfAbsent(simulatedInstance, request));
        if (method.getType() == MethodType.UNARY) {
            answers.call.halfClose();
        } else {
            stream = answers;
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    private final class Answers extends ClientCall.Listener<byte[]> {

        private final ClientCall<byte[], byte[]> call = channel.newCall(method, CallOptions.DEFAULT);
        private final Deque<SimulatedInstance> awaited = new ArrayDeque<>();

        Answers() {
            call.start(this, new Metadata());
            call.request(READ_AHEAD);
        }

        @Override
        public void onMessage(byte[] answer) {
            call.request(1);
            SimulatedInstance simulatedInstance = awaited.remove();
            if (success.test(answer)) {
                responseListener.onResponse(simulatedInstance);
            } else {
                responseListener.onFailure(simulatedInstance, "another answer");
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            loop.execute(() -> {
                if (stream == this) {
                    stream = null;
                }
                awaited.forEach(simulatedInstance ->
                        responseListener.onFailure(simulatedInstance, CheckInClient.label(status)));
                awaited.clear();
            });
        }
    }
}
