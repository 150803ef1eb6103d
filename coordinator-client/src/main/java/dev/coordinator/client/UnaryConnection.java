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
    private final ConnectionManager manager;

    UnaryConnection(ManagedChannel channel, EventLoop eventLoop, ConnectionManager manager) {
        this.channel = channel;
        this.stub = LeaseServiceGrpc.newStub(channel);
        this.eventLoop = eventLoop;
        this.manager = manager;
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
                        observer(response -> responseHandler.onCheckIn(seq, response), seq, responseHandler));
            case MembershipRequest.LeaveMessage leave ->
                call.leave(
                        RequestProtoMapper.leave(instanceIncarnation, leave),
                        observer(_ -> responseHandler.onLeft(seq), seq, responseHandler));
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    private <T> StreamObserver<T> observer(Consumer<T> handler, long seq, ResponseHandler responseHandler) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T response) {
                eventLoop.execute(() -> {
                    manager.responseReceived(UnaryConnection.this);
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
                    problem.ifPresent(manager::tlsFailed);
                    if (requestFailure instanceof RequestFailure.Unreachable) {
                        manager.connectionFailed(
                                UnaryConnection.this, FailureKind.UNREACHABLE, requestFailure.message());
                    }
                    responseHandler.onFailure(seq, requestFailure);
                });
            }

            @Override
            public void onCompleted() {}
        };
    }
}
