package dev.coordinator.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.lease.Change.ChangeCause;
import dev.coordinator.server.lease.Change.ChangeKind;
import dev.coordinator.server.lease.CommandResult.RejectionReason;
import dev.coordinator.server.lease.PoolSettings.SettingsOverrides;
import dev.coordinator.server.lease.Role.RoleReason;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Planned handover: the primary is asked to stop, and stays primary if it doesn't. */
final class HandoverTest {

    private static final long DRAIN_TIMEOUT = 60_000;

    private final PoolScenario story = new PoolScenario();
    private final TestInstance a = story.a;
    private final TestInstance b = story.b;
    private final TestInstance c = story.c;

    @BeforeEach
    void aHoldsAndTheOthersStandBy() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        c.checksIn();
        story.newChanges();
    }

    @Test
    void switchoverAsksThePrimaryToStopAndGivesTheLeaseToTheNamedInstance() {
        story.at(10_000).switchesOverTo(c).isAccepted("a", "c");
        story.is("DRAINING a 1 until 120000").recorded("DRAINING SWITCHOVER a>c 1");

        story.at(11_000);
        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID, DRAIN_TIMEOUT).because(RoleReason.HANDOVER);
        story.at(15_000);
        a.holding(0).checksIn().isStandby(RoleReason.YIELDED);
        story.is("DESIGNATED c").recorded("VACATED RELEASED a>- 1", "DESIGNATED SWITCHOVER a>c");

        story.at(15_250);
        c.checksIn().isPrimary(2);
        story.recorded("GRANTED SWITCHOVER a>c 2");
    }

    @Test
    void timeWithoutAPrimaryAndTheOperatorAreRecorded() {
        story.at(10_000).switchesOverTo(b);
        a.holding(0).checksIn();
        story.at(10_250);
        b.checksIn();

        Change granted = story.lastChange();
        assertThat(granted.vacantForMillis()).isEqualTo(250);
        assertThat(granted.trigger().requester()).isEqualTo(PoolScenario.OPERATOR);
        assertThat(story.ranking()).containsExactly("b CHOSEN", "c NOT_THE_TARGET", "a NOT_THE_TARGET");
    }

    @Test
    void leaseIsRenewedDuringAPlannedDrain() {
        story.switchesOverTo(b);
        story.at(30_000);
        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID, DRAIN_TIMEOUT);
        story.at(50_000);
        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID, DRAIN_TIMEOUT - 20_000);
        story.is("DRAINING a 1 until 170000");
    }

    @Test
    void drainTimeoutStartsWithTheFirstResponseThatAsksThePrimaryToStop() {
        story.switchesOverTo(b);
        story.at(30_000);
        a.holding(1).checksIn();
        b.checksIn();

        story.at(30_000 + DRAIN_TIMEOUT - 1).tick().is("DRAINING a 1 until 150000");
        b.checksIn();
        story.at(30_000 + DRAIN_TIMEOUT).tick().is("HELD a 1 until 150000");
        assertThat(story.lastChange().cause()).isEqualTo(ChangeCause.TIMED_OUT);
        a.holding(1).checksIn().isPrimary(1);
    }

    @Test
    void silentPrimaryLosesTheLeaseAtItsDeadlineToTheNamedInstance() {
        story.switchesOverTo(c);
        story.at(119_000);
        b.checksIn();
        c.checksIn();

        story.at(119_999).tick().is("DRAINING a 1 until 120000");
        story.at(120_000).tick().is("DESIGNATED c");
        assertThat(story.newChanges())
                .extracting(Change::kind, Change::cause)
                .endsWith(
                        org.assertj.core.groups.Tuple.tuple(ChangeKind.VACATED, ChangeCause.EXPIRED),
                        org.assertj.core.groups.Tuple.tuple(ChangeKind.DESIGNATED, ChangeCause.SWITCHOVER));
    }

    @Test
    void handoverIsCancelledWhenItsTargetLeavesOrBecomesUnelectable() {
        story.switchesOverTo(b);
        b.leaves();
        story.is("HELD a 1 until 120000").recorded("DRAINING SWITCHOVER a>b 1", "DRAIN_CALLED_OFF TARGET_LOST a>a 1");

        story.switchesOverTo(c);
        c.electable(false).checksIn();
        story.is("HELD a 1 until 120000");
    }

    @Test
    void handoverIsCancelledWhenItsTargetIsLost() {
        story.at(60_000);
        a.holding(1).checksIn();
        story.at(110_000);
        a.holding(1).checksIn();
        story.switchesOverTo(c);
        story.at(111_000);
        a.holding(1).checksIn();

        story.at(120_000).tick().is("HELD a 1 until 231000");
        assertThat(story.lastChange().cause()).isEqualTo(ChangeCause.TARGET_LOST);
    }

    @Test
    void operatorCancelsAHandover() {
        story.switchesOverTo(b);

        story.operates(new Operation.CallOff()).isAccepted("a", "-");

        story.is("HELD a 1 until 120000").recorded("DRAINING SWITCHOVER a>b 1", "DRAIN_CALLED_OFF REQUESTED a>a 1");
        story.operates(new Operation.CallOff()).isAccepted("a", "-");
        story.recorded();
    }

    @Test
    void operatorCannotCancelTheDrainOfAnUnelectablePrimary() {
        a.holding(1).electable(false).checksIn();

        story.operates(new Operation.CallOff()).isRejected(RejectionReason.NO_HANDOVER);
    }

    @Test
    void switchoverWithoutATargetGoesToTheBestStandby() {
        c.priority(5).checksIn();

        story.operates(new Operation.Switchover(Optional.empty())).isAccepted("a", "c");
    }

    @Test
    void repeatedSwitchoverIsOneHandover() {
        story.switchesOverTo(b);
        story.newChanges();

        story.switchesOverTo(b).isAccepted("a", "b");
        story.operates(new Operation.Switchover(Optional.empty())).isAccepted("a", "b");

        story.recorded();
    }

    @Test
    void secondSwitchoverChangesTheTarget() {
        story.switchesOverTo(b);
        story.at(1_000);
        a.holding(1).checksIn();

        story.switchesOverTo(c).isAccepted("a", "c");
        a.holding(0).checksIn();

        story.is("DESIGNATED c");
    }

    @Test
    void switchoverNeedsAPrimaryAndAFitTarget() {
        story.switchesOverTo(a).isRejected(RejectionReason.UNFIT_TARGET, "to");
        b.electable(false).checksIn();
        story.switchesOverTo(b).isRejected(RejectionReason.UNFIT_TARGET, "to");
        story.switchesOverTo(new TestInstance(story, "x", 7)).isRejected(RejectionReason.UNKNOWN_INSTANCE, "to");
        c.leaves();
        story.switchesOverTo(c).isRejected(RejectionReason.UNFIT_TARGET, "to");
        story.operates(new Operation.Switchover(Optional.empty())).isRejected(RejectionReason.NO_SUCCESSOR, "pool");
        a.leaves();
        story.operates(new Operation.Switchover(Optional.empty())).isRejected(RejectionReason.NO_PRIMARY, "pool");
    }

    @Test
    void unelectablePrimaryIsNotRenewedAnyMoreAndTheTargetStays() {
        story.switchesOverTo(c);
        story.at(10_000);
        a.holding(1).checksIn();
        story.at(20_000);

        a.holding(1).electable(false).checksIn().isDraining(1, 98_000, 110_000);

        a.holding(0).checksIn().isUnelectable();
        story.is("DESIGNATED c");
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
    void newRunOfThePrimaryDoesNotCancelTheHandover() {
        story.switchesOverTo(b);

        a.run(0xA2).naming(a).checksIn().isStandby(RoleReason.YIELDED);

        story.is("DESIGNATED b");
    }

    @Test
    void overdueTargetIsReplacedByACandidateThatIsOnTime() {
        story.at(60_000);
        b.checksIn();
        a.holding(1).checksIn();
        story.switchesOverTo(c);
        a.holding(0).checksIn();

        story.is("DESIGNATED b");
    }

    @Test
    void timeOfCancellationIsShownAlthoughTheLeaseWouldEndBefore() {
        story.set(new SettingsOverrides(
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalInt.empty(),
                OptionalLong.empty(),
                OptionalLong.of(10 * PoolScenario.TTL),
                Optional.empty(),
                OptionalLong.empty()));
        story.switchesOverTo(b);
        a.holding(1).checksIn();

        PoolView pool = story.machine.view(PoolScenario.POOL).orElseThrow();

        assertThat(pool.leaseRemainingMillis()).isEqualTo(PoolScenario.TTL);
        assertThat(pool.callOffInMillis()).isEqualTo(10 * PoolScenario.TTL);
    }

    @Test
    void primaryThatReportsAnotherEpochNeitherRenewsNorEndsItsLease() {
        story.at(10_000).switchesOverTo(b);

        a.holding(7).checksIn().isStandby(RoleReason.EPOCH_ENDED);

        story.is("DRAINING a 1 until 120000");
    }

    /** The new run releases the lease, which was to go to b. */
    @Test
    void newRunOfThePrimaryDoesNotTakeTheLeaseFromTheTarget() {
        story.at(10_000).switchesOverTo(b);
        a.holding(1).electable(false).checksIn();

        TestInstance next = a.run(0xA2);
        next.naming(a).checksIn().isStandby(RoleReason.ANOTHER_DESIGNATED);

        story.is("DESIGNATED b");
    }
}
