package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.PoolView.SuspensionView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pause and cordon: no automatic moves of a pool; an instance that must not be primary. */
final class PauseAndCordonTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;
    private final TestInstance c = scenario.c;

    @BeforeEach
    void aHoldsAndTheOthersStandBy() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        c.checksIn();
        scenario.newChanges();
    }

    @Test
    void cordonOfADefaultIdMovesToTheNextProcessInItsPlace() {
        TestInstance first = new TestInstance(scenario, "web:8080--0a0a0a", 1);
        TestInstance replica = new TestInstance(scenario, "web:8080--1b1b1b", 2);
        TestInstance elsewhere = new TestInstance(scenario, "web:8081--2c2c2c", 3);
        TestInstance restarted = new TestInstance(scenario, "web:8080--3d3d3d", 4);
        scenario.a.checksIn();
        first.checksIn();
        scenario.cordons(first);
        replica.checksIn();
        first.leaves();
        elsewhere.checksIn();
        restarted.checksIn();

        assertThat(List.of(first, replica, elsewhere, restarted))
                .filteredOn(each -> scenario.instance(each).cordon().isPresent())
                .containsExactly(restarted);
    }

    @Test
    void expiredLeaseOfAPausedPoolGoesOnlyToTheLastPrimary() {
        scenario.pauses().isAccepted("a", "-");
        scenario.at(120_000);
        b.checksIn().isStandby(RoleReason.PAUSED);
        scenario.is("VACANT").recorded("PAUSED REQUESTED ->-", "VACATED EXPIRED a>- 1");
        assertThat(b.checksIn().answer().paused()).isTrue();

        a.incarnation(0xA2).checksIn().nonce();
        a.holding(0).checksIn().isPrimary(2);
    }

    @Test
    void primaryRenewsInAPausedPool() {
        scenario.pauses();
        scenario.at(30_000);
        a.holding(1).checksIn().isPrimary(1);
    }

    @Test
    void pauseRevokesADesignation() {
        a.holding(0).releasing().checksIn();
        scenario.is("DESIGNATED b").newChanges();

        scenario.pauses();

        scenario.is("DESIGNATED a").recorded("PAUSED REQUESTED ->-", "DESIGNATED PAUSED b>a");
        b.checksIn().isStandby(RoleReason.ANOTHER_DESIGNATED);
    }

    @Test
    void explicitSwitchoverWorksInAPausedPool() {
        scenario.pauses();
        scenario.switchesOverTo(b).isAccepted("a", "b");
        a.holding(0).checksIn().isStandby(RoleReason.YIELDED);
        b.checksIn().isPrimary(2);
        scenario.at(200_000).tick().is("VACANT");
        b.checksIn().isPrimary(3);
    }

    @Test
    void explicitFailoverWorksInAPausedPool() {
        scenario.pauses();
        scenario.at(120_000);
        b.checksIn().isStandby(RoleReason.PAUSED);
        scenario.failsOverTo(b).isAccepted("-", "b");
        b.checksIn().isPrimary(2);
    }

    @Test
    void resumeFillsTheVacancy() {
        scenario.pauses();
        scenario.at(120_000);
        b.checksIn();

        scenario.resumes().isAccepted("-", "b");

        scenario.is("DESIGNATED b");
        scenario.newChanges();
        scenario.resumes();
        scenario.recorded();
    }

    @Test
    void pauseEndsAutomatically() {
        scenario.operates(new Operation.Pause(OptionalLong.of(125_000)));
        scenario.at(124_999);
        b.checksIn();
        scenario.is("VACANT").newChanges();

        scenario.at(125_000).tick();

        scenario.is("DESIGNATED b").recorded("RESUMED LAPSED ->-", "DESIGNATED EXPIRED a>b");
    }

    @Test
    void pauseKeepsAPoolWithoutInstances() {
        scenario.pauses();
        scenario.at(PoolScenario.RETENTION + 1_000_000).tick();
        assertThat(scenario.view().instances()).isZero();
        assertThat(scenario.view().pause()).isPresent();
        scenario.resumes();
        scenario.is("NO POOL");
    }

    @Test
    void cordonedPrimaryDrainsWithoutRenewalAndIsNotChosenAgain() {
        scenario.at(20_000).cordons(a).isAccepted("a", "-");
        scenario.is("DRAINING a 1 until 120000").recorded("CORDONED REQUESTED a>a", "DRAINING CORDONED a>- 1");

        a.holding(1).checksIn().isDraining(1, 88_000, 100_000).because(RoleReason.CORDONED);
        b.checksIn();
        a.holding(0).checksIn().isUnelectable(RoleReason.CORDONED);
        scenario.is("DESIGNATED b");
        b.leaves();
        c.leaves();
        scenario.is("VACANT");
        a.checksIn().isUnelectable(RoleReason.CORDONED);
    }

    @Test
    void uncordonedPrimaryThatHasNotStoppedStaysPrimary() {
        scenario.cordons(a);
        scenario.uncordons(a);
        scenario.is("DRAINING a 1 until 120000");

        scenario.at(10_000);
        a.holding(1).checksIn().isPrimary(1);
        assertThat(scenario.lastChange().cause()).isEqualTo(ChangeCause.ELECTABLE_AGAIN);
    }

    @Test
    void cordonEndsAutomaticallyAndBothEndsAreRecorded() {
        a.leaves();
        b.leaves();
        scenario.operates(new Operation.Cordon(c.id(), OptionalLong.of(10_000)));
        scenario.is("VACANT").newChanges();
        scenario.at(9_999).tick().is("VACANT");

        scenario.at(10_000).tick().is("DESIGNATED c").recorded("UNCORDONED LAPSED c>c", "DESIGNATED LEFT a>c");
        assertThat(scenario.machine.history(PoolScenario.POOL).orElseThrow())
                .extracting(Change::kind)
                .contains(ChangeKind.CORDONED, ChangeKind.UNCORDONED);
    }

    @Test
    void designatedInstanceThatLeavesIsReplacedForThatReason() {
        a.holding(0).releasing().checksIn();
        scenario.is("DESIGNATED b").newChanges();

        b.leaves();

        scenario.is("DESIGNATED c").recorded("DESIGNATED LEFT b>c");
    }

    @Test
    void cordonRevokesADesignation() {
        a.holding(0).releasing().checksIn();
        scenario.is("DESIGNATED b");

        scenario.cordons(b);

        scenario.is("DESIGNATED c");
        assertThat(scenario.lastChange().cause()).isEqualTo(ChangeCause.CORDONED);
    }

    @Test
    void cordonedInstanceIsNotForgotten() {
        scenario.cordons(c);
        scenario.at(2 * PoolScenario.RETENTION).tick();
        assertThat(scenario.view().instances()).isEqualTo(1);
        assertThat(scenario.instance(c).cordon().orElseThrow().requester()).isEqualTo(PoolScenario.OPERATOR);
        scenario.uncordons(c);
        scenario.is("NO POOL");
    }

    @Test
    void newIncarnationOfACordonedInstanceIsCordoned() {
        scenario.cordons(a);
        a.incarnation(0xA2).naming(a).checksIn().isUnelectable(RoleReason.CORDONED);
        scenario.is("DESIGNATED b");
    }

    @Test
    void invalidPausesAndCordonsAreRejected() {
        scenario.operates(new Operation.Pause(OptionalLong.of(0))).isRejected(RejectionReason.OUT_OF_RANGE, "for_ms");
        scenario.operates(new Operation.Cordon(a.id(), OptionalLong.of(Long.MAX_VALUE)))
                .isRejected(RejectionReason.OUT_OF_RANGE, "for_ms");
        scenario.cordons(new TestInstance(scenario, "x", 7))
                .isRejected(RejectionReason.UNKNOWN_INSTANCE, "instance_id");
        scenario.uncordons(new TestInstance(scenario, "x", 7))
                .isRejected(RejectionReason.UNKNOWN_INSTANCE, "instance_id");
        scenario.does(new Command.Operate(new PoolName("none"), new Operation.Resume(), Requester.NONE))
                .isRejected(RejectionReason.UNKNOWN_POOL, "pool");
    }

    @Test
    void readersSeeAPauseAndItsRemainingTime() {
        scenario.operates(new Operation.Pause(OptionalLong.of(50_000)));
        scenario.at(20_000).tick();
        assertThat(scenario.view().pause())
                .isEqualTo(Optional.of(
                        new SuspensionView(PoolScenario.OPERATOR, 1_700_000_000_000L, OptionalLong.of(30_000))));
    }
}
