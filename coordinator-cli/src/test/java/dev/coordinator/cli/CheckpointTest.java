package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.Checkpoints;
import dev.coordinator.v1.GetCheckpointsResponse;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.TimingSource;
import dev.coordinator.v1.UpdateCheckpointsRequest;
import dev.coordinator.v1.UpdateCheckpointsResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Pool orders has the primary app-1, and two checkpoints. */
class CheckpointTest {

    private static final Checkpoints STORED = Checkpoints.newBuilder()
            .putValues("cursor", "1200")
            .putValues("note", "größer\nzwei")
            .build();

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    @BeforeEach
    void poolIsThere() {
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                request -> GetPoolResponse.newBuilder().setPool(Samples.HELD).build());
        has(STORED);
        node.answers(
                CheckpointServiceGrpc.getUpdateCheckpointsMethod(),
                request -> UpdateCheckpointsResponse.newBuilder().setLogIndex(9).build());
    }

    private void has(Checkpoints checkpoints) {
        node.answers(
                CheckpointServiceGrpc.getGetCheckpointsMethod(),
                request -> GetCheckpointsResponse.newBuilder()
                        .setCheckpoints(checkpoints)
                        .setWrittenByEpoch(17)
                        .setWrittenAt(Samples.HELD.getPrimary().getSince())
                        .build());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void showsAllOrOne() {
        golden.check(0, cli.run("checkpoint", "show", "orders"));
        golden.check(0, cli.run("checkpoint", "show", "orders", "cursor", "-o", "json"));
        golden.check(1, cli.run("checkpoint", "show", "orders", "missing"));

        assertThat(cli.run("checkpoint", "show", "orders", "note").out()).isEqualTo("größer\nzwei\n");
    }

    @Test
    void aRestoredPoolWithoutCheckpointsSaysSo() {
        has(Checkpoints.newBuilder().setMayBeOld(true).build());

        golden.check(0, cli.run("checkpoint", "show", "orders"));
        golden.check(0, cli.run("checkpoint", "clear", "orders"));
    }

    @Test
    void settingNeedsConfirmation() {
        golden.check(1, cli.run("checkpoint", "set", "orders", "cursor=1"));
        assertThat(node.requests(UpdateCheckpointsRequest.class)).isEmpty();

        golden.check(
                0, cli.typing("orders").run("checkpoint", "set", "orders", "url=a=b", "n=2", "--comment", "again"));

        assertThat(node.requests(UpdateCheckpointsRequest.class))
                .containsExactly(UpdateCheckpointsRequest.newBuilder()
                        .setPool("orders")
                        .putValues("url", "a=b")
                        .putValues("n", "2")
                        .setRequestedBy("alice@laptop")
                        .setComment("again")
                        .setEpoch(Samples.HELD.getPrimary().getEpoch())
                        .setLastAction(Samples.HELD.getLastAction())
                        .build());
    }

    @Test
    void clearsTheNamedOnesOrAll() {
        golden.check(1, cli.run("checkpoint", "clear", "orders", "cursor", "curser", "--yes"));
        golden.check(0, cli.run("checkpoint", "clear", "orders", "cursor", "--yes"));
        golden.check(0, cli.typing("orders").run("checkpoint", "clear", "orders"));

        assertThat(node.requests(UpdateCheckpointsRequest.class))
                .extracting(request -> request.getClear() + " " + request.getValuesMap())
                .containsExactly("false {cursor=}", "true {}");
    }

    @Test
    void badAssignmentsSendNothing() {
        golden.check(2, cli.run("checkpoint", "set", "orders", "cursor", "1200"));
        golden.check(2, cli.run("checkpoint", "set", "orders", "cursor="));
        golden.check(2, cli.run("checkpoint", "set", "orders", "a=1", "a=2"));

        assertThat(node.requests(Object.class)).isEmpty();
    }

    @Test
    void anUnknownOutcomeIsNotRepeated() {
        node.refuses(
                CheckpointServiceGrpc.getUpdateCheckpointsMethod(),
                FakeNode.refusal(Code.UNAVAILABLE, "the leader was lost", FakeNode.reason("OUTCOME_UNKNOWN")));

        assertThat(cli.run("checkpoint", "set", "orders", "cursor=1", "--yes").status())
                .isNotZero();
        assertThat(node.requests(UpdateCheckpointsRequest.class)).hasSize(1);
    }

    @Test
    void thePoolShowsThatItsApplicationStatesTheLease() {
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                request -> GetPoolResponse.newBuilder()
                        .setPool(Samples.HELD.toBuilder().setTimingSource(TimingSource.TIMING_SOURCE_APPLICATION))
                        .build());

        golden.check(0, cli.run("pool", "orders"));
    }
}
