package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.bench.CheckInClient.ResponseListener;
import dev.coordinator.cli.bench.CheckInClient.SessionCheckInClient;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.SessionResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The session of a benchmark, with a node whose responses the test delivers. */
final class SessionCheckInClientTest {

    private static final SessionResponse FIRST_RESPONSE = SessionResponse.newBuilder()
            .setId(1)
            .setCheckIn(CheckInResponse.newBuilder().setHandle(4101))
            .build();

    private final SimulatedInstance instance = new SimulatedInstance("pool", "a", 7);
    private final FakeChannel node = new FakeChannel();
    private final List<String> results = new ArrayList<>();

    private final SessionCheckInClient client =
            new SessionCheckInClient(node, new EmbeddedChannel().eventLoop(), new ResponseListener() {
                @Override
                public void onResponse(SimulatedInstance answered) {
                    results.add("response");
                }

                @Override
                public void onFailure(SimulatedInstance failed, String why) {
                    results.add(why);
                }
            });

    @Test
    void responseGivesTheInstanceItsHandle() {
        client.send(instance);

        node.responses.accept(FIRST_RESPONSE);

        assertThat(instance.hasHandle()).isTrue();
        assertThat(results).containsExactly("response");
    }

    @Test
    void responseThatArrivesAfterTheCloseIsIgnored() {
        client.send(instance);
        client.close();

        node.responses.accept(FIRST_RESPONSE);

        assertThat(instance.hasHandle()).isFalse();
        assertThat(results).isEmpty();
    }

    /** Like a real channel, it may still deliver a response after its shutdown. */
    private static final class FakeChannel extends ManagedChannel {

        private Consumer<Object> responses = response -> {};

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                @SuppressWarnings("unchecked") // The only method is that of a session.
                public void start(Listener<R> listener, Metadata headers) {
                    responses = response -> listener.onMessage((R) response);
                }

                @Override
                public void request(int messages) {}

                @Override
                public void cancel(@Nullable String message, @Nullable Throwable cause) {}

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {}
            };
        }

        @Override
        public String authority() {
            return "node";
        }

        @Override
        public ManagedChannel shutdown() {
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return false;
        }
    }
}
