package dev.coordinator.server.node;

import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Check-ins over gRPC, alone and in a session, that make a node load the classes which its clients need. */
final class WarmupCall {

    private WarmupCall() {}

    /** Whether the node has responded in time. */
    static boolean checkIn(String host, int port, Duration timeout, Time time) throws InterruptedException {
        return checkIn(host, port, InsecureChannelCredentials.create(), timeout, time);
    }

    /** The same with mutual TLS. */
    static boolean checkIn(
            String host, int port, Path authority, Path certificate, Path key, Duration timeout, Time time)
            throws IOException, InterruptedException {
        ChannelCredentials tls = TlsChannelCredentials.newBuilder()
                .trustManager(authority.toFile())
                .keyManager(certificate.toFile(), key.toFile())
                .build();
        return checkIn(host, port, tls, timeout, time);
    }

    private static boolean checkIn(String host, int port, ChannelCredentials credentials, Duration timeout, Time time)
            throws InterruptedException {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(host, port, credentials).build();
        try {
            LeaseServiceGrpc.LeaseServiceBlockingV2Stub leases = LeaseServiceGrpc.newBlockingV2Stub(channel)
                    .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
            CheckInRequest.Builder request = CheckInRequest.newBuilder().setPool("training");
            var _ = leases.checkIn(request.setInstanceId("b").build());
            BlockingClientCall<SessionRequest, SessionResponse> session = leases.session();
            request.setInstanceId("c" + port).setIncarnation(1).setSeq(time.millis());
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
