package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.testing.Timeouts;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeCause;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.ExplainResponse;
import dev.coordinator.v1.FailOverRequest;
import dev.coordinator.v1.FailOverResponse;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Resync;
import dev.coordinator.v1.SwitchOverRequest;
import dev.coordinator.v1.SwitchOverResponse;
import dev.coordinator.v1.Synced;
import dev.coordinator.v1.WatchRequest;
import dev.coordinator.v1.WatchResponse;
import dev.coordinator.v1.WorkKind;
import dev.coordinator.v1.WorkReport;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Switchovers and failovers, followed until they are complete. In pool orders app-1 is primary, epoch 17. */
class SwitchoverTest {

    private static final Change DRAINING = change(ChangeKind.CHANGE_KIND_DRAINING, ChangeCause.CHANGE_CAUSE_SWITCHOVER)
            .setFrom("app-1")
            .setTo("app-2")
            .setEpoch(17)
            .setText("app-1 is asked to stop, epoch 17, and app-2 takes over next: switchover")
            .build();
    private static final Change VACATED = change(ChangeKind.CHANGE_KIND_VACATED, ChangeCause.CHANGE_CAUSE_RELEASED)
            .setFrom("app-1")
            .setEpoch(17)
            .setText("app-1 is no longer primary, epoch 17: released")
            .build();
    private static final Change GRANTED = change(ChangeKind.CHANGE_KIND_GRANTED, ChangeCause.CHANGE_CAUSE_SWITCHOVER)
            .setFrom("app-1")
            .setTo("app-2")
            .setEpoch(18)
            .setVacantForMs(104)
            .setText("app-2 is primary, epoch 18, after app-1: switchover; took over 104ms after the lease ended")
            .build();

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    @BeforeEach
    void answer() {
        node.answers(PoolServiceGrpc.getListInstancesMethod(), question -> ListInstancesResponse.getDefaultInstance());
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder().setPool(Samples.HELD).build());
        node.answers(
                PoolOperationsServiceGrpc.getSwitchOverMethod(),
                question -> SwitchOverResponse.newBuilder()
                        .setOutlook(Outlook.newBuilder()
                                .setPrimary("app-1")
                                .setSuccessor("app-2")
                                .setLogIndex(100))
                        .build());
        node.answers(
                PoolOperationsServiceGrpc.getFailOverMethod(),
                question -> FailOverResponse.newBuilder()
                        .setOutlook(Outlook.newBuilder()
                                .setPrimary("app-1")
                                .setSuccessor("app-2")
                                .setWithinMs(92_100)
                                .setLogIndex(100))
                        .build());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aSwitchoverIsFollowedUntilTheSuccessorIsPrimary() {
        Change earlier = change(ChangeKind.CHANGE_KIND_GRANTED, ChangeCause.CHANGE_CAUSE_FIRST)
                .setTo("app-9")
                .setLogIndex(99)
                .build();
        watchSends(changed(earlier), changed(DRAINING), changed(VACATED), changed(GRANTED));

        golden.check(0, cli.run("switchover", "orders", "--to", "app-2", "--comment", "deploy 42"));
        assertThat(node.requests(SwitchOverRequest.class))
                .containsExactly(SwitchOverRequest.newBuilder()
                        .setPool("orders")
                        .setTo("app-2")
                        .setRequestedBy("alice@laptop")
                        .setComment("deploy 42")
                        .build());
        assertThat(node.requests(WatchRequest.class))
                .extracting(WatchRequest::getCursor)
                .containsExactly("", "synced");
    }

    @Test
    void aSuccessorThatWouldRefuseNeedsForce() {
        successorReports(HostProblemKind.HOST_PROBLEM_KIND_START_REFUSED);
        node.answers(
                PoolServiceGrpc.getExplainMethod(),
                question -> ExplainResponse.newBuilder()
                        .setPool(Samples.HELD)
                        .setHandoverTo("app-2")
                        .build());

        assertThat(cli.run("switchover", "orders").status()).isEqualTo(5);
        assertThat(cli.err()).contains("no disk", "--force");
        assertThat(cli.run("switchover", "orders", "--dry-run").status()).isEqualTo(5);
        assertThat(node.requests(SwitchOverRequest.class)).isEmpty();

        assertThat(cli.run("switchover", "orders", "--force", "--no-wait").status())
                .isZero();
        assertThat(cli.run("failover", "orders", "--no-wait").status()).isZero();
    }

