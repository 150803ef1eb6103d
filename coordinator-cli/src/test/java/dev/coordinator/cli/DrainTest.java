package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.ListInstancesRequest;
import dev.coordinator.v1.WorkKind;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DrainTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final FakePools pools = new FakePools(node);
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void stop() {
        node.close();
    }

    private Result drain(String options) {
        return cli.run(CliRunner.words("drain --label host=a --parallel 1", options));
    }

    @Test
    void primariesHandOverBeforeTheCordonAndAreSpread() {
        pools.add("billing", "a1", "a2", "b1", "c1");
        pools.add("mail", "b1", "a1");
        pools.add("orders", "a1", "c1");
        pools.add("search", "b1", "c1");

        golden.check(0, drain("--dry-run"));
        golden.check(0, drain("--dry-run -o json"));
        assertThat(pools.operations).isEmpty();
        golden.check(0, drain("--comment kernel"));
        golden.check(0, drain(""));

        assertThat(pools.operations)
                .containsExactly(
                        "billing: switch to c1",
                        "billing: cordon a1",
                        "billing: cordon a2",
                        "mail: cordon a1",
                        "orders: switch to c1",
                        "orders: cordon a1");
        assertThat(node.requests(CordonRequest.class))
                .allMatch(request -> request.getComment().equals("drain host=a: kernel") && !request.hasForMs());
    }

    @Test
    void aPoolAndItsInstancesAreReadWithOneRequest() {
        pools.add("orders", "a1", "b1", "c1");
        AtomicInteger reads = new AtomicInteger();
        pools.beforeRead = pool -> reads.incrementAndGet();

        assertThat(drain("").status()).isZero();

        assertThat(reads)
                .as("before, during and after the handover, and after the cordon")
                .hasValue(4);
        assertThat(node.requests(GetPoolRequest.class)).isEmpty();
        assertThat(node.requests(ListInstancesRequest.class))
                .as("the two surveys, whose lists have no instances here")
                .hasSize(2);
    }

    @Test
    void aPoolWithMoreInstancesThanAListHasIsDrained() {
        pools.add(
                "orders",
                IntStream.range(0, 40)
                        .mapToObj(id -> (id == 0 ? "a" : "b") + id)
                        .toArray(String[]::new));

        assertThat(drain("").status()).isZero();

        assertThat(pools.operations).containsExactly("orders: switch to b1", "orders: cordon a0");
    }

    @Test
    void aPoolThatWasDeletedIsNotTakenForOneWithALongerName() {
        pools.add("billing", "b1", "a1");
        pools.add("orders", "a1", "b1");
        pools.add("orders-eu", "c1", "b1");
        pools.before = operation -> pools.remove("orders");

        assertThat(drain("").status()).isZero();

        assertThat(pools.operations).containsExactly("billing: cordon a1");
        assertThat(node.requests(GetPoolRequest.class))
                .extracting(GetPoolRequest::getPool)
                .containsExactly("orders");
    }

    @Test
    void poolsThatCannotDoWithoutTheHostAreLeftUntouched() {
        pools.add("alone", "a1", "a2");
        pools.add("late", "a1", "b1");
        pools.instance("late", "b1").setFresh(false);
        pools.add("paused", "a1", "b1").setPaused(true);
        pools.add("paused-elsewhere", "b1", "a1").setPaused(true);
        pools.add("stubborn", "a1", "b1");
        pools.stubborn.add("stubborn");
        pools.add("theirs", "a1", "b1");
        pools.before = operation -> {
            if (operation.startsWith("theirs")) {
                throw FakeNode.refusal(Code.PERMISSION_DENIED, "alice may not operate theirs");
            }
        };

        assertThat(drain("--dry-run").status()).isEqualTo(1);
        golden.check(1, drain(""));

        assertThat(pools.operations).containsExactly("paused-elsewhere: cordon a1", "stubborn: switch to b1");
    }

    @Test
    void noPrimaryMovesToAHostThatWouldRefuse() {
        pools.add("three", "a1", "b1", "c1");
        pools.add("two", "a1", "b1");
        for (String pool : List.of("three", "two")) {
            pools.instance(pool, "b1")
                    .addProblemsBuilder()
                    .setKind(HostProblemKind.HOST_PROBLEM_KIND_START_REFUSED)
                    .setText("no gate");
        }

        assertThat(drain("").status()).isEqualTo(1);

        assertThat(cli.err()).contains("no gate", "coordctl switchover two --to b1 --force");
        assertThat(pools.operations).containsExactly("three: switch to c1", "three: cordon a1");
    }

    @Test
    void theOldHostIsNotCordonedIfTheGroupFailsOnTheNewOne() {
        pools.add("shop", "a1", "b1");
        AtomicInteger readsAfterMove = new AtomicInteger();
        pools.beforeRead = pool -> {
            if (!pools.operations.isEmpty() && readsAfterMove.incrementAndGet() == 5) {
                pools.grant(pool, "a1");
            }
        };
        pools.instance("shop", "b1")
                .getWorkBuilder()
                .setStartedEpoch(0)
                .getHostBuilder()
                .setKind(WorkKind.WORK_KIND_GROUP);

        assertThat(drain("").status()).isEqualTo(1);

        assertThat(cli.err()).contains("b1 has lost the lease");
        assertThat(pools.operations).containsExactly("shop: switch to b1");
    }

    @Test
    void cordonsWithAnotherReasonAreNeitherReplacedNorLifted() {
        for (String pool : List.of("disk", "mail", "other-drain", "timed")) {
            pools.add(pool, "b1", "a1");
        }
        pools.cordon("disk", "a1", "bad disk");
        pools.cordon("other-drain", "a1", "drain host=ab");
        pools.cordon("timed", "a1", "").setRemainingMs(600_000);

        golden.check(1, drain(""));
        pools.instance("mail", "a1").putLabels("host", "renamed");
        golden.check(0, drain("--undo"));

        assertThat(pools.operations).containsExactly("mail: cordon a1", "mail: uncordon a1");
    }

    @Test
    void noPrimaryMovesToAnotherDrainedHost() {
        pools.add("billing", "c1", "b1");
        pools.add("mail", "a1", "b2");
        pools.add("orders", "a1", "b2", "c1");
        pools.cordon("billing", "b1", "drain host=b");

        assertThat(drain("").status()).isEqualTo(1);

        assertThat(pools.operations).containsExactly("orders: switch to c1", "orders: cordon a1");
    }

    @Test
    void undoWarnsIfTheZoneOfTheHostIsStillDrained() {
        pools.add("orders", "c1", "a1", "b1");
        pools.instance("orders", "a1").putLabels("zone", "west");
        pools.instance("orders", "b1").putLabels("zone", "west");
        pools.cordon("orders", "a1", "drain host=a");
        pools.cordon("orders", "b1", "drain zone=west");

        golden.check(0, drain("--undo"));
    }

    @Test
    void aCordonIsTakenBackIfAnotherDrainTookTheLastCandidate() {
        pools.add("orders", "b1", "a1");
        pools.before = operation -> pools.cordon("orders", "b1", "drain host=b");

        assertThat(drain("").status()).isEqualTo(1);

        assertThat(pools.operations).containsExactly("orders: cordon a1", "orders: uncordon a1");
    }

    @Test
    void changesDuringTheRunAreFollowed() {
        pools.add("billing", "b1", "a1");
        pools.add("orders", "b1", "a1");
        pools.before = operation -> {
            if (operation.startsWith("billing")) {
                pools.grant("orders", "a1");
                pools.add("added", "b1", "a1");
            }
        };

        assertThat(drain("").status()).isZero();

        assertThat(pools.operations)
                .containsExactly("billing: cordon a1", "orders: switch to b1", "orders: cordon a1", "added: cordon a1");
    }

    @Test
    void instancesThatAreDownAreCordonedAndThoseWithoutTheLabelComeLast() {
        pools.add("idle", "a1", "b1").clearPrimary();
        pools.instance("idle", "a1").setLive(false);
        pools.instance("idle", "b1").setLive(false);
        pools.add("orders", "a1", "b1", "c1", "x1");
        pools.instance("orders", "c1").setPriority(1);
        pools.instance("orders", "x1").clearLabels().setPriority(2);

        golden.check(0, drain(""));

        assertThat(pools.operations).containsExactly("idle: cordon a1", "orders: switch to c1", "orders: cordon a1");
    }

    @Test
    void aPrimaryHandsOverAfterItsJobHasEndedAndOtherPoolsDoNotWait() {
        pools.add("backup", "a1", "b1", "c1");
        pools.add("orders", "a1", "b1", "c1");
        Job.Builder job = pools.startJob("backup", "nightly");
        golden.check(0, drain("--dry-run"));
        AtomicInteger looks = new AtomicInteger();
        pools.beforePlan = request -> {
            if (request.getPool().equals("backup") && looks.incrementAndGet() == 20) {
                pools.operations.add("backup: job ends");
                job.setResult(JobResult.JOB_RESULT_OK);
            }
            return request;
        };

        assertThat(drain("").status()).isZero();

        assertThat(pools.operations)
                .containsExactly(
                        "orders: switch to c1",
                        "orders: cordon a1",
                        "backup: job ends",
                        "backup: switch to b1",
                        "backup: cordon a1");
    }

    @Test
    void aJobThatDoesNotEndIsOnlyInterruptedOnRequest() {
        pools.add("backup", "a1", "b1", "c1");
        pools.startJob("backup", "nightly");
        pools.add("elsewhere", "b1", "a1", "c1");
        pools.startJob("elsewhere", "nightly");

        golden.check(1, drain("--wait-for-jobs 5s"));
        assertThat(pools.operations).containsExactly("elsewhere: cordon a1");
        golden.check(0, drain("--interrupt-jobs"));

        assertThat(pools.primaries()).containsExactly("c1", "b1");
    }

    @Test
    void aJobThatIsAboutToStartCountsAsRunning() {
        pools.add("backup", "a1", "b1");
        pools.startJob("backup", "nightly").setResult(JobResult.JOB_RESULT_OK).setStartsSoon(true);

        assertThat(drain("--wait-for-jobs 1s").status()).isEqualTo(1);

        assertThat(pools.operations).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3_600})
    void anIdleJobIsHeldBeforeTheHandoverAndNeedsNoTimeForJobs(int periodSeconds) {
        pools.add("backup", "a1", "b1");
        Job.Builder job = pools.startJob("backup", "nightly");
        job.setResult(JobResult.JOB_RESULT_OK).setHoldable(true);
        job.getNextRunBuilder().setSeconds(periodSeconds);

        assertThat(drain("--wait-for-jobs 0s").status()).isZero();

        assertThat(pools.operations).containsExactly("backup: hold jobs", "backup: switch to b1", "backup: cordon a1");
    }

    @Test
    void aRunThatStartsJustBeforeTheHoldIsSpared() {
        pools.add("backup", "a1", "b1");
        Job.Builder job = pools.startJob("backup", "nightly");
        job.setResult(JobResult.JOB_RESULT_OK).setHoldable(true);
        pools.before = operation -> job.setResult(JobResult.JOB_RESULT_RUNNING);

        assertThat(drain("--wait-for-jobs 1s").status()).isEqualTo(1);

        assertThat(pools.operations).containsExactly("backup: hold jobs");
    }

    @Test
    void aJobThatStartsDuringAnElectionIsSpared() {
        pools.add("backup", "a1", "b1");
        pools.before = operation -> {
            pools.before = later -> {};
            pools.startJob("backup", "nightly");
            throw FakeNode.refusal(Code.UNAVAILABLE, "the leader has changed", FakeNode.reason("OUTCOME_UNKNOWN"));
        };

        assertThat(drain("--wait-for-jobs 1s").status()).isEqualTo(1);

        assertThat(pools.operations).isEmpty();
    }

    @Test
    void anOldNodeIsRefusedBeforeAnyChange() {
        pools.add("backup", "a1", "b1");
        pools.status.setNewestRulesVersion(9);

        Result result = drain("");

        assertThat(result.status()).isEqualTo(ExitStatus.PRECONDITION.code());
        assertThat(result.err()).contains("Upgrade it to 2.0.0 first");
        assertThat(pools.operations).isEmpty();
    }

    @Test
    void poolsWhoseInstancesHaveLeftTheHostDoNotFailTheDrain() {
        for (String pool : List.of("finished", "finished-and-paused", "finished-twice")) {
            pools.add(pool, "a1").clearPrimary();
            pools.instance(pool, "a1").setLive(false).setLeft(true);
        }
        pools.pool("finished-and-paused").setPaused(true);
        pools.cordon("finished-twice", "a1", "").setRemainingMs(600_000);
        pools.add("rest-is-cordoned", "b1", "a1").clearPrimary();
        pools.instance("rest-is-cordoned", "a1").setLive(false).setLeft(true);
        pools.cordon("rest-is-cordoned", "b1", "bad disk");

        golden.check(0, drain(""));

        assertThat(pools.operations).isEmpty();
    }

    @Test
    void aPlanOfSeveralPagesIsComplete() {
        IntStream.range(100, 250).forEach(number -> pools.add("alone-" + number, "a1"));

        assertThat(drain("--dry-run").out()).contains("150 pools: 150 left.");
    }

    @Test
    void anUnconfirmedSwitchoverIsNotMadeTwice() {
        pools.add("orders", "a1", "b1", "c1");
        pools.before = operation -> {
            pools.before = later -> {};
            pools.grant("orders", "b1");
            throw FakeNode.refusal(Code.UNAVAILABLE, "the leader has changed", FakeNode.reason("OUTCOME_UNKNOWN"));
        };

        assertThat(drain("").status()).isZero();

        assertThat(pools.primaries()).containsExactly("b1");
        assertThat(pools.instance("orders", "a1").hasCordon()).isTrue();
    }

    @Test
    void anInterruptedRunIsFinishedByTheNext() {
        pools.add("billing", "a1", "b1");
        pools.add("orders", "a1", "b1");
        pools.before = operation -> cli.pressCtrlC();

        golden.check(1, drain("--timeout 1m"));
        assertThat(pools.operations).containsExactly("billing: switch to b1");
        pools.before = operation -> {};

        assertThat(drain("").status()).isZero();
        assertThat(pools.operations)
                .containsExactly(
                        "billing: switch to b1", "billing: cordon a1", "orders: switch to b1", "orders: cordon a1");
    }

    @Test
    void aLastingOutageStopsTheRun() {
        pools.add("billing", "b1", "a1");
        pools.add("orders", "b1", "a1");
        pools.before = operation -> {
            throw FakeNode.refusal(Code.UNAVAILABLE, "no leader", FakeNode.reason("NO_LEADER"));
        };

        assertThat(drain("--timeout 500ms").status()).isEqualTo(4);

        assertThat(node.requests(CordonRequest.class))
                .noneMatch(request -> request.getPool().equals("orders"));
    }

    @Test
    void onATerminalItAsksFirst() {
        pools.add("orders", "a1", "b1");
        cli.withTerminal(80, false);

        assertThat(drain("").status()).isEqualTo(1);
        assertThat(pools.operations).isEmpty();
        cli.typing("yes");
        assertThat(drain("").status()).isZero();
        assertThat(pools.primaries()).containsExactly("b1");
    }

    @Test
    void aLabelThatMatchesNothingIsAnError() {
        pools.add("orders", "a1", "b1");

        golden.check(3, cli.run("drain", "--label", "host=A"));
        golden.check(3, cli.run("drain", "--label", "hots=a", "--undo"));
        golden.check(3, drain("--prefix x"));
        golden.check(2, cli.run("drain", "--label", "host="));
        golden.check(2, cli.run("drain", "--label", "a"));
        assertThat(drain("--comment " + "x".repeat(250)).status()).isEqualTo(2);
        assertThat(pools.operations).isEmpty();
    }
}
