package dev.coordinator.server.api.operation;

import com.google.protobuf.Message;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.api.call.ReplicationErrors.RetryAdvice;
import dev.coordinator.server.api.call.Responder;
import dev.coordinator.v1.CallOffHandoverRequest;
import dev.coordinator.v1.CallOffHandoverResponse;
import dev.coordinator.v1.CancelSwitchOverRequest;
import dev.coordinator.v1.CancelSwitchOverResponse;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.CordonResponse;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.DeletePoolResponse;
import dev.coordinator.v1.EvictRequest;
import dev.coordinator.v1.EvictResponse;
import dev.coordinator.v1.FailOverRequest;
import dev.coordinator.v1.FailOverResponse;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.PauseResponse;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.ResumeRequest;
import dev.coordinator.v1.ResumeResponse;
import dev.coordinator.v1.ScheduleSwitchOverRequest;
import dev.coordinator.v1.ScheduleSwitchOverResponse;
import dev.coordinator.v1.SwitchOverRequest;
import dev.coordinator.v1.SwitchOverResponse;
import dev.coordinator.v1.UncordonRequest;
import dev.coordinator.v1.UncordonResponse;
import io.grpc.stub.StreamObserver;

/** gRPC service for operations on pools. */
public final class PoolOperationEndpoint extends PoolOperationsServiceGrpc.PoolOperationsServiceImplBase {

    private final CommandDispatcher commands;
    private final CallExecutors executors;

    public PoolOperationEndpoint(CommandDispatcher commands, CallExecutors executors) {
        this.commands = commands;
        this.executors = executors;
    }

    @Override
    public void switchOver(SwitchOverRequest request, StreamObserver<SwitchOverResponse> observer) {
        submit(
                OperationRequestParser.parse(request),
                RetryAdvice.CHECK_POOL_FIRST,
                observer,
                SwitchOverResponse.newBuilder());
    }

    @Override
    public void scheduleSwitchOver(
            ScheduleSwitchOverRequest request, StreamObserver<ScheduleSwitchOverResponse> observer) {
        submit(
                OperationRequestParser.parse(request),
                RetryAdvice.SAME_REQUEST,
                observer,
                ScheduleSwitchOverResponse.newBuilder());
    }

    @Override
    public void cancelSwitchOver(CancelSwitchOverRequest request, StreamObserver<CancelSwitchOverResponse> observer) {
        submit(
                OperationRequestParser.parse(request),
                RetryAdvice.SAME_REQUEST,
                observer,
                CancelSwitchOverResponse.newBuilder());
    }

    @Override
    public void failOver(FailOverRequest request, StreamObserver<FailOverResponse> observer) {
        submit(
                OperationRequestParser.parse(request),
                RetryAdvice.CHECK_POOL_FIRST,
                observer,
                FailOverResponse.newBuilder());
    }

    @Override
    public void callOffHandover(CallOffHandoverRequest request, StreamObserver<CallOffHandoverResponse> observer) {
        submit(
                OperationRequestParser.parse(request),
                RetryAdvice.SAME_REQUEST,
                observer,
                CallOffHandoverResponse.newBuilder());
    }

    @Override
    public void pause(PauseRequest request, StreamObserver<PauseResponse> observer) {
        submit(OperationRequestParser.parse(request), RetryAdvice.SAME_REQUEST, observer, PauseResponse.newBuilder());
    }

    @Override
    public void resume(ResumeRequest request, StreamObserver<ResumeResponse> observer) {
        submit(OperationRequestParser.parse(request), RetryAdvice.SAME_REQUEST, observer, ResumeResponse.newBuilder());
    }

    @Override
    public void cordon(CordonRequest request, StreamObserver<CordonResponse> observer) {
        submit(OperationRequestParser.parse(request), RetryAdvice.SAME_REQUEST, observer, CordonResponse.newBuilder());
    }

    @Override
    public void uncordon(UncordonRequest request, StreamObserver<UncordonResponse> observer) {
        submit(
                OperationRequestParser.parse(request),
                RetryAdvice.SAME_REQUEST,
                observer,
                UncordonResponse.newBuilder());
    }

    @Override
    public void evict(EvictRequest request, StreamObserver<EvictResponse> observer) {
        submit(
                OperationRequestParser.parse(request),
                request.getIncarnation() == 0 ? RetryAdvice.CHECK_POOL_FIRST : RetryAdvice.SAME_REQUEST,
                observer,
                EvictResponse.newBuilder());
    }

    @Override
    public void deletePool(DeletePoolRequest request, StreamObserver<DeletePoolResponse> observer) {
        submit(
                OperationRequestParser.parse(request),
                RetryAdvice.CHECK_POOL_FIRST,
                observer,
                DeletePoolResponse.newBuilder());
    }

    /** @param response has the field outlook */
    @SuppressWarnings("unchecked") // A builder builds its own type.
    private <R extends Message> void submit(
            Validated<Command.Operate> request,
            RetryAdvice advice,
            StreamObserver<R> observer,
            Message.Builder response) {
        commands.submit(
                request,
                advice,
                Responder.to(observer, executors),
                CommandResult.OperationAccepted.class,
                (logIndex, accepted) -> (R) response.setField(
                                response.getDescriptorForType().findFieldByName("outlook"), outlook(logIndex, accepted))
                        .build());
    }

    private static Outlook outlook(long logIndex, CommandResult.OperationAccepted operationAccepted) {
        Outlook.Builder outlook = Outlook.newBuilder()
                .setPrimary(operationAccepted.primary().map(InstanceId::value).orElse(""))
                .setSuccessor(
                        operationAccepted.successor().map(InstanceId::value).orElse(""))
                .setLogIndex(logIndex);
        operationAccepted.withinMillis().ifPresent(millis -> outlook.setWithinMs(Math.max(0, millis)));
        return outlook.build();
    }
}
