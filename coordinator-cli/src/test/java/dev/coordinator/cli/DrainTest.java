package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.HostPrimaries;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.MovePrimariesRequest;
import dev.coordinator.v1.MovePrimariesResponse;
import dev.coordinator.v1.MoveServiceGrpc;
import dev.coordinator.v1.MoveState;
import dev.coordinator.v1.MoveSummary;
import dev.coordinator.v1.PoolMove;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the commands send to the node that moves the primaries, and what they print of its stream. */
class DrainTest {

    static final MoveSummary SUMMARY = MoveSummary.newBuilder()
            .setPools(4)
            .setLabel("host")
            .setSeesAllPools(true)
            .addHosts(HostPrimaries.newBuilder().setValue("a").setBefore(2))
            .addHosts(HostPrimaries.newBuilder().setValue("b").setBefore(2).setAfter(4))
            .build();

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final FakeNode other = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    DrainTest() {
        List.of(node, other)
                .forEach(each -> each.answers(
                        PoolServiceGrpc.getListPoolsMethod(), request -> ListPoolsResponse.getDefaultInstance()));
    }

    @AfterEach
    void stop() {
        node.close();
        other.close();
    }

    private Result drain(String options) {
        return cli.run(CliRunner.words("drain --label host=a", options));
    }

    private Result drainAtBoth(String options) {
        return drain(options + " --endpoints " + node.address() + "," + other.address());
    }

    static PoolMove planned(String pool) {
        return PoolMove.newBuilder()
                .setPool(pool)
                .setState(MoveState.MOVE_STATE_PLANNED)
                .setFrom("a1")
                .setTo("b1")
                .addInstanceIds("a1")
                .setEpoch(3)
                .setLastAction(7)
                .build();
    }

    private static PoolMove done(PoolMove planned) {
        return planned.getState() == MoveState.MOVE_STATE_PLANNED
                ? planned.toBuilder()
                        .setState(MoveState.MOVE_STATE_DONE)
                        .clearJob()
                        .build()
                : planned;
    }

    private static MovePrimariesResponse.Builder message(MoveSummary summary, PoolMove... moves) {
        return MovePrimariesResponse.newBuilder().setSummary(summary).addAllPools(List.of(moves));
    }

    /** Lets a node make this plan, and succeed with it. */
    static void serve(FakeNode node, MoveSummary summary, PoolMove... plan) {
        node.streams(MoveServiceGrpc.getMovePrimariesMethod(), (request, stream) -> {
            stream.onNext(MovePrimariesResponse.getDefaultInstance());
            stream.onNext(
                    message(summary, plan).setFinished(request.getDryRun()).build());
            if (!request.getDryRun()) {
                stream.onNext(
                        message(summary, Stream.of(plan).map(DrainTest::done).toArray(PoolMove[]::new))
                                .setFinished(true)
                                .build());
            }
            stream.onCompleted();
        });
    }

    /** Lets the first node finish one of two pools. A dry run succeeds. */
    private void breakOff(Consumer<StreamObserver<MovePrimariesResponse>> end) {
        node.streams(MoveServiceGrpc.getMovePrimariesMethod(), (request, stream) -> {
            stream.onNext(message(SUMMARY, planned("billing"), planned("orders"))
                    .setFinished(request.getDryRun())
                    .build());
            if (request.getDryRun()) {
                stream.onCompleted();
                return;
            }
            stream.onNext(MovePrimariesResponse.newBuilder()
                    .addPools(done(planned("billing")))
                    .build());
            end.accept(stream);
        });
    }

    @Test
    void thePlanTheProgressAndTheResultArePrinted() {
        serve(
                node,
                SUMMARY.toBuilder()
                        .addWarnings("This drain leaves 1 pool without a standby: mail. Such a pool can't fail over.")
                        .build(),
                planned("backup").toBuilder().setJob("nightly").build(),
                planned("billing").toBuilder().addInstanceIds("a2").build(),
                planned("mail").toBuilder().clearFrom().clearTo().build());

        golden.check(0, drain("--dry-run"));
        golden.check(0, drain("--dry-run -o json"));
        golden.check(
                0,
                drain(
                        "--comment kernel --requested-by alice --prefix b --parallel 8 --interrupt-jobs --wait-for-jobs 5s"));

        assertThat(node.requests(MovePrimariesRequest.class))
                .extracting(MovePrimariesRequest::getDryRun)
                .containsExactly(true, true, false);
        assertThat(node.requests(MovePrimariesRequest.class).getLast())
                .isEqualTo(MovePrimariesRequest.newBuilder()
                        .setDrain("host=a")
                        .setComment("kernel")
                        .setRequestedBy("alice")
                        .setPrefix("b")
                        .setParallel(8)
                        .setInterruptJobs(true)
                        .setWaitForJobsMs(5_000)
                        .build());
    }

