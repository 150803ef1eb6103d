package dev.coordinator.host.agent;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import dev.coordinator.host.agent.RenewalCompressor.InstanceRef;
import dev.coordinator.host.agent.SharedSession.PendingRequest;
import dev.coordinator.v1.Nudge;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Check-in streams from programs of this host to the agent. They end when the shared stream ends, so that their
 * instances check in at the next node, which then knows where to send nudges. Confined to the agent's event loop.
 */
final class LocalSessions {

    /** Maximum number of requests of one stream that wait for a response. */
    private static final int MAX_IN_FLIGHT = 256;

    private final EventLoop loop;
    private final Set<LocalSession> open = new HashSet<>();
    /** During a reload, two incarnations of an instance need its nudges. */
    private final SetMultimap<InstanceRef, LocalSession> sessionByInstance = HashMultimap.create();

    LocalSessions(EventLoop loop) {
        this.loop = loop;
    }

    /** Handles a new stream; called by gRPC while it accepts the call. Thread-safe. */
    StreamObserver<SessionRequest> open(
            ServerCallStreamObserver<SessionResponse> caller, SharedSession shared, RenewalCompressor compressor) {
        return new LocalSession(caller, shared, compressor);
    }

    void onNudge(Nudge nudge) {
        sessionByInstance
                .get(new InstanceRef(nudge.getPool(), nudge.getInstanceId()))
                .forEach(session -> session.nudge(nudge));
    }

    void onSessionEnded() {
        List.copyOf(open).forEach(LocalSession::moveToOtherNode);
    }

    private final class LocalSession implements StreamObserver<SessionRequest> {

        private final ServerCallStreamObserver<SessionResponse> caller;
        private final SharedSession shared;
        private final RenewalCompressor compressor;
        private final Map<Long, PendingRequest> inFlight = new HashMap<>();
        private int owedReads;
        private boolean halfClosed;
        private boolean closed;

        LocalSession(
                ServerCallStreamObserver<SessionResponse> caller, SharedSession shared, RenewalCompressor compressor) {
            this.caller = caller;
            this.shared = shared;
            this.compressor = compressor;
            caller.disableAutoRequest();
            caller.setOnReadyHandler(() -> loop.execute(this::requestMore));
            caller.setOnCancelHandler(() -> loop.execute(this::close));
            loop.execute(() -> open.add(this));
            caller.request(MAX_IN_FLIGHT);
        }

        @Override
        public void onNext(SessionRequest request) {
            loop.execute(() -> handle(request));
        }

        @Override
        public void onError(Throwable cause) {
            loop.execute(this::close);
        }

        @Override
        public void onCompleted() {
            loop.execute(() -> {
                halfClosed = true;
                completeIfDone();
            });
        }

        private void handle(SessionRequest request) {
            long id = request.getId();
            if (closed) {
                return;
            }
            if (id == 0 || inFlight.containsKey(id)) {
                respond(id, error(AgentErrors.invalidId(id)));
                return;
            }
            // Registered before it is sent, because a rejection arrives at once.
            inFlight.put(id, new PendingRequest(request, _ -> {}));
            PendingRequest pending = send(id, request);
            inFlight.computeIfPresent(id, (_, _) -> pending);
        }

        private PendingRequest send(long id, SessionRequest request) {
            if (request.hasCheckIn()) {
                InstanceRef ref = InstanceRef.of(request.getCheckIn());
                return compressor.sendFull(
                        request.getCheckIn(), request.getTimeoutMs(), response -> responded(id, ref, response));
            }
            InstanceRef ref = instanceOf(request);
            PendingRequest pending = new PendingRequest(request, response -> responded(id, ref, response));
            if (request.hasRenewal() && ref.equals(InstanceRef.NONE)) {
                pending.fail(AgentErrors.unknownHandle(request.getRenewal().getHandle()));
            } else {
                shared.send(pending);
            }
            return pending;
        }

        private InstanceRef instanceOf(SessionRequest request) {
            if (request.hasLeave()) {
                return new InstanceRef(
                        request.getLeave().getPool(), request.getLeave().getInstanceId());
            }
            return request.hasRenewal()
                    ? compressor.instanceFor(request.getRenewal().getHandle()).orElse(InstanceRef.NONE)
                    : InstanceRef.NONE;
        }

        private void responded(long id, InstanceRef ref, SessionResponse response) {
            inFlight.remove(id);
            if (closed) {
                return;
            }
            if (response.hasLeave()) {
                sessionByInstance.remove(ref, this);
            } else if (response.hasCheckIn() && !ref.equals(InstanceRef.NONE)) {
                if (response.getCheckIn().getRole() == Role.ROLE_SUPERSEDED) {
                    sessionByInstance.remove(ref, this);
                } else {
                    sessionByInstance.put(ref, this);
                }
            }
            respond(id, response);
            completeIfDone();
        }

        private void respond(long id, SessionResponse response) {
            caller.onNext(response.toBuilder().setId(id).build());
            owedReads++;
            requestMore();
        }

        /** Reads further requests only if the client reads its responses. */
        private void requestMore() {
            if (!closed && owedReads > 0 && caller.isReady()) {
                caller.request(owedReads);
                owedReads = 0;
            }
        }

        /** Sends a nudge, unless the client is slow: the API allows nudges to be lost. */
        void nudge(Nudge nudge) {
            if (!closed && caller.isReady()) {
                caller.onNext(SessionResponse.newBuilder().setNudge(nudge).build());
            }
        }

        void moveToOtherNode() {
            if (!closed) {
                close();
                caller.onError(StatusProto.toStatusRuntimeException(AgentErrors.nodeStopping()));
            }
        }

        private void completeIfDone() {
            if (halfClosed && !closed && inFlight.isEmpty()) {
                close();
                caller.onCompleted();
            }
        }

        private void close() {
            closed = true;
            open.remove(this);
            sessionByInstance.values().removeIf(this::equals);
            inFlight.values().forEach(PendingRequest::cancel);
            inFlight.clear();
        }
    }

    private static SessionResponse error(com.google.rpc.Status status) {
        return SessionResponse.newBuilder().setError(status).build();
    }
}
