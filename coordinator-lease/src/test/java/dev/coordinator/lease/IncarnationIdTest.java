package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult.RejectionReason;
import org.junit.jupiter.api.Test;

/** Several processes of one instance: which one is current, and what a new process doesn't inherit. */
final class IncarnationIdTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance old = scenario.a;
    private final TestInstance fresh = scenario.a.incarnation(0xA2);

    @Test
    void delayedPacketOfADeadIncarnationNeverReplacesALiveIncarnation() {
        old.checksIn().isPrimary(1);

        fresh.releasing().holding(0).checksIn().nonce();
        fresh.checksIn().nonce();
        fresh.echoing(99).checksIn().nonce();

        scenario.is("HELD a 1 until 120000");
        old.holding(1).checksIn().isPrimary(1);
    }

    @Test
    void delayedPacketOfADeadIncarnationNeverReplacesALostIncarnation() {
        old.checksIn();
        scenario.at(PoolScenario.TTL).tick().is("VACANT");

        fresh.checksIn().nonce();

        scenario.is("VACANT");
    }

    @Test
    void newIncarnationThatRepeatsItsNonceReplacesTheOldOneWithoutItsLease() {
        old.checksIn().isPrimary(1);
        scenario.at(1_000);

        long nonce = fresh.checksIn().checksInExactlyIn(50).nonce();
        fresh.echoing(nonce).checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);

        scenario.is("HELD a 1 until 120000");
        old.holding(1).checksIn().isSuperseded(RoleReason.REPLACED);
        scenario.is("HELD a 1 until 120000").at(120_000);
        fresh.checksIn().isPrimary(2);
    }

    @Test
    void nonceOfAnotherIncarnationProvesNothing() {
        old.checksIn();
        long nonce = fresh.checksIn().nonce();

        scenario.a.incarnation(0xA3).echoing(nonce).checksIn().nonce();
    }

    @Test
    void repeatedFirstCheckInReceivesTheSameNonce() {
        old.checksIn();

        assertThat(fresh.checksIn().nonce()).isEqualTo(fresh.checksIn().nonce());
    }

    @Test
    void newIncarnationThatCertifiesTheHolderDeadIsGrantedANewEpochAtOnce() {
        old.checksIn().isPrimary(1);
        scenario.b.checksIn();
        scenario.newChanges();

        fresh.naming(old).checksIn().isPrimary(2);

        scenario.recorded("SEAT_TAKEN NONE a>a", "VACATED SUPERSEDED a>- 1", "GRANTED SUPERSEDED a>a 2");
        old.checksIn().isSuperseded(RoleReason.REPLACED);
    }

    @Test
    void unelectableNewIncarnationThatCertifiesTheHolderDeadEndsTheGrant() {
        old.checksIn();
        scenario.b.checksIn();

        fresh.naming(old).electable(false).checksIn().isUnelectable();

        scenario.is("DESIGNATED b");
    }

    @Test
    void newIncarnationThatCertifiesADrainingHolderDeadEndsTheDrain() {
        old.checksIn();
        old.electable(false).checksIn();
        scenario.is("DRAINING a 1 until 120000");

        fresh.naming(old).checksIn().isPrimary(2);
    }

    @Test
    void certifyingAnotherIncarnationThanTheHolderEndsNoGrant() {
        old.checksIn();
        long nonce = fresh.checksIn().nonce();
        fresh.echoing(nonce).checksIn();
        TestInstance third = scenario.a.incarnation(0xA3);

        third.naming(fresh).checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);

        scenario.is("HELD a 1 until 120000");
    }

    @Test
    void allCertifiedPredecessorsAreSupersededEvenUnknownOnes() {
        TestInstance unknown = scenario.a.incarnation(0xA9);
        old.checksIn();

        fresh.naming(old, unknown).checksIn().isPrimary(2);

        unknown.checksIn().isSuperseded(RoleReason.REPLACED);
        unknown.naming(fresh).checksIn().isSuperseded(RoleReason.REPLACED);
        scenario.is("HELD a 2 until 120000");
    }

    @Test
    void replacedIncarnationStaysSupersededWhileTheInstanceIsRemembered() {
        old.checksIn();
        fresh.naming(old).checksIn();

        scenario.at(PoolScenario.RETENTION - 1);
        old.checksIn().isSuperseded(RoleReason.REPLACED);
        scenario.at(PoolScenario.RETENTION);
        old.checksIn().isPrimary(3);
    }

    @Test
    void handleOfTheOldIncarnationIsUnknownAfterItWasReplaced() {
        old.checksIn();
        fresh.naming(old).checksIn();

        old.holding(1).renews().isRejected(RejectionReason.UNKNOWN_HANDLE, "handle");
    }

    @Test
    void supersededProcessCanNotLeaveForTheNewOne() {
        old.checksIn();
        fresh.naming(old).checksIn().isPrimary(2);

        old.leaves().isRejected(RejectionReason.WRONG_INCARNATION, "incarnation");
    }

    @Test
    void sequenceNumbersStartAgainWithEachProcess() {
        old.seq(1_000).checksIn();

        fresh.seq(1).naming(old).checksIn().isPrimary(2);
    }

    @Test
    void processThatLeftIsReplacedWithoutProof() {
        old.checksIn();
        old.leaves();

        fresh.checksIn().isPrimary(2);

        old.checksIn().isSuperseded(RoleReason.REPLACED);
    }

    @Test
    void designationOfAProcessDoesNotPassToTheNextIncarnation() {
        scenario.b.checksIn();
        old.checksIn();
        scenario.c.checksIn();
        scenario.b.leaves();
        scenario.is("DESIGNATED a");

        fresh.electable(false).naming(old).checksIn().isUnelectable();

        scenario.is("DESIGNATED c");
    }

    @Test
    void onlyTheLatestFourChallengedProcessesAreRemembered() {
        old.checksIn();
        long first = fresh.checksIn().nonce();
        for (int i = 0; i < IncarnationHistory.MAX_CHALLENGED; i++) {
            scenario.a.incarnation(0xB0 + i).checksIn().nonce();
        }

        assertThat(fresh.echoing(first).checksIn().nonce()).isGreaterThan(first);
    }

    @Test
    void releaseOfTheNewIncarnationDoesNotEndTheLeaseOfItsPredecessor() {
        old.checksIn();
        long nonce = fresh.checksIn().nonce();

        fresh.echoing(nonce).releasing().checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);

        scenario.is("HELD a 1 until 120000");
    }

    @Test
    void currentIncarnationCanCertifyPredecessorsDeadToo() {
        TestInstance dead = scenario.a.incarnation(0xA9);
        old.checksIn().isPrimary(1);

        old.holding(1).naming(dead).checksIn().isPrimary(1);

        dead.checksIn().isSuperseded(RoleReason.REPLACED);
    }

    @Test
    void processThatCertifiesItselfOrBareClientsDeadIsNotSuperseded() {
        old.checksIn();

        fresh.naming(old, fresh, old.bare()).checksIn().isPrimary(2);
        fresh.holding(2).checksIn().isPrimary(2);
    }

    @Test
    void newIncarnationIsRankedByItsOwnReport() {
        scenario.b.checksIn();
        old.priority(9).checksIn();
        scenario.c.checksIn();
        scenario.b.leaves();
        scenario.is("DESIGNATED a");

        fresh.priority(-1).naming(old).checksIn().isStandby(RoleReason.ANOTHER_DESIGNATED);

        scenario.is("DESIGNATED c");
    }

    @Test
    void delayedProofOfADeadIncarnationDoesNotExcludeTheLaterIncarnation() {
        old.checksIn();
        TestInstance dead = scenario.a.incarnation(0xA2);
        long proof = dead.checksIn().answer().nonce();
        TestInstance later = scenario.a.incarnation(0xA3);
        long nonce = later.checksIn().answer().nonce();

        dead.echoing(proof).checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);

        later.echoing(nonce).checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);
        dead.checksIn().isSuperseded(RoleReason.REPLACED);
    }

    @Test
    void noncesAndHandlesAreNotReusedAfterASnapshot() {
        old.checksIn();
        long first = fresh.checksIn().answer().nonce();
        long handle = scenario.b.checksIn().answer().renewalHandle().number();
        scenario.b.leaves();

        PoolScenario after = new PoolScenario(LeaseStateMachine.from(scenario.machine.snapshot()));

        assertThat(after.a.incarnation(0xA3).checksIn().answer().nonce()).isGreaterThan(first);
        ReceivedResponse late =
                after.does(new Command.Renewal(new RenewalHandle(handle), 9, ReportedEpoch.UNSPECIFIED));
        late.isRejected(RejectionReason.UNKNOWN_HANDLE);
    }
}
