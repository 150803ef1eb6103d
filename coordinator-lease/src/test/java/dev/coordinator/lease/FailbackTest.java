package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import org.junit.jupiter.api.Test;

/** Failback: an instance of higher priority gets the lease back after the hold-down, by a handover only. */
final class FailbackTest {

    private static final long HOLD_DOWN = 50_000;

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;

    @Test
    void withoutFailbackABetterCandidateNeverReplacesAHealthyPrimary() {
        a.checksIn();
        for (long time = 0; time < 600_000; time += 30_000) {
            scenario.at(time);
            b.priority(9).checksIn();
            a.holding(1).checksIn().isPrimary(1);
        }
    }

    @Test
    void failbackBeginsWhenTheBetterCandidateWasHealthyForTheHoldDown() {
        givenAHoldsAndABetterOneComes();
        scenario.at(30_000);
        b.checksIn();
        a.holding(1).checksIn().isPrimary(1);
        scenario.at(HOLD_DOWN - 1).tick().is("HELD a 1 until 150000");

        scenario.at(HOLD_DOWN).tick().is("DRAINING a 1 until 150000").recorded("DRAINING FAILBACK a>b 1");

        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID, 60_000);
        a.holding(0).checksIn().isStandby(RoleReason.YIELDED);
        b.checksIn().isPrimary(2);
        assertThat(scenario.lastChange().cause()).isEqualTo(ChangeCause.FAILBACK);
    }

    @Test
    void holdDownStartsAgainAfterEveryInterruption() {
        givenAHoldsAndABetterOneComes();
        scenario.at(30_000);
        b.electable(false).checksIn();
        b.electable(true).checksIn();
        a.holding(1).checksIn();

        scenario.at(60_000);
        a.holding(1).checksIn().isPrimary(1);
        b.checksIn();
        scenario.at(79_999).tick().is("HELD a 1 until 180000");
        scenario.at(80_000).tick().is("DRAINING a 1 until 180000");
    }

    @Test
    void lossInterruptsTheHoldDown() {
        givenAHoldsAndABetterOneComes();
        scenario.at(119_000);
        a.holding(1).checksIn().isPrimary(1);
        scenario.at(130_000);
        b.checksIn();
        scenario.at(160_000);
        b.checksIn();
        a.holding(1).checksIn().isPrimary(1);

        scenario.at(179_999).tick().is("HELD a 1 until 280000");
        scenario.at(180_000).tick().is("DRAINING a 1 until 280000");
    }

    @Test
    void cordonInterruptsTheHoldDown() {
        givenAHoldsAndABetterOneComes();
        scenario.at(30_000).cordons(b);
        scenario.uncordons(b);
        a.holding(1).checksIn();
        scenario.at(59_000);
        b.checksIn();
        a.holding(1).checksIn();

        scenario.at(79_999).tick().is("HELD a 1 until 179000");
        scenario.at(80_000).tick().is("DRAINING a 1 until 179000");
    }

    @Test
    void leavingInterruptsTheHoldDown() {
        givenAHoldsAndABetterOneComes();
        scenario.at(30_000);
        b.leaves();
        b.incarnation(0xB2).priority(5).checksIn();
        a.holding(1).checksIn();

        scenario.at(70_000).tick().is("HELD a 1 until 150000");
        scenario.at(79_999);
        a.holding(1).checksIn().isPrimary(1);
    }

    @Test
    void failbackGoesOnlyToACandidateThatIsOnTimeAndItsNextCheckInCounts() {
        givenAHoldsAndABetterOneComes();
        scenario.at(49_000);
        a.holding(1).checksIn().isPrimary(1);
        scenario.at(60_000);
        a.holding(1).checksIn().isPrimary(1);
        assertThat(scenario.machine.nextDue()).hasValue(new ClusterTime(120_000));

        b.checksIn();

        scenario.is("DRAINING a 1 until 180000");
    }

    @Test
    void overduePrimaryIsNotAskedToHandOver() {
        givenAHoldsAndABetterOneComes();
        scenario.at(46_000);

        b.checksIn();

        scenario.at(HOLD_DOWN).tick().is("HELD a 1 until 120000");
        b.checksIn().isStandby(RoleReason.ANOTHER_HOLDS);
    }

    @Test
    void primaryReceivesTheRequestToStopInTheSameResponse() {
        givenAHoldsAndABetterOneComes();
        scenario.at(44_000);
        b.checksIn();
        scenario.at(60_000);

        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID, 60_000);
    }

    @Test
    void cancelledFailbackIsRepeatedOnlyAfterTheHoldDown() {
        givenAHoldsAndABetterOneComes();
        scenario.at(44_000);
        b.checksIn();
        scenario.at(60_000);
        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID, 60_000);
        b.checksIn();
        scenario.at(100_000);
        a.holding(1).checksIn();
        b.checksIn();
        scenario.at(120_000).tick().is("HELD a 1 until 220000");
        assertThat(scenario.lastChange().cause()).isEqualTo(ChangeCause.TIMED_OUT);

        scenario.at(140_000);
        b.checksIn();
        a.holding(1).checksIn().isPrimary(1);
        scenario.at(170_000);
        b.checksIn();
        a.holding(1).checksIn().isPrimary(1);
        scenario.at(179_999).tick().is("HELD a 1 until 290000");
        scenario.at(180_000).tick().is("DRAINING a 1 until 290000");
    }

    @Test
    void pausedPoolDoesNotFailBackAndCancelsAFailbackInProgress() {
        givenAHoldsAndABetterOneComes();
        scenario.at(44_000);
        b.checksIn();
        a.holding(1).checksIn();
        scenario.at(50_000).tick().is("DRAINING a 1 until 164000");

        scenario.pauses();

        scenario.is("HELD a 1 until 164000");
        scenario.at(80_000);
        b.checksIn();
        a.holding(1).checksIn().isPrimary(1);
    }

    @Test
    void failbackDoesNotRevertAnOperatorsMoveDuringTheHoldDown() {
        givenAHoldsAndABetterOneComes();
        scenario.at(49_000);
        b.checksIn();
        scenario.at(HOLD_DOWN);
        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID, 60_000);
        a.holding(0).checksIn();
        b.checksIn().isPrimary(2);
        scenario.at(HOLD_DOWN + 1_000);
        scenario.switchesOverTo(a);
        b.holding(0).checksIn();
        a.checksIn().isPrimary(3);

        scenario.at(HOLD_DOWN + 30_000);
        b.checksIn();
        a.holding(3).checksIn().isPrimary(3);
        scenario.at(HOLD_DOWN + 60_999).tick();
        scenario.is("HELD a 3 until 200000");
        scenario.at(HOLD_DOWN + 61_000).tick();
        scenario.is("DRAINING a 3 until 200000");
    }

    @Test
    void equalPriorityNeverFailsBack() {
        scenario.set(PoolScenario.failback(0));
        a.checksIn();
        b.checksIn();
        scenario.at(30_000);
        b.checksIn();
        a.holding(1).checksIn().isPrimary(1);
    }

    private void givenAHoldsAndABetterOneComes() {
        scenario.set(PoolScenario.failback(HOLD_DOWN));
        a.checksIn().isPrimary(1);
        b.priority(5).checksIn().isStandby(RoleReason.ANOTHER_HOLDS);
        scenario.newChanges();
    }

    @Test
    void operatorWhoNamesTheTargetOfAFailbackTakesItOver() {
        PoolScenario pool = failingBackFromAToC();

        pool.switchesOverTo(pool.c).isAccepted("a", "c");
        pool.recorded("DRAINING SWITCHOVER a>c 1");
        pool.switchesOverTo(pool.c);
        pool.recorded();
        pool.pauses();

        pool.is("DRAINING a 1 until 180000");
    }

    @Test
    void cordonDuringAFailbackDropsItsTarget() {
        PoolScenario pool = failingBackFromAToC();

        pool.cordons(pool.a);
        pool.pauses();
        pool.a.holding(0).checksIn();

        pool.c.checksIn().isStandby(RoleReason.PAUSED);
        pool.is("VACANT");
    }

    @Test
    void failbackRestsAfterAnyCancelledHandover() {
        PoolScenario pool = failingBackFromAToC();
        pool.switchesOverTo(pool.b);

        pool.operates(new Operation.CallOff());

        pool.is("HELD a 1 until 180000");
        pool.at(119_000);
        pool.a.holding(1).checksIn().isPrimary(1);
        pool.c.checksIn();
        pool.at(120_000).tick().is("DRAINING a 1 until 239000");
    }

    private static PoolScenario failingBackFromAToC() {
        PoolScenario pool = new PoolScenario();
        pool.a.checksIn().isPrimary(1);
        pool.b.checksIn();
        pool.c.priority(5).checksIn();
        pool.set(PoolScenario.failback(60_000));
        pool.at(30_000);
        pool.a.holding(1).checksIn();
        pool.b.checksIn();
        pool.c.checksIn();
        pool.at(60_000);
        pool.a.holding(1).checksIn();
        pool.is("DRAINING a 1 until 180000").newChanges();
        return pool;
    }
}
