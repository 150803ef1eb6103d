package dev.coordinator.server.api.listener;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.coordinator.common.net.EventLoops;
import dev.coordinator.common.net.ListenerLimits;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.MemoryQuota;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Limits on expensive calls: concurrency per connection and a bounded, fair queue. The test decides when a list call
 * completes.
 */
final class GrpcLimitsTest {

    private static final Metadata.Key<String> NAME = Metadata.Key.of("name", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<String> CALLER = Context.key("caller");
    private static final int WAITING = 10;

    private final EventLoops loops = EventLoops.start("test");
    private final BlockingQueue<PendingListCall> requested = new LinkedBlockingQueue<>();
    private final List<LimitKind> reached = new CopyOnWriteArrayList<>();
    private Server server;
    private ManagedChannel channel;

    private record PendingListCall(String token, String caller, StreamObserver<ListPoolsResponse> response) {

        void serve() {
            response.onNext(ListPoolsResponse.getDefaultInstance());
            response.onCompleted();
        }
    }

    @BeforeEach
    void start() throws Exception {
        CallExecutors callExecutors = new CallExecutors(loops.group(), loops.group());
        GrpcLimits limits =
                new GrpcLimits(100, new ListenerLimits(new MemoryQuota(32 << 20), reached::add), callExecutors);
        server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), InsecureServerCredentials.create())
                .bossEventLoopGroup(loops.group())
                .workerEventLoopGroup(loops.group())
                .channelFactory(loops.tcpServerChannels())
                .directExecutor()
                .addTransportFilter(limits)
                .addStreamTracerFactory(limits.tracers())
                .intercept(limits)
                .addService(ServerInterceptors.intercept(new Pools(), new CallerNameInterceptor()))
                .build()
                .start();
        channel = Grpc.newChannelBuilder("127.0.0.1:" + server.getPort(), InsecureChannelCredentials.create())
                .build();
        getPool(); // Opens the connection, because calls that wait for it are sent in any order.
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
        loops.stop(1_000);
    }

    @Test
    void noCallStartsWhileEarlierResponsesAreUnread() throws Exception {
        List<ListenableFuture<ListPoolsResponse>> responses = listPools();
        List<PendingListCall> first = take(GrpcLimits.MAX_EXPENSIVE_CALLS);

        assertThat(getPool()).as("requests sent before this one have arrived").isNotNull();
        assertThat(requested).isEmpty();

        first.forEach(PendingListCall::serve);
        take(WAITING).forEach(PendingListCall::serve);
        for (ListenableFuture<ListPoolsResponse> response : responses) {
            assertThat(response.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isNotNull();
        }
    }

    @Test
    void queuedCallKeepsItsCallersContext() throws Exception {
        listPools();
        List<PendingListCall> all = new ArrayList<>(take(GrpcLimits.MAX_EXPENSIVE_CALLS));
        List.copyOf(all).forEach(PendingListCall::serve);
        all.addAll(take(WAITING));

        assertThat(all).allSatisfy(call -> assertThat(call.caller()).isEqualTo("caller of " + call.token()));
    }

    @Test
    void cancelledCallsLeaveTheQueue() throws Exception {
        List<ListenableFuture<ListPoolsResponse>> responses = listPools();
        take(GrpcLimits.MAX_EXPENSIVE_CALLS);

        responses.subList(0, GrpcLimits.MAX_EXPENSIVE_CALLS + WAITING - 1).forEach(response -> response.cancel(true));

        await().until(() -> requested.stream().anyMatch(call -> call.token().equals("25")));
    }

    @Test
    void waitingCallsAreLimited() {
        List<ListenableFuture<ListPoolsResponse>> responses =
                listPools(GrpcLimits.MAX_EXPENSIVE_CALLS + GrpcLimits.MAX_WAITING + 1);

        assertThatThrownBy(() -> responses.get(responses.size() - 1).get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .hasMessageContaining("RESOURCE_EXHAUSTED: calls: at most 1000 calls of one connection may wait");
        assertThat(responses.subList(0, responses.size() - 1)).noneMatch(ListenableFuture::isDone);
        assertThat(reached).containsExactly(LimitKind.LONG_ANSWERS);
    }

    private List<ListenableFuture<ListPoolsResponse>> listPools() {
        return listPools(GrpcLimits.MAX_EXPENSIVE_CALLS + WAITING);
    }

    private List<ListenableFuture<ListPoolsResponse>> listPools(int number) {
        List<ListenableFuture<ListPoolsResponse>> responses = new ArrayList<>();
        for (int i = 0; i < number; i++) {
            Metadata name = new Metadata();
            name.put(NAME, "caller of " + i);
            responses.add(PoolServiceGrpc.newFutureStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(name))
                    .listPools(ListPoolsRequest.newBuilder()
                            .setPageToken(Integer.toString(i))
                            .build()));
        }
        return responses;
    }

    private List<PendingListCall> take(int number) {
        List<PendingListCall> taken = new ArrayList<>();
        await().until(() -> {
            requested.drainTo(taken);
            return taken.size() >= number;
        });
        assertThat(taken).hasSize(number);
        return taken;
    }

    @CanIgnoreReturnValue
    private GetPoolResponse getPool() throws Exception {
        return PoolServiceGrpc.newFutureStub(channel)
                .getPool(GetPoolRequest.getDefaultInstance())
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private final class Pools extends PoolServiceGrpc.PoolServiceImplBase {

        @Override
        public void listPools(ListPoolsRequest request, StreamObserver<ListPoolsResponse> response) {
            requested.add(new PendingListCall(request.getPageToken(), CALLER.get(), response));
        }

        @Override
        public void getPool(GetPoolRequest request, StreamObserver<GetPoolResponse> response) {
            response.onNext(GetPoolResponse.getDefaultInstance());
            response.onCompleted();
        }
    }

    /** Sets the caller's name in the context, as authentication does. */
    private static final class CallerNameInterceptor implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            return Contexts.interceptCall(Context.current().withValue(CALLER, headers.get(NAME)), call, headers, next);
        }
    }
}
