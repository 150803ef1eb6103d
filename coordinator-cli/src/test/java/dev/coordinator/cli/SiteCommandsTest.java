package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.ClearSitePreferencesResponse;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.PreferSiteRequest;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SiteCommandsTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final FakePools pools = new FakePools(node);
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void stop() {
        node.close();
    }

    private Result prefer(String arguments) {
        return cli.run(CliRunner.words("site prefer --parallel 1", arguments));
    }

    private void addPreference(String prefix, String site) {
        pools.policy
                .addSitePreferencesBuilder()
                .setPrefix(prefix)
                .setSite(site)
                .setActor("ops")
                .setComment("drill")
                .getSinceBuilder()
                .setSeconds(1_800_000_000);
    }

    @Test
    void aDrainOfASiteWarnsOfItsOtherSpelling() {
        pools.addInSites("billing", "fra1", "FRA2", "ams1");

        assertThat(cli.run("drain", "--label", "site=fra", "--dry-run").err())
                .contains("The sites FRA and fra are probably one place");
    }

    @Test
    void thePreferenceIsStoredBeforeThePrimariesMoveToTheBestInstancesOfTheSite() {
        pools.addInSites("billing", "fra1", "ams1", "ams2");
        pools.instance("billing", "ams2").setPriority(1);
        pools.addInSites("mail", "ams1", "fra1");
        pools.addInSites("orders", "fra1", "ams1", "ams2");
        pools.cordon("orders", "ams1", "");

        golden.check(0, prefer("ams --dry-run"));
        assertThat(pools.operations).isEmpty();
        golden.check(0, prefer("ams --comment drill"));

        assertThat(pools.operations)
                .containsExactly("prefer ams for *", "billing: switch to ams2", "orders: switch to ams2");
        assertThat(node.requests(PreferSiteRequest.class).get(0).getComment()).isEqualTo("drill");
    }

    @Test
    void poolsThatCannotMoveAreNamedAndTheOthersMove() {
        pools.addInSites("alone", "fra1");
        pools.addInSites("paused", "fra1", "ams1").setPaused(true);
        pools.addInSites("scheduled", "fra1", "ams1")
                .getScheduledSwitchoverBuilder()
                .setRemainingMs(1000);
        pools.addInSites("sound", "fra1", "ams1");
        pools.addInSites("stubborn", "fra1", "ams1");
        pools.stubborn.add("stubborn");
        pools.addInSites("unelectable", "fra1", "ams1");
        pools.instance("unelectable", "ams1").setElectable(false);

        golden.check(1, prefer("ams"));

        assertThat(pools.primaries()).containsExactly("fra1", "fra1", "fra1", "ams1", "fra1", "fra1");
    }

    @Test
    void aPrefixLimitsThePoolsAndNarrowerPreferencesAreNamedBeforeTheyAreReplaced() {
        pools.addInSites("billing-eu", "fra1", "ams1");
        pools.addInSites("orders", "fra1", "ams1");
        addPreference("", "fra");
        addPreference("billing-eu", "fra");

        golden.check(0, prefer("ams --prefix billing"));

        assertThat(pools.operations).containsExactly("prefer ams for billing*", "billing-eu: switch to ams1");
    }

    @Test
    void aPrimaryHandsOverAfterItsJobHasEndedAndOtherPoolsDoNotWait() {
        pools.addInSites("backup", "fra1", "ams1");
        pools.addInSites("orders", "fra1", "ams1");
        Job.Builder job = pools.startJob("backup", "nightly");
        golden.check(0, prefer("ams --dry-run"));
        AtomicInteger looks = new AtomicInteger();
        pools.beforeRead = pool -> {
            if (pool.equals("backup") && looks.incrementAndGet() == 20) {
                pools.operations.add("backup: job ends");
                job.setResult(JobResult.JOB_RESULT_OK);
            }
        };

        assertThat(prefer("ams").status()).isZero();

        assertThat(pools.operations)
                .containsExactly(
                        "prefer ams for *", "orders: switch to ams1", "backup: job ends", "backup: switch to ams1");
    }

    @Test
    void theNextRunOfABusyJobIsHeldBackUntilTheHandover() {
        pools.addInSites("queue", "fra1", "ams1");
        Job.Builder job = pools.startJob("queue", "worker").setHoldable(true);
        pools.beforeRead = pool -> {
            if (job.getHeldForMs() > 0) {
                job.setResult(JobResult.JOB_RESULT_OK);
            }
        };

        assertThat(prefer("ams").status()).isZero();

        assertThat(pools.operations).containsExactly("prefer ams for *", "queue: hold jobs", "queue: switch to ams1");
    }

    @Test
    void anOldNodeIsRefusedBeforeAnyChange() {
        pools.addInSites("idle", "fra1", "ams1");
        pools.status.setNewestRulesVersion(5);

        assertThat(prefer("ams").err()).contains("Upgrade it to 2.0.0 first");

        assertThat(pools.operations).isEmpty();
    }

    @Test
    void onlyAnIdlePoolWithAnInstanceInTheSiteMoves() {
        pools.addInSites("idle", "fra1", "ams1", "ams2");
        pools.instance("idle", "ams2").setPriority(1);
        pools.startJob("idle", "nightly").setResult(JobResult.JOB_RESULT_OK).setHoldable(true);
        pools.addInSites("joined", "fra1", "ams9");
        pools.addInSites("long", "fra1", "ams1", "ams9");
        pools.cordon("long", "ams9", "drain host=ams9");
        pools.startJob("long", "nightly");

        Result result = prefer("ams --wait-for-jobs 2s");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("joined is left: no instance in ams", "long is left: its job nightly");
        assertThat(pools.operations).containsExactly("prefer ams for *", "idle: hold jobs", "idle: switch to ams2");
    }

    @Test
    void aLongJobDoesNotKeepABusyOneFromItsHold() {
        pools.addInSites("backup", "fra1", "ams1");
        pools.startJob("backup", "nightly");
        pools.addInSites("queue", "fra1", "ams1");
        Job.Builder worker = pools.startJob("queue", "worker").setHoldable(true);
        pools.beforeRead = pool -> {
            if (worker.getHeldForMs() > 0) {
                worker.setResult(JobResult.JOB_RESULT_OK);
            }
        };

        assertThat(prefer("ams --wait-for-jobs 5s").status()).isEqualTo(1);

        assertThat(pools.primaries()).containsExactly("fra1", "ams1");
    }

    @Test
    void aPreferenceIsNotReplacedWithoutTheConfirmationEvenIfNoPrimaryMoves() {
        pools.addInSites("orders", "fra1", "ams1");
        pools.sites.addSitesBuilder().setName("hel").addNodeIds("n3");
        addPreference("", "fra");

        cli.withTerminal(100, false).typing("no").run("site", "prefer", "hel");

        assertThat(pools.operations).isEmpty();
    }

    @Test
    void aJobThatDoesNotEndIsOnlyInterruptedOnRequest() {
        pools.addInSites("backup", "fra1", "ams1");
        pools.startJob("backup", "nightly");

        golden.check(1, prefer("ams --wait-for-jobs 5s"));
        assertThat(pools.primaries()).containsExactly("fra1");
        golden.check(0, prefer("ams --interrupt-jobs"));

        assertThat(pools.primaries()).containsExactly("ams1");
    }

    @Test
    void aRunningHandoverIsAwaitedAndCorrectedIfItLeadsElsewhere() {
        pools.addInSites("away", "ams1", "fra1")
                .setState(PoolState.POOL_STATE_DRAINING)
                .setTarget("fra1");
        pools.addInSites("there", "fra1", "ams1")
                .setState(PoolState.POOL_STATE_DRAINING)
                .setTarget("ams1");

        assertThat(prefer("ams").status()).isZero();

        assertThat(pools.operations).containsExactly("prefer ams for *", "away: switch to ams1");
        assertThat(pools.primaries()).containsOnly("ams1");
    }

    @Test
    void aSiteThatOnlyNodesHaveIsAcceptedButAMisspelledOneChangesNothing() {
        pools.sites.addSitesBuilder().setName("ams").addNodeIds("n2");

        golden.check(3, prefer("asm"));
        golden.check(2, prefer("ams/1"));
        assertThat(pools.operations).isEmpty();
        golden.check(0, prefer("ams"));

        assertThat(pools.operations).containsExactly("prefer ams for *");
    }

    @Test
    void noPrimaryMovesIfTheClusterRejectsThePreference() {
        pools.addInSites("orders", "fra1", "ams1");
        pools.before = operation -> {
            throw FakeNode.refusal(
                    Code.FAILED_PRECONDITION, "needs rules version 5", FakeNode.reason("UPGRADE_NOT_FINALIZED"));
        };

        golden.check(5, prefer("ams"));

        assertThat(pools.primaries()).containsExactly("fra1");
    }

    @Test
    void nothingIsStoredWithoutTheConfirmation() {
        pools.addInSites("orders", "fra1", "ams1");

        assertThat(cli.withTerminal(100, false)
                        .typing("no")
                        .run("site", "prefer", "ams")
                        .status())
                .isEqualTo(1);

        assertThat(pools.operations).isEmpty();
    }

    @Test
    void theSitesAreShownWithVerdictsAndPreferences() {
        golden.check(0, cli.run("site"));
        pools.sites
                .addSitesBuilder()
                .setName("ams")
                .addNodeIds("n2")
                .setInstances(14)
                .getVerdictBuilder()
                .setText("without ams: fra and hel keep a quorum (40 ms); all 15 pools have a standby");
        pools.sites.addSitesBuilder().setName("edge").setInstances(1).setPrimaries(1);
        pools.sites.setUnlabeledInstances(2);
        addPreference("", "ams");
        addPreference("billing", "edge");
        pools.policy.setMaxLeaseTtlMs(300_000).setRestoreWaitMs(300_000);

        golden.check(0, cli.run("site"));
        golden.check(0, cli.run("site", "-o", "json"));
    }

    @Test
    void clearingSaysWhichPreferenceStillApplies() {
        node.answers(
                PolicyServiceGrpc.getClearSitePreferencesMethod(),
                request -> ClearSitePreferencesResponse.getDefaultInstance());

        golden.check(0, cli.run("site", "clear"));
        addPreference("", "ams");
        golden.check(0, cli.run("site", "clear", "--prefix", "billing"));
    }
}
