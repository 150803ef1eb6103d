package dev.coordinator.server.api.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.rpc.Status;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.v1.CallOffHandoverRequest;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.EvictRequest;
import dev.coordinator.v1.FailOverRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PreviewOperationRequest;
import dev.coordinator.v1.PreviewOperationResponse;
import dev.coordinator.v1.PreviewedOperation;
import dev.coordinator.v1.ResumeRequest;
import dev.coordinator.v1.SwitchOverRequest;
import dev.coordinator.v1.UncordonRequest;
import dev.coordinator.v1.UpdateCheckpointsRequest;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An operation does what its preview has shown, or nothing. Instance a is primary, and b ranks above c. */
final class PreconditionsTest {

    private static final String POOL = "orders";
    private static final String OTHER_EPOCH = "the pool has changed in the meantime: b is primary, epoch";

    private TestNode node;

    @BeforeEach
    void start() throws IOException {
        node = TestNode.start();
        checkIn(instance("a"));
        checkIn(instance("b").setPriority(1));
        checkIn(instance("c"));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void noOperationHitsAnotherPrimary() {
        node.log.finalizeUpgrade();
        long seen = pool().getPrimary().getEpoch();
        node.operations()
                .switchOver(SwitchOverRequest.newBuilder().setPool(POOL).build());
        checkIn(instance("a").setRelease(true));
        checkIn(instance("b"));
        Pool before = pool();
        var operations = node.operations();

        List<ThrowingCallable> late = List.of(
                () -> operations.switchOver(SwitchOverRequest.newBuilder()
                        .setPool(POOL)
                        .setEpoch(seen)
                        .build()),
                () -> operations.failOver(FailOverRequest.newBuilder()
                        .setPool(POOL)
                        .setEpoch(seen)
                        .build()),
                () -> operations.callOffHandover(CallOffHandoverRequest.newBuilder()
                        .setPool(POOL)
                        .setEpoch(seen)
                        .build()),
                () -> operations.pause(
                        PauseRequest.newBuilder().setPool(POOL).setEpoch(seen).build()),
                () -> operations.resume(
                        ResumeRequest.newBuilder().setPool(POOL).setEpoch(seen).build()),
                () -> operations.cordon(cordon("b").setEpoch(seen).build()),
                () -> operations.uncordon(UncordonRequest.newBuilder()
                        .setPool(POOL)
                        .setInstanceId("b")
                        .setEpoch(seen)
                        .build()),
                () -> operations.evict(EvictRequest.newBuilder()
                        .setPool(POOL)
                        .setInstanceId("b")
                        .setEpoch(seen)
                        .build()),
                () -> operations.deletePool(
                        DeletePoolRequest.newBuilder().setPool(POOL).setEpoch(0).build()),
                () -> CheckpointServiceGrpc.newBlockingStub(operations.getChannel())
                        .updateCheckpoints(UpdateCheckpointsRequest.newBuilder()
                                .setPool(POOL)
                                .putValues("cursor", "1")
                                .setEpoch(seen)
                                .build()));

        late.forEach(request -> assertThatThrownBy(request).hasMessageContaining(OTHER_EPOCH));
        assertThat(before.getPrimary().getInstanceId()).isEqualTo("b");
        assertThat(pool()).isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource(names = {"V10", "V11"})
    void noOperationUndoesWhatAColleagueHasDoneSinceItsPreview(RulesVersion rules) {
        node.log.raiseRules(rules);
        var operations = node.operations();
        Map<String, Runnable> colleague = new LinkedHashMap<>();
        colleague.put(
                "automatic failover is paused by bob",
                () -> operations.pause(PauseRequest.newBuilder()
                        .setPool(POOL)
                        .setRequestedBy("bob")
                        .build()));
        colleague.put("c is cordoned", () -> operations.cordon(cordon("c").build()));
        colleague.put(
                "a is asked to stop",
                () -> operations.switchOver(
                        SwitchOverRequest.newBuilder().setPool(POOL).build()));
        colleague.put(
                "and b takes over next: failover",
                () -> operations.failOver(
                        FailOverRequest.newBuilder().setPool(POOL).build()));
        colleague.put(
                "a stays primary",
                () -> operations.callOffHandover(
                        CallOffHandoverRequest.newBuilder().setPool(POOL).build()));

        colleague.forEach((text, action) -> {
            PreviewOperationResponse seen = preview(PreviewedOperation.PREVIEWED_OPERATION_PAUSE, "");
            action.run();
            Pool before = pool();

            Status refusal = TestNode.statusOf(() -> operations.pause(shortPause(seen)));

            assertThat(TestNode.info(refusal).getReason()).isEqualTo("OPERATOR_HAS_ACTED");
            assertThat(refusal.getMessage())
                    .startsWith("the pool has changed in the meantime: ")
                    .contains(text);
            assertThat(pool()).isEqualTo(before);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"V10", "V11"})
    void whatInstancesAndTimeDoOutdatesNoPreview(RulesVersion rules) {
        node.log.raiseRules(rules);
        node.operations().cordon(cordon("c").setForMs(10).build());
        PreviewOperationResponse seen = preview(PreviewedOperation.PREVIEWED_OPERATION_PAUSE, "");
        node.log.pass(20);
        checkIn(instance("d").setLeaseTtlMs(300_000));

        node.operations().pause(shortPause(seen));

        assertThat(pool().getPaused()).isTrue();
        Command.Operate logged = (Command.Operate) node.log.commands().getLast();
        assertThat(logged.precondition().orElseThrow().lastAction().isPresent()).isEqualTo(rules == RulesVersion.V11);
    }

    private static PauseRequest shortPause(PreviewOperationResponse seen) {
        return PauseRequest.newBuilder()
                .setPool(POOL)
                .setForMs(3_000)
                .setEpoch(seen.getEpoch())
                .setLastAction(seen.getLastAction())
                .build();
    }

    @Test
    void noMoveGoesToAnotherSuccessor() {
        node.log.finalizeUpgrade();
        SwitchOverRequest switchover = previewedSwitchover("");
        SwitchOverRequest named = previewedSwitchover("b");
        PreviewOperationResponse failover = preview(PreviewedOperation.PREVIEWED_OPERATION_FAIL_OVER, "");

        checkIn(instance("c").setPriority(2));

        assertThatThrownBy(() -> node.operations().switchOver(switchover))
                .hasMessageEndingWith("the successor has changed: c would take over by now, instead of b");
        assertThatThrownBy(() -> node.operations()
                        .failOver(FailOverRequest.newBuilder()
                                .setPool(POOL)
                                .setEpoch(failover.getEpoch())
                                .setSuccessor(failover.getSuccessor())
                                .build()))
                .hasMessageContaining("the successor has changed");
        assertThat(pool().getTarget()).isEmpty();
        assertThat(node.operations().switchOver(named).getOutlook().getSuccessor())
                .isEqualTo("b");
    }

    @Test
    void aPrimaryIsNotCordonedIfItsSuccessorWouldNoLongerTakeOver() {
        node.log.finalizeUpgrade();
        CordonRequest ofPrimary = previewedCordon("a");
        CordonRequest ofStandby = previewedCordon("c");

        node.operations().pause(PauseRequest.newBuilder().setPool(POOL).build());

        assertThatThrownBy(() -> node.operations().cordon(ofPrimary))
                .hasMessageEndingWith("no instance would take over by now, instead of b");
        assertThat(node.operations().cordon(ofStandby).getOutlook().getPrimary())
                .isEqualTo("a");
    }

    @Test
    void anotherHandoverIsNotCancelled() {
        node.log.finalizeUpgrade();
        node.operations().switchOver(previewedSwitchover("b"));
        PreviewOperationResponse preview = preview(PreviewedOperation.PREVIEWED_OPERATION_CALL_OFF_HANDOVER, "");

        node.operations().switchOver(previewedSwitchover("c"));

        assertThatThrownBy(() -> node.operations()
                        .callOffHandover(CallOffHandoverRequest.newBuilder()
                                .setPool(POOL)
                                .setEpoch(preview.getEpoch())
                                .setSuccessor(preview.getSuccessor())
                                .build()))
                .hasMessageContaining("the successor has changed");
        assertThat(pool().getTarget()).isEqualTo("c");
    }

    @Test
    void aChangeInTheSameLogEntryIsSeen() {
        node.log.finalizeUpgrade();
        SwitchOverRequest switchover = previewedSwitchover("");
        node.log.holdBack();
        CompletableFuture<?> change = CompletableFuture.runAsync(
                () -> checkIn(instance("c").setPriority(2)), task -> new Thread(task).start());
        Awaitility.await("the check-in").until(() -> node.log.heldBack() == 1);
        CompletableFuture<?> late = CompletableFuture.runAsync(
                () -> node.operations().switchOver(switchover), task -> new Thread(task).start());
        Awaitility.await("the switchover").until(() -> node.log.heldBack() == 2);

        node.log.letGo();

        change.join();
        assertThatThrownBy(late::join).hasMessageContaining("the successor has changed");
    }

    @Test
    void aSuccessorNeedsAnEpoch() {
        assertThatThrownBy(() ->
                        node.operations().cordon(cordon("a").setSuccessor("b").build()))
                .hasMessageContaining("INVALID_ARGUMENT")
                .hasMessageContaining("must be set if successor or last_action is set");
    }

    private SwitchOverRequest previewedSwitchover(String to) {
        PreviewOperationResponse preview = preview(PreviewedOperation.PREVIEWED_OPERATION_SWITCH_OVER, to);
        return SwitchOverRequest.newBuilder()
                .setPool(POOL)
                .setTo(to)
                .setEpoch(preview.getEpoch())
                .setSuccessor(preview.getSuccessor())
                .build();
    }

    private CordonRequest previewedCordon(String instance) {
        PreviewOperationResponse preview = preview(PreviewedOperation.PREVIEWED_OPERATION_CORDON, instance);
        return cordon(instance)
                .setEpoch(preview.getEpoch())
                .setSuccessor(preview.getSuccessor())
                .build();
    }

    private PreviewOperationResponse preview(PreviewedOperation operation, String instance) {
        return OverviewServiceGrpc.newBlockingStub(node.operations().getChannel())
                .previewOperation(PreviewOperationRequest.newBuilder()
                        .setPool(POOL)
                        .setOperation(operation)
                        .setInstanceId(instance)
                        .build());
    }

    private static CordonRequest.Builder cordon(String instance) {
        return CordonRequest.newBuilder().setPool(POOL).setInstanceId(instance);
    }

    private static CheckInRequest.Builder instance(String id) {
        return CheckInRequest.newBuilder().setPool(POOL).setInstanceId(id);
    }

    private void checkIn(CheckInRequest.Builder request) {
        node.leases().checkIn(request.build());
    }

    private Pool pool() {
        return node.pools()
                .getPool(GetPoolRequest.newBuilder().setPool(POOL).build())
                .getPool();
    }
}
