package dev.coordinator.server.api.operation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.ReplicationErrors.RetryAdvice;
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
import io.grpc.ServerServiceDefinition;

/** gRPC service for operations on pools. */
public record PoolOperationEndpoint(CommandDispatcher commands) {

    public ServerServiceDefinition bind(BlockingCalls calls) {
        return ServerServiceDefinition.builder(PoolOperationsServiceGrpc.getServiceDescriptor())
                .addMethod(PoolOperationsServiceGrpc.getSwitchOverMethod(), calls.blocking(this::switchOver))
                .addMethod(
                        PoolOperationsServiceGrpc.getScheduleSwitchOverMethod(),
                        calls.blocking(this::scheduleSwitchOver))
                .addMethod(
                        PoolOperationsServiceGrpc.getCancelSwitchOverMethod(), calls.blocking(this::cancelSwitchOver))
                .addMethod(PoolOperationsServiceGrpc.getFailOverMethod(), calls.blocking(this::failOver))
                .addMethod(PoolOperationsServiceGrpc.getCallOffHandoverMethod(), calls.blocking(this::callOffHandover))
                .addMethod(PoolOperationsServiceGrpc.getPauseMethod(), calls.blocking(this::pause))
                .addMethod(PoolOperationsServiceGrpc.getResumeMethod(), calls.blocking(this::resume))
                .addMethod(PoolOperationsServiceGrpc.getCordonMethod(), calls.blocking(this::cordon))
                .addMethod(PoolOperationsServiceGrpc.getUncordonMethod(), calls.blocking(this::uncordon))
                .addMethod(PoolOperationsServiceGrpc.getEvictMethod(), calls.blocking(this::evict))
                .addMethod(PoolOperationsServiceGrpc.getDeletePoolMethod(), calls.blocking(this::deletePool))
                .build();
    }

    private SwitchOverResponse switchOver(SwitchOverRequest request) {
        Outlook outlook = operate(OperationRequestParser.parse(request), RetryAdvice.CHECK_POOL_FIRST);
        return SwitchOverResponse.newBuilder().setOutlook(outlook).build();
    }

    private ScheduleSwitchOverResponse scheduleSwitchOver(ScheduleSwitchOverRequest request) {
        Outlook outlook = operate(OperationRequestParser.parse(request), RetryAdvice.SAME_REQUEST);
        return ScheduleSwitchOverResponse.newBuilder().setOutlook(outlook).build();
    }

    private CancelSwitchOverResponse cancelSwitchOver(CancelSwitchOverRequest request) {
        Outlook outlook = operate(OperationRequestParser.parse(request), RetryAdvice.SAME_REQUEST);
        return CancelSwitchOverResponse.newBuilder().setOutlook(outlook).build();
    }

    private FailOverResponse failOver(FailOverRequest request) {
        Outlook outlook = operate(OperationRequestParser.parse(request), RetryAdvice.CHECK_POOL_FIRST);
        return FailOverResponse.newBuilder().setOutlook(outlook).build();
    }

    private CallOffHandoverResponse callOffHandover(CallOffHandoverRequest request) {
        Outlook outlook = operate(OperationRequestParser.parse(request), RetryAdvice.SAME_REQUEST);
        return CallOffHandoverResponse.newBuilder().setOutlook(outlook).build();
    }

    private PauseResponse pause(PauseRequest request) {
        Outlook outlook = operate(OperationRequestParser.parse(request), RetryAdvice.SAME_REQUEST);
        return PauseResponse.newBuilder().setOutlook(outlook).build();
    }

    private ResumeResponse resume(ResumeRequest request) {
        Outlook outlook = operate(OperationRequestParser.parse(request), RetryAdvice.SAME_REQUEST);
        return ResumeResponse.newBuilder().setOutlook(outlook).build();
    }

    private CordonResponse cordon(CordonRequest request) {
        Outlook outlook = operate(OperationRequestParser.parse(request), RetryAdvice.SAME_REQUEST);
        return CordonResponse.newBuilder().setOutlook(outlook).build();
    }

    private UncordonResponse uncordon(UncordonRequest request) {
        Outlook outlook = operate(OperationRequestParser.parse(request), RetryAdvice.SAME_REQUEST);
        return UncordonResponse.newBuilder().setOutlook(outlook).build();
    }

    private EvictResponse evict(EvictRequest request) {
        RetryAdvice advice = request.getIncarnation() == 0 ? RetryAdvice.CHECK_POOL_FIRST : RetryAdvice.SAME_REQUEST;
        Outlook outlook = operate(OperationRequestParser.parse(request), advice);
        return EvictResponse.newBuilder().setOutlook(outlook).build();
    }

    private DeletePoolResponse deletePool(DeletePoolRequest request) {
        Outlook outlook = operate(OperationRequestParser.parse(request), RetryAdvice.CHECK_POOL_FIRST);
        return DeletePoolResponse.newBuilder().setOutlook(outlook).build();
    }

    private Outlook operate(Command.Operate command, RetryAdvice advice) {
        var result = commands.execute(command, advice, CommandResult.OperationAccepted.class);
        CommandResult.OperationAccepted accepted = result.value();
        Outlook.Builder outlook = Outlook.newBuilder()
                .setPrimary(accepted.primary().map(InstanceId::value).orElse(""))
                .setSuccessor(accepted.successor().map(InstanceId::value).orElse(""))
                .setLogIndex(result.logIndex());
        accepted.withinMillis().ifPresent(millis -> outlook.setWithinMs(Math.max(0, millis)));
        return outlook.build();
    }
}
