package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.Checkpoints;
import dev.coordinator.v1.DeletePoolResponse;
import dev.coordinator.v1.EvictRequest;
import dev.coordinator.v1.EvictResponse;
import dev.coordinator.v1.GetCheckpointsResponse;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.UpdateCheckpointsRequest;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import dev.coordinator.v1.UpdatePoolSettingsResponse;
import io.grpc.protobuf.StatusProto;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A command does what its question has shown, or nothing, also if the cluster has changed while the question waited. */
final class LateConfirmationTest {

    private final FakeNode node = new FakeNode();
    private final FakePools pools = new FakePools(node);
    private final CliRunner cli = new CliRunner().at(node).withTerminal(200, false);
    private final List<String> deleted = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        node.close();
    }

    private Result confirm(String command, String word, Runnable meanwhile) {
        return cli.typingAfter(meanwhile, word).run(CliRunner.words(command));
    }

    @Test
    void anEvictionNamesThePrimaryAndTheSuccessorOfItsQuestion() {
        pools.add("orders", "a1", "b1").addNextInLine("b1").setLastAction(7);
        node.answers(PoolOperationsServiceGrpc.getEvictMethod(), request -> EvictResponse.getDefaultInstance());

        confirm("evict orders a1", "a1", () -> pools.grant("orders", "b1"));
        cli.run("evict", "orders", "a1", "--yes");

        assertThat(node.requests(EvictRequest.class))
                .map(request -> request.hasEpoch()
                        ? request.getEpoch() + " " + request.getLastAction() + " " + request.getSuccessor()
                        : "none")
                .containsExactly("1 7 b1", "none");
    }

    @Test
    void aPoolWithAnotherPrimaryIsNotDeleted() {
        pools.add("task-1", "a1");
        pools.add("task-2", "a1");
        node.answers(PoolOperationsServiceGrpc.getDeletePoolMethod(), request -> {
            if (request.hasEpoch()
                    && request.getEpoch()
                            != pools.pool(request.getPool()).getPrimary().getEpoch()) {
                throw wrongEpoch();
            }
            deleted.add(request.getPool());
            return DeletePoolResponse.getDefaultInstance();
        });

        Result one = confirm("pool delete task-1", "task-1", () -> pools.grant("task-1", "b1"));
        Result all = confirm("pool delete --prefix task-", "task-", () -> pools.grant("task-1", "c1"));

        assertThat(one.status()).isEqualTo(5);
        assertThat(all.status()).isEqualTo(1);
        assertThat(all.out()).contains("Deleted 1 pool.");
        assertThat(all.err()).contains("task-1 was not deleted");
        assertThat(deleted).containsExactly("task-2");
    }

    @Test
    void noCheckpointIsRemovedThatTheQuestionHasNotNamed() {
        pools.add("orders", "a1");
        Checkpoints.Builder checkpoints = Checkpoints.newBuilder().putValues("cursor", "1");
        node.answers(
                CheckpointServiceGrpc.getGetCheckpointsMethod(),
                request -> GetCheckpointsResponse.newBuilder()
                        .setCheckpoints(checkpoints)
                        .build());

        Result result = confirm("checkpoint clear orders", "orders", () -> checkpoints.putValues("offset", "2"));

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("no longer true");
        assertThat(node.requests(UpdateCheckpointsRequest.class)).isEmpty();
    }

    @Test
    void noSettingIsWrittenOverOneThatHasChangedSinceTheQuestion() {
        node.answers(
                PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                request -> UpdatePoolSettingsResponse.newBuilder()
                        .setSettings(Samples.SETTINGS.toBuilder().mergeFrom(request.getSettings()))
                        .addWarnings("an election may stop primaries")
                        .build());
        cli.withInput("pools: {orders: {lease_ttl: 3s}}");
        pools.add("orders", "a1");

        Result set = confirm("pool set orders --lease-ttl 3s", "orders", () -> setLease(7_000));
        Result applied = confirm("apply -f -", "yes", () -> setLease(8_000));

        assertThat(List.of(set, applied))
                .allSatisfy(result -> assertThat(result.err()).contains("no longer true"));
        assertThat(node.requests(UpdatePoolSettingsRequest.class)).allMatch(UpdatePoolSettingsRequest::getValidateOnly);
    }

    private void setLease(long millis) {
        pools.pool("orders").getSettingsBuilder().setLeaseTtlMs(millis);
    }

    private static RuntimeException wrongEpoch() {
        return StatusProto.toStatusRuntimeException(Status.newBuilder()
                .setCode(Code.FAILED_PRECONDITION_VALUE)
                .addDetails(
                        Any.pack(ErrorInfo.newBuilder().setReason("WRONG_EPOCH").build()))
                .build());
    }
}