    @Test
    void aDoubtOnlyWarns() {
        successorReports(HostProblemKind.HOST_PROBLEM_KIND_START_DOUBTED);

        assertThat(cli.run("switchover", "orders", "--no-wait").status()).isZero();
        assertThat(cli.err()).contains("no disk");
    }

    @Test
    void aFailedTermIsReportedAsPastBecauseItMayBeRepaired() {
        successorReports(HostProblemKind.HOST_PROBLEM_KIND_TERM_FAILED);

        assertThat(cli.run("switchover", "orders", "--no-wait").status()).isZero();
        assertThat(cli.err())
                .contains("has failed when it was last primary", "no disk")
                .doesNotContain("may fail");
    }

    @Test
    void aFailoverFailsWithTheReasonIfTheNewPrimaryLosesItsLease() {
        successorReports(HostProblemKind.HOST_PROBLEM_KIND_TERM_FAILED);
        watchSends(changed(GRANTED));

        assertThat(cli.run("failover", "orders").status()).isEqualTo(1);
        assertThat(cli.err()).contains("before its service ran: no disk");
    }

    private void successorReports(HostProblemKind kind) {
        node.answers(
                PoolServiceGrpc.getListInstancesMethod(),
                question -> ListInstancesResponse.newBuilder()
                        .addInstances(Instance.newBuilder()
                                .setInstanceId("app-2")
                                .setWork(WorkReport.newBuilder()
                                        .setStartedEpoch(0)
                                        .setHost(HostReport.newBuilder().setKind(WorkKind.WORK_KIND_GROUP)))
                                .addProblems(
                                        HostProblem.newBuilder().setKind(kind).setText("no disk")))
                        .build());
    }

    @Test
    void aHandoverThatTimesOutFailsWithRemedies() {
        watchSends(
                changed(DRAINING),
                changed(change(ChangeKind.CHANGE_KIND_DRAIN_CALLED_OFF, ChangeCause.CHANGE_CAUSE_TIMED_OUT)
                        .setText("app-1 stays primary: it did not stop in time")
                        .setFrom("app-1")
                        .setTo("app-1")
                        .setEpoch(17)
                        .build()));

        golden.check(1, cli.run("switchover", "orders"));
    }

    @Test
    void aSwitchoverFailsWhenAnotherInstanceTakesOver() {
        watchSends(
                changed(DRAINING),
                changed(GRANTED.toBuilder()
                        .setTo("app-3")
                        .setText("app-3 is primary, epoch 18, after app-1: switchover")
                        .build()));

        golden.check(1, cli.run("switchover", "orders", "--to", "app-2"));
    }

    /** The request was for the best candidate, and no question has shown one. */
    @Test
    void withoutATargetAnotherSuccessorIsNamedAndSucceeds() {
        watchSends(
                changed(DRAINING),
                changed(GRANTED.toBuilder()
                        .setTo("app-3")
                        .setText("app-3 is primary, epoch 18, after app-1: switchover")
                        .build()));

        golden.check(0, cli.run("switchover", "orders"));
    }

    @Test
    void withNoWaitTheResultIsNotFollowed() {
        golden.check(0, cli.run("switchover", "orders", "--no-wait"));
        assertThat(node.requests(WatchRequest.class)).isEmpty();
    }

