package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Failover forecast: the lease rules themselves, run on a copy of the pool until the next primary is known. */
final class FailoverForecastTest {

    private static final long WALL = 1_700_000_000_000L;

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;
    private final TestInstance c = scenario.c;

    @Test
    void forecastChangesNothing() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        c.electable(false).checksIn();
        scenario.switchesOverTo(b);
        a.holding(1).checksIn();
        scenario.operates(new Operation.Cordon(c.id(), OptionalLong.of(10_000)));
        StateSnapshot before = scenario.machine.snapshot();

        assertThat(explain().predictedChanges()).isNotEmpty();

        assertThat(scenario.machine.snapshot()).isEqualTo(before);
        assertThat(scenario.machine.nextDue()).contains(new ClusterTime(10_000));
    }

    @Test
    void overdueInstanceIsAssumedToBeLost() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        c.checksIn();
        scenario.at(50_000);
        a.holding(1).checksIn();
        c.priority(-1).checksIn();

        assertThat(explain().next()).contains(c.id());
        assertThat(verdicts()).containsExactly("c CHOSEN", "b LOST");
    }

    @Test
    void overdueInstanceIsAssumedToReturnIfThereIsNoOther() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        scenario.at(50_000);
        a.holding(1).checksIn();

        assertThat(explain().next()).contains(b.id());
        assertThat(explain().worstCaseMillis()).hasValue(PoolScenario.TTL + 33_000);
    }

    @Test
    void handoverToAnInstanceThatIsLostIsPredictedToBeCancelled() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        c.checksIn();
        scenario.at(50_000);
        a.holding(1).checksIn();
        b.checksIn();
        scenario.switchesOverTo(c);

        assertThat(explain().next()).contains(b.id());
        assertThat(predictions())
                .containsExactly(
                        "70000 DRAIN_CALLED_OFF TARGET_LOST", "120000 VACATED EXPIRED", "120000 DESIGNATED EXPIRED");
    }

    @Test
    void failbackIsPredictedIfTheHoldDownEndsBeforeThePrimaryIsLost() {
        scenario.set(PoolScenario.failback(20_000));
        a.checksIn().isPrimary(1);
        b.priority(1).checksIn();
        scenario.at(10_000);
        c.priority(5).checksIn();

        // The failure of the primary ends the planned move, so the best candidate follows.
        assertThat(explain().next()).contains(c.id());
        assertThat(predictions())
                .containsExactly("10000 DRAINING FAILBACK", "110000 VACATED EXPIRED", "110000 DESIGNATED EXPIRED");

        scenario.at(20_000).tick();
        scenario.at(119_500);
        b.checksIn();
        c.checksIn();
        scenario.at(120_000).tick().is("DESIGNATED c");
    }

    @Test
    void instanceThatWasNotInLineAtItsLastCheckInDoesNotCheckInAtTheDeadline() {
        TestInstance d = new TestInstance(scenario, "d", 0xD1);
        a.checksIn().isPrimary(1);
        scenario.at(110_000);
        b.checksIn();
        c.priority(1).checksIn();
        d.priority(1).checksIn();
        b.checksIn();
        scenario.at(112_000);
        c.electable(false).checksIn();
        d.electable(false).checksIn();

        // It was asked to return after 140 s, plus or minus a tenth of 30 s; the deadline is at 120 s.
        assertThat(explain().next()).contains(b.id());
        assertThat(explain().worstCaseMillis()).hasValue(8_000 + 33_000);
    }

    @Test
    void instanceThatWasAskedToCheckInAtTheDeadlineDoesSo() {
        a.checksIn().isPrimary(1);
        scenario.at(110_000);
        b.checksIn();

        assertThat(explain().worstCaseMillis()).hasValue(10_000 + 1_000);
    }

    @Test
    void instanceThatGetsInLineAfterItsLastCheckInDoesNotCheckInAtTheDeadline() {
        TestInstance d = new TestInstance(scenario, "d", 0xD1);
        a.checksIn().isPrimary(1);
        scenario.at(80_000);
        b.priority(1).checksIn();
        c.checksIn();
        d.checksIn();
        cordon(b, 35_000);

        assertThat(explain().next()).contains(b.id());
        assertThat(explain().worstCaseMillis()).hasValue(40_000 + 33_000);
    }

    @Test
    void changedRankingMayChangeWhichInstanceChecksInAtTheDeadline() {
        a.checksIn().isPrimary(1);
        scenario.at(80_000);
        b.priority(1).checksIn();
        c.checksIn();
        scenario.at(89_000);
        c.releasing().checksIn();
        assertThat(explain().worstCaseMillis()).hasValue(31_000 + 33_000);

        c.electable(false).checksIn();

        assertThat(explain().worstCaseMillis()).hasValue(31_000 + 1_000);
    }

    /** The wall clock has jumped, and advances from there like cluster time. */
    @Test
    void scheduledSwitchoverThatWillBeTooLateIsPredictedToBeDropped() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        scenario.operates(new Operation.ScheduleSwitchover(Optional.of(b.id()), WALL + 60_000));
        scenario.machine.apply(new EntryTimestamp(new ClusterTime(10_000), WALL + 370_000), List.of(), change -> {});

        assertThat(predictions().get(0)).isEqualTo("50000 SWITCHOVER_DROPPED TOO_LATE");
    }

    @Test
    void fewDeadlinesAreSimulatedExactly() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        cordon(b, 500_001);
        for (int i = 0; i < 40; i++) {
            TestInstance unusable = new TestInstance(scenario, "unfit-" + i, 0xF000 + i).electable(false);
            unusable.checksIn();
            cordon(unusable, 7_000L * (i + 1));
        }

        assertThat(explain().worstCaseMillis()).hasValue(500_001 + 33_000);
    }

    @Test
    void manyDeadlinesMakeTheForecastLaterAndNeverEarlier() {
        a.checksIn().isPrimary(1);
        TestInstance last = new TestInstance(scenario, "z", 0xE1);
        last.checksIn();
        cordon(last, 3_000_000);
        for (int i = 0; i < 300; i++) {
            TestInstance unusable = new TestInstance(scenario, "unfit-" + i, 0xF000 + i).electable(false);
            unusable.checksIn();
            cordon(unusable, 7_000L * (i + 1));
        }

        Explanation now = explain();

        assertThat(now.next()).contains(last.id());
        assertThat(now.worstCaseMillis().orElseThrow()).isBetween(3_000_000L + 33_000, 6_000_000L);
        assertThat(now.predictedChanges()).hasSize(Explanation.MAX_PREDICTED_CHANGES);
        assertThat(now.rankedCandidates()).hasSize(Explanation.MAX_CANDIDATES);
    }

    private void cordon(TestInstance testInstance, long millis) {
        scenario.operates(new Operation.Cordon(testInstance.id(), OptionalLong.of(millis)));
    }

    private Explanation explain() {
        return scenario.machine.explain(PoolScenario.POOL).orElseThrow();
    }

    private List<String> predictions() {
        return explain().predictedChanges().stream()
                .map(each -> each.inMillis() + " " + each.change().kind() + " "
                        + each.change().cause())
                .toList();
    }

    private List<String> verdicts() {
        return explain().rankedCandidates().stream()
                .map(rankedCandidate -> rankedCandidate.instance() + " " + rankedCandidate.verdict())
                .toList();
    }
}
