package dev.coordinator.lease;

import static dev.coordinator.lease.PoolScenario.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Recovery.RecoveryResult.Recovered;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pool outwaits the lease that a lost cluster may have granted, and waits no longer than that. */
final class PredecessorRulesTest {

    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;
    private static final long WALL = 1_800_000_000_000L;

    @Test
    void standbyThatReachesAnAutomaticClusterFirstWaitsForOneTtl() {
        PoolScenario pool = newCluster(true);

        pool.b.checksIn().isStandby(RoleReason.QUIET);
        pool.at(2 * MINUTE - 1).b.checksIn().isStandby(RoleReason.QUIET);

        pool.at(2 * MINUTE).b.checksIn();
        assertThat(primary(pool)).contains("b");
    }

    @Test
    void waitBeginsWithTheClusterAndNotWithThePool() {
        PoolScenario pool = newCluster(true);

        pool.at(2 * MINUTE).a.checksIn();

        assertThat(primary(pool)).contains("a");
    }

    @Test
    void clusterThatAnOperatorHasCreatedGrantsAtOnce() {
        newCluster(false).a.checksIn().isPrimary(1);
    }

    @Test
    void waitIsAsLongAsTheLongestTtlThatThePoolHasHad() {
        PoolScenario pool = newCluster(true);
        pool.a.checksIn();
        pool.is("QUIET until " + 2 * MINUTE);

        pool.set(PoolScenario.timing(MINUTE, 5 * MINUTE));
        pool.a.checksIn();
        pool.set(PoolScenario.timing(1_000, 4_000));
        pool.a.checksIn();

        pool.is("QUIET until " + 5 * MINUTE);
    }

    /** The lost primary has a lease of two minutes, and doesn't reach the new cluster. Version 10 grants beside it. */
    @ParameterizedTest
    @CsvSource({"V10, 10000", "V11, 120000"})
    void shortStatedLeaseDoesNotShortenTheWaitSinceVersion11(RulesVersion rules, long untilMillis) {
        PoolScenario pool = newCluster(rules);

        pool.b.stating(10_000).checksIn();

        pool.is("QUIET until " + untilMillis);
    }

    /** The pool adopts neither lease: the first instance still states its own, and one hour is above the cap. */
    @ParameterizedTest
    @CsvSource({"V10, 240000, 10000", "V10, 3600000, 10000", "V11, 240000, 240000", "V11, 3600000, 3600000"})
    void eachStatedLeaseCountsSinceVersion11(RulesVersion rules, long statedMillis, long untilMillis) {
        PoolScenario pool = newCluster(rules);
        pool.b.stating(10_000).checksIn();

        pool.a.stating(statedMillis).checksIn();
        pool.b.checksIn();

        pool.is("QUIET until " + untilMillis);
    }

    @Test
    void restoreWaitsNoLongerThanACapBelowTheDefaultTtl() {
        LeaseStateMachine lost = new LeaseStateMachine(LeaseStateMachine.ClusterLimits.FIXED, RulesVersion.V11);
        new InitialPolicy(30_000, false, false).commands().forEach(new PoolScenario(lost)::does);
        Recovered recovered = (Recovered) new Recovery(WALL, 0, false, OPERATOR).recover(lost.snapshot());
        PoolScenario pool = new PoolScenario(LeaseStateMachine.from(recovered.snapshot()));

        pool.a.checksIn();

        pool.is("QUIET until 30000");
    }

    @Test
    void idleClusterHasADeadlineUntilItHasOutwaitedTheLongestLease() {
        PoolScenario pool = newCluster(true);

        pool.at(3 * HOUR - 1).tick();
        assertThat(pool.machine.nextDue()).contains(new ClusterTime(3 * HOUR));

        pool.at(3 * HOUR).tick();
        assertThat(pool.machine.nextDue()).isEmpty();
        assertThat(newCluster(false).machine.nextDue()).isEmpty();
    }

    @Test
    void enoughCandidatesDoNotEndTheWait() {
        PoolScenario pool = newCluster(true);
        pool.set(PoolScenario.bootstrap(2, 0));

        pool.a.checksIn().isStandby(RoleReason.QUIET);
        pool.b.checksIn().isStandby(RoleReason.QUIET);
    }

    @Test
    void waitThatAnOperatorHasSkippedDoesNotReturn() {
        PoolScenario pool = newCluster(true);
        pool.a.checksIn();

        pool.operates(new Operation.Failover(Optional.empty(), true));
        pool.a.checksIn();
        assertThat(primary(pool)).contains("a");
        pool.a.leaves();
        pool.b.checksIn();

        assertThat(primary(pool)).contains("b");
    }

    @Test
    void restoreOutwaitsAStatedLeaseAboveTheCapOfItsBackup() {
        PoolScenario pool = restored(RulesVersion.V10, false);

        pool.at(HOUR + MINUTE).a.stating(HOUR).checksIn();

        pool.is("QUIET until " + 2 * HOUR);
    }

