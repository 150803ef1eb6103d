package dev.coordinator.server.api.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.api.HttpNode;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.api.move.TestFleet.Move;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.v1.CallOffHandoverRequest;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.MovePrimariesRequest;
import dev.coordinator.v1.MoveState;
import dev.coordinator.v1.PoolMove;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.WorkKind;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The drain of host a. */
final class HostDrainTest {

    @AutoClose
    private final TestFleet fleet = TestFleet.start();

    private static MovePrimariesRequest.Builder drain() {
        return MovePrimariesRequest.newBuilder().setDrain("host=a");
    }

    @Test
    void primariesHandOverBeforeTheCordonAndAreSpread() {
        fleet.add("billing", "a1", "a2", "b1", "c1");
        fleet.add("mail", "b1", "a1");
        fleet.add("orders", "a1", "c1");
        fleet.add("search", "b1", "c1");

        Move plan = fleet.run(drain().setDryRun(true));
        assertThat(plan.lines())
                .containsExactly("billing PLANNED a1>c1 [a1, a2]", "mail PLANNED [a1]", "orders PLANNED a1>c1 [a1]");
        assertThat(plan.hosts()).containsExactly("a 2>0", "b 2>2", "c 0>2");
        assertThat(plan.warnings)
                .singleElement()
                .asString()
                .startsWith("This drain leaves 2 pools without a standby, such as mail");
        assertThat(fleet.steps()).isEmpty();

        Move move = fleet.run(drain().setComment("kernel"));
        assertThat(move.lines())
                .containsExactly("billing DONE a1>c1 [a1, a2]", "mail DONE [a1]", "orders DONE a1>c1 [a1]");
        assertThat(move.hosts()).isEqualTo(plan.hosts());
        assertThat(move.summary.getSeesAllPools()).isTrue();
        assertThat(fleet.steps())
                .containsExactly(
                        "billing: switch to c1",
                        "billing: cordon a1",
                        "billing: cordon a2",
                        "mail: cordon a1",
                        "orders: switch to c1",
                        "orders: cordon a1");
        assertThat(fleet.pool("orders").getLastChange().getText()).contains("drain host=a: kernel");

        assertThat(fleet.run(drain()).lines()).isEmpty();
        assertThat(fleet.steps()).isEmpty();
    }

    @Test
    void asManyPoolsAsAllowedWaitForOneCommit() {
        IntStream.range(10, 40).forEach(number -> fleet.add("p" + number, "a1", "b1"));
        fleet.node.log.holdBack();

        Move move = fleet.begin(drain().setParallel(20));
        fleet.passUntil("20 commands", () -> fleet.node.log.heldBack() == 20 && move.pools.size() == 30);
        fleet.node.log.letGo();
        assertThat(fleet.steps()).hasSize(20);
        move.finish();

        assertThat(fleet.primaries()).containsOnly("b1");
    }

