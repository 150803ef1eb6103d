package dev.coordinator.client;

import static dev.coordinator.testing.Timeouts.PATIENCE;

import com.google.protobuf.Int32Value;
import dev.coordinator.client.internal.NodeProbe;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.Nudge;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Node on the loopback interface with scripted responses to check-ins. */
public final class FakeNode implements AutoCloseable {

    final BlockingQueue<CheckInRequest> checkIns = new LinkedBlockingQueue<>();
    final BlockingQueue<LeaveRequest> leaves = new LinkedBlockingQueue<>();
    public volatile Function<CheckInRequest, Optional<CheckInResponse>> script = request -> Optional.empty();
    volatile boolean streams = true;
    volatile boolean healthy = true;
    final AtomicInteger probes = new AtomicInteger();

    /** Error that replaces every response. */
    volatile Optional<Status> refusal = Optional.empty();

    final BlockingQueue<StreamObserver<SessionResponse>> sessions = new LinkedBlockingQueue<>();
    private final BlockingQueue<SessionRequest> sessionRequests = new LinkedBlockingQueue<>();
    private final Server server;

    public FakeNode() throws IOException {
        this(0, InsecureServerCredentials.create());
    }

    FakeNode(int port, ServerCredentials credentials) throws IOException {
        server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port), credentials)
                .addService(new Service())
                .addService(ServerServiceDefinition.builder("grpc.health.v1.Health")
                        .addMethod(NodeProbe.CHECK, ServerCalls.asyncUnaryCall((request, responses) -> {
                            responses.onNext(Int32Value.of(healthy ? 1 : 2));
                            responses.onCompleted();
                            probes.incrementAndGet();
                        }))
                        .build())
                .build()
                .start();
    }

    public Endpoint endpoint() {
        return new TcpEndpoint("127.0.0.1", server.getPort());
    }

    public CheckInRequest nextCheckIn() throws InterruptedException {
        return taken(checkIns);
    }

    LeaveRequest nextLeave() throws InterruptedException {
        return taken(leaves);
    }

    void nudge(String pool, String instanceId) throws InterruptedException {
        StreamObserver<SessionResponse> session = taken(sessions);
        sessions.add(session);
        send(
                session,
                SessionResponse.newBuilder()
                        .setNudge(Nudge.newBuilder().setPool(pool).setInstanceId(instanceId))
                        .build());
    }

    /** Sends a response to the latest request of the first session, which the script has left unanswered. */
    void respondLate(CheckInResponse response) throws InterruptedException {
        SessionRequest request =
                sessionRequests.stream().reduce((earlier, later) -> later).orElseThrow();
        send(
                taken(sessions),
                SessionResponse.newBuilder()
                        .setId(request.getId())
                        .setCheckIn(
                                response.toBuilder().setSeq(request.getCheckIn().getSeq()))
                        .build());
    }

    /** Locked, because a stream allows only one writing thread at a time. */
    private static void send(StreamObserver<SessionResponse> session, SessionResponse response) {
        synchronized (session) {
            session.onNext(response);
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    static <T> T taken(BlockingQueue<T> queue) throws InterruptedException {
        T taken = queue.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        if (taken == null) {
            throw new AssertionError("nothing came in time");
        }
        return taken;
    }

    private Optional<CheckInResponse> response(CheckInRequest request) {
        var current = script; // A test may change it as soon as it sees the request.
        checkIns.add(request);
        return current.apply(request)
                .map(response -> response.toBuilder().setSeq(request.getSeq()).build());
    }

    private final class Service extends LeaseServiceGrpc.LeaseServiceImplBase {

        @Override
        public void checkIn(CheckInRequest request, StreamObserver<CheckInResponse> responses) {
            if (refusal.isPresent()) {
                responses.onError(refusal.get().asRuntimeException());
                return;
            }
            response(request).ifPresent(response -> {
                responses.onNext(response);
                responses.onCompleted();
            });
        }

        @Override
        public void leave(LeaveRequest request, StreamObserver<LeaveResponse> responses) {
            leaves.add(request);
            responses.onNext(LeaveResponse.getDefaultInstance());
            responses.onCompleted();
        }

        @Override
        public StreamObserver<SessionRequest> session(StreamObserver<SessionResponse> responses) {
            if (!streams) {
                responses.onError(Status.UNIMPLEMENTED.asRuntimeException());
            } else {
                sessions.add(responses);
            }
            return new Requests(responses);
        }
    }

    private final class Requests implements StreamObserver<SessionRequest> {

        private final StreamObserver<SessionResponse> responses;

        Requests(StreamObserver<SessionResponse> responses) {
            this.responses = responses;
        }

        @Override
        public void onNext(SessionRequest request) {
            sessionRequests.add(request);
            SessionResponse.Builder response = SessionResponse.newBuilder().setId(request.getId());
            if (!streams) {
                return;
            }
            if (request.hasLeave()) {
                leaves.add(request.getLeave());
                send(
                        responses,
                        response.setLeave(LeaveResponse.getDefaultInstance()).build());
            } else if (refusal.isPresent()) {
                send(
                        responses,
                        response.setError(com.google.rpc.Status.newBuilder()
                                        .setCode(refusal.get().getCode().value())
                                        .setMessage(String.valueOf(refusal.get().getDescription())))
                                .build());
            } else {
                response(request.getCheckIn())
                        .ifPresent(checkInResponse -> send(
                                responses, response.setCheckIn(checkInResponse).build()));
            }
        }

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {}
    }
}
