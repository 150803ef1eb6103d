package dev.coordinator.lease;

import org.junit.jupiter.api.Test;

/** Check-in scheduler: when each instance is asked to check in next. */
final class CheckInSchedulerTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;
    private final TestInstance c = scenario.c;
    private final TestInstance d = new TestInstance(scenario, "d", 0xD1);

    @Test
    void allInstancesKeepTheIntervalWhileThePrimaryIsOnTime() {
        a.checksIn().checksInIn(30_000);
        b.checksIn().checksInIn(30_000);
        c.electable(false).checksIn().checksInIn(30_000);
    }

    @Test
    void nextTwoInLineCheckInAtTheDeadlineOfAnOverduePrimary() {
        a.checksIn();

        scenario.at(95_000);
        b.checksIn().checksInExactlyIn(25_000);
        c.checksIn().checksInExactlyIn(25_000);
        d.checksIn().checksInIn(30_000);
    }

    @Test
    void noOneChecksInEarlyWhileThePrimaryIsOnTime() {
        a.checksIn();
        scenario.set(PoolScenario.timing(30_000, 90_000));
        scenario.at(45_000);
        a.holding(1).checksIn();

        scenario.at(80_000);
        b.checksIn().checksInIn(30_000);
    }

    @Test
    void noOneChecksInEarlyForADistantDeadline() {
        a.checksIn();

        scenario.at(60_000);
        b.checksIn().checksInIn(30_000);
    }

    @Test
    void noIntervalIsShorterThanTheMinimum() {
        a.checksIn();

        scenario.at(119_990);
        b.checksIn().checksInExactlyIn(50);
    }

    @Test
    void nextTwoInLineCheckInAtTheDeadlineOfADrain() {
        a.checksIn();
        a.electable(false).checksIn().checksInExactlyIn(1_000);

        scenario.at(100_000);
        b.checksIn().checksInExactlyIn(20_000);
        c.checksIn().checksInExactlyIn(20_000);
        d.checksIn().checksInIn(30_000);
    }

    @Test
    void designatedInstanceChecksInAtOnce() {
        a.checksIn();

        a.releasing().checksIn().checksInExactlyIn(50);
    }

    @Test
    void newIncarnationChecksInSoonAndAtTheDeadlineOfItsPredecessor() {
        a.checksIn();
        TestInstance fresh = a.incarnation(0xA2);
        scenario.at(100_000);

        long nonce = fresh.checksIn().nonce();

        fresh.echoing(nonce).checksIn().checksInExactlyIn(1_000);
        scenario.at(115_000);
        fresh.checksIn().checksInExactlyIn(1_500);
        scenario.at(119_500);
        fresh.checksIn().checksInExactlyIn(500);
    }

    @Test
    void pollingClientTakesOverAtTheDeadline() {
        a.checksIn();
        scenario.at(95_000);
        b.checksIn().checksInExactlyIn(25_000);

        scenario.at(120_000);

        b.checksIn().isPrimary(2);
    }

    @Test
    void jitterNeverDelaysTheNextInLinePastTheDeadline() {
        a.checksIn();

        scenario.at(86_999);
        b.checksIn().checksInIn(30_000);
        scenario.at(87_000);
        b.checksIn().checksInExactlyIn(33_000);
    }

    @Test
    void supersededProcessKeepsTheInterval() {
        a.checksIn();
        a.incarnation(0xA2).naming(a).checksIn();

        a.checksIn().isSuperseded(RoleReason.REPLACED).checksInIn(30_000);
    }

    @Test
    void partiesOfAHandoverCheckInTenTimesAsOften() {
        a.checksIn();
        scenario.set(PoolScenario.timing(3_000, 90_000));
        b.checksIn();
        scenario.switchesOverTo(b);

        a.holding(1).checksIn().checksInExactlyIn(300);
    }
}
