package dev.coordinator.client;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.Status;
import dev.coordinator.client.internal.SimulatedClient.Network;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.protobuf.StatusProto;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** gRPC channel to a simulated node. Has no deadlines and no flow control. Used on the event loop only. */
final class SimulatedChannel extends ManagedChannel {

    private final Network network;
    private final List<SimulatedCall<?, ?>> calls = new ArrayList<>();
    private boolean shutdown;

    SimulatedChannel(Network network) {
        this.network = network;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        SimulatedCall<Q, R> call = new SimulatedCall<>(method);
        calls.add(call);
        return call;
    }

    @Override
    public String authority() {
        return "simulated";
    }

    @Override
    public ManagedChannel shutdown() {
        return shutdownNow();
    }

    @Override
    public ManagedChannel shutdownNow() {
        shutdown = true;
        calls.forEach(call -> call.cancel(null, null));
        calls.clear();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return shutdown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return shutdown;
    }

    private final class SimulatedCall<Q, R> extends ClientCall<Q, R> {

        private final MethodDescriptor<Q, R> method;
        private Optional<Network.Call> remote = Optional.empty();

        SimulatedCall(MethodDescriptor<Q, R> method) {
            this.method = method;
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            remote = Optional.of(network.open(method.getFullMethodName(), new Network.Responses() {
                @Override
                public void received(byte[] response) {
                    listener.onMessage(method.parseResponse(new ByteArrayInputStream(response)));
                }

                @Override
                public void ended(byte[] status) {
                    calls.remove(SimulatedCall.this);
                    try {
                        StatusException end = StatusProto.toStatusException(Status.parseFrom(status));
                        listener.onClose(
                                end.getStatus(), Objects.requireNonNullElseGet(end.getTrailers(), Metadata::new));
                    } catch (InvalidProtocolBufferException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            }));
        }

        @Override
        public void sendMessage(Q message) {
            try (InputStream encoded = method.streamRequest(message)) {
                byte[] bytes = encoded.readAllBytes();
                remote.ifPresent(call -> call.send(bytes));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void request(int numMessages) {}

        @Override
        public void halfClose() {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            remote.ifPresent(Network.Call::cancel);
        }
    }
}
