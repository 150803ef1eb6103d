package dev.coordinator.server.api.call;

import static dev.coordinator.server.api.TestNode.statusOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.rpc.Status;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalIoHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Places of waiting calls. Each handler waits until the test lets it go, and deadlines follow the test's clock. */
final class BlockingCallsTest {

    /** Of {@link BlockingCalls#MAX_WAITING}: half of nine tenths, and one. */
    private static final int SHARE = 2_251;

    private static final int UNFINISHED_SHARE = 4_051;

    private final ManualTime time = new ManualTime();
    private final ScheduledExecutorService timers =
            time.newScheduler(Thread.ofPlatform().daemon().factory());
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
    private final BlockingCalls calls = new BlockingCalls(new CallExecutors(loops, loops), LimitMeter.NONE);
    private final CompletableFuture<GetPoolResponse> response = new CompletableFuture<>();
    private final AtomicInteger running = new AtomicInteger();
    private final String name = UUID.randomUUID().toString();
    private final ManagedChannel channel =
            InProcessChannelBuilder.forName(name).directExecutor().build();
    private Server server;

    @BeforeEach
    void start() throws IOException {
        server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .scheduledExecutorService(timers)
                .deadlineTicker(new Deadline.Ticker() {
                    @Override
                    public long nanoTime() {
                        return time.nanoTime();
                    }
                })
                .addService(ServerServiceDefinition.builder(PoolServiceGrpc.SERVICE_NAME)
                        .addMethod(PoolServiceGrpc.getGetPoolMethod(), calls.blocking(this::handle))
                        .build())
                .build()
                .start();
    }

    private GetPoolResponse handle(GetPoolRequest request) {
        if (request.getPool().equals("broken")) {
            throw new IllegalStateException("a bug in a handler");
        }
        running.incrementAndGet();
        try {
            return BlockingCalls.await(response);
        } finally {
            running.decrementAndGet();
        }
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
        calls.close();
        timers.shutdownNow();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void completedCallsFreeTheirPlaces() throws Exception {
        List<ListenableFuture<GetPoolResponse>> waiting = startWaiting(SHARE);
        assertThat(refusal()).startsWith("calls: at most 5000 calls may wait at one node");

        response.complete(GetPoolResponse.getDefaultInstance());

        assertThat(Futures.allAsList(waiting).get()).hasSize(SHARE);
        assertThat(Futures.allAsList(send(SHARE)).get()).hasSize(SHARE);
    }

    @Test
    void cancelledCallsFreeTheirPlaces() {
        startWaiting(SHARE).subList(0, 10).forEach(call -> call.cancel(true));

        startWaiting(10);

        assertThat(refusal()).startsWith("calls: at most 5000");
    }

    @Test
    void expiredCallsFreeTheirPlaces() {
        var expiring = PoolServiceGrpc.newFutureStub(channel)
                .withDeadlineAfter(1, TimeUnit.HOURS)
                .getPool(GetPoolRequest.getDefaultInstance());
        await().until(() -> running.get() == 1);
        startWaiting(SHARE - 1);
        assertThat(refusal()).startsWith("calls: at most 5000");

        time.advance(Duration.ofHours(2));

        await().until(expiring::isDone);
        startWaiting(1);
    }

    @Test
    void workOfCancelledCallsIsLimitedUntilItEnds() throws Exception {
        startWaiting(SHARE).forEach(call -> call.cancel(true));
        startWaiting(UNFINISHED_SHARE - SHARE).forEach(call -> call.cancel(true));

        assertThat(refusal()).startsWith("calls: at most 9000 calls, cancelled ones included, may be unfinished");

        response.complete(GetPoolResponse.getDefaultInstance());
        await().until(() -> running.get() == 0);
        assertThat(call("p").get()).isNotNull();
    }

    @Test
    void largeRequestNeedsSeveralPlaces() {
        startWaiting(SHARE - 2);

        assertThat(errorOf(call("p".repeat(2 * BlockingCalls.BYTES_PER_PLACE))).getMessage())
                .startsWith("calls: at most 5000");

        startWaiting(2);
    }

    @Test
    void brokenHandlerEndsItsCallAndFreesItsPlace() {
        startWaiting(SHARE - 1);

        assertThat(errorOf(call("broken"))).isEqualTo(ApiErrors.internalError());

        startWaiting(1);
    }

    @Test
    void noHandlerOutlivesTheNode() {
        var waiting = startWaiting(1).getFirst();

        calls.close();

        assertThat(errorOf(waiting)).isEqualTo(ApiErrors.nodeStopping());
        assertThat(errorOf(call("p"))).isEqualTo(ApiErrors.nodeStopping());
    }

    /** Returns when the handlers of these calls run. */
    @CanIgnoreReturnValue
    private List<ListenableFuture<GetPoolResponse>> startWaiting(int number) {
        int before = running.get();
        List<ListenableFuture<GetPoolResponse>> sent = send(number);
        await().until(() -> running.get() == before + number);
        return sent;
    }

    private List<ListenableFuture<GetPoolResponse>> send(int number) {
        return Stream.generate(() -> call("p")).limit(number).toList();
    }

    private ListenableFuture<GetPoolResponse> call(String pool) {
        return PoolServiceGrpc.newFutureStub(channel)
                .getPool(GetPoolRequest.newBuilder().setPool(pool).build());
    }

    private String refusal() {
        return errorOf(call("p")).getMessage();
    }

    private static Status errorOf(Future<?> call) {
        await().until(call::isDone);
        return statusOf(call.exceptionNow());
    }
}
