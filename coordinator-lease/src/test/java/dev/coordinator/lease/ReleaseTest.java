package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.CommandResult.RejectionReason;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Release, leave and unelectable: how the holder gives its lease up. */
final class ReleaseTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;

    @Test
    void releaseEndsTheGrantAtOnceAndIsNeverAnsweredPrimary() {
        givenAHoldsAndBStandsBy();

        a.holding(1).releasing().checksIn().isStandby(RoleReason.YIELDED);

        scenario.is("DESIGNATED b").recorded("VACATED RELEASED a>- 1", "DESIGNATED RELEASED a>b");
        b.checksIn().isPrimary(2);
    }

    @Test
    void releaseWithoutAnEpochOrWithEpochZeroEndsTheGrant() {
        a.checksIn();
        a.releasing().checksIn().isStandby(RoleReason.YIELDED);
        a.holding(0).checksIn().isPrimary(2);
        a.holding(0).releasing().checksIn().isStandby(RoleReason.YIELDED);
        scenario.is("DESIGNATED a");
    }

    @Test
    void releaseOfAnotherEpochEndsNothing() {
        a.checksIn();
        a.holding(0).checksIn().isPrimary(2);

        a.holding(1).releasing().checksIn();

        scenario.is("HELD a 2 until 120000");
    }

    @Test
    void releaseByAnInstanceThatIsNotPrimaryEndsNothing() {
        givenAHoldsAndBStandsBy();

        b.releasing().checksIn().isStandby(RoleReason.YIELDED);

        scenario.is("HELD a 1 until 120000").recorded();
    }

    @Test
    void ofTwoInstancesThatYieldedTheLaterRanksLast() {
        givenAHoldsAndBStandsBy();
        a.releasing().checksIn();
        b.checksIn().isPrimary(2);
        scenario.at(10_000);
        a.checksIn();

        b.priority(9).releasing().checksIn().isStandby(RoleReason.YIELDED);

        scenario.is("DESIGNATED a");
        assertThat(scenario.ranking()).containsExactly("a CHOSEN", "b YIELDED");
    }

    @Test
    void instanceThatYieldedRanksLastForOneInterval() {
        givenAHoldsAndBStandsBy();
        a.priority(9).releasing().checksIn();
        scenario.c.checksIn();
        b.checksIn().isPrimary(2);

        scenario.at(29_999);
        a.checksIn();
        scenario.c.checksIn();
        b.checksIn().seesInLine("c", "a");
        scenario.at(30_000);
        b.checksIn().seesInLine("a", "c");
    }

    @Test
    void soleCandidateThatYieldedIsDesignatedAgain() {
        a.checksIn();
        a.releasing().checksIn().isStandby(RoleReason.YIELDED).checksInExactlyIn(50);

        scenario.is("DESIGNATED a").at(50);
        a.holding(0).checksIn().isPrimary(2);
    }

    @Test
    void leaveEndsTheGrantAndKeepsTheInstance() {
        givenAHoldsAndBStandsBy();

        a.leaves().hasLeft(Optional.of(1L));

        scenario.is("DESIGNATED b").recorded("VACATED LEFT a>- 1", "DESIGNATED LEFT a>b");
        assertThat(scenario.instance(a).left()).isTrue();
        assertThat(scenario.instance(a).seq()).isEqualTo(2);
    }

    @Test
    void incarnationThatLeftNeverReturns() {
        givenAHoldsAndBStandsBy();
        a.leaves();

        a.checksIn().isSuperseded(RoleReason.LEFT);
        a.renews().isRejected(RejectionReason.UNKNOWN_HANDLE);
        a.leaves().hasLeft(Optional.empty());
        scenario.at(PoolScenario.RETENTION - 1);
        a.checksIn().isSuperseded(RoleReason.LEFT);
    }

    @Test
    void leaveByAnInstanceThatIsNotPrimaryEndsNoGrant() {
        givenAHoldsAndBStandsBy();

        b.leaves().hasLeft(Optional.empty());

        scenario.is("HELD a 1 until 120000").recorded();
    }

    @Test
    void designatedInstanceThatLeavesIsReplaced() {
        givenAHoldsAndBStandsBy();
        scenario.c.checksIn();
        a.leaves();
        scenario.is("DESIGNATED b");

        b.leaves().hasLeft(Optional.empty());

        scenario.is("DESIGNATED c");
    }

    @Test
    void leaveOfAnUnknownInstanceIsRejected() {
        a.leaves().isRejected(RejectionReason.UNKNOWN_POOL, "pool");
        b.checksIn();
        a.leaves().isRejected(RejectionReason.UNKNOWN_INSTANCE, "instance_id");
        b.incarnation(7).leaves().isRejected(RejectionReason.WRONG_INCARNATION, "incarnation");
        b.bare().leaves().isRejected(RejectionReason.INCARNATION_REQUIRED, "incarnation");
    }

    @Test
    void unelectablePrimaryDrainsWithoutRenewal() {
        givenAHoldsAndBStandsBy();

        scenario.at(30_000);
        a.electable(false).holding(1).checksIn().isDraining(1, 78_000, 90_000).checksInExactlyIn(1_000);
        scenario.is("DRAINING a 1 until 120000").recorded("DRAINING UNELECTABLE a>- 1");
        scenario.at(33_000);
        a.holding(1).checksIn().isDraining(1, 75_000, 87_000);
        b.checksIn().isStandby(RoleReason.ANOTHER_HOLDS);
    }

    @Test
    void unelectablePrimaryThatReportsNoEpochDrainsToo() {
        givenAHoldsAndBStandsBy();

        a.electable(false).checksIn().isDraining(1, PoolScenario.VALID, PoolScenario.TTL);
        a.renews().isDraining(1, PoolScenario.VALID, PoolScenario.TTL);
    }

    @Test
    void validityOfADrainingPrimaryIsNeverNegative() {
        givenAHoldsAndBStandsBy();
        a.electable(false).holding(1).checksIn();

        scenario.at(107_999);
        a.holding(1).checksIn().isDraining(1, 1, 12_001);
        scenario.at(108_000);
        a.holding(1).checksIn().isDraining(1, 0, 12_000);
        scenario.at(119_999);
        a.holding(1).checksIn().isDraining(1, 0, 1);
    }

    @Test
    void drainEndsWhenThePrimaryHoldsNothingAndItIsNotAnsweredPrimary() {
        givenAHoldsAndBStandsBy();
        a.electable(false).holding(1).checksIn();
        scenario.newChanges();

        a.holding(0).checksIn().isUnelectable();

        scenario.is("DESIGNATED b").recorded("VACATED UNELECTABLE a>- 1", "DESIGNATED UNELECTABLE a>b");
    }

    @Test
    void electableInstanceThatHoldsNothingEndsTheDrainWithoutANewEpoch() {
        a.checksIn();
        a.electable(false).checksIn();

        a.electable(true).holding(0).checksIn().isStandby(RoleReason.YIELDED);

        scenario.is("DESIGNATED a");
    }

    @Test
    void releaseAndLeaveEndADrain() {
        a.checksIn();
        a.electable(false).checksIn();
        a.holding(1).releasing().checksIn().isUnelectable();
        scenario.is("VACANT");

        b.checksIn().isPrimary(2);
        b.electable(false).checksIn();
        b.leaves().hasLeft(Optional.of(2L));
        scenario.is("VACANT");
    }

    @Test
    void drainEndsAtTheDeadlineAndNotBefore() {
        givenAHoldsAndBStandsBy();
        a.electable(false).checksIn();
        scenario.at(90_000);
        b.checksIn();

        scenario.at(119_999).tick().is("DRAINING a 1 until 120000");
        scenario.at(120_000).tick().is("DESIGNATED b");
    }

    @Test
    void primaryThatIsElectableAgainCancelsTheDrainAndStays() {
        givenAHoldsAndBStandsBy();
        a.electable(false).checksIn();
        scenario.newChanges();

        scenario.at(10_000);
        a.electable(true).holding(1).checksIn().isPrimary(1).because(RoleReason.RENEWED);

        scenario.is("HELD a 1 until 130000").recorded("DRAIN_CALLED_OFF ELECTABLE_AGAIN a>a 1");
    }

    @Test
    void unelectablePrimaryThatHoldsNothingEndsTheGrantAtOnce() {
        givenAHoldsAndBStandsBy();

        a.electable(false).holding(0).checksIn().isUnelectable();

        scenario.is("DESIGNATED b").recorded("VACATED UNELECTABLE a>- 1", "DESIGNATED UNELECTABLE a>b");
    }

    @Test
    void unelectableInstanceIsNeverChosen() {
        a.electable(false).checksIn().isUnelectable();
        scenario.is("VACANT");
        b.checksIn().isPrimary(1);
        b.releasing().checksIn();
        scenario.is("DESIGNATED b");
    }

    @Test
    void designatedInstanceThatBecomesUnelectableIsReplaced() {
        givenAHoldsAndBStandsBy();
        scenario.c.checksIn();
        a.leaves();
        scenario.is("DESIGNATED b").newChanges();

        b.electable(false).checksIn().isUnelectable();

        scenario.is("DESIGNATED c").recorded("DESIGNATED UNELECTABLE b>c");
    }

    @Test
    void repeatedLeaveChangesNothing() {
        a.checksIn();
        a.leaves();
        StateSnapshot left = scenario.machine.snapshot();

        a.leaves().hasLeft(Optional.empty());

        assertThat(scenario.machine.snapshot()).isEqualTo(left);
        scenario.at(PoolScenario.RETENTION - 1);
        a.leaves().hasLeft(Optional.empty());
        scenario.at(PoolScenario.RETENTION).tick().is("NO POOL");
    }

    private void givenAHoldsAndBStandsBy() {
        a.checksIn().isPrimary(1);
        b.checksIn().isStandby(RoleReason.ANOTHER_HOLDS);
        scenario.newChanges();
    }
}
