package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.CommandResult.RejectionReason;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Planned handover: the primary is asked to stop, and stays primary if it doesn't. */
final class HandoverTest {

    private static final long DRAIN_TIMEOUT = 60_000;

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
    void switchoverAsksThePrimaryToStopAndGivesTheLeaseToTheNamedInstance() {
        scenario.at(10_000).switchesOverTo(c).isAccepted("a", "c");
        scenario.is("DRAINING a 1 until 120000").recorded("DRAINING SWITCHOVER a>c 1");

        scenario.at(11_000);
        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID, DRAIN_TIMEOUT).because(RoleReason.HANDOVER);
        scenario.at(15_000);
        a.holding(0).checksIn().isStandby(RoleReason.YIELDED);
        scenario.is("DESIGNATED c").recorded("VACATED RELEASED a>- 1", "DESIGNATED SWITCHOVER a>c");

        scenario.at(15_250);
        c.checksIn().isPrimary(2);
        scenario.recorded("GRANTED SWITCHOVER a>c 2");
    }

    @Test
    void timeWithoutAPrimaryAndTheOperatorAreRecorded() {
        scenario.at(10_000).switchesOverTo(b);
        a.holding(0).checksIn();
        scenario.at(10_250);
        b.checksIn();

        Change granted = scenario.lastChange();
        assertThat(granted.vacantForMillis()).isEqualTo(250);
        assertThat(granted.trigger().requester()).isEqualTo(PoolScenario.OPERATOR);
        assertThat(scenario.ranking()).containsExactly("b CHOSEN", "c NOT_THE_TARGET", "a NOT_THE_TARGET");
    }

    @Test
    void leaseIsRenewedDuringAPlannedDrain() {
        scenario.switchesOverTo(b);
        scenario.at(30_000);
        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID, DRAIN_TIMEOUT);
        scenario.at(50_000);
        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID, DRAIN_TIMEOUT - 20_000);
        scenario.is("DRAINING a 1 until 170000");
    }

    @Test
    void drainTimeoutStartsWithTheFirstResponseThatAsksThePrimaryToStop() {
        scenario.switchesOverTo(b);
        scenario.at(30_000);
        a.holding(1).checksIn();
        b.checksIn();

        scenario.at(30_000 + DRAIN_TIMEOUT - 1).tick().is("DRAINING a 1 until 150000");
        b.checksIn();
        scenario.at(30_000 + DRAIN_TIMEOUT).tick().is("HELD a 1 until 150000");
        assertThat(scenario.lastChange().cause()).isEqualTo(ChangeCause.TIMED_OUT);
        a.holding(1).checksIn().isPrimary(1);
    }

    @Test
    void silentPrimaryLosesTheLeaseAtItsDeadlineToTheNamedInstance() {
        scenario.switchesOverTo(c);
        scenario.at(119_000);
        b.checksIn();
        c.checksIn();

        scenario.at(119_999).tick().is("DRAINING a 1 until 120000");
        scenario.at(120_000).tick().is("DESIGNATED c");
        assertThat(scenario.newChanges())
                .extracting(Change::kind, Change::cause)
                .endsWith(
                        org.assertj.core.groups.Tuple.tuple(ChangeKind.VACATED, ChangeCause.EXPIRED),
                        org.assertj.core.groups.Tuple.tuple(ChangeKind.DESIGNATED, ChangeCause.EXPIRED));
    }

    @Test
    void handoverIsCancelledWhenItsTargetLeavesOrBecomesUnelectable() {
        scenario.switchesOverTo(b);
        b.leaves();
        scenario.is("HELD a 1 until 120000")
                .recorded("DRAINING SWITCHOVER a>b 1", "DRAIN_CALLED_OFF TARGET_LOST a>a 1");

        scenario.switchesOverTo(c);
        c.electable(false).checksIn();
        scenario.is("HELD a 1 until 120000");
    }

    @Test
    void handoverIsCancelledWhenItsTargetIsLost() {
        scenario.at(60_000);
        a.holding(1).checksIn();
        scenario.at(110_000);
        a.holding(1).checksIn();
        scenario.switchesOverTo(c);
        scenario.at(111_000);
        a.holding(1).checksIn();

        scenario.at(120_000).tick().is("HELD a 1 until 231000");
        assertThat(scenario.lastChange().cause()).isEqualTo(ChangeCause.TARGET_LOST);
    }

    @Test
    void operatorCancelsAHandover() {
        scenario.switchesOverTo(b);

        scenario.operates(new Operation.CallOff()).isAccepted("a", "-");

        scenario.is("HELD a 1 until 120000").recorded("DRAINING SWITCHOVER a>b 1", "DRAIN_CALLED_OFF REQUESTED a>a 1");
        scenario.operates(new Operation.CallOff()).isAccepted("a", "-");
        scenario.recorded();
    }

    @Test
    void operatorCannotCancelTheDrainOfAnUnelectablePrimary() {
        a.holding(1).electable(false).checksIn();

        scenario.operates(new Operation.CallOff()).isRejected(RejectionReason.NO_HANDOVER);
    }

    @Test
    void switchoverWithoutATargetGoesToTheBestStandby() {
        c.priority(5).checksIn();

        scenario.operates(new Operation.Switchover(Optional.empty())).isAccepted("a", "c");
    }

    @Test
    void repeatedSwitchoverIsOneHandover() {
        scenario.switchesOverTo(b);
        scenario.newChanges();

        scenario.switchesOverTo(b).isAccepted("a", "b");
        scenario.operates(new Operation.Switchover(Optional.empty())).isAccepted("a", "b");

        scenario.recorded();
    }

    @Test
    void secondSwitchoverChangesTheTarget() {
        scenario.switchesOverTo(b);
        scenario.at(1_000);
        a.holding(1).checksIn();

        scenario.switchesOverTo(c).isAccepted("a", "c");
        a.holding(0).checksIn();

        scenario.is("DESIGNATED c");
    }

    @Test
    void switchoverNeedsAPrimaryAndAFitTarget() {
        scenario.switchesOverTo(a).isRejected(RejectionReason.UNFIT_TARGET, "to");
        b.electable(false).checksIn();
        scenario.switchesOverTo(b).isRejected(RejectionReason.UNFIT_TARGET, "to");
        scenario.switchesOverTo(new TestInstance(scenario, "x", 7)).isRejected(RejectionReason.UNKNOWN_INSTANCE, "to");
        c.leaves();
        scenario.switchesOverTo(c).isRejected(RejectionReason.UNFIT_TARGET, "to");
        scenario.operates(new Operation.Switchover(Optional.empty())).isRejected(RejectionReason.NO_SUCCESSOR, "pool");
        a.leaves();
        scenario.operates(new Operation.Switchover(Optional.empty())).isRejected(RejectionReason.NO_PRIMARY, "pool");
    }

    @Test
    void unelectablePrimaryIsNotRenewedAnyMoreAndTheTargetStays() {
        scenario.switchesOverTo(c);
        scenario.at(10_000);
        a.holding(1).checksIn();
        scenario.at(20_000);

        a.holding(1).electable(false).checksIn().isDraining(1, 98_000, 110_000);

        a.holding(0).checksIn().isUnelectable();
        scenario.is("DESIGNATED c");
    }

    @Test
    void bareClientHandsOverByItsRelease() {
        PoolScenario bare = new PoolScenario();
        TestInstance old = bare.a.bare();
        old.checksIn().isPrimary(1);
        bare.b.checksIn();
        bare.switchesOverTo(bare.b);

        old.checksIn().isDraining(1, PoolScenario.VALID, DRAIN_TIMEOUT);
        old.releasing().checksIn().isStandby(RoleReason.YIELDED);

        bare.b.checksIn().isPrimary(2);
    }

    @Test
    void newIncarnationOfThePrimaryDoesNotCancelTheHandover() {
        scenario.switchesOverTo(b);

        a.incarnation(0xA2).naming(a).checksIn().isStandby(RoleReason.YIELDED);

        scenario.is("DESIGNATED b");
    }

    @Test
    void overdueTargetIsReplacedByACandidateThatIsOnTime() {
        scenario.at(60_000);
        b.checksIn();
        a.holding(1).checksIn();
        scenario.switchesOverTo(c);
        a.holding(0).checksIn();

        scenario.is("DESIGNATED b");
    }

    @Test
    void timeOfCancellationIsShownAlthoughTheLeaseWouldEndBefore() {
        scenario.set(SettingsOverrides.NONE.with(PoolSetting.DRAIN_TIMEOUT, 10 * PoolScenario.TTL));
        scenario.switchesOverTo(b);
        a.holding(1).checksIn();

        PoolView pool = scenario.machine.view(PoolScenario.POOL).orElseThrow();

        assertThat(pool.leaseRemainingMillis()).isEqualTo(PoolScenario.TTL);
        assertThat(pool.callOffInMillis()).isEqualTo(10 * PoolScenario.TTL);
    }

    @Test
    void primaryThatReportsAnotherEpochNeitherRenewsNorEndsItsLease() {
        scenario.at(10_000).switchesOverTo(b);

        a.holding(7).checksIn().isStandby(RoleReason.EPOCH_ENDED);

        scenario.is("DRAINING a 1 until 120000");
    }

    /** The new process releases the lease, which was to go to b. */
    @Test
    void newIncarnationOfThePrimaryDoesNotTakeTheLeaseFromTheTarget() {
        scenario.at(10_000).switchesOverTo(b);
        a.holding(1).electable(false).checksIn();

        TestInstance next = a.incarnation(0xA2);
        next.naming(a).checksIn().isStandby(RoleReason.ANOTHER_DESIGNATED);

        scenario.is("DESIGNATED b");
    }
}
