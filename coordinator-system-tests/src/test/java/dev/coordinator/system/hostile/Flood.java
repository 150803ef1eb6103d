package dev.coordinator.system.hostile;

import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Load of one tenant (one address) that checks in as fast as it can, over many sessions and for its own instances. All
 * of them claim to hold a lease, because such check-ins are rejected last.
 */
final class Flood implements AutoCloseable {

    private static final String ADDRESS = "127.0.0.2";
    private static final int SESSIONS = 8;
    private static final int POOLS = 100;
    private static final int INSTANCES = 10;
    private static final int REOPEN_MILLIS = 200;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();

    Flood(List<String> nodes) {
        for (String node : nodes) {
            ManagedChannel channel = NettyChannelBuilder.forTarget(node)
                    .usePlaintext()
                    .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                        @Override
                        public InetSocketAddress createSocketAddress(
                                java.net.SocketAddress remote, io.grpc.Attributes attributes) {
                            return new InetSocketAddress(ADDRESS, 0);
                        }
                    })
                    .build();
            channels.add(channel);
            for (int session = 0; session < SESSIONS; session++) {
                openSession(channel);
            }
        }
    }

    private void openSession(ManagedChannel channel) {
        if (!channel.isShutdown()) {
            LeaseServiceGrpc.newStub(channel).session(new FloodingObserver(channel));
        }
    }

    /** Number of answered check-ins, through all nodes. */
    long answered() {
        return answered.get();
    }

    /** Number of check-ins rejected because of overload. */
    long refused() {
        return refused.get();
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    /** Sends whenever the connection accepts more. */
    private final class FloodingObserver implements ClientResponseObserver<SessionRequest, SessionResponse> {

        private final ManagedChannel channel;
        private long id;

        FloodingObserver(ManagedChannel channel) {
            this.channel = channel;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<SessionRequest> up) {
            up.setOnReadyHandler(() -> {
                while (up.isReady()) {
                    up.onNext(next());
                }
            });
        }

        private SessionRequest next() {
            id++;
            return SessionRequest.newBuilder()
                    .setId(id)
                    .setCheckIn(CheckInRequest.newBuilder()
                            .setPool("noise-" + id % POOLS)
                            .setInstanceId("i" + id / POOLS % INSTANCES)
                            .setHoldingEpoch(1))
                    .build();
        }

        @Override
        public void onNext(SessionResponse answer) {
            (answer.hasError() ? refused : answered).incrementAndGet();
        }

        /** A node that is stalled ends its sessions. */
        @Override
        public void onError(Throwable ended) {
            CompletableFuture.delayedExecutor(REOPEN_MILLIS, TimeUnit.MILLISECONDS)
                    .execute(() -> openSession(channel));
        }

        @Override
        public void onCompleted() {}
    }
}