    @Test
    void statedLeaseAlsoCountsIfItsInstanceArrivesAfterTheCap() {
        PoolScenario pool = restoredWithPool();

        pool.at(HOUR + 11 * MINUTE).b.stating(HOUR).checksIn().isStandby(RoleReason.QUIET);

        pool.is("QUIET until " + 2 * HOUR);
        assertThat(pool.view().leaseState())
                .isInstanceOfSatisfying(
                        LeaseState.Quiet.class,
                        quiet -> assertThat(quiet.trigger().cause()).isEqualTo(ChangeCause.RECOVERED));
    }

    @Test
    void instanceThatArrivesAfterTheCapAndItsStatedLeaseDoesNotWait() {
        PoolScenario pool = restoredWithPool();

        pool.at(HOUR + 11 * MINUTE).b.stating(11 * MINUTE).checksIn();

        assertThat(primary(pool)).contains("b");
    }

    @Test
    void laterCheckInsDoNotProlongTheWaitForAStatedLease() {
        PoolScenario pool = restoredWithPool();
        for (int minute = 11; minute < 60; minute++) {
            pool.at(HOUR + minute * MINUTE).b.stating(HOUR).checksIn().isStandby(RoleReason.QUIET);
        }

        pool.at(2 * HOUR + 1).b.stating(HOUR).checksIn();

        assertThat(primary(pool)).contains("b");
    }

    @Test
    void longerStatedLeaseAfterTheFirstGrantCausesNoWait() {
        PoolScenario pool = restoredWithPool();
        pool.at(HOUR + 11 * MINUTE).b.checksIn();
        assertThat(primary(pool)).contains("b");

        pool.at(HOUR + 30 * MINUTE).c.stating(HOUR).checksIn();

        assertThat(primary(pool)).contains("c");
    }

    @Test
    void restoreWaitsForTheCapIfNoInstanceStatesMore() {
        PoolScenario pool = restored(RulesVersion.V10, false);

        pool.at(HOUR + MINUTE).a.stating(MINUTE).checksIn();

        pool.is("QUIET until " + (HOUR + 10 * MINUTE));
    }

    @Test
    void unsafeRestoreWaitsForNoStatedLease() {
        PoolScenario pool = restored(RulesVersion.V10, true);

        pool.at(HOUR + MINUTE).a.stating(3 * HOUR).checksIn();

        assertThat(primary(pool)).contains("a");
    }

    @Test
    void releasedRulesWaitOnlyForTheCap() {
        PoolScenario pool = restored(RulesVersion.V9, false);

        pool.at(HOUR + MINUTE).a.stating(HOUR).checksIn();

        pool.is("QUIET until " + (HOUR + 10 * MINUTE));
    }

    private static PoolScenario newCluster(boolean isAutomatic) {
        PoolScenario pool = new PoolScenario();
        new InitialPolicy(TtlCap.INITIAL_MILLIS, isAutomatic, false).commands().forEach(pool::does);
        return pool;
    }

    private static PoolScenario newCluster(RulesVersion rules) {
        PoolScenario pool = new PoolScenario(new LeaseStateMachine(LeaseStateMachine.ClusterLimits.FIXED, rules));
        new InitialPolicy(TtlCap.INITIAL_MILLIS, true, false).commands().forEach(pool::does);
        return pool;
    }

    /** From a backup of an automatic cluster that was one hour old. */
    private static PoolScenario restored(RulesVersion rules, boolean unsafeNow) {
        LeaseStateMachine lost = new LeaseStateMachine(LeaseStateMachine.ClusterLimits.FIXED, rules);
        PoolScenario before = new PoolScenario(lost);
        new InitialPolicy(TtlCap.INITIAL_MILLIS, true, false).commands().forEach(before::does);
        before.at(HOUR).tick();
        Recovered recovered = (Recovered) new Recovery(WALL, 0, unsafeNow, OPERATOR).recover(lost.snapshot());
        return new PoolScenario(LeaseStateMachine.from(recovered.snapshot()));
    }

    /** The same from a backup that contains the pool. */
    private static PoolScenario restoredWithPool() {
        LeaseStateMachine lost = new LeaseStateMachine(LeaseStateMachine.ClusterLimits.FIXED, RulesVersion.V10);
        PoolScenario before = new PoolScenario(lost);
        new InitialPolicy(TtlCap.INITIAL_MILLIS, true, false).commands().forEach(before::does);
        before.at(HOUR).a.checksIn();
        Recovered recovered = (Recovered) new Recovery(WALL, 0, false, OPERATOR).recover(lost.snapshot());
        return new PoolScenario(LeaseStateMachine.from(recovered.snapshot()));
    }

    private static Optional<String> primary(PoolScenario pool) {
        return pool.view().primary().map(primary -> primary.instance().value());
    }
}
