package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.PoolState;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RebalanceTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final FakePools pools = new FakePools(node);
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void stop() {
        node.close();
    }

    private Result rebalance(String options) {
        return cli.run(CliRunner.words("rebalance --by host --parallel 1", options));
    }

    @Test
    void primariesAreEvenedOutOnce() {
        pools.add("billing", "a1");
        pools.add("mail", "a1", "b1");
        pools.add("orders", "b1", "c1", "d1");
        pools.cordon("orders", "d1", "drain host=d");

        golden.check(0, rebalance("--dry-run"));
        assertThat(pools.operations).isEmpty();
        golden.check(0, rebalance(""));
        golden.check(0, rebalance(""));

        assertThat(pools.operations).containsExactly("mail: switch to b1", "orders: switch to c1");
    }

    @Test
    void noPrimaryMovesToAnInstanceThatHasJoinedOnADrainedHost() {
        pools.add("billing", "a1", "b1");
        pools.add("mail", "a1", "b2");
        pools.cordon("billing", "b1", "drain host=b: kernel");

        golden.check(0, rebalance(""));

        assertThat(pools.operations).isEmpty();
    }

    @Test
    void poolsThatKeepTheHostsUnevenAreNamed() {
        pools.add("failback", "a1", "b1").getSettingsBuilder().setFailback(true);
        pools.instance("failback", "a1").setPriority(1);
        pools.add("failback-equal", "a1", "b1").getSettingsBuilder().setFailback(true);
        pools.add("paused", "a1", "b1").setPaused(true);
        pools.add("scheduled", "a1", "b1").getScheduledSwitchoverBuilder().setRemainingMs(1000);

        golden.check(1, rebalance(""));

        assertThat(pools.operations).containsExactly("failback-equal: switch to b1");
    }

    @Test
    void noPrimaryLeavesItsPreferredSite() {
        for (String pool : List.of("billing", "mail", "orders", "users")) {
            pools.addInSites(pool, "fra1", "fra2", "ams1", "ams2").setPreferredSite("fra");
        }

        assertThat(rebalance("").status()).isZero();

        assertThat(pools.primaries()).containsExactlyInAnyOrder("fra1", "fra1", "fra2", "fra2");
    }

    @Test
    void withFailbackThePreferredSiteCountsBeforeThePriority() {
        for (String pool : List.of("billing", "mail")) {
            pools.addInSites(pool, "fra1", "fra2", "ams1")
                    .setPreferredSite("fra")
                    .getSettingsBuilder()
                    .setFailback(true);
            pools.instance(pool, "ams1").setPriority(5);
        }

        assertThat(rebalance("").status()).isZero();

        assertThat(pools.primaries()).containsExactlyInAnyOrder("fra1", "fra2");
    }

    @Test
    void aPoolWithoutARunningJobMovesFirst() {
        pools.add("backup", "a1", "b1");
        pools.startJob("backup", "nightly");
        pools.add("report", "a1", "b1");

        assertThat(rebalance("--interrupt-jobs").status()).isZero();

        assertThat(pools.operations).containsExactly("report: switch to b1");
    }

    @Test
    void aRunningJobIsOnlyInterruptedOnRequest() {
        for (String pool : List.of("backup", "report")) {
            pools.add(pool, "a1", "b1");
            pools.startJob(pool, "nightly");
        }

        golden.check(1, rebalance(""));
        assertThat(pools.operations).isEmpty();
        golden.check(0, rebalance("--interrupt-jobs"));

        assertThat(pools.primaries()).containsExactlyInAnyOrder("a1", "b1");
    }

    @Test
    void aJobThatStartsAfterThePlanIsNotInterrupted() {
        for (String pool : List.of("backup", "mail", "orders", "report")) {
            pools.add(pool, "a1", "b1");
        }
        pools.before = first -> List.of("backup", "mail", "orders", "report").stream()
                .filter(pool -> !first.startsWith(pool))
                .forEach(pool -> pools.startJob(pool, "nightly"));

        assertThat(rebalance("").status()).isEqualTo(1);

        assertThat(pools.operations).hasSize(1);
    }

    @Test
    void anotherPoolMovesIfAHandoverTimesOut() {
        pools.add("billing", "a1", "b1");
        pools.add("orders", "a1", "b1");
        pools.stubborn.add("billing");

        golden.check(1, rebalance(""));

        assertThat(pools.primaries()).containsExactly("a1", "b1");
    }

    @Test
    void aPoolWhosePrimaryHasChangedIsPlannedAgain() {
        pools.add("billing", "a1", "b1");
        pools.add("mail", "a1", "c1", "d1");
        pools.add("orders", "a1");
        pools.before = operation -> pools.grant("mail", "d1");

        assertThat(rebalance("").status()).isZero();

        assertThat(pools.operations).containsExactly("billing: switch to b1");
    }

    @Test
    void aRunningHandoverIsCountedAndAwaited() {
        pools.add("billing", "a1", "b1");
        pools.add("orders", "a1", "b1").setState(PoolState.POOL_STATE_DRAINING).setTarget("b1");

        assertThat(rebalance("").status()).isZero();

        assertThat(pools.operations).isEmpty();
        assertThat(pools.primaries()).containsExactly("a1", "b1");
    }

    @Test
    void onlyPoolsWithThePrefixCount() {
        pools.add("orders", "b1", "a1");
        pools.add("shard-1", "a1", "b1");
        pools.add("shard-2", "a1", "b1");

        assertThat(rebalance("--prefix shard-").status()).isZero();

        assertThat(pools.operations).containsExactly("shard-1: switch to b1");
    }

    @Test
    void aWrongLabelIsAnError() {
        pools.add("orders", "a1", "b1");

        golden.check(3, cli.run("rebalance", "--by", "hots"));
        golden.check(2, cli.run("rebalance", "--by", "host=a"));
        golden.check(2, cli.run("rebalance", "--by", "host", "--parallel", "0"));
    }
}