    @Test
    void aPoolThatIsLeftFailsTheCommandAndHiddenPoolsAreMentioned() {
        serve(
                node,
                SUMMARY.toBuilder()
                        .setSeesAllPools(false)
                        .addWarnings("You may read only some pools. Other pools may remain as they are.")
                        .build(),
                PoolMove.newBuilder()
                        .setPool("orders")
                        .setState(MoveState.MOVE_STATE_LEFT)
                        .setNote("ops may not operate it")
                        .build());

        golden.check(1, drain("--undo"));
        assertThat(drain("--dry-run").status()).isEqualTo(1);
        assertThat(node.requests(MovePrimariesRequest.class).getFirst().getUndoDrain())
                .isEqualTo("host=a");
    }

    @Test
    void aRebalanceHasNoColumnForCordons() {
        serve(node, SUMMARY, planned("orders"));

        golden.check(0, cli.run("rebalance", "--by", "host"));
        golden.check(2, cli.run("rebalance", "--by", "host=a"));
        golden.check(2, cli.run("rebalance", "--by", "host", "--parallel", "0"));
        assertThat(node.requests(MovePrimariesRequest.class))
                .extracting(MovePrimariesRequest::getEvenBy)
                .containsExactly("host");
    }

    @Test
    void onATerminalOnlyThePlanOfTheQuestionIsSent() {
        serve(node, SUMMARY, planned("orders"));
        cli.withTerminal(80, false);

        assertThat(drain("").status()).isEqualTo(1);
        assertThat(node.requests(MovePrimariesRequest.class)).allMatch(MovePrimariesRequest::getDryRun);
        cli.typing("yes");
        assertThat(drain("").status()).isZero();

        assertThat(node.requests(MovePrimariesRequest.class)
                        .getLast()
                        .getConfirmed()
                        .getPoolsList())
                .containsExactly(planned("orders").toBuilder()
                        .clearState()
                        .clearInstanceIds()
                        .build());
    }

    @Test
    void anotherNodeDoesTheRestOfAConfirmedPlan() {
        breakOff(stream -> stream.onError(FakeNode.refusal(Code.UNAVAILABLE, "the node is stopping")));
        serve(other, SUMMARY, planned("orders"));
        cli.withTerminal(80, false).typing("yes");

        Result result = drainAtBoth("");

        assertThat(result.status()).isZero();
        assertThat(result.out()).contains("4 pools: 2 done.");
        assertThat(other.requests(MovePrimariesRequest.class)
                        .getFirst()
                        .getConfirmed()
                        .getPoolsList())
                .extracting(PoolMove::getPool)
                .containsExactly("orders");
    }

    @Test
    void aFailureInTheMiddlePrintsWhatIsDone() {
        breakOff(stream -> stream.onError(FakeNode.refusal(Code.UNAUTHENTICATED, "the token was revoked")));

        Result result = drain("");

        assertThat(result.status()).isNotZero();
        assertThat(result.out()).contains("1 done, 1 planned");
        assertThat(result.err()).contains("the token was revoked", "Run the same command again to finish");
    }

    @Test
    void ctrlCEndsTheCall() {
        breakOff(stream -> cli.pressCtrlC());

        assertThat(drain("--timeout 1m").status()).isEqualTo(1);
        assertThat(cli.err()).contains("Run the same command again to finish");
        assertThat(node.requests(MovePrimariesRequest.class)).hasSize(1);
    }

    @Test
    void aLastingOutageStopsTheCommand() {
        node.streams(
                MoveServiceGrpc.getMovePrimariesMethod(),
                (request, stream) ->
                        stream.onError(FakeNode.refusal(Code.UNAVAILABLE, "no leader", FakeNode.reason("NO_LEADER"))));

        assertThat(drain("--timeout 500ms").status()).isEqualTo(4);
    }

    @Test
    void oldNodesAreRefusedButOneNewNodeIsEnough() {
        golden.check(5, drain(""));

        serve(other, SUMMARY, planned("orders"));
        assertThat(drainAtBoth("").status()).isZero();
    }

    @Test
    void aLabelThatMatchesNothingIsAnError() {
        node.streams(
                MoveServiceGrpc.getMovePrimariesMethod(),
                (request, stream) -> stream.onError(FakeNode.refusal(
                        Code.NOT_FOUND,
                        "No instance has the label host=A in 1 pool that you may read. Values: a, b.",
                        FakeNode.reason("UNKNOWN_LABEL"))));

        golden.check(3, cli.run("drain", "--label", "host=A"));
        golden.check(2, cli.run("drain", "--label", "host="));
        golden.check(2, cli.run("drain", "--label", "a"));
    }
}
