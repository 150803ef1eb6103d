package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.testing.Timeouts;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeCause;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Resync;
import dev.coordinator.v1.Synced;
import dev.coordinator.v1.WatchRequest;
import dev.coordinator.v1.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class WatchTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode one = new FakeNode();
    private final FakeNode two = new FakeNode();
    private final CliRunner cli = new CliRunner().at(one, two);
    private final Thread commandThread = Thread.currentThread();

    @AfterEach
    void stop() {
        one.close();
        two.close();
    }

    @Test
    void theCurrentStateComesFirstThenEveryChangeOnItsLine() {
        one.streams(PoolServiceGrpc.getWatchMethod(), (question, stream) -> {
            stream.onNext(message("c1").setPool(Samples.HELD).build());
            stream.onNext(message("c2").setPool(Samples.VACANT).build());
            stream.onNext(message("c3").setSynced(Synced.getDefaultInstance()).build());
            stream.onNext(message("c4").setChange(vacated()).build());
            stream.onNext(message("c5").setChange(Samples.GRANT).build());
            stream.onNext(message("c6").setResync(Resync.getDefaultInstance()).build());
            stream.onError(Status.PERMISSION_DENIED.asRuntimeException());
        });

        golden.check(1, cli.run("watch"));
    }

    @Test
    void anUnresponsiveNodeDoesNotDelayTheWatch() throws IOException {
        one.streams(PoolServiceGrpc.getWatchMethod(), (question, stream) -> {
            stream.onNext(message("c1").setPool(Samples.HELD).build());
            stream.onError(Status.PERMISSION_DENIED.asRuntimeException());
        });
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + silent.getLocalPort();

            CompletableFuture<Duration> waited = CompletableFuture.supplyAsync(cli.time()::advanceToNextTimer);
            golden.check(4, cli.run("watch", "--endpoints", address, "--timeout", "200ms"));
            assertThat(waited.join()).isEqualTo(Duration.ofMillis(200));

            waited = CompletableFuture.supplyAsync(cli.time()::advanceToNextTimer);
            assertThat(cli.run("watch", "--endpoints", address + "," + one.address(), "--timeout", "6s")
                            .out())
                    .contains("orders", "app-1");
            assertThat(waited.join()).isEqualTo(Duration.ofSeconds(3));
        }
    }

    @Test
    void linesAreWrappedOnATerminalAndOnlyTheKindIsColoured() {
        one.streams(PoolServiceGrpc.getWatchMethod(), (question, stream) -> {
            stream.onNext(message("c1").setChange(Samples.GRANT).build());
            stream.onError(Status.PERMISSION_DENIED.asRuntimeException());
        });

        golden.check(1, cli.withTerminal(80, true).run("watch"));
    }

    @Test
    void aBrokenStreamIsResumedAtAnotherNodeFromTheLastCursor() {
        one.streams(PoolServiceGrpc.getWatchMethod(), (question, stream) -> {
            stream.onNext(message("c1").setSynced(Synced.getDefaultInstance()).build());
            stream.onNext(message("c2").setChange(vacated()).build());
            stream.onError(Status.UNAVAILABLE.withDescription("going down").asRuntimeException());
        });
        two.streams(PoolServiceGrpc.getWatchMethod(), (question, stream) -> {
            stream.onNext(message("c3").setChange(Samples.GRANT).build());
            stream.onError(Status.PERMISSION_DENIED.asRuntimeException());
        });

        Result result = cli.run("watch", "orders", "-o", "json");

        assertThat(result.out().lines().map(line -> line.substring(0, 15)))
                .containsExactly("{\"cursor\":\"c1\",", "{\"cursor\":\"c2\",", "{\"cursor\":\"c3\",");
        assertThat(result.err()).contains(one.address());
        assertThat(one.requests(WatchRequest.class))
                .containsExactly(WatchRequest.newBuilder().setPool("orders").build());
        assertThat(two.requests(WatchRequest.class))
                .containsExactly(WatchRequest.newBuilder()
                        .setPool("orders")
                        .setCursor("c2")
                        .build());
    }

    @Test
    void aSlowWatcherResumesAfterItsStreamWasClosed() {
        AtomicInteger streams = new AtomicInteger();
        one.streams(PoolServiceGrpc.getWatchMethod(), (question, stream) -> {
            if (streams.incrementAndGet() == 1) {
                stream.onNext(message("c1").setChange(vacated()).build());
                stream.onError(FakeNode.refusal(Code.RESOURCE_EXHAUSTED, "too slow", FakeNode.reason("SLOW_WATCHER")));
            } else {
                stream.onError(Status.PERMISSION_DENIED.asRuntimeException());
            }
        });

        assertThat(cli.at(one).run("watch", "--prefix", "ord").status()).isEqualTo(1);
        assertThat(one.requests(WatchRequest.class))
                .containsExactly(
                        WatchRequest.newBuilder().setPrefix("ord").build(),
                        WatchRequest.newBuilder()
                                .setPrefix("ord")
                                .setCursor("c1")
                                .build());
    }

    @Test
    void withoutAnyNodeTheWatchEndsAndPrintsTheCursor() {
        one.streams(PoolServiceGrpc.getWatchMethod(), (question, stream) -> {
            stream.onNext(message("c1").setChange(vacated()).build());
            stream.onCompleted();
            one.refuses(PoolServiceGrpc.getWatchMethod(), Status.UNAVAILABLE.asRuntimeException());
        });
        two.close();

        golden.check(4, cli.run("watch", "--retry-for", "0"));
    }

    @Test
    void aQuietStreamIsNotAnUnresponsiveNode() {
        AtomicInteger streams = new AtomicInteger();
        one.streams(PoolServiceGrpc.getWatchMethod(), (question, stream) -> {
            switch (streams.incrementAndGet()) {
                case 1 -> breakLater(stream);
                case 2 -> {
                    stream.onNext(message("c1").setChange(vacated()).build());
                    breakLater(stream);
                }
                default -> stream.onError(Status.PERMISSION_DENIED.asRuntimeException());
            }
        });

        Result result = cli.at(one).run("watch", "--cursor", "c0", "--retry-for", "1s");

        assertThat(result.status()).isEqualTo(1);
        assertThat(one.requests(WatchRequest.class))
                .extracting(WatchRequest::getCursor)
                .containsExactly("c0", "c0", "c1");
    }

    @Test
    void aNodeThatWaitsForALeaderHasNotResponded() {
        one.streams(PoolServiceGrpc.getWatchMethod(), (question, stream) -> breakLater(stream));

        assertThat(cli.at(one).run("watch").status()).isEqualTo(4);
        assertThat(one.requests(WatchRequest.class)).hasSize(1);
    }

    @Test
    void anAgentWithoutANodeHasNotResponded() {
        one.streams(
                PoolServiceGrpc.getWatchMethod(),
                (question, stream) -> breakLater(
                        stream, FakeNode.refusal(Code.UNAVAILABLE, "no node", FakeNode.reason("NO_COORDINATOR"))));

        assertThat(cli.at(one).run("watch", "--cursor", "c0").status()).isEqualTo(4);
        assertThat(one.requests(WatchRequest.class)).hasSize(1);
    }

    @Test
    void withoutAnyNodeAtTheBeginningTheWatchFails() {
        one.close();
        two.close();

        assertThat(cli.run("watch").status()).isEqualTo(4);
    }

    @Test
    void anInvalidCursorIsNotRetriedAtAnotherNode() {
        one.refuses(PoolServiceGrpc.getWatchMethod(), FakeNode.refusal(Code.INVALID_ARGUMENT, "not a cursor"));

        assertThat(cli.run("watch", "--cursor", "nonsense").status()).isEqualTo(2);
        assertThat(two.requests(WatchRequest.class)).isEmpty();
    }

    @Test
    void ctrlCCancelsTheStreamAndPrintsTheCursor() throws Exception {
        CountDownLatch streaming = new CountDownLatch(1);
        CountDownLatch cancelled = new CountDownLatch(1);
        one.streams(PoolServiceGrpc.getWatchMethod(), (question, stream) -> {
            whenCancelled(stream, cancelled::countDown);
            stream.onNext(message("c1").setSynced(Synced.getDefaultInstance()).build());
            streaming.countDown();
        });
        CompletableFuture<Result> run = CompletableFuture.supplyAsync(() -> cli.run("watch"));
        assertThat(streaming.await(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        await().until(() -> cli.out().endsWith("\n"));

        cli.pressCtrlC();

        golden.check(0, run.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS));
        assertThat(cancelled.await(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
    }

    private void breakLater(StreamObserver<WatchResponse> stream) {
        breakLater(stream, Status.UNAVAILABLE.asRuntimeException());
    }

    /** Counts from when the command waits for a message: the node may have the request before the command notes the time. */
    private void breakLater(StreamObserver<WatchResponse> stream, Throwable failure) {
        var _ = CompletableFuture.runAsync(() -> {
            await().until(() -> commandThread.getState() == Thread.State.WAITING);
            cli.time().advance(Duration.ofMillis(1_200));
            stream.onError(failure);
        });
    }

    private static void whenCancelled(StreamObserver<WatchResponse> stream, Runnable action) {
        ((ServerCallStreamObserver<WatchResponse>) stream).setOnCancelHandler(action);
    }

    private static WatchResponse.Builder message(String cursor) {
        return WatchResponse.newBuilder().setCursor(cursor);
    }

    private static Change vacated() {
        return Change.newBuilder()
                .setPool("orders")
                .setKind(ChangeKind.CHANGE_KIND_VACATED)
                .setCause(ChangeCause.CHANGE_CAUSE_EXPIRED)
                .setFrom("app-0")
                .setEpoch(16)
                .setText("app-0 is no longer primary")
                .setTime(Samples.NOON)
                .build();
    }
}
