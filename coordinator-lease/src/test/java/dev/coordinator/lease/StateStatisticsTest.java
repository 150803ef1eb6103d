package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.StateStatistics.PoolStatistics;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** State statistics: every pool and every instance is counted once, in its current state. */
final class StateStatisticsTest {

    private final LeaseStateMachine machine = new LeaseStateMachine();
    private final PoolScenario scenario = new PoolScenario(machine);
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;
    private final TestInstance c = scenario.c;

    @Test
    void emptyStateHasZeroInEveryState() {
        StateStatistics stateStatistics = taken(10);

        assertThat(stateStatistics.pools().values())
                .hasSize(StateStatistics.PoolState.values().length)
                .containsOnly(0);
        assertThat(stateStatistics.instances().values())
                .hasSize(StateStatistics.InstanceState.values().length)
                .containsOnly(0);
    }

    @Test
    void instancesAreCountedByRole() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        assertInstances(Map.of(StateStatistics.InstanceState.PRIMARY, 1, StateStatistics.InstanceState.STANDBY, 1));
        c.electable(false).checksIn();
        assertInstances(Map.of(
                StateStatistics.InstanceState.PRIMARY, 1,
                StateStatistics.InstanceState.STANDBY, 1,
                StateStatistics.InstanceState.UNELECTABLE, 1));
        assertThat(taken(10).poolsWithoutSuccessor()).isZero();

        scenario.switchesOverTo(b);
        assertInstances(Map.of(
                StateStatistics.InstanceState.DRAINING, 1,
                StateStatistics.InstanceState.STANDBY, 1,
                StateStatistics.InstanceState.UNELECTABLE, 1));

        b.leaves();
        c.leaves();
        assertThat(taken(10).instances()).containsEntry(StateStatistics.InstanceState.LEFT, 2);
        assertThat(taken(10).poolsWithoutSuccessor()).isEqualTo(1);

        scenario.at(121_000).tick();
        assertInstances(Map.of(StateStatistics.InstanceState.LOST, 1, StateStatistics.InstanceState.LEFT, 2));
    }

    @Test
    void poolsAreCountedByLeaseState() {
        a.checksIn().isPrimary(1);
        assertPool(StateStatistics.PoolState.HELD);
        scenario.pauses();
        assertThat(taken(10).pausedPools()).isEqualTo(1);
        scenario.resumes();
        b.checksIn();
        scenario.switchesOverTo(b);
        assertPool(StateStatistics.PoolState.DRAINING);
        a.leaves();
        assertPool(StateStatistics.PoolState.DESIGNATED);
        b.leaves();
        assertPool(StateStatistics.PoolState.VACANT);
    }

    @Test
    void poolsThatGrantNothingAreCountedSeparately() {
        a.checksIn().isPrimary(1);
        Recovery.RecoveryResult outcome =
                new Recovery(1_800_000_000_000L, 0, false, PoolScenario.OPERATOR).recover(machine.snapshot());
        StateStatistics recovered = new StateStatistics(0, (_, _) -> {});
        LeaseStateMachine.from(((Recovery.RecoveryResult.Recovered) outcome).snapshot())
                .addStatistics(Optional.empty(), 10, recovered);
        assertThat(recovered.pools()).containsEntry(StateStatistics.PoolState.QUIET, 1);

        scenario.operates(new Operation.Delete());
        assertPool(StateStatistics.PoolState.DELETED);
    }

    @Test
    void bootstrappingPoolIsCountedSeparately() {
        scenario.set(PoolScenario.bootstrap(2, 0));
        a.checksIn();
        assertPool(StateStatistics.PoolState.BOOTSTRAPPING);
    }

    @Test
    void pageEndsWithItsLastPool() {
        for (int pool = 0; pool < 3; pool++) {
            SettingsOverrides some = PoolScenario.timing(10_000, 60_000);
            scenario.does(new Command.SetPoolSettings(new PoolName("pool-" + pool), some, Requester.NONE));
        }
        StateStatistics two = new StateStatistics(0, (_, _) -> {});

        assertThat(machine.addStatistics(Optional.empty(), 2, two)).contains(new PoolName("pool-1"));

        assertThat(two.poolCount()).isEqualTo(2);
    }

    @Test
    void totalIsTheSameForAnyPageSize() {
        for (int pool = 0; pool < 7; pool++) {
            SettingsOverrides some = PoolScenario.timing(10_000, 60_000);
            scenario.does(new Command.SetPoolSettings(new PoolName("pool-" + pool), some, Requester.NONE));
        }

        for (int page : new int[] {1, 2, 7, 8}) {
            assertThat(taken(page).pools()).containsEntry(StateStatistics.PoolState.VACANT, 7);
        }
    }

    @Test
    void firstPoolsByNameAreListedOneByOne() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        scenario.does(new Command.SetPoolSettings(
                new PoolName("zebra"), PoolScenario.timing(10_000, 60_000), Requester.NONE));
        PoolName name = machine.list("", Optional.empty(), 1).get(0).name();

        StateStatistics two = new StateStatistics(2, (_, _) -> {});
        machine.addStatistics(Optional.empty(), 10, two);
        assertThat(two.firstPools())
                .containsExactly(
                        new PoolStatistics(name, 1, 1, false), new PoolStatistics(new PoolName("zebra"), 0, 0, false));
        StateStatistics one = new StateStatistics(1, (_, _) -> {});
        machine.addStatistics(Optional.empty(), 10, one);
        assertThat(one.firstPools()).containsExactly(new PoolStatistics(name, 1, 1, false));
        assertThat(one.poolCount()).isEqualTo(2);
    }

    private void assertPool(StateStatistics.PoolState expected) {
        Map<StateStatistics.PoolState, Integer> counts = new EnumMap<>(taken(10).pools());
        counts.values().removeIf(count -> count == 0);
        assertThat(counts).containsOnly(Map.entry(expected, 1));
    }

    private void assertInstances(Map<StateStatistics.InstanceState, Integer> expected) {
        Map<StateStatistics.InstanceState, Integer> counts =
                new EnumMap<>(taken(10).instances());
        counts.values().removeIf(count -> count == 0);
        assertThat(counts).isEqualTo(expected);
    }

    private StateStatistics taken(int page) {
        StateStatistics stateStatistics = new StateStatistics(0, (_, _) -> {});
        Optional<PoolName> last = machine.addStatistics(Optional.empty(), page, stateStatistics);
        for (int pages = 0; last.isPresent() && pages < 100; pages++) {
            last = machine.addStatistics(last, page, stateStatistics);
        }
        return stateStatistics;
    }
}
