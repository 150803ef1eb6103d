package dev.coordinator.server.api;

import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Check-in over gRPC that makes a node load its classes before the first client calls. */
public final class WarmupCall {

    private WarmupCall() {}

    /** Whether the node has responded in time. */
    public static boolean checkIn(String host, int port, Duration timeout) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(host, port).usePlaintext().build();
        try {
            LeaseServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
                    .checkIn(CheckInRequest.newBuilder()
                            .setPool("training")
                            .setInstanceId("b")
                            .build());
            return true;
        } catch (StatusRuntimeException notYet) {
            return false;
        } finally {
            channel.shutdownNow();
        }
    }
}
