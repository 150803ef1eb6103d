package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PoolView.InstanceView;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Views of a pool and its instances as readers see them. */
final class PoolViewTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;
    private final TestInstance c = scenario.c;

    @BeforeEach
    void aHoldsAndTheOthersStandBy() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        c.electable(false).checksIn();
    }

    @Test
    void aPoolWhoseLastPrimaryHasLeftAfterACrashIsNotIdle() {
        b.leaves();
        c.leaves();
        a.leavesAfterCrash();
        assertThat(scenario.view().idle()).isFalse();

        TestInstance restarted = a.incarnation(2);
        restarted.checksIn().isPrimary(2);
        restarted.leaves();
        assertThat(scenario.view().idle()).isTrue();
    }

    @Test
    void poolCountsItsInstancesTheLiveOnesAndThePossibleSuccessors() {
        assertCounts(3, 3, 1);
        c.electable(true).checksIn();
        assertCounts(3, 3, 2);
        scenario.cordons(b);
        assertCounts(3, 3, 1);
        b.leaves();
        assertCounts(3, 2, 1);
        scenario.at(119_000);
        a.holding(1).checksIn();
        scenario.at(121_000).tick();
        assertCounts(3, 1, 0);
    }

    @Test
    void singleInstanceIsShownAsInTheList() {
        assertThat(scenario.machine.instance(PoolScenario.POOL, b.id())).contains(scenario.instance(b));
        assertThat(scenario.machine.instance(PoolScenario.POOL, new InstanceId("unknown")))
                .isEmpty();
        assertThat(scenario.machine.instance(new PoolName("elsewhere"), b.id())).isEmpty();
    }

    @Test
    void instanceHasTheRoleThatItsNextResponseWouldContain() {
        assertRoles(Role.PRIMARY, Role.STANDBY, Role.UNELECTABLE);
        scenario.cordons(b);
        assertRoles(Role.PRIMARY, Role.UNELECTABLE, Role.UNELECTABLE);
        scenario.uncordons(b);
        scenario.switchesOverTo(b);
        assertRoles(Role.DRAINING, Role.STANDBY, Role.UNELECTABLE);
        a.holding(0).checksIn();
        assertRoles(Role.STANDBY, Role.STANDBY, Role.UNELECTABLE);
    }

    @Test
    void lostInstanceIsLiveForZeroTime() {
        scenario.at(20_000);
        b.checksIn();
        scenario.at(25_000).tick();
        assertThat(scenario.instance(b).liveForMillis()).isEqualTo(25_000);
        assertThat(scenario.instance(b).lastCheckInAgoMillis()).isEqualTo(5_000);
        assertThat(scenario.instance(b).fresh()).isTrue();
        scenario.at(140_000).tick();
        assertThat(scenario.instance(b).live()).isFalse();
        assertThat(scenario.instance(b).liveForMillis()).isZero();
        assertThat(scenario.instance(b).recentLosses()).isEqualTo(1);
    }

    @Test
    void viewShowsTheRemainingLeaseTimeAndWhenADrainIsCancelled() {
        scenario.at(20_000).tick();
        assertThat(scenario.view().leaseRemainingMillis()).isEqualTo(100_000);
        assertThat(scenario.view().callOffInMillis()).isZero();
        assertThat(scenario.view().grantsNothingForMillis()).isZero();

        scenario.switchesOverTo(b);
        assertThat(scenario.view().callOffInMillis()).isZero();
        assertThat(scenario.view().target()).contains(b.id());
        a.holding(1).checksIn();
        scenario.at(30_000).tick();
        assertThat(scenario.view().callOffInMillis()).isEqualTo(50_000);

        a.holding(0).checksIn();
        assertThat(scenario.view().leaseRemainingMillis()).isZero();
        assertThat(scenario.view().primary()).isEmpty();
    }

    @Test
    void primaryIsShownOnlyWithItsOwnAddress() {
        PoolScenario pool = new PoolScenario();
        pool.does(checkIn(pool, 0xA1, "here", 1)).isPrimary(1);
        assertThat(pool.view().primary().orElseThrow().address()).isEqualTo("here");
        assertThat(pool.view().primary().orElseThrow().confirmed()).isFalse();

        long nonce = pool.does(checkIn(pool, 0xA2, "there", 1)).nonce();
        Command.CheckIn proven = checkIn(pool, 0xA2, "there", 2);
        pool.does(new Command.CheckIn(
                        proven.pool(),
                        proven.instance(),
                        proven.incarnation(),
                        List.of(),
                        nonce,
                        2,
                        proven.attributes(),
                        ReportedEpoch.UNSPECIFIED,
                        false,
                        true))
                .isStandby(RoleReason.PREDECESSOR_HOLDS);
        assertThat(pool.view().primary().orElseThrow().address()).isEmpty();
        assertThat(pool.instance(pool.a).role()).isEqualTo(Role.STANDBY);
    }

    @Test
    void recoveryIsInTheHistoryWithTheGrantThatItEnded() {
        Recovery recovery = new Recovery(1_800_000_000_000L, 0, false, PoolScenario.OPERATOR);
        scenario.switchesOverTo(b);
        StateSnapshot snapshot =
                ((Recovery.RecoveryResult.Recovered) recovery.recover(scenario.machine.snapshot())).snapshot();

        List<Change> history =
                LeaseStateMachine.from(snapshot).history(PoolScenario.POOL).orElseThrow();

        Change last = history.get(history.size() - 1);
        assertThat(last.kind()).isEqualTo(ChangeKind.QUIETED);
        assertThat(last.from()).contains(a.id());
        assertThat(last.epoch()).isEqualTo(1);
        assertThat(last.trigger()).isEqualTo(Trigger.requestedBy(PoolScenario.OPERATOR, ChangeCause.RECOVERED));
    }

    @Test
    void poolCountsTheLossesOfAllItsInstancesWithinTheFlapWindow() {
        assertThat(scenario.view().recentLosses()).isZero();
        scenario.at(125_000).tick();
        assertThat(scenario.view().recentLosses()).isEqualTo(3);
        assertThat(scenario.view().maxInstanceLosses()).isEqualTo(1);
        b.checksIn();
        scenario.at(250_000).tick();
        assertThat(scenario.view().recentLosses()).isEqualTo(4);
        assertThat(scenario.view().maxInstanceLosses()).isEqualTo(2);
        scenario.at(725_000).tick();
        assertThat(scenario.view().recentLosses()).isEqualTo(1);
    }

    @Test
    void checkInsAreCountedWhateverTheirResult() {
        assertThat(scenario.machine.checkIns()).isEqualTo(3);
        scenario.at(1_000).tick();
        scenario.cordons(b);
        assertThat(scenario.machine.checkIns()).isEqualTo(3);
        a.checksIn();
        assertThat(scenario.machine.checkIns()).isEqualTo(4);
        assertThat(LeaseStateMachine.from(scenario.machine.snapshot()).checkIns())
                .isZero();
    }

    @Test
    void poolsAreListedInPagesByNameAndPrefix() {
        LeaseStateMachine machine = new LeaseStateMachine();
        for (String name : List.of("app/b", "app/a", "zoo", "app/c", "api")) {
            machine.apply(
                    new EntryTimestamp(ClusterTime.ZERO, 0),
                    List.of(new Command.SetPoolSettings(
                            new PoolName(name), PoolScenario.timing(1_000, 3_000), Requester.NONE)),
                    change -> {});
        }

        assertThat(machine.pools()).isEqualTo(5);
        assertThat(names(machine.list("", Optional.empty(), 10)))
                .containsExactly("api", "app/a", "app/b", "app/c", "zoo");
        assertThat(names(machine.list("app/", Optional.empty(), 2))).containsExactly("app/a", "app/b");
        assertThat(names(machine.list("app/", Optional.of(new PoolName("app/b")), 2)))
                .containsExactly("app/c");
        assertThat(names(machine.list("app/", Optional.of(new PoolName("aaa")), 1)))
                .containsExactly("app/a");
        assertThat(names(machine.list("zoo", Optional.of(new PoolName("zoo")), 1)))
                .isEmpty();
    }

    @Test
    void instancesAreListedInPagesById() {
        scenario.c.checksIn();

        assertThat(scenario.machine
                        .instances(PoolScenario.POOL, Optional.of(a.id()), 1)
                        .orElseThrow())
                .extracting(InstanceView::id)
                .containsExactly(b.id());
        assertThat(scenario.machine
                        .instances(PoolScenario.POOL, Optional.of(scenario.c.id()), 1)
                        .orElseThrow())
                .isEmpty();
    }

    private static List<String> names(List<PoolView> pools) {
        return pools.stream().map(pool -> pool.name().value()).toList();
    }

    private static Command.CheckIn checkIn(PoolScenario pool, long incarnation, String address, long seq) {
        return new Command.CheckIn(
                PoolScenario.POOL,
                pool.a.id(),
                new IncarnationId(incarnation),
                List.of(),
                0,
                seq,
                InstanceAttributes.DEFAULT.withAddress(address),
                ReportedEpoch.UNSPECIFIED,
                false,
                true);
    }

    private void assertCounts(int instances, int live, int successors) {
        PoolView view = scenario.view();
        assertThat(List.of(view.instances(), view.live(), view.successors()))
                .isEqualTo(List.of(instances, live, successors));
    }

    private void assertRoles(Role... roles) {
        assertThat(scenario.machine
                        .instances(PoolScenario.POOL, Optional.empty(), 10)
                        .orElseThrow())
                .extracting(InstanceView::role)
                .containsExactly(roles);
    }
}
