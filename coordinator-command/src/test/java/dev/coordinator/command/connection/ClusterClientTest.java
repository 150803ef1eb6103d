package dev.coordinator.command.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Strings;
import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.command.FakeNode;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.ClusterClient.OutcomeUnknownException;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.testing.Timeouts;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests to one node: their results, and whether it may have received them. */
final class ClusterClientTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final ManualTime time = new ManualTime();
    private final FakeNode node = new FakeNode();

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void largeMessagesAreSentAndReadCompletely() {
        ListPoolsResponse pools = pools(30_000);
        List<Integer> lengths = new ArrayList<>();
        node.answers(PoolServiceGrpc.getListPoolsMethod(), request -> {
            lengths.add(request.getPageToken().length());
            return pools;
        });

        assertThat(pools.getSerializedSize()).isGreaterThan(3 << 20);
        assertThat(read(node.address(), request(Strings.repeat("p", 100_000)))).isEqualTo(pools);
        assertThat(lengths).containsExactly(100_000);
    }

    @Test
    void aNodeIsReachedThroughAUnixDomainSocket() {
        ListPoolsResponse pools = pools(3);
        try (FakeNode here = new FakeNode(folder.resolve("api.sock"))) {
            here.answers(PoolServiceGrpc.getListPoolsMethod(), request -> pools);

            assertThat(read(here.address(), request("p"))).isEqualTo(pools);
        }
    }

    @Test
    void aStreamReconnectsAtOnceToANodeThatIsBack() {
        Path socket = folder.resolve("api.sock");
        Endpoint endpoint = Endpoint.parse("unix:" + socket);
        try (ClusterClient clusterClient = cluster("unix:" + socket, TIMEOUT)) {
            Supplier<ListPoolsResponse> read = () -> clusterClient
                    .openStream(endpoint, PoolServiceGrpc.getListPoolsMethod(), request("p"))
                    .next();
            assertThatThrownBy(read::get).isInstanceOf(StatusRuntimeException.class);

            try (FakeNode back = new FakeNode(socket)) {
                back.answers(PoolServiceGrpc.getListPoolsMethod(), request -> pools(1));

                assertThat(read.get()).isEqualTo(pools(1));
            }
        }
    }

    @Test
    void aRejectionHasItsMessageAndDetails() {
        String words = "100% of \"pöols\" + more\nare gone";
        node.refuses(
                PoolServiceGrpc.getListPoolsMethod(),
                StatusProto.toStatusRuntimeException(Status.newBuilder()
                        .setCode(Code.NOT_FOUND_VALUE)
                        .setMessage(words)
                        .addDetails(Any.pack(
                                ErrorInfo.newBuilder().setReason("NO_POOL").build()))
                        .build()));

        try (ClusterClient clusterClient = cluster(node.address(), TIMEOUT)) {
            assertThatThrownBy(() -> clusterClient.read(PoolServiceGrpc.getListPoolsMethod(), request("p")))
                    .isInstanceOfSatisfying(StatusRuntimeException.class, refusal -> {
                        assertThat(refusal.getStatus().getCode()).isEqualTo(io.grpc.Status.Code.NOT_FOUND);
                        assertThat(refusal.getStatus().getDescription()).isEqualTo(words);
                        assertThat(ErrorDetails.of(refusal).reason()).isEqualTo("NO_POOL");
                    });
        }
    }

    @Test
    void aRequestTimesOut() {
        node.neverAnswers(PoolServiceGrpc.getListPoolsMethod(), time);

        try (ClusterClient clusterClient = cluster(node.address(), Duration.ofSeconds(4))) {
            assertThatThrownBy(() -> clusterClient.writeOnce(PoolServiceGrpc.getListPoolsMethod(), request("p")))
                    .isInstanceOfSatisfying(
                            OutcomeUnknownException.class,
                            unknown -> assertThat(unknown.attempt().endpoint()).hasToString(node.address()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT0.001S", "PT5S", "PT2H", "PT240H"})
    void theNodeReceivesTheTimeLimit(Duration timeout) {
        node.answers(PoolServiceGrpc.getListPoolsMethod(), request -> pools(1));

        try (ClusterClient clusterClient = cluster(node.address(), timeout)) {
            clusterClient.read(PoolServiceGrpc.getListPoolsMethod(), request("p"));
        }

        assertThat(node.timeouts()).containsExactly(timeout);
        assertThat(time.timers()).isEmpty();
    }

    @Test
    void aRequestThatTimesOutWithoutAConnectionWasNotSent() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ClusterClient clusterClient = cluster("127.0.0.1:" + silent.getLocalPort(), TIMEOUT)) {
            CompletableFuture<Duration> waited = CompletableFuture.supplyAsync(time::advanceToNextTimer);

            assertThatThrownBy(() -> clusterClient.writeOnce(PoolServiceGrpc.getListPoolsMethod(), request("p")))
                    .isInstanceOfSatisfying(
                            ClusterUnavailableException.class,
                            silence -> assertThat(silence.attempts())
                                    .extracting(attempt ->
                                            attempt.failure().getStatus().getCode())
                                    .containsExactly(io.grpc.Status.Code.DEADLINE_EXCEEDED));
            assertThat(waited.join()).isEqualTo(TIMEOUT);
        }
    }

    @Test
    void aRequestCanBeCancelled() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        node.streams(PoolServiceGrpc.getListPoolsMethod(), (request, answers) -> asked.countDown());
        Context.CancellableContext context = Context.current().withCancellation();

        try (ClusterClient clusterClient = cluster(node.address(), TIMEOUT)) {
            CompletableFuture<Throwable> end = CompletableFuture.supplyAsync(() -> {
                Context outer = context.attach();
                try {
                    clusterClient.read(PoolServiceGrpc.getListPoolsMethod(), request("p"));
                    return new AssertionError("answered");
                } catch (StatusRuntimeException ended) {
                    return ended;
                } finally {
                    context.detach(outer);
                }
            });
            assertThat(asked.await(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            context.cancel(null);

            assertThat(io.grpc.Status.fromThrowable(end.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                            .getCode())
                    .isEqualTo(io.grpc.Status.Code.CANCELLED);
        }
    }

    /** The server sends its SETTINGS frame, and nothing else. */
    @Test
    void aConnectionClosedAfterTheRequestHasAnUnknownOutcome() throws Exception {
        byte[] settings = {0, 0, 0, 4, 0, 0, 0, 0, 0};
        try (ServerSocket odd = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ClusterClient clusterClient = cluster("127.0.0.1:" + odd.getLocalPort(), TIMEOUT)) {
            CompletableFuture<Void> hungUp = CompletableFuture.runAsync(() -> {
                try (Socket caller = odd.accept()) {
                    caller.getOutputStream().write(settings);
                    awaitRequest(caller);
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });

            assertThatThrownBy(
                            () -> clusterClient.writeOnce(PoolServiceGrpc.getListPoolsMethod(), request("a rare word")))
                    .isInstanceOf(OutcomeUnknownException.class);
            hungUp.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static void awaitRequest(Socket caller) throws IOException {
        StringBuilder received = new StringBuilder();
        while (received.indexOf("a rare word") < 0) {
            int next = caller.getInputStream().read();
            assertThat(next).as("before the question").isNotNegative();
            received.append((char) next);
        }
    }

    @Test
    void aServerWithAnotherProtocolHasReceivedNoRequest() throws Exception {
        byte[] words = "HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        try (ServerSocket odd = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                ClusterClient clusterClient = cluster("127.0.0.1:" + odd.getLocalPort(), Duration.ofSeconds(3))) {
            var _ = CompletableFuture.runAsync(() -> {
                while (!odd.isClosed()) {
                    try (Socket caller = odd.accept()) {
                        caller.getOutputStream().write(words);
                        caller.getInputStream().transferTo(OutputStream.nullOutputStream());
                    } catch (IOException closed) {
                        return;
                    }
                }
            });

            assertThatThrownBy(
                            () -> clusterClient.writeOnce(PoolServiceGrpc.getListPoolsMethod(), request("a rare word")))
                    .isInstanceOfSatisfying(
                            ClusterUnavailableException.class,
                            silence -> assertThat(silence.attempts()).hasSize(1));
        }
    }

    private ListPoolsResponse read(String address, ListPoolsRequest request) {
        try (ClusterClient clusterClient = cluster(address, TIMEOUT)) {
            return clusterClient.read(PoolServiceGrpc.getListPoolsMethod(), request);
        }
    }

    private ClusterClient cluster(String address, Duration timeout) {
        return new ClusterClient(time, List.of(Endpoint.parse(address)), timeout);
    }

    private static ListPoolsRequest request(String token) {
        return ListPoolsRequest.newBuilder().setPageToken(token).build();
    }

    private static ListPoolsResponse pools(int count) {
        ListPoolsResponse.Builder pools = ListPoolsResponse.newBuilder();
        for (int i = 0; i < count; i++) {
            pools.addPools(Pool.newBuilder().setName(Strings.repeat("p", 100) + i));
        }
        return pools.build();
    }
}
