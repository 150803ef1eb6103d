package dev.coordinator.client;

import dev.coordinator.client.CheckInConnection.ResponseHandler;
import dev.coordinator.client.internal.EventLoop;
import dev.coordinator.client.tls.TlsErrorMessages;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Connection that carries the requests of all memberships on one stream, and receives requests to check in now.
 *
 * <p>Only a few responses can wait for the event loop, because it requests further ones after it has processed them. Waits for at most 65536 responses; those to
 * older requests are dropped.
 */
final class StreamConnection implements CheckInConnection {

    private static final int MAX_PENDING = 1 << 16;

    /** Each request for responses wakes the network thread. */
    private static final int RESPONSES_PER_REQUEST = 8;

    private final ManagedChannel channel;
    private final EventLoop eventLoop;
    private final ConnectionManager manager;
    private final StreamObserver<SessionRequest> requests;
    private final SequencedMap<Long, AwaitedResponse> awaited = new LinkedHashMap<>();
    private long lastId;
    private boolean hasResponded;
    private boolean closed;

    StreamConnection(ManagedChannel channel, EventLoop eventLoop, ConnectionManager manager) {
        this.channel = channel;
        this.eventLoop = eventLoop;
        this.manager = manager;
        this.requests = LeaseServiceGrpc.newStub(channel).session(new SessionObserver());
    }

    @Override
    public void send(
            InstanceIncarnation instanceIncarnation, MembershipRequest message, ResponseHandler responseHandler) {
        AwaitedResponse sent = new AwaitedResponse(message.seq(), responseHandler);
        if (closed) {
            eventLoop.execute(() -> sent.fail("the session has ended"));
            return;
        }
        if (awaited.size() == MAX_PENDING) {
            awaited.pollFirstEntry();
        }
        long id = ++lastId;
        awaited.put(id, sent);
        requests.onNext(RequestProtoMapper.request(id, instanceIncarnation, message));
    }

    @Override
    public void close() {
        closed = true;
        awaited.clear();
        channel.shutdownNow();
    }

    private void handle(SessionResponse response) {
        if (closed) {
            return;
        }
        if (response.hasNudge()) {
            manager.nudgeReceived(
                    response.getNudge().getPool(), response.getNudge().getInstanceId());
            return;
        }
        AwaitedResponse sent = awaited.remove(response.getId());
        if (sent == null) {
            return;
        }
        hasResponded = true;
        manager.responseReceived(this);
        switch (response.getMessageCase()) {
            case CHECK_IN -> sent.responseHandler.onCheckIn(sent.seq, response.getCheckIn());
            case LEAVE -> sent.responseHandler.onLeft(sent.seq);
            case ERROR -> sent.responseHandler.onFailure(sent.seq, RequestFailure.of(response.getError()));
            case NUDGE, MESSAGE_NOT_SET ->
                sent.responseHandler.onFailure(sent.seq, new RequestFailure.Unreachable("unknown kind of response"));
        }
    }

    private void fail(FailureKind failureKind, String reason) {
        if (closed) {
            return;
        }
        Map<Long, AwaitedResponse> unanswered = Map.copyOf(awaited);
        close();
        manager.connectionFailed(this, failureKind, reason);
        unanswered.values().forEach(sent -> sent.fail(reason));
    }

    /**
     * Returns why the stream ended. A node that served it and then rejects the token is as good as any: the token was
     * replaced.
     */
    private FailureKind failureKind(Throwable error) {
        return switch (io.grpc.Status.fromThrowable(error).getCode()) {
            case UNIMPLEMENTED -> FailureKind.STREAMS_UNSUPPORTED;
            case UNAVAILABLE -> FailureKind.UNREACHABLE;
            case UNAUTHENTICATED -> hasResponded ? FailureKind.UNREACHABLE : FailureKind.ABORTED;
            default -> FailureKind.ABORTED;
        };
    }

    private record AwaitedResponse(long seq, ResponseHandler responseHandler) {

        void fail(String reason) {
            responseHandler.onFailure(seq, new RequestFailure.Unreachable(reason));
        }
    }

    private final class SessionObserver implements ClientResponseObserver<SessionRequest, SessionResponse> {

        private Runnable requestMore = () -> {};
        private long handled;

        @Override
        public void beforeStart(ClientCallStreamObserver<SessionRequest> call) {
            call.disableAutoRequestWithInitial(RESPONSES_PER_REQUEST);
            requestMore = () -> call.request(RESPONSES_PER_REQUEST);
        }

        @Override
        public void onNext(SessionResponse response) {
            eventLoop.execute(() -> {
                handle(response);
                // A closed connection may have shut down the thread of its channel.
                if (++handled % RESPONSES_PER_REQUEST == 0 && !closed) {
                    requestMore.run();
                }
            });
        }

        @Override
        public void onError(Throwable error) {
            Optional<String> problem = TlsErrorMessages.of(error);
            String reason = RequestFailure.describe(error);
            eventLoop.execute(() -> {
                if (!closed) {
                    problem.ifPresent(manager::tlsFailed);
                }
                fail(failureKind(error), reason);
            });
        }

        @Override
        public void onCompleted() {
            eventLoop.execute(() -> fail(FailureKind.UNREACHABLE, "the node ended the session"));
        }
    }
}
