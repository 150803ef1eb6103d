package dev.coordinator.server.api;

import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Check-ins over gRPC, alone and in a session, that make a node load the classes which its clients need. */
public final class WarmupCall {

    private WarmupCall() {}

    /** Whether the node has responded in time. */
    public static boolean checkIn(String host, int port, ChannelCredentials credentials, Duration timeout)
            throws InterruptedException {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(host, port, credentials).build();
        try {
            LeaseServiceGrpc.LeaseServiceBlockingV2Stub leases = LeaseServiceGrpc.newBlockingV2Stub(channel)
                    .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
            CheckInRequest.Builder request = CheckInRequest.newBuilder().setPool("training");
            var unused = leases.checkIn(request.setInstanceId("b").build());
            BlockingClientCall<SessionRequest, SessionResponse> session = leases.session();
            request.setInstanceId("c" + port).setIncarnation(1).setSeq(System.currentTimeMillis());
            return session.write(SessionRequest.newBuilder()
                            .setId(1)
                            .setCheckIn(request)
                            .build())
                    && session.read() != null;
        } catch (StatusException | StatusRuntimeException notYet) {
            return false;
        } finally {
            channel.shutdownNow();
        }
    }
}
