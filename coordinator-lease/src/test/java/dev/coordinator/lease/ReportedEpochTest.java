package dev.coordinator.lease;

import org.junit.jupiter.api.Test;

/** False reports of {@code holding_epoch}. */
final class ReportedEpochTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;

    @Test
    void instanceThatReportsAnEndedEpochIsAskedToStop() {
        a.checksIn();
        b.checksIn();
        a.releasing().checksIn();
        b.checksIn().isPrimary(2);

        a.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);
    }

    @Test
    void reportOfAnEndedEpochIsNeverAnsweredPrimaryEvenIfThereIsNoOtherInstance() {
        a.checksIn();
        scenario.at(PoolScenario.TTL);

        a.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);
        a.holding(0).checksIn().isPrimary(2);
    }

    @Test
    void epochAboveEveryGrantedOneIsNeverAdoptedAndIsRecordedOnceAsADualClaim() {
        a.checksIn();
        scenario.newChanges();

        b.holding(77).checksIn().isStandby(RoleReason.EPOCH_ENDED);
        b.holding(77).checksIn().isStandby(RoleReason.EPOCH_ENDED);

        scenario.recorded("DUAL_CLAIM NONE a>b 77").is("HELD a 1 until 120000");
        b.holding(Long.MAX_VALUE).checksIn();
        scenario.recorded("DUAL_CLAIM NONE a>b " + Long.MAX_VALUE);
    }

    @Test
    void epochOfAnotherInstanceIsRecordedOnceAsADualClaim() {
        a.checksIn();
        scenario.newChanges();

        b.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);
        b.holding(1).renews().isStandby(RoleReason.EPOCH_ENDED);

        scenario.recorded("DUAL_CLAIM NONE a>b 1").is("HELD a 1 until 120000");
    }

    @Test
    void checkInWithoutAnEpochNeverEndsAGrant() {
        a.checksIn();

        a.checksIn().isPrimary(1);
        a.renews().isPrimary(1);
    }

    @Test
    void primaryThatReportsAnEndedEpochIsAskedToStopAndIsNotRenewed() {
        a.checksIn();
        a.holding(0).checksIn().isPrimary(2);

        scenario.at(30_000);
        a.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);
        a.holding(1).renews().isStandby(RoleReason.EPOCH_ENDED);

        scenario.is("HELD a 2 until 120000");
        a.holding(0).checksIn().isPrimary(3);
    }

    @Test
    void primaryThatReportsAnEpochAboveEveryGrantedOneIsNotRenewed() {
        a.checksIn();
        scenario.newChanges();

        scenario.at(30_000);
        a.holding(77).checksIn().isStandby(RoleReason.EPOCH_ENDED);

        scenario.is("HELD a 1 until 120000").recorded("DUAL_CLAIM NONE a>a 77");
    }

    @Test
    void reportOfAnEndedEpochNeverCancelsADrain() {
        a.checksIn();
        a.holding(0).checksIn().isPrimary(2);
        a.electable(false).checksIn();

        scenario.at(30_000);
        a.electable(true).holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);

        scenario.is("DRAINING a 2 until 120000");
    }

    @Test
    void delayedReleaseOfAnEndedEpochDoesNotExtendABareGrant() {
        TestInstance bare = a.bare();
        bare.checksIn();
        bare.holding(0).checksIn().isPrimary(2);

        scenario.at(30_000);
        bare.holding(1).releasing().checksIn().isStandby(RoleReason.EPOCH_ENDED);

        scenario.is("HELD a 2 until 120000");
    }
}