    @Test
    void ctrlCStopsFollowingButNotTheHandover() throws Exception {
        watchSends(changed(DRAINING));

        CompletableFuture<Result> run = CompletableFuture.supplyAsync(() -> cli.run("switchover", "orders"));
        await().until(() -> cli.out().contains("17"));
        cli.pressCtrlC();

        golden.check(0, run.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS));
    }

    @Test
    void withoutASuccessorFollowingContinuesWithAHint() throws Exception {
        node.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                question -> GetPoolResponse.newBuilder()
                        .setPool(Samples.HELD.toBuilder()
                                .setSettings(Samples.HELD.getSettings().toBuilder()
                                        .setCheckInIntervalMs(100)
                                        .setDrainTimeoutMs(100)
                                        .setLeaseTtlMs(400)))
                        .build());
        watchSends(changed(DRAINING), changed(VACATED));

        CompletableFuture<Result> run = CompletableFuture.supplyAsync(() -> cli.run("switchover", "orders"));
        await().until(() -> cli.out().contains("released"));
        assertThat(cli.err()).isEmpty();
        assertThat(cli.time().advanceToNextTimer()).isEqualTo(Duration.ofSeconds(1));
        await().until(() -> cli.err().endsWith("\n"));
        cli.pressCtrlC();

        golden.check(0, run.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS));
    }

    @Test
    void afterMissedChangesTheCurrentStateIsTheResult() {
        watchResyncsWith("app-2");

        golden.check(0, cli.run("switchover", "orders"));
    }

    @Test
    void aNewEpochOfTheSamePrimaryIsNoMove() {
        watchResyncsWith("app-1");

        assertThat(cli.run("switchover", "orders").status()).isEqualTo(1);
    }

    private void watchResyncsWith(String primary) {
        node.streams(PoolServiceGrpc.getWatchMethod(), (question, messages) -> {
            if (question.getCursor().isEmpty()) {
                synced(messages);
            } else {
                messages.onNext(WatchResponse.newBuilder()
                        .setResync(Resync.getDefaultInstance())
                        .build());
                messages.onNext(WatchResponse.newBuilder()
                        .setPool(Samples.HELD.toBuilder()
                                .setPrimary(Samples.HELD.getPrimary().toBuilder()
                                        .setInstanceId(primary)
                                        .setEpoch(18)))
                        .build());
            }
        });
    }

    @Test
    void jsonIsOneObjectPerLine() {
        watchSends(changed(DRAINING), changed(GRANTED));

        List<String> lines =
                cli.run("switchover", "orders", "-o", "json").out().lines().toList();

        assertThat(lines).hasSize(3);
        assertThat(lines.get(0)).startsWith("{\"outlook\":{\"primary\":\"app-1\"");
        assertThat(lines.get(2)).contains("\"vacantForMs\":\"104\"");
    }

    @Test
    void aFailoverReportsTheLatestEndOfTheLease() {
        watchSends(changed(
                GRANTED.toBuilder().setCause(ChangeCause.CHANGE_CAUSE_FAILOVER).build()));

        golden.check(0, cli.run("failover", "orders"));
    }

    @Test
    void unsafeNowNeedsConfirmation() {
        watchSends(changed(GRANTED));

        golden.check(1, cli.typing("yes").run("failover", "orders", "--unsafe-now"));
        assertThat(node.requests(FailOverRequest.class)).isEmpty();

        assertThat(cli.typing("orders")
                        .run("failover", "orders", "--unsafe-now")
                        .status())
                .isZero();
        assertThat(cli.typing("")
                        .run("failover", "orders", "--unsafe-now", "--yes")
                        .status())
                .isZero();
        assertThat(node.requests(FailOverRequest.class))
                .hasSize(2)
                .allMatch(FailOverRequest::getUnsafeNow)
                .extracting(FailOverRequest::getEpoch)
                .as("a third that became primary while the question was read keeps its lease")
                .containsOnly(Samples.HELD.getPrimary().getEpoch());
    }

    @Test
    void aMoveWithAnUnknownOutcomeIsNotRetried() {
        watchSends();
        node.refuses(
                PoolOperationsServiceGrpc.getSwitchOverMethod(),
                FakeNode.refusal(Code.UNAVAILABLE, "the outcome is unknown", FakeNode.reason("OUTCOME_UNKNOWN")));

        golden.check(4, cli.run("switchover", "orders"));
        assertThat(node.requests(SwitchOverRequest.class)).hasSize(1);
    }

    /** Sends the current state, then, on the stream that resumes from there, these. */
    private void watchSends(WatchResponse... messages) {
        node.streams(PoolServiceGrpc.getWatchMethod(), (question, observer) -> {
            if (question.getCursor().isEmpty()) {
                synced(observer);
            } else {
                List.of(messages).forEach(observer::onNext);
            }
        });
    }

    private static void synced(StreamObserver<WatchResponse> messages) {
        messages.onNext(WatchResponse.newBuilder().setPool(Samples.HELD).build());
        messages.onNext(WatchResponse.newBuilder()
                .setCursor("synced")
                .setSynced(Synced.getDefaultInstance())
                .build());
    }

    private static WatchResponse changed(Change change) {
        return WatchResponse.newBuilder().setCursor("later").setChange(change).build();
    }

    private static Change.Builder change(ChangeKind kind, ChangeCause cause) {
        return Change.newBuilder()
                .setPool("orders")
                .setKind(kind)
                .setCause(cause)
                .setTime(Samples.NOON)
                .setLogIndex(100);
    }
}
