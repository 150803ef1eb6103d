package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.CallOffHandoverResponse;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.CordonResponse;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.DeletePoolResponse;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.PauseResponse;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.ResumeResponse;
import dev.coordinator.v1.UncordonResponse;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OperationsTest {

    private static final Outlook HELD = Outlook.newBuilder().setPrimary("app-1").build();

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    @BeforeEach
    void poolIsHeld() {
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder().setPool(Samples.HELD).build());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void pauseReportsItsEndAndItsEffect() {
        node.answers(
                PoolOperationsServiceGrpc.getPauseMethod(),
                question -> PauseResponse.newBuilder()
                        .setOutlook(HELD.toBuilder().setWithinMs(600_000))
                        .build());

        golden.check(0, cli.run("pause", "orders", "--for", "10m", "--comment", "network"));
        assertThat(node.requests(PauseRequest.class))
                .containsExactly(PauseRequest.newBuilder()
                        .setPool("orders")
                        .setForMs(600_000)
                        .setRequestedBy("alice@laptop")
                        .setComment("network")
                        .build());
    }

    @Test
    void aPauseWithoutATimeLastsUntilResume() {
        node.answers(
                PoolOperationsServiceGrpc.getPauseMethod(),
                question -> PauseResponse.newBuilder()
                        .setOutlook(Outlook.getDefaultInstance())
                        .build());

        golden.check(0, cli.run("pause", "orders"));
        assertThat(node.requests(PauseRequest.class)).noneMatch(PauseRequest::hasForMs);
    }

    @Test
    void resumeReportsTheSuccessor() {
        node.answers(
                PoolOperationsServiceGrpc.getResumeMethod(),
                question -> ResumeResponse.newBuilder()
                        .setOutlook(Outlook.newBuilder().setSuccessor("app-2"))
                        .build());

        golden.check(0, cli.run("resume", "orders"));
    }

    @Test
    void cordoningThePrimaryAsksItToStop() {
        node.answers(
                PoolOperationsServiceGrpc.getCordonMethod(),
                question -> CordonResponse.newBuilder()
                        .setOutlook(HELD.toBuilder().setWithinMs(3_600_000))
                        .build());
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder().setPool(Samples.HELD).build());

        golden.check(0, cli.run("cordon", "orders", "app-1", "--for", "1h"));
        golden.check(0, cli.run("cordon", "orders", "app-2"));
        assertThat(node.requests(CordonRequest.class))
                .extracting(CordonRequest::getInstanceId)
                .containsExactly("app-1", "app-2");
    }

    @Test
    void cordoningTheLastLiveInstanceLeavesNoSuccessor() {
        node.answers(
                PoolOperationsServiceGrpc.getCordonMethod(),
                question -> CordonResponse.newBuilder().setOutlook(HELD).build());
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder()
                        .setPool(Samples.HELD.toBuilder().clearNextInLine())
                        .build());

        golden.check(0, cli.run("cordon", "orders", "app-1"));
    }

    @Test
    void uncordonAndCallOffReportThePrimary() {
        node.answers(
                PoolOperationsServiceGrpc.getUncordonMethod(),
                question -> UncordonResponse.newBuilder().setOutlook(HELD).build());
        node.answers(
                PoolOperationsServiceGrpc.getCallOffHandoverMethod(),
                question ->
                        CallOffHandoverResponse.newBuilder().setOutlook(HELD).build());

        golden.check(0, cli.run("uncordon", "orders", "app-2"));
        golden.check(0, cli.run("call-off", "orders"));

        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder()
                        .setPool(Samples.HELD.toBuilder().setState(PoolState.POOL_STATE_DRAINING))
                        .build());

        golden.check(0, cli.run("call-off", "orders"));
    }

    @Test
    void deletingAPoolNeedsConfirmation() {
        node.answers(
                PoolOperationsServiceGrpc.getDeletePoolMethod(),
                question -> DeletePoolResponse.newBuilder()
                        .setOutlook(Outlook.newBuilder().setWithinMs(92_100))
                        .build());

        golden.check(1, cli.run("pool", "delete", "orders"));
        assertThat(node.requests(DeletePoolRequest.class)).isEmpty();

        golden.check(0, cli.typing("orders").run("pool", "delete", "orders"));
        golden.check(0, cli.typing("").run("pool", "delete", "orders", "--yes"));
        assertThat(node.requests(DeletePoolRequest.class)).hasSize(2);
    }

    @Test
    void thePoolsOfAPrefixAreDeletedAfterAPreview() {
        node.answers(
                PoolOperationsServiceGrpc.getDeletePoolMethod(), question -> DeletePoolResponse.getDefaultInstance());
        node.answers(PoolServiceGrpc.getListPoolsMethod(), question -> {
            ListPoolsResponse.Builder page = ListPoolsResponse.newBuilder();
            (question.getPageToken().isEmpty() ? List.of("task-1", "task-2") : List.of("web"))
                    .forEach(name -> page.addPoolsBuilder().setName(question.getPrefix() + name));
            return page.setNextPageToken(question.getPageToken().isEmpty() ? "more" : "")
                    .build();
        });

        golden.check(0, cli.run("pool", "delete", "--prefix", "orders/", "--dry-run", "--yes"));
        golden.check(1, cli.run("pool", "delete", "--prefix", "orders/"));
        golden.check(2, cli.run("pool", "delete", "--prefix=", "--yes"));
        golden.check(2, cli.run("pool", "delete", "orders", "--dry-run", "--yes"));
        assertThat(node.requests(DeletePoolRequest.class)).isEmpty();

        golden.check(0, cli.typing("orders/").run("pool", "delete", "--prefix", "orders/"));
        assertThat(node.requests(DeletePoolRequest.class))
                .map(DeletePoolRequest::getPool)
                .containsExactlyInAnyOrder("orders/task-1", "orders/task-2", "orders/web");
    }

    @Test
    void thePreviewNamesThePoolsThatStandOut() {
        ListPoolsResponse.Builder page = ListPoolsResponse.newBuilder();
        for (char id = 'a'; id < 'r'; id++) {
            page.addPoolsBuilder().setName("task-" + id).setLive(1).setCallerAccount(7);
        }
        page.addPoolsBuilder().setName("task-runner").setLive(2).setCallerAccount(7);
        page.addPoolsBuilder().setName("task-scheduler").setLive(1).setCheckpointCount(1);
        page.addPoolsBuilder().setName("task-tuned").getOwnSettingsBuilder().setFailback(true);
        page.addPoolsBuilder()
                .setName("task-used-again")
                .setState(PoolState.POOL_STATE_DELETED)
                .setInstances(1);
        page.addPoolsBuilder().setName("task-was-deleted").setState(PoolState.POOL_STATE_DELETED);
        page.addPoolsBuilder().setName("tasks-eu").setLive(1).setCallerAccount(8);
        node.answers(
                PoolServiceGrpc.getListPoolsMethod(),
                question -> ListPoolsResponse.newBuilder()
                        .addAllPools(page.getPoolsList().stream()
                                .filter(pool -> pool.getName().startsWith(question.getPrefix()))
                                .toList())
                        .build());

        golden.check(0, cli.run("pool", "delete", "--prefix", "task", "--dry-run"));
        golden.check(0, cli.run("pool", "delete", "--prefix", "task-was", "--yes"));
    }

    @Test
    void aRejectionHasARemedy() {
        node.refuses(
                PoolOperationsServiceGrpc.getCallOffHandoverMethod(),
                FakeNode.refusal(
                        Code.FAILED_PRECONDITION,
                        "it must not be primary: app-1",
                        ErrorInfo.newBuilder()
                                .setReason("NO_HANDOVER")
                                .putMetadata("value", "app-1")
                                .build()));

        golden.check(5, cli.run("call-off", "orders"));
    }

    @Test
    void jsonIsTheResponse() {
        node.answers(
                PoolOperationsServiceGrpc.getResumeMethod(),
                question -> ResumeResponse.newBuilder().setOutlook(HELD).build());

        assertThat(cli.run("resume", "orders", "-o", "json").out().replaceAll("\\s", ""))
                .isEqualTo("{\"outlook\":{\"primary\":\"app-1\",\"successor\":\"\",\"logIndex\":\"0\"}}");
    }
}
