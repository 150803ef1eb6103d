package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.CandidateVerdict;
import dev.coordinator.v1.ExplainResponse;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.Suspension;
import dev.coordinator.v1.SwitchOverRequest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Switchovers with {@code --dry-run}. */
class SwitchoverDryRunTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void noSwitchoverWasRequested() {
        assertThat(node.requests(SwitchOverRequest.class)).isEmpty();
        node.close();
    }

    @Test
    void aDryRunShowsTheSuccessorAndTheRanking() {
        answer(Samples.HELD, "app-2", standby("app-2"), standby("app-3"));

        golden.check(0, cli.run("switchover", "orders", "--dry-run"));
    }

    @Test
    void aDryRunShowsWhatCouldPreventTheSwitchover() {
        answer(
                Samples.HELD.toBuilder().setPaused(true).build(),
                "app-2",
                standby("app-2").setFresh(false));

        golden.check(0, cli.run("switchover", "orders", "--dry-run"));
    }

    @Test
    void aRunningDrainWouldContinueForTheNewTarget() {
        answer(
                Samples.HELD.toBuilder()
                        .setState(PoolState.POOL_STATE_DRAINING)
                        .setTarget("app-2")
                        .build(),
                "app-2",
                standby("app-3"));

        golden.check(0, cli.run("switchover", "orders", "--to", "app-3", "--dry-run"));
    }

    @Test
    void aRejectionIsPredictedWithItsReasonAndExitStatus() {
        answer(
                Samples.HELD,
                "app-2",
                standby("app-1").setRole(Role.ROLE_PRIMARY),
                standby("app-2").setCordon(Suspension.getDefaultInstance()),
                standby("app-3").setLive(false),
                standby("app-4").setElectable(false),
                standby("app-5").setLive(false).setLeft(true));
        for (String target : List.of("app-1", "app-2", "app-3", "app-4", "app-5")) {
            assertRejected(5, "UNFIT_TARGET", "--to", target);
        }
        assertRejected(3, "UNKNOWN_INSTANCE", "--to", "app-9");

        answer(Samples.HELD, "");
        assertRejected(5, "NO_SUCCESSOR");
        answer(Samples.VACANT, "");
        assertRejected(5, "NO_PRIMARY");
        answer(Samples.VACANT.toBuilder().setState(PoolState.POOL_STATE_DELETED).build(), "");
        assertRejected(5, "POOL_DELETED");
    }

    @Test
    void jsonHasThePrimaryAndTheSuccessor() {
        answer(Samples.HELD, "app-2", standby("app-2"));

        Result result = cli.run("switchover", "orders", "--dry-run", "-o", "json", "-q");

        assertThat(result.status()).isZero();
        assertThat(result.out()).contains("\"refusal\": \"\"", "\"primary\": \"app-1\"", "\"successor\": \"app-2\"");
        assertThat(result.err()).isEmpty();
    }

    private void assertRejected(int status, String reason, String... options) {
        String[] command = Stream.concat(Stream.of("switchover", "orders", "--dry-run"), Stream.of(options))
                .toArray(String[]::new);
        Result result = cli.run(command);

        assertThat(result.out()).contains(reason);
        golden.check(status, result);
    }

    private static Instance.Builder standby(String id) {
        return Instance.newBuilder()
                .setInstanceId(id)
                .setRole(Role.ROLE_STANDBY)
                .setLive(true)
                .setFresh(true)
                .setElectable(true);
    }

    /** One instance per page. */
    private void answer(Pool pool, String handoverTo, Instance.Builder... instances) {
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder().setPool(pool).build());
        node.answers(
                PoolServiceGrpc.getExplainMethod(),
                question -> ExplainResponse.newBuilder()
                        .setPool(pool)
                        .setHandoverTo(handoverTo)
                        .addCandidates(Samples.candidate("app-2", CandidateVerdict.CANDIDATE_VERDICT_CHOSEN).toBuilder()
                                .setText("chosen"))
                        .addCandidates(
                                Samples.candidate("app-3", CandidateVerdict.CANDIDATE_VERDICT_LOWER_PRIORITY)
                                        .toBuilder()
                                        .setText("lower priority"))
                        .build());
        node.answers(PoolServiceGrpc.getListInstancesMethod(), question -> {
            int page = question.getPageToken().isEmpty() ? 0 : Integer.parseInt(question.getPageToken());
            ListInstancesResponse.Builder answer = ListInstancesResponse.newBuilder();
            if (page < instances.length) {
                answer.addInstances(instances[page])
                        .setNextPageToken(page + 1 < instances.length ? "" + (page + 1) : "");
            }
            return answer.build();
        });
    }
}
