package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.Recovery.PossiblyGrantedEpochs;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Dual claims: an epoch that the instance certainly never had is recorded, however old it is; any other is not. */
final class ForeignClaimTest {

    private static final long WALL = 1_800_000_000_000L;

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;
    private final TestInstance c = scenario.c;

    @Test
    void claimOfAnotherInstancesEndedEpochIsADualClaim() {
        a.checksIn();
        scenario.at(PoolScenario.TTL).tick().newChanges();

        b.holding(1).checksIn();

        scenario.recorded("DUAL_CLAIM NONE ->b 1", "DESIGNATED EXPIRED a>b").is("DESIGNATED b");
    }

    @Test
    void ownEndedEpochIsNoDualClaim() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        a.releasing().checksIn();
        b.checksIn().isPrimary(2);

        a.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);

        assertThat(dualClaims()).isEmpty();
    }

    @Test
    void epochOfThePreviousIncarnationIsNoDualClaim() {
        a.checksIn();
        TestInstance fresh = a.incarnation(0xA2);
        long nonce = fresh.checksIn().nonce();
        fresh.echoing(nonce).holding(1).checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);
        TestInstance last = a.incarnation(0xA3);
        last.naming(a, fresh).holding(1).checksIn();

        assertThat(dualClaims()).isEmpty();
        last.holding(0).checksIn().isPrimary(2);
    }

    @Test
    void epochOfAnotherPoolIsADualClaim() {
        a.checksIn().isPrimary(1);
        grantedInAnotherPool(2);

        a.holding(2).checksIn().isStandby(RoleReason.EPOCH_ENDED);

        assertThat(dualClaims()).containsExactly(2L);
    }

    @Test
    void grantsBeforeThePoolWasCreatedAreUnknown() {
        grantedInAnotherPool(1);

        a.holding(1).checksIn();

        assertThat(dualClaims()).isEmpty();
    }

    @Test
    void epochOfADeletedPoolIsNoDualClaim() {
        a.checksIn().isPrimary(1);
        scenario.operates(new Operation.Delete());

        a.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);
        scenario.at(PoolScenario.TTL);
        a.holding(0).checksIn().isPrimary(2);
        a.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);

        assertThat(dualClaims()).isEmpty();
    }

    @Test
    void holderOfAnEpochIsKnownAfterItsInstanceIsForgotten() {
        a.checksIn().isPrimary(1);
        scenario.set(PoolScenario.timing(30_000, 120_000));
        scenario.at(2 * PoolScenario.RETENTION).tick();
        assertThat(scenario.machine.instances()).isZero();

        a.holding(1).checksIn();
        assertThat(dualClaims()).isEmpty();
        b.holding(1).checksIn();
        assertThat(dualClaims()).containsExactly(1L);
    }

    @Test
    void epochThatTheHistoryNoLongerHasIsNoDualClaim() {
        a.checksIn().isPrimary(1);
        c.checksIn();
        for (long epoch = 2; epoch <= 100; epoch++) {
            TestInstance next = epoch % 2 == 0 ? b : a;
            TestInstance before = epoch % 2 == 0 ? a : b;
            next.checksIn();
            scenario.operates(new Operation.Failover(Optional.of(next.id()), true));
            next.checksIn().isPrimary(epoch);
            before.holding(epoch - 1).checksIn();
        }
        assertThat(dualClaims()).isEmpty();

        a.holding(35).checksIn();
        b.holding(35).checksIn();
        assertThat(dualClaims()).isEmpty();
        b.holding(37).checksIn();
        c.holding(3).checksIn();
        assertThat(dualClaims()).containsExactly(37L, 3L);
    }

    @Test
    void snapshotKeepsWhichEpochsAreUnknown() {
        grantedInAnotherPool(1);
        a.checksIn();

        PoolScenario again = new PoolScenario(LeaseStateMachine.from(scenario.machine.snapshot()));
        again.a.seq(7).holding(1).checksIn();

        assertThat(again.newChanges()).extracting(Change::kind).doesNotContain(ChangeKind.DUAL_CLAIM);
    }

    @Test
    void epochThatARecoveryMayHaveLostIsNoDualClaim() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        PoolScenario after = recovered(scenario, WALL);

        after.b.seq(7).holding(2).checksIn().isStandby(RoleReason.EPOCH_ENDED);
        after.c.holding(1 + (1L << 40)).checksIn();
        assertThat(after.newChanges()).isEmpty();

        after.b.holding(1).checksIn();
        after.c.holding(2 + (1L << 40)).checksIn();
        after.c.holding(1_000 * WALL + 1).checksIn();
        after.recorded(
                "DUAL_CLAIM NONE ->b 1",
                "DUAL_CLAIM NONE ->c " + (2 + (1L << 40)),
                "DUAL_CLAIM NONE ->c " + (1_000 * WALL + 1));
    }

    @Test
    void oldestRecoveriesAreMergedBeyondALimit() {
        List<PossiblyGrantedEpochs> lost = List.of();
        for (long i = 1; i <= PossiblyGrantedEpochs.MAX_RECOVERIES + 2; i++) {
            lost = PossiblyGrantedEpochs.with(lost, 100 * i, 100 * i + 10);
        }

        assertThat(lost).hasSize(PossiblyGrantedEpochs.MAX_RECOVERIES);
        assertThat(lost.get(0)).isEqualTo(new PossiblyGrantedEpochs(100, 310));
        assertThat(lost.get(1)).isEqualTo(new PossiblyGrantedEpochs(400, 410));
        assertThat(PossiblyGrantedEpochs.with(lost, 5_000, 5_000)).isEqualTo(lost);
    }

    private static PoolScenario recovered(PoolScenario before, long wallMillis) {
        Recovery recovery = new Recovery(wallMillis, 0, false, PoolScenario.OPERATOR);
        Recovery.RecoveryResult outcome = recovery.recover(before.machine.snapshot());
        return new PoolScenario(LeaseStateMachine.from(((Recovery.RecoveryResult.Recovered) outcome).snapshot()));
    }

    private void grantedInAnotherPool(long epoch) {
        scenario.does(new Command.CheckIn(
                        new PoolName("other"),
                        c.id(),
                        IncarnationId.BARE,
                        List.of(),
                        0,
                        0,
                        InstanceAttributes.DEFAULT,
                        ReportedEpoch.UNSPECIFIED,
                        false,
                        true))
                .isPrimary(epoch);
    }

    /** Epochs of the dual claims recorded since the last call. */
    private List<Long> dualClaims() {
        LongStream epochs = scenario.newChanges().stream()
                .filter(change -> change.kind() == ChangeKind.DUAL_CLAIM)
                .mapToLong(Change::epoch);
        return epochs.boxed().toList();
    }
}
