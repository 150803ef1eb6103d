package dev.coordinator.client;

import dev.coordinator.client.CheckInConnection.ResponseHandler;
import dev.coordinator.client.internal.EventLoop;
import dev.coordinator.client.tls.TlsErrorMessages;
import dev.coordinator.v1.LeaseServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Connection that uses one call for each request. It receives no requests to check in now, but works where streams are
 * blocked.
 */
final class UnaryConnection implements CheckInConnection {

    /** Longer than the wait before the next attempt, because a late response still counts. */
    private static final long RESPONSE_TIMEOUT_SECONDS = 20;

    private final ManagedChannel channel;
    private final LeaseServiceGrpc.LeaseServiceStub stub;
    private final EventLoop eventLoop;
    private final ConnectionListener listener;

    UnaryConnection(ManagedChannel channel, EventLoop eventLoop, ConnectionListener listener) {
        this.channel = channel;
        this.stub = LeaseServiceGrpc.newStub(channel);
        this.eventLoop = eventLoop;
        this.listener = listener;
    }

    @Override
    public void send(
            InstanceIncarnation instanceIncarnation, MembershipRequest message, ResponseHandler responseHandler) {
        LeaseServiceGrpc.LeaseServiceStub call = stub.withDeadlineAfter(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        long seq = message.seq();
        switch (message) {
            case MembershipRequest.CheckInMessage checkIn ->
                call.checkIn(
                        RequestProtoMapper.checkIn(instanceIncarnation, checkIn),
                        new UnaryObserver<>(
                                response -> responseHandler.onCheckIn(seq, response), seq, responseHandler));
            case MembershipRequest.LeaveMessage leave ->
                call.leave(
                        RequestProtoMapper.leave(instanceIncarnation, leave),
                        new UnaryObserver<>(_ -> responseHandler.onLeft(seq), seq, responseHandler));
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    private final class UnaryObserver<T> implements StreamObserver<T> {

        private final Consumer<T> handler;
        private final long seq;
        private final ResponseHandler responseHandler;

        UnaryObserver(Consumer<T> handler, long seq, ResponseHandler responseHandler) {
            this.handler = handler;
            this.seq = seq;
            this.responseHandler = responseHandler;
        }

        @Override
        public void onNext(T response) {
            eventLoop.execute(() -> {
                listener.responseReceived(UnaryConnection.this);
                handler.accept(response);
            });
        }

        @Override
        public void onError(Throwable error) {
            Optional<String> problem = TlsErrorMessages.of(error);
            RequestFailure classified = RequestFailure.of(error);
            RequestFailure requestFailure = problem.isPresent() || classified instanceof RequestFailure.Unreachable
                    ? new RequestFailure.Unreachable(RequestFailure.describe(error))
                    : classified;
            eventLoop.execute(() -> {
                problem.ifPresent(listener::tlsFailed);
                if (requestFailure instanceof RequestFailure.Unreachable) {
                    listener.connectionFailed(UnaryConnection.this, FailureKind.UNREACHABLE, requestFailure.message());
                }
                responseHandler.onFailure(seq, requestFailure);
            });
        }

        @Override
        public void onCompleted() {}
    }
}
