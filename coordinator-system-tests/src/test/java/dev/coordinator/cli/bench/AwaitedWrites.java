package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointOutcome;
import dev.coordinator.v1.CheckpointWrite;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Measures what somebody waits for, one request at a time: a grant, a checkpoint write and a handover, and a committed
 * write of etcd. The requests go to all nodes in turn.
 */
final class AwaitedWrites implements AutoCloseable {

    private static final int WARM_UP_ROUNDS = 100;
    private static final int MEASURED_ROUNDS = 300;
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Session> sessions = new ArrayList<>();
    private final List<ManagedChannel> etcd = new ArrayList<>();

    /** @param handovers from the leave of the primary until the successor has its grant */
    record Latencies(
            LatencyRecorder grants, LatencyRecorder checkpointWrites, LatencyRecorder handovers, LatencyRecorder puts) {

        Latencies() {
            this(new LatencyRecorder(), new LatencyRecorder(), new LatencyRecorder(), new LatencyRecorder());
        }
    }

    AwaitedWrites(ContenderNodes own, ContenderNodes etcdNodes) throws SSLException {
        this(own.addresses(), ComparedClusters.credentials(own.tls()));
        ChannelCredentials credentials = ComparedClusters.credentials(etcdNodes.tls());
        etcdNodes.addresses().forEach(node -> etcd.add(open(node, credentials)));
    }

    /** Without etcd, so only for {@link #obtainGrant}. */
    AwaitedWrites(List<String> nodes, ChannelCredentials credentials) {
        for (String node : nodes) {
            sessions.add(new Session(open(node, credentials)));
        }
    }

    private ManagedChannel open(String address, ChannelCredentials credentials) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(address, credentials)
                .directExecutor()
                .build();
        channels.add(channel);
        return channel;
    }

    Latencies measure() throws InterruptedException {
        Latencies warmUp = new Latencies();
        Latencies measured = new Latencies();
        for (int round = 0; round < WARM_UP_ROUNDS + MEASURED_ROUNDS; round++) {
            Latencies latencies = round < WARM_UP_ROUNDS ? warmUp : measured;
            usePool(round, latencies);
            long began = afterPause();
            ClientCalls.blockingUnaryCall(
                    etcd.get(round % 3),
                    ComparisonProtocol.put(),
                    CallOptions.DEFAULT,
                    ComparisonProtocol.put("k" + round));
            latencies.puts().recordResponse(System.nanoTime() - began);
        }
        return measured;
    }

    /** Measures one grant, one write and one handover, in a pool that only this round uses. */
    private void usePool(int round, Latencies latencies) throws InterruptedException {
        String pool = poolOf(round);
        Session first = sessions.get(round % 3);
        Session second = sessions.get((round + 1 + round / 3 % 2) % 3);

        long began = afterPause();
        CheckInResponse granted = obtainGrant(round);
        latencies.grants().recordResponse(System.nanoTime() - began);

        began = afterPause();
        CheckInResponse written = first.checkIn(checkIn(pool, "a", 2)
                .setCheckpointWrite(CheckpointWrite.newBuilder()
                        .setEpoch(granted.getEpoch())
                        .putValues("cursor", "1")));
        latencies.checkpointWrites().recordResponse(System.nanoTime() - began);
        assertThat(written.getCheckpointWrite().getOutcome()).isEqualTo(CheckpointOutcome.CHECKPOINT_OUTCOME_CONFIRMED);

        assertThat(second.checkIn(checkIn(pool, "b", 1)).getRole()).isEqualTo(Role.ROLE_STANDBY);
        began = afterPause();
        first.send(leave(pool, "a"));
        second.await(SessionResponse.MessageCase.NUDGE);
        CheckInResponse succeeded = second.checkIn(checkIn(pool, "b", 2));
        latencies.handovers().recordResponse(System.nanoTime() - began);
        assertThat(succeeded.getRole()).isEqualTo(Role.ROLE_PRIMARY);

        first.await(SessionResponse.MessageCase.LEAVE);
        second.send(leave(pool, "b"));
        second.await(SessionResponse.MessageCase.LEAVE);
    }

    /** Lets the first instance of the round's pool check in, at node {@code round % 3}. */
    CheckInResponse obtainGrant(int round) throws InterruptedException {
        CheckInResponse granted = sessions.get(round % 3).checkIn(checkIn(poolOf(round), "a", 1));
        assertThat(granted.getRole()).isEqualTo(Role.ROLE_PRIMARY);
        return granted;
    }

    private static String poolOf(int round) {
        return "awaited-" + round;
    }

    /** Paces the requests, so that none waits for what the previous one has caused. Returns the time. */
    static long afterPause() throws InterruptedException {
        Time.system().sleep(PAUSE);
        return System.nanoTime();
    }

    private static CheckInRequest.Builder checkIn(String pool, String instance, long seq) {
        return CheckInRequest.newBuilder()
                .setPool(pool)
                .setInstanceId(instance)
                .setIncarnation(1)
                .setSeq(seq);
    }

    private static SessionRequest.Builder leave(String pool, String instance) {
        return SessionRequest.newBuilder()
                .setLeave(LeaveRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId(instance)
                        .setIncarnation(1)
                        .setSeq(3));
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    /** Stream of check-ins to one node. */
    private static final class Session implements StreamObserver<SessionResponse> {

        private final BlockingQueue<SessionResponse> responses = new LinkedBlockingQueue<>();
        private final StreamObserver<SessionRequest> requests;
        private long lastId;

        Session(ManagedChannel channel) {
            requests = LeaseServiceGrpc.newStub(channel).session(this);
        }

        void send(SessionRequest.Builder request) {
            requests.onNext(request.setId(++lastId).build());
        }

        CheckInResponse checkIn(CheckInRequest.Builder request) throws InterruptedException {
            send(SessionRequest.newBuilder().setCheckIn(request));
            return await(SessionResponse.MessageCase.CHECK_IN).getCheckIn();
        }

        /** Skips nudges that nobody waits for. */
        SessionResponse await(SessionResponse.MessageCase expected) throws InterruptedException {
            SessionResponse response;
            do {
                response = Objects.requireNonNull(responses.poll(1, TimeUnit.MINUTES), "no response in a minute");
            } while (response.hasNudge() && response.getMessageCase() != expected);
            assertThat(response.getMessageCase()).as("%s", response).isEqualTo(expected);
            return response;
        }

        @Override
        public void onNext(SessionResponse response) {
            responses.add(response);
        }

        @Override
        public void onError(Throwable failure) {
            responses.add(SessionResponse.newBuilder()
                    .setError(com.google.rpc.Status.newBuilder().setMessage(failure.toString()))
                    .build());
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("the node has ended the session"));
        }
    }
}
