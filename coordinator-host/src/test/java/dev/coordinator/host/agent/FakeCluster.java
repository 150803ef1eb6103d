package dev.coordinator.host.agent;

import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.Nudge;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/** Node that accepts check-ins on sessions and records them. Every instance becomes a standby with a handle. */
final class FakeCluster implements AutoCloseable {

    static final long HANDLE = 77;

    final FakeNode node = new FakeNode();
    final List<StreamObserver<SessionResponse>> sessions = new CopyOnWriteArrayList<>();
    final List<SessionRequest> sessionRequests = new CopyOnWriteArrayList<>();

    FakeCluster() {
        this((request, down) -> down.onNext(standby(request)));
    }

    FakeCluster(BiConsumer<SessionRequest, StreamObserver<SessionResponse>> answers) {
        node.talks(LeaseServiceGrpc.getSessionMethod(), down -> {
            sessions.add(down);
            return new StreamObserver<SessionRequest>() {
                @Override
                public void onNext(SessionRequest request) {
                    sessionRequests.add(request);
                    answers.accept(request, down);
                }

                @Override
                public void onError(Throwable gone) {}

                @Override
                public void onCompleted() {
                    down.onCompleted();
                }
            };
        });
    }

    static SessionResponse standby(SessionRequest request) {
        if (request.hasLeave()) {
            return SessionResponse.newBuilder()
                    .setId(request.getId())
                    .setLeave(LeaveResponse.getDefaultInstance())
                    .build();
        }
        long seq = request.hasRenewal()
                ? request.getRenewal().getSeq()
                : request.getCheckIn().getSeq();
        return SessionResponse.newBuilder()
                .setId(request.getId())
                .setCheckIn(CheckInResponse.newBuilder()
                        .setRole(Role.ROLE_STANDBY)
                        .setSeq(seq)
                        .setHandle(HANDLE)
                        .setNextCheckInMs(30_000))
                .build();
    }

    static CheckInRequest checkIn(String instance, long seq) {
        return CheckInRequest.newBuilder()
                .setPool("billing")
                .setInstanceId(instance)
                .setIncarnation(9)
                .setSeq(seq)
                .setHoldingEpoch(0)
                .build();
    }

    /** A first check-in, as it is sent on a session. */
    static SessionRequest firstCheckIn(long id, String instance) {
        return SessionRequest.newBuilder()
                .setId(id)
                .setCheckIn(checkIn(instance, 1))
                .build();
    }

    /** Nudges an instance over the first session, and returns the nudge. */
    Nudge nudge(String instance) {
        Nudge nudge =
                Nudge.newBuilder().setPool("billing").setInstanceId(instance).build();
        sessions.get(0).onNext(SessionResponse.newBuilder().setNudge(nudge).build());
        return nudge;
    }

    @Override
    public void close() {
        node.close();
    }
}