    @Test
    void poolsThatCannotDoWithoutTheHostAreLeftUntouched() {
        fleet.add("alone", "a1", "a2");
        fleet.add("paused", "a1", "b1");
        fleet.pause("paused");
        fleet.add("paused-elsewhere", "b1", "a1");
        fleet.pause("paused-elsewhere");
        fleet.add("stubborn", "a1", "b1");
        fleet.set("stubborn", PoolSettings.newBuilder().setDrainTimeoutMs(100));
        fleet.stubborn.add("stubborn");

        assertThat(fleet.run(drain()).lines())
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("alone LEFT no other instance can be primary"),
                        line -> assertThat(line).startsWith("paused LEFT it is paused"),
                        line -> assertThat(line).isEqualTo("paused-elsewhere DONE [a1]"),
                        line -> assertThat(line)
                                .startsWith("stubborn LEFT a1 stays primary")
                                .endsWith("coordctl failover stubborn"));
        assertThat(fleet.steps()).containsExactly("paused-elsewhere: cordon a1", "stubborn: switch to b1");
    }

    @Test
    void noPrimaryMovesToAHostThatWouldRefuse() {
        fleet.add("three", "a1", "b1", "c1");
        fleet.add("two", "a1", "b1");
        for (String pool : List.of("three", "two")) {
            fleet.change(
                    pool,
                    "b1",
                    request -> request.getJobReportBuilder()
                            .addProblemsBuilder()
                            .setKind(HostProblemKind.HOST_PROBLEM_KIND_START_REFUSED)
                            .setText("no gate"));
        }

        assertThat(fleet.run(drain()).lines().getLast())
                .contains("two LEFT", "no gate", "coordctl switchover two --to b1 --force");
        assertThat(fleet.steps()).containsExactly("three: switch to c1", "three: cordon a1");
    }

    @Test
    void theOldHostIsCordonedOnlyWhenTheGroupRunsOnTheNewOne() {
        for (String pool : List.of("fails", "starts")) {
            fleet.add(pool, "a1", "b1");
            fleet.change(
                    pool,
                    "b1",
                    request -> request.getWorkBuilder()
                            .setStartedEpoch(0)
                            .getHostBuilder()
                            .setKind(WorkKind.WORK_KIND_GROUP));
        }
        Move move = fleet.begin(drain());
        fleet.passUntil("the handovers", () -> {
            fleet.handOver();
            return fleet.primaries().equals(List.of("b1", "b1"));
        });
        long began = fleet.node.time.nanoTime();
        fleet.passUntil("some seconds", () -> fleet.node.time.since(began).toSeconds() > 5);
        assertThat(fleet.steps()).containsExactly("fails: switch to b1", "starts: switch to b1");

        long epoch = fleet.pool("starts").getPrimary().getEpoch();
        fleet.change("starts", "b1", request -> request.getWorkBuilder().setStartedEpoch(epoch));
        fleet.leave("fails", "b1");
        fleet.change("fails", "a1", _ -> {});

        assertThat(move.finish().lines().getFirst()).startsWith("fails LEFT");
        assertThat(fleet.steps()).containsExactly("fails: switch to b1", "starts: switch to b1", "starts: cordon a1");
    }

    @Test
    void cordonsWithAnotherReasonAreNeitherReplacedNorLifted() {
        List.of("disk", "mail", "other-drain", "timed").forEach(pool -> fleet.add(pool, "b1", "a1"));
        fleet.cordon("disk", "a1", "bad disk");
        fleet.cordon("other-drain", "a1", "drain host=ab");
        fleet.operations()
                .cordon(CordonRequest.newBuilder()
                        .setPool("timed")
                        .setInstanceId("a1")
                        .setForMs(600_000)
                        .build());

        assertThat(fleet.run(drain()).lines())
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("disk UNCHANGED a1 keeps its cordon by bob"),
                        line -> assertThat(line).isEqualTo("mail DONE [a1]"),
                        line -> assertThat(line).startsWith("other-drain UNCHANGED"),
                        line -> assertThat(line).startsWith("timed LEFT").endsWith("Uncordon it, and drain again"));
        fleet.change("mail", "a1", request -> request.putLabels("host", "renamed"));
        fleet.run(MovePrimariesRequest.newBuilder().setUndoDrain("host=a"));

        assertThat(fleet.steps()).containsExactly("mail: uncordon a1");
    }

    @Test
    void noPrimaryMovesToAnotherDrainedHost() {
        fleet.add("billing", "c1", "b1");
        fleet.add("mail", "a1", "b2");
        fleet.add("orders", "a1", "b2", "c1");
        fleet.cordon("billing", "b1", "drain host=b");

        Move move = fleet.run(drain());

        assertThat(fleet.steps()).containsExactly("orders: switch to c1", "orders: cordon a1");
        assertThat(move.warnings).anyMatch(warning -> warning.startsWith("host=b is drained, except for 2 instances"));
    }

    @Test
    void instancesWithoutTheLabelComeLastAndThoseThatHaveLeftFailNothing() {
        fleet.add("finished", "a1");
        fleet.leave("finished", "a1");
        fleet.add("orders", "a1", "b1", "c1", "x1");
        fleet.change("orders", "c1", request -> request.setPriority(1));
        fleet.change("orders", "x1", request -> request.clearLabels().setPriority(2));

        Move move = fleet.run(drain());

        assertThat(move.lines()).containsExactly("finished UNCHANGED idle, because a1 left", "orders DONE a1>c1 [a1]");
        assertThat(move.warnings)
                .containsExactly(
                        "The label host is missing on 1 instance, such as x1 of orders. They count for no host.");
    }

    @Test
    void aPrimaryHandsOverAfterItsJobHasEndedAndOtherPoolsDoNotWait() {
        fleet.add("backup", "a1", "b1");
        fleet.add("orders", "a1", "b1");
        fleet.setJob("backup", true);

        Move move = fleet.begin(drain().setParallel(1));
        fleet.passUntil("the other pool", () -> {
            fleet.handOver();
            return move.lines().equals(List.of("backup PLANNED a1>b1 [a1] nightly", "orders DONE a1>b1 [a1]"));
        });
        fleet.setJob("backup", false);
        move.finish();

        assertThat(fleet.steps()).startsWith("backup: hold jobs", "backup: switch to b1", "backup: cordon a1");
    }

    @Test
    void aJobThatDoesNotEndIsOnlyInterruptedOnRequest() {
        fleet.add("backup", "a1", "b1");
        fleet.setJob("backup", true);

        assertThat(fleet.run(drain().setWaitForJobsMs(2_000)).lines())
                .singleElement()
                .asString()
                .startsWith("backup LEFT its job nightly is still running");
        assertThat(fleet.steps()).containsExactly("backup: hold jobs");

        assertThat(fleet.run(drain().setInterruptJobs(true)).lines())
                .containsExactly("backup DONE a1>b1 [a1] the handover interrupts the job nightly");
        assertThat(fleet.steps()).containsExactly("backup: switch to b1 at once", "backup: cordon a1");
    }

    @Test
    void anIdleJobIsHeldAndARunThatStartsJustBeforeThatIsSpared() {
        for (String pool : List.of("idle", "starts")) {
            fleet.add(pool, "a1", "b1");
            fleet.setJob(pool, false);
        }
        fleet.node.log.holdBack(Command.Operate.class::isInstance);

        Move move = fleet.begin(drain().setWaitForJobsMs(0));
        fleet.passUntil("the holds", () -> fleet.node.log.heldBack() == 2);
        fleet.setJob("starts", true);
        fleet.node.log.letGo();
        move.finish();

        assertThat(fleet.steps())
                .containsExactly("idle: hold jobs", "idle: switch to b1", "idle: cordon a1", "starts: hold jobs");
    }

    @Test
    void withoutAConfirmedPlanChangesAreFollowed() {
        fleet.add("gone", "b1", "a1");
        fleet.add("orders", "b1", "a1");
        fleet.node.log.holdBack(command ->
                command instanceof Command.Operate operate && operate.operation() instanceof Operation.Cordon);

        Move move = fleet.begin(drain());
        fleet.passUntil("the cordons", () -> fleet.node.log.heldBack() == 2);
        fleet.switchOver("orders", "a1");
        fleet.handOver();
        fleet.add("added", "b1", "a1");
        fleet.operations()
                .deletePool(DeletePoolRequest.newBuilder().setPool("gone").build());
        fleet.node.log.letGo();

        assertThat(move.finish().lines())
                .contains("added DONE [a1]", "orders DONE a1>b1 [a1]")
                .noneMatch(line -> line.contains("LEFT") || line.contains("PLANNED"));
    }

    @Test
    void aConfirmedPlanIsFollowedOnlyInPoolsThatHaveNotChanged() {
        List.of("as-shown", "colleague", "new-successor").forEach(pool -> fleet.add(pool, "a1", "b1"));
        fleet.add("new-primary", "b1", "a1", "c1");
        MovePrimariesRequest.Builder confirmed = fleet.confirm(drain());
        fleet.cordon("colleague", "b1", "bad disk");
        fleet.leave("new-primary", "b1");
        List.of("a1", "c1").forEach(id -> fleet.change("new-primary", id, _ -> {}));
        fleet.add("new-successor", "c1");
        fleet.change("new-successor", "c1", request -> request.setPriority(1));
        fleet.add("new-pool", "a1", "b1");

        assertThat(fleet.run(confirmed).lines())
                .satisfiesExactly(
                        line -> assertThat(line).isEqualTo("as-shown DONE a1>b1 [a1]"),
                        line -> assertThat(line)
                                .startsWith(
                                        "colleague LEFT the pool has changed in the meantime: b1 is cordoned by bob"),
                        line -> assertThat(line).startsWith("new-pool LEFT the confirmed plan has no step for it"),
                        line -> assertThat(line)
                                .startsWith("new-primary LEFT the pool has changed in the meantime: a1 is primary"),
                        line -> assertThat(line)
                                .startsWith("new-successor LEFT c1 would take over by now, instead of b1"));
        assertThat(fleet.steps()).containsExactly("as-shown: switch to b1", "as-shown: cordon a1");
    }

    @Test
    void anActionOfAColleagueOutdatesAConfirmedPlanEvenWithTheCommentOfTheDrain() {
        fleet.add("orders", "a1", "a2", "b1");
        MovePrimariesRequest.Builder confirmed = fleet.confirm(drain());
        fleet.cordon("orders", "a2", "drain host=a");

        assertThat(fleet.run(confirmed).lines())
                .singleElement()
                .asString()
                .startsWith("orders LEFT the pool has changed in the meantime: a2 is cordoned by bob");
        assertThat(fleet.steps()).isEmpty();
    }

    @Test
    void aColleagueCanJoinARunningDrainOfTheSameHost() {
        fleet.add("orders", "a1", "a2", "b1");
        Move first = fleet.begin(drain().setRequestedBy("alice"));
        fleet.passUntil("the switchover", () -> !fleet.steps().isEmpty());
        Move second = fleet.begin(drain().setRequestedBy("carol"));

        assertThat(List.of(first.finish(), second.finish()))
                .flatExtracting(Move::lines)
                .noneMatch(line -> line.contains("LEFT") || line.contains("PLANNED"));
        assertThat(fleet.primary("orders")).isEqualTo("b1");
        assertThat(fleet.run(drain().setUndoDrain("host=a")).lines()).containsExactly("orders DONE [a1, a2]");
    }

    @Test
    void aHandoverThatAColleagueCancelsIsNotStartedAgain() {
        fleet.add("orders", "a1", "b1");
        Move move = fleet.begin(drain());
        fleet.passUntil("the switchover", () -> !fleet.steps().isEmpty());

        fleet.operations()
                .callOffHandover(CallOffHandoverRequest.newBuilder()
                        .setPool("orders")
                        .setRequestedBy("bob")
                        .build());

        assertThat(move.finish().lines())
                .singleElement()
                .asString()
                .startsWith("orders LEFT a1 stays primary")
                .contains("by bob");
        assertThat(fleet.steps()).containsExactly("orders: switch to b1");
    }

    @Test
    void ofTwoDrainsAtOnceOnlyOneGetsAPoolThatNeedsOneOfTheirHosts() {
        fleet.add("orders", "a1", "b1");
        fleet.node.log.holdBack();
        Move ofB = fleet.begin(drain().setDrain("host=b"));
        Move ofA = fleet.begin(drain());
        fleet.passUntil("both commands", () -> fleet.node.log.heldBack() == 2);

        fleet.node.log.letGo();

        assertThat(List.of(ofA.finish(), ofB.finish()))
                .flatExtracting(move -> move.pools.values())
                .extracting(PoolMove::getState)
                .containsExactlyInAnyOrder(MoveState.MOVE_STATE_DONE, MoveState.MOVE_STATE_LEFT);
        assertThat(fleet.pool("orders").getState()).isEqualTo(PoolState.POOL_STATE_HELD);
    }

    @Test
    void aCancelledCallBeginsNoStepAndTheSameConfirmationFinishesIt() {
        fleet.add("billing", "a1", "b1");
        fleet.add("orders", "a1", "b1");
        MovePrimariesRequest.Builder confirmed = fleet.confirm(drain().setParallel(1));
        Move first = fleet.begin(confirmed);
        fleet.passUntil("the switchover", () -> !fleet.steps().isEmpty());

        first.call.cancel("Ctrl-C", null);
        fleet.pool("billing"); // Follows the cancellation on the same connection.
        long began = fleet.node.time.nanoTime();
        fleet.passUntil("some seconds", () -> fleet.node.time.since(began).toSeconds() > 3);
        fleet.handOver();
        fleet.passUntil("some more", () -> fleet.node.time.since(began).toSeconds() > 6);
        assertThat(fleet.steps()).containsExactly("billing: switch to b1");

        assertThat(fleet.run(confirmed).lines()).containsExactly("billing DONE a1>b1 [a1]", "orders DONE a1>b1 [a1]");
        assertThat(fleet.steps()).containsExactly("billing: cordon a1", "orders: switch to b1", "orders: cordon a1");
    }

    @Test
    void anElectionIsOutlastedButALastingOutageEndsTheCall() {
        fleet.add("orders", "a1", "b1");
        Move move = fleet.begin(drain());
        fleet.passUntil("the switchover", () -> !fleet.steps().isEmpty());
        fleet.node.log.fail(CommandFailure.NO_LEADER);
        long began = fleet.node.time.nanoTime();
        fleet.passUntil("an election", () -> fleet.node.time.since(began).toSeconds() > 3);
        fleet.node.log.work();
        assertThat(move.finish().lines()).containsExactly("orders DONE a1>b1 [a1]");

        fleet.add("mail", "a1", "b1");
        Move second = fleet.begin(drain());
        fleet.passUntil("the switchover", () -> !fleet.steps().isEmpty());
        fleet.node.log.fail(CommandFailure.NO_LEADER);
        assertThat(second.error()).contains("UNAVAILABLE");
    }

    @Test
    void anUnfinalizedUpgradeGetsNoConditionThatAnOldNodeCannotRead() throws IOException {
        try (TestNode node = TestNode.start()) {
            node.log.raiseRules(RulesVersion.V10);
            TestFleet old = new TestFleet(node, node.channel());
            old.add("orders", "a1", "b1");

            assertThat(old.run(drain()).lines()).containsExactly("orders DONE a1>b1 [a1]");
            assertThat(node.log.commands())
                    .filteredOn(Command.Operate.class::isInstance)
                    .hasSize(2)
                    .allMatch(command -> ((Command.Operate) command)
                            .precondition()
                            .orElseThrow()
                            .lastAction()
                            .isEmpty());
        }
    }

    @Test
    void aMistypedLabelAndInvalidFieldsAreErrors() {
        fleet.add("orders", "a1", "b1");

        assertThat(fleet.begin(drain().setDrain("host=A")).error())
                .endsWith("No instance has the label host=A in 1 pool that you may read. Values: a, b.");
        assertThat(fleet.begin(drain().setUndoDrain("hots=a")).error())
                .contains("NOT_FOUND")
                .endsWith("Labels: host, id, site.");
        assertThat(fleet.begin(drain().setPrefix("x")).error()).contains("in 0 pools with the prefix x");
        assertThat(fleet.begin(drain().setDrain("host=")).error()).contains("INVALID_ARGUMENT", "drain: KEY=VALUE");
        assertThat(fleet.begin(drain().clearGoal()).error()).contains("goal: one of");
        assertThat(fleet.begin(drain().setParallel(-1)).error()).contains("parallel: at most 1000, not 4294967295");
        assertThat(fleet.begin(drain().setComment("x".repeat(250))).error())
                .contains("comment: at most 256 characters together with the label, not 264");
        assertThat(fleet.primaries()).containsExactly("a1");
    }

    @Test
    void overHttpTheMessagesAreEventsAndAnEarlyErrorIsAStatus() throws Exception {
        fleet.add("orders", "b1", "a1");
        HttpNode http = new HttpNode(fleet.node);

        HttpResponse<String> plan = http.post("/v1/primaries:move", "{\"drain\":\"host=a\",\"dryRun\":true}");

        assertThat(plan.headers().firstValue("Content-Type")).hasValue("text/event-stream");
        assertThat(plan.body())
                .contains("event: message\ndata: {", "MOVE_STATE_PLANNED", "\"finished\":true")
                .doesNotContain("failure");
        assertThat(HttpNode.reason(http.post("/v1/primaries:move", "{\"drain\":\"host=x\"}")))
                .isEqualTo("UNKNOWN_LABEL");
    }
}
