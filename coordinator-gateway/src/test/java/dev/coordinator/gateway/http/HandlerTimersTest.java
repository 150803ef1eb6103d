package dev.coordinator.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.common.net.MemoryQuota;
import dev.coordinator.gateway.http.HttpGateway.Timeouts;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a long poll and a watch respond. */
final class HandlerTimersTest {

    private static final Duration MILLISECOND = Duration.ofMillis(1);

    private static final CheckInResponse STANDBY = CheckInResponse.newBuilder()
            .setRole(Role.ROLE_STANDBY)
            .setNextCheckInMs(30_000)
            .build();

    private final ManualTime time = new ManualTime();
    private final EmbeddedChannel connection = new EmbeddedChannel();
    private final LongPolls longPolls = new LongPolls();
    private final RecordingChannel calls = new RecordingChannel();

    @BeforeEach
    void open() {
        Router router = new Router(RpcRoute.all().stream()
                .filter(route -> route.isCheckIn() || route.isStream())
                .map(route -> new Route(
                        route.httpMethod(),
                        route.path(),
                        route.isStream()
                                ? new WatchHandler(route, calls, time)
                                : new CheckInHandler(route, calls, longPolls)))
                .toList());
        connection.freezeTime();
        HttpGateway.assemble(
                connection,
                new RequestDispatcher(
                        router, new CsrfProtection(Set.of()), 10, LimitMeter.NONE, TlsFrontend.NONE, time),
                1_000,
                Timeouts.DEFAULT,
                new MemoryQuota(Long.MAX_VALUE).forConnection(""),
                time);
        connection.pipeline().fireChannelActive();
    }

    @AfterEach
    void close() {
        connection.finishAndReleaseAll();
    }

    @ParameterizedTest
    @CsvSource({"200ms, 33000, 200, 32800", "60s, 100, 100, 50"})
    void longPollEndsWithItsWaitOrWhenTheNextCheckInIsDue(
            String wait, int intervalMillis, long waitedMillis, int nextCheckInMillis) {
        send("POST /v1/pools/orders/instances/b:checkIn?wait=" + wait);
        calls.respond(CheckInResponse.newBuilder()
                .setRole(Role.ROLE_STANDBY)
                .setNextCheckInMs(intervalMillis)
                .build());

        assertThat(receivedAfter(Duration.ofMillis(waitedMillis - 1))).isEmpty();
        assertThat(receivedAfter(MILLISECOND))
                .startsWith("HTTP/1.1 200")
                .contains("ROLE_STANDBY")
                .contains("\"nextCheckInMs\":\"" + nextCheckInMillis + "\"");
    }

    @Test
    void onlyANewDesignationOfItsInstanceEndsALongPollAtOnceAndWithoutARead() {
        send("POST /v1/pools/orders/instances/b:checkIn?wait=60s");
        calls.respond(CheckInResponse.newBuilder()
                .setRole(Role.ROLE_STANDBY)
                .setNextCheckInMs(30_000)
                .setLogIndex(7)
                .build());

        longPolls.designated("orders", "b", 6);
        longPolls.designated("orders", "c", 8);
        longPolls.designated("bills", "b", 8);
        assertThat(receivedAfter(Duration.ZERO)).isEmpty();

        longPolls.designated("orders", "b", 8);
        assertThat(receivedAfter(Duration.ZERO)).contains("ROLE_STANDBY", "\"nextCheckInMs\":\"50\"");
    }

    @Test
    void recallEndsALongPollAndItsConnectionServesTheNextRequest() {
        send("POST /v1/pools/orders/instances/b:checkIn?wait=60s");
        calls.respond(STANDBY);
        write("\r\n\r\n");
        assertThat(receivedAfter(Duration.ofSeconds(1)))
                .as("after the empty lines of a careless client")
                .isEmpty();

        write("\r\n");
        assertThat(receivedAfter(Duration.ZERO)).contains("Long-Poll: recalled", "\"nextCheckInMs\":\"29000\"");
        assertThat(longPolls.count()).isZero();

        send("POST /v1/pools/orders/instances/b:checkIn?wait=1s");
        calls.respond(STANDBY);
        assertThat(receivedAfter(Duration.ofMillis(999))).isEmpty();
        assertThat(receivedAfter(MILLISECOND)).startsWith("HTTP/1.1 200").doesNotContain("Long-Poll");
    }

    @Test
    void recalledLongPollStillWaitsForTheResultOfItsCheckIn() {
        send("POST /v1/pools/orders/instances/b:checkIn?wait=60s");
        write("\r\n\r\n\r\n");
        assertThat(receivedAfter(Duration.ZERO)).isEmpty();

        calls.respond(STANDBY);

        assertThat(receivedAfter(Duration.ZERO)).contains("Long-Poll: recalled", "ROLE_STANDBY");
    }

    @Test
    void silentWatchBeginsAfterHalfASecondAndIsKeptAlive() {
        send("GET /v1/pools:watch");

        assertThat(receivedAfter(Duration.ofMillis(499))).isEmpty();
        assertThat(receivedAfter(MILLISECOND)).startsWith("HTTP/1.1 200").contains("retry: 1000");
        assertThat(receivedAfter(Duration.ofSeconds(15))).contains(":\n\n");
    }

    private void send(String methodAndTarget) {
        write(methodAndTarget + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
    }

    private void write(String text) {
        connection.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
    }

    private String receivedAfter(Duration duration) {
        connection.runPendingTasks();
        time.advance(duration);
        connection.advanceTimeBy(duration.toNanos(), TimeUnit.NANOSECONDS);
        connection.runPendingTasks();
        StringBuilder received = new StringBuilder();
        for (ByteBuf out = connection.readOutbound(); out != null; out = connection.readOutbound()) {
            received.append(out.toString(StandardCharsets.UTF_8));
            out.release();
        }
        return received.toString();
    }

    /** Channel whose calls get no response until the test gives one. */
    private static final class RecordingChannel extends Channel {

        private final List<ClientCall.Listener<?>> listeners = new ArrayList<>();

        @SuppressWarnings("unchecked")
        void respond(Object response) {
            ClientCall.Listener<Object> listener = (ClientCall.Listener<Object>) listeners.remove(0);
            listener.onMessage(response);
            listener.onClose(Status.OK, new Metadata());
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    listeners.add(listener);
                }

                @Override
                public void request(int count) {}

                @Override
                public void sendMessage(Q message) {}

                @Override
                public void halfClose() {}

                @Override
                public void cancel(@Nullable String message, @Nullable Throwable cause) {}
            };
        }

        @Override
        public String authority() {
            return "test";
        }
    }
}
