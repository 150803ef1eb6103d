package dev.coordinator.host.agent;

import dev.coordinator.host.agent.SharedSession.PendingRequest;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Lease service for callers without a credential: check-ins and leaves go through the shared session. Thread-safe. */
final class AgentLeaseService extends LeaseServiceGrpc.LeaseServiceImplBase {

    private final EventLoop loop;
    private final SharedSession session;
    private final RenewalCompressor compressor;
    private final LocalSessions sessions;

    AgentLeaseService(EventLoop loop, SharedSession session, RenewalCompressor compressor, LocalSessions sessions) {
        this.loop = loop;
        this.session = session;
        this.compressor = compressor;
        this.sessions = sessions;
    }

    @Override
    public void checkIn(CheckInRequest request, StreamObserver<CheckInResponse> observer) {
        int timeoutMillis = CallerTimeout.millis();
        new UnaryCall<>(observer, SessionResponse::getCheckIn)
                .start(onResponse -> compressor.send(request, timeoutMillis, onResponse));
    }

    @Override
    public void leave(LeaveRequest request, StreamObserver<LeaveResponse> observer) {
        new UnaryCall<>(observer, SessionResponse::getLeave).start(onResponse -> {
            PendingRequest pending = new PendingRequest(
                    SessionRequest.newBuilder().setLeave(request).build(), onResponse);
            session.send(pending);
            return pending;
        });
    }

    @Override
    public StreamObserver<SessionRequest> session(StreamObserver<SessionResponse> observer) {
        return sessions.open((ServerCallStreamObserver<SessionResponse>) observer, session, compressor);
    }

    /** Unary call, which the caller may cancel before the response. */
    private final class UnaryCall<A> {

        private final ServerCallStreamObserver<A> caller;
        private final Function<SessionResponse, A> responsePart;
        private Optional<PendingRequest> pending = Optional.empty();
        private boolean cancelled;

        UnaryCall(StreamObserver<A> observer, Function<SessionResponse, A> part) {
            this.caller = (ServerCallStreamObserver<A>) observer;
            this.responsePart = part;
        }

        void start(Function<Consumer<SessionResponse>, PendingRequest> sender) {
            caller.setOnCancelHandler(() -> loop.execute(this::cancel));
            loop.execute(() -> {
                if (!cancelled) {
                    pending = Optional.of(sender.apply(this::respond));
                }
            });
        }

        private void cancel() {
            cancelled = true;
            pending.ifPresent(PendingRequest::cancel);
        }

        private void respond(SessionResponse response) {
            if (cancelled) {
                return;
            }
            if (response.hasError()) {
                caller.onError(StatusProto.toStatusRuntimeException(response.getError()));
            } else {
                caller.onNext(responsePart.apply(response));
                caller.onCompleted();
            }
        }
    }
}
