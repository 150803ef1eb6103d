package dev.coordinator.server.api.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.api.move.TestFleet.Move;
import dev.coordinator.v1.MovePrimariesRequest;
import dev.coordinator.v1.PoolSettings;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RebalanceGoalTest {

    @AutoClose
    private final TestFleet fleet = TestFleet.start();

    private static MovePrimariesRequest.Builder rebalance() {
        return MovePrimariesRequest.newBuilder().setEvenBy("host");
    }

    @Test
    void primariesAreEvenedOutOnceAndAvoidADrainedHost() {
        fleet.add("billing", "a1", "d2");
        fleet.add("mail", "a1", "b1");
        fleet.add("orders", "b1", "c1", "d1");
        fleet.cordon("orders", "d1", "drain host=d");

        assertThat(fleet.run(rebalance()).hosts()).containsExactly("a 2>1", "b 1>1", "c 0>1", "d 0>0");
        assertThat(fleet.steps()).containsExactly("mail: switch to b1", "orders: switch to c1");
        assertThat(fleet.run(rebalance()).lines()).isEmpty();
    }

    @Test
    void poolsThatKeepTheHostsUnevenAreNamed() {
        List.of("failback", "failback-equal", "paused", "paused-too").forEach(pool -> fleet.add(pool, "a1", "b1"));
        List.of("failback", "failback-equal")
                .forEach(pool -> fleet.set(pool, PoolSettings.newBuilder().setFailback(true)));
        fleet.change("failback", "a1", request -> request.setPriority(1));
        List.of("paused", "paused-too").forEach(fleet::pause);

        assertThat(fleet.run(rebalance()).lines())
                .containsExactly(
                        "failback LEFT failback would undo the move",
                        "failback-equal DONE a1>b1",
                        "paused LEFT it is paused",
                        "paused-too LEFT it is paused");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noPrimaryLeavesItsPreferredSiteWhateverThePriority(boolean hasFailback) {
        for (String pool : List.of("billing", "mail", "orders", "users")) {
            fleet.add(pool, "fra1", "fra2", "ams1");
            fleet.set(pool, PoolSettings.newBuilder().setFailback(hasFailback));
        }
        fleet.prefer("fra");
        fleet.change("mail", "ams1", request -> request.setPriority(5));

        fleet.run(rebalance().setEvenBy("id"));

        assertThat(fleet.primaries()).containsExactlyInAnyOrder("fra1", "fra1", "fra2", "fra2");
    }

    @Test
    void aPoolWithoutARunningJobMovesFirst() {
        fleet.add("backup", "a1", "b1");
        fleet.setJob("backup", true);
        fleet.add("report", "a1", "b1");

        assertThat(fleet.run(rebalance().setInterruptJobs(true)).lines()).containsExactly("report DONE a1>b1");
    }

    @Test
    void aRunningJobIsOnlyInterruptedOnRequest() {
        for (String pool : List.of("backup", "report")) {
            fleet.add(pool, "a1", "b1");
            fleet.setJob(pool, true);
        }

        assertThat(fleet.run(rebalance()).lines())
                .hasSize(2)
                .allMatch(line -> line.contains("LEFT its job nightly is running"));
        assertThat(fleet.steps()).isEmpty();
        fleet.run(rebalance().setInterruptJobs(true));

        assertThat(fleet.primaries()).containsExactlyInAnyOrder("a1", "b1");
    }

    @Test
    void aJobThatStartsAfterThePlanIsNotInterrupted() {
        List.of("backup", "report").forEach(pool -> fleet.add(pool, "a1", "b1"));
        MovePrimariesRequest.Builder confirmed = fleet.confirm(rebalance().setWaitForJobsMs(0));
        List.of("backup", "report").forEach(pool -> fleet.setJob(pool, true));

        assertThat(fleet.run(confirmed).lines())
                .anyMatch(line -> line.contains("LEFT its job nightly is still running"));
        assertThat(fleet.primaries()).containsOnly("a1");
    }

    @Test
    void anotherPoolMovesIfAHandoverTimesOut() {
        List.of("billing", "orders").forEach(pool -> fleet.add(pool, "a1", "b1"));
        fleet.set("billing", PoolSettings.newBuilder().setDrainTimeoutMs(100));
        fleet.stubborn.add("billing");

        fleet.run(rebalance());

        assertThat(fleet.steps()).containsExactly("billing: switch to b1", "orders: switch to b1");
        assertThat(fleet.primaries()).containsExactly("a1", "b1");
    }

    @Test
    void aRunningHandoverIsCountedAndAwaited() {
        List.of("billing", "orders").forEach(pool -> fleet.add(pool, "a1", "b1"));
        fleet.switchOver("orders", "b1");

        Move move = fleet.begin(rebalance());
        fleet.passUntil("the plan", () -> move.lines().equals(List.of("orders PLANNED a1>b1")));

        assertThat(move.finish().lines()).containsExactly("orders DONE a1>b1");
        assertThat(fleet.steps()).isEmpty();
    }

    @Test
    void onlyPoolsWithThePrefixCount() {
        fleet.add("orders", "b1", "a1");
        List.of("shard-1", "shard-2").forEach(pool -> fleet.add(pool, "a1", "b1"));

        assertThat(fleet.run(rebalance().setPrefix("shard-")).lines()).containsExactly("shard-1 DONE a1>b1");
        assertThat(fleet.begin(rebalance().setEvenBy("hots")).error())
                .contains("No instance has the label hots in 3 pools");
    }
}
