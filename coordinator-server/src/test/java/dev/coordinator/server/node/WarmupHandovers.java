package dev.coordinator.server.node;

import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.Renewal;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import dev.coordinator.v1.SwitchOverRequest;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** Handovers in a session and by long polls, that make a node load the classes which its first handover needs. */
final class WarmupHandovers {

    private static final int TIMEOUT_SECONDS = 60;

    private final BlockingClientCall<SessionRequest, SessionResponse> session;
    private final String pool;
    private long seq;

    private WarmupHandovers(BlockingClientCall<SessionRequest, SessionResponse> session, String pool) {
        this.session = session;
        this.pool = pool;
    }

    /** A switchover from a to b, a release by b, and the shutdown of a. */
    static void inSession(String host, int port) throws InterruptedException, StatusException {
        ManagedChannel channel = NettyChannelBuilder.forAddress(host, port, InsecureChannelCredentials.create())
                .build();
        try {
            WarmupHandovers instances = new WarmupHandovers(
                    LeaseServiceGrpc.newBlockingV2Stub(channel)
                            .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                            .session(),
                    "session-" + port);
            CheckInResponse a = instances.checkIn(CheckInRequest.newBuilder().setInstanceId("a"));
            CheckInResponse b = instances.checkIn(CheckInRequest.newBuilder().setInstanceId("b"));
            var _ = PoolOperationsServiceGrpc.newBlockingV2Stub(channel)
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .switchOver(SwitchOverRequest.newBuilder()
                            .setPool(instances.pool)
                            .build());
            instances.renew(a, a.getEpoch());
            instances.renew(a, 0);
            instances.renew(b, 0);
            instances.checkIn(CheckInRequest.newBuilder().setInstanceId("b").setRelease(true));
            instances.renew(a, 0);
            instances.leave("a");
        } finally {
            channel.shutdownNow();
        }
    }

    private CheckInResponse checkIn(CheckInRequest.Builder request) throws InterruptedException, StatusException {
        return call(SessionRequest.newBuilder()
                        .setCheckIn(request.setPool(pool).setIncarnation(1).setSeq(++seq)))
                .getCheckIn();
    }

    private void renew(CheckInResponse joined, long epoch) throws InterruptedException, StatusException {
        call(SessionRequest.newBuilder()
                .setRenewal(Renewal.newBuilder()
                        .setHandle(joined.getHandle())
                        .setSeq(++seq)
                        .setHoldingEpoch(epoch)));
    }

    private void leave(String instance) throws InterruptedException, StatusException {
        call(SessionRequest.newBuilder()
                .setLeave(LeaveRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId(instance)
                        .setIncarnation(1)
                        .setSeq(++seq)));
    }

    /** Skips nudges. */
    private SessionResponse call(SessionRequest.Builder request) throws InterruptedException, StatusException {
        session.write(request.setId(seq).build());
        SessionResponse response = session.read();
        while (response != null && response.hasNudge()) {
            response = session.read();
        }
        if (response == null || response.hasError()) {
            throw new IllegalStateException("a request of the training has failed: " + response);
        }
        return response;
    }

    /** The shutdown of a, while a and both standbys have long polls. */
    static void byLongPolls(String host, int port) throws IOException {
        String instances = "/v1/pools/polls-" + port + "/instances/";
        try (Socket a = new Socket(host, port);
                Socket b = new Socket(host, port);
                Socket c = new Socket(host, port)) {
            post(a, instances + "a:checkIn", 1, "");
            receive(a);
            post(b, instances + "b:checkIn", 1, "");
            receive(b);
            post(b, instances + "b:checkIn?wait=10s", 2, ", \"holdingEpoch\": \"0\"");
            post(c, instances + "c:checkIn?wait=10s", 1, ", \"holdingEpoch\": \"0\"");
            post(a, instances + "a:checkIn?wait=10s", 2, "");
            post(a, instances + "a:leave", 3, "");
            receive(b);
            post(b, instances + "b:checkIn", 3, ", \"holdingEpoch\": \"0\"");
            for (Socket each : new Socket[] {a, a, b, c}) {
                receive(each);
            }
        }
    }

    private static void post(Socket socket, String target, int seq, String moreFields) throws IOException {
        String body = "{\"incarnation\": \"1\", \"seq\": \"" + seq + "\"" + moreFields + "}";
        String request = "POST " + target + " HTTP/1.1\r\nHost: localhost\r\n"
                + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    }

    private static void receive(Socket socket) throws IOException {
        socket.setSoTimeout(TIMEOUT_SECONDS * 1_000);
        StringBuilder response = new StringBuilder();
        while (response.indexOf("}\n") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                throw new IOException("the response ends early: " + response);
            }
            response.append((char) next);
        }
        if (response.indexOf("HTTP/1.1 200") != 0) {
            throw new IOException("a request of the training has failed: " + response);
        }
    }
}
