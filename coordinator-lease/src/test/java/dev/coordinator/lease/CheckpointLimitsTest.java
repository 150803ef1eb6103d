package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Limits of checkpoints, what renewals cost, and the default lease of a development node. The scenarios have the rest. */
final class CheckpointLimitsTest {

    private static final long ROOM_FOR_TWO = 2 * (PoolCheckpoints.OVERHEAD_BYTES + 2);

    @Test
    void aFullClusterAcceptsOnlyWritesThatNeedNoMoreSpace() {
        PoolScenario scenario = new PoolScenario(new ClusterLimits(10, 10, ROOM_FOR_TWO));
        scenario.a.checksIn();
        assertThat(write(scenario, Map.of("a", "1", "b", "2"))).isEqualTo(CheckpointResult.CONFIRMED);

        assertThat(write(scenario, Map.of("a", "10")).outcome()).isEqualTo(CheckpointResult.WriteOutcome.CLUSTER_FULL);
        assertThat(write(scenario, Map.of("a", "", "c", "3"))).isEqualTo(CheckpointResult.CONFIRMED);

        assertThat(LeaseStateMachine.from(scenario.machine.snapshot()).checkpointBytes())
                .isEqualTo(ROOM_FOR_TWO);
        scenario.operates(new Operation.Delete());
        assertThat(scenario.machine.checkpointBytes()).isZero();
    }

    @Test
    void aPoolHasAtMost32Checkpoints() {
        PoolScenario scenario = new PoolScenario();
        scenario.a.checksIn();
        Map<String, String> all = IntStream.range(0, 32).boxed().collect(Collectors.toMap(i -> "k" + i, i -> "1"));

        assertThat(write(scenario, all)).isEqualTo(CheckpointResult.CONFIRMED);
        assertThat(write(scenario, Map.of("more", "1")).message()).contains("32", "33");
        assertThat(write(scenario, Map.of("n".repeat(129), "1")).outcome())
                .isEqualTo(CheckpointResult.WriteOutcome.INVALID);
    }

    @Test
    void renewalsShareTheirEmptyExtras() {
        PoolScenario scenario = new PoolScenario();
        scenario.a.checksIn();
        scenario.b.checksIn();
        write(scenario, Map.of("a", "1"));

        assertThat(scenario.a.holding(1).renews().answer().extras()).isSameAs(CheckInExtras.NONE);
        assertThat(scenario.b.renews().answer().extras()).isSameAs(CheckInExtras.NONE);
    }

    @Test
    void aStatedLeaseWinsOverTheDefaultOfADevelopmentNode() {
        PoolScenario scenario = new PoolScenario();

        scenario.does(scenario.a.checkIn().withLeaseTtl(0, 10_000)).isPrimary(1, 9_000);
        scenario.c.bare().checksIn().checksInIn(2_500);
        assertThat(scenario.view().timingSource()).isEqualTo(PoolView.TimingSource.NODE);

        scenario.does(scenario.b.checkIn().withLeaseTtl(20_000, 10_000));
        scenario.does(scenario.a.checkIn().withLeaseTtl(0, 10_000)).isPrimary(1, 18_000);
        assertThat(scenario.view().timingSource()).isEqualTo(PoolView.TimingSource.APPLICATION);
    }

    @Test
    void aRenewalEndsAStatedLeaseWhenItsInstanceIsForgotten() {
        PoolScenario scenario = new PoolScenario();
        scenario.does(scenario.a.checkIn().withLeaseTtl(2_000, 0));
        scenario.at(PoolScenario.RETENTION - 1).b.checksIn().isPrimary(2, 1_800);

        scenario.at(PoolScenario.RETENTION).b.renews().isPrimary(2);
    }

    @Test
    void aWriteThatAnOperatorHasReplacedIsNotConfirmedAgain() {
        PoolScenario scenario = new PoolScenario();
        scenario.a.checksIn();
        write(scenario, Map.of("k", "x"));
        scenario.does(new Command.UpdateCheckpoints(
                PoolScenario.POOL, new TreeMap<>(Map.of("k", "y")), false, PoolScenario.OPERATOR));
        scenario.a.releasing().checksIn();

        Command late = scenario.a.holding(1).checkIn().withWrite(Optional.of(new CheckpointWrite(1, Map.of("k", "x"))));

        assertThat(scenario.does(late).answer().extras().write().orElseThrow().outcome())
                .isEqualTo(CheckpointResult.WriteOutcome.NOT_HOLDER);
    }

    private static CheckpointResult write(PoolScenario scenario, Map<String, String> values) {
        Command checkIn = scenario.a.holding(1).checkIn().withWrite(Optional.of(new CheckpointWrite(1, values)));
        return scenario.does(checkIn).isPrimary(1).answer().extras().write().orElseThrow();
    }
}
