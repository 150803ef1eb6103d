package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.CommandResult.RejectionReason;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Clients without an incarnation and sequence numbers, and what they can't do to clients that have them. */
final class ClientWithoutIncarnationTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance bareA = scenario.a.bare();
    private final TestInstance bareB = scenario.b.bare();

    @Test
    void requestsOfABareClientCountInOrderOfArrival() {
        bareA.checksIn().isPrimary(1);
        bareB.checksIn().isStandby(RoleReason.ANOTHER_HOLDS);
        scenario.at(30_000);
        bareA.checksIn().isPrimary(1);
        scenario.is("HELD a 1 until 150000");
    }

    @Test
    void bareClientGetsNoHandle() {
        assertThat(bareA.checksIn().answer().renewalHandle()).isEqualTo(RenewalHandle.NONE);
    }

    @Test
    void unelectableBareHolderLosesTheLeaseAtOnce() {
        bareA.checksIn();
        bareB.checksIn();

        bareA.electable(false).checksIn().isUnelectable();

        scenario.is("DESIGNATED b");
    }

    @Test
    void unelectableBareHolderLosesTheLeaseAlthoughItReportsItsEpoch() {
        bareA.checksIn();

        bareA.electable(false).holding(1).checksIn().isUnelectable();

        scenario.is("VACANT");
    }

    @Test
    void releaseEndsABareGrantAtOnce() {
        bareA.checksIn();
        bareB.checksIn();

        bareA.releasing().checksIn().isStandby(RoleReason.YIELDED);

        scenario.is("DESIGNATED b");
    }

    @Test
    void lateReleaseThatNamesAnOldEpochDoesNotEndANewerGrant() {
        bareA.checksIn().isPrimary(1);
        bareA.holding(0).checksIn().isPrimary(2);

        bareA.holding(1).releasing().checksIn();

        scenario.is("HELD a 2 until 120000");
    }

    @Test
    void lateUnelectableCheckInWithAnOldEpochDoesNotEndABareGrant() {
        bareA.checksIn().isPrimary(1);
        bareA.holding(0).checksIn().isPrimary(2);
        bareB.checksIn();

        bareA.electable(false).holding(1).releasing().checksIn().isDraining(2, PoolScenario.VALID, PoolScenario.TTL);
        bareA.holding(1).checksIn().isDraining(2, PoolScenario.VALID, PoolScenario.TTL);

        scenario.at(30_000);
        bareA.electable(true).holding(2).checksIn().isPrimary(2);
        scenario.is("HELD a 2 until 150000");
    }

    @Test
    void bareClientThatLeftMayReturn() {
        bareA.checksIn();
        bareA.leaves().hasLeft(Optional.of(1L));

        bareA.checksIn().isPrimary(2);
    }

    @Test
    void bareRequestNeverActsForAnIdentifiedProcess() {
        scenario.a.checksIn().isPrimary(1);

        bareA.releasing().checksIn().isRejected(RejectionReason.INCARNATION_REQUIRED, "incarnation");
        bareA.leaves().isRejected(RejectionReason.INCARNATION_REQUIRED, "incarnation");
        scenario.at(PoolScenario.RETENTION - 1);
        bareA.checksIn().isRejected(RejectionReason.INCARNATION_REQUIRED, "incarnation");
    }

    @Test
    void bareClientTakesTheInstanceOfAProcessThatLeft() {
        scenario.a.checksIn();
        scenario.a.leaves();

        bareA.checksIn().isPrimary(2);

        scenario.a.checksIn().isSuperseded(RoleReason.REPLACED);
    }

    @Test
    void identifiedProcessReplacesALiveBareClientOnlyAfterProofAndDoesNotInheritItsLease() {
        bareA.checksIn().isPrimary(1);

        long nonce = scenario.a.checksIn().nonce();
        scenario.a.echoing(nonce).checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);

        scenario.is("HELD a 1 until 120000");
        bareA.checksIn().isRejected(RejectionReason.INCARNATION_REQUIRED);
    }

    @Test
    void identifiedProcessReplacesALostBareClient() {
        bareA.electable(false).checksIn();
        scenario.at(PoolScenario.TTL - 1);
        scenario.a.checksIn().nonce();

        scenario.at(PoolScenario.TTL);
        scenario.a.checksIn().isPrimary(1);
    }

    @Test
    void bareGrantCannotBeCertifiedDead() {
        bareA.checksIn().isPrimary(1);
        long nonce = scenario.a.checksIn().nonce();

        scenario.a.naming(bareA).echoing(nonce).checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);

        scenario.is("HELD a 1 until 120000");
    }

    @Test
    void lostBareClientKeepsItsInstanceWhileItHoldsTheLease() {
        bareA.checksIn().isPrimary(1);
        scenario.set(PoolScenario.timing(1_000, 3_000));

        scenario.at(60_000);
        scenario.a.checksIn().nonce();

        scenario.is("HELD a 1 until 120000");
    }

    @Test
    void bareClientThatReplacesAnIdentifiedProcessGetsNoHandle() {
        scenario.a.checksIn();
        scenario.a.leaves();

        assertThat(scenario.a.bare().checksIn().answer().renewalHandle()).isEqualTo(RenewalHandle.NONE);
    }
}
