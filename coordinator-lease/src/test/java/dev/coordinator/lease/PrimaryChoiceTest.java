package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Choice of the primary: filter, ranking, its record, and replacement of a designated instance that doesn't check in.
 */
final class PrimaryChoiceTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance holder = new TestInstance(scenario, "z", 0xFF);
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;
    private final TestInstance c = scenario.c;

    @Test
    void higherPriorityComesFirst() {
        holder.checksIn();
        a.checksIn();
        b.priority(1).checksIn();
        c.priority(-1).checksIn();

        holder.leaves();

        scenario.is("DESIGNATED b");
        assertThat(scenario.ranking()).containsExactly("b CHOSEN", "a LOWER_PRIORITY", "c LOWER_PRIORITY", "z LEFT");
    }

    @Test
    void fewerRecentLossesComeFirst() {
        a.checksIn();
        a.releasing().electable(false).checksIn();
        scenario.at(PoolScenario.TTL).tick();
        holder.checksIn();
        a.electable(true).checksIn();
        scenario.at(PoolScenario.TTL + 1);
        b.checksIn();

        holder.leaves();

        scenario.is("DESIGNATED b");
        assertThat(scenario.ranking()).containsExactly("b CHOSEN", "a MORE_LOSSES", "z LEFT");
    }

    @Test
    void lossesCountWithinTheFlapWindowOnly() {
        a.electable(false).checksIn();
        scenario.at(PoolScenario.TTL).tick();
        a.checksIn();

        scenario.at(PoolScenario.TTL + 599_999).tick();
        assertThat(scenario.instance(a).recentLosses()).isEqualTo(2);
        scenario.at(PoolScenario.TTL + 600_000).tick();
        assertThat(scenario.instance(a).recentLosses()).isEqualTo(1);
    }

    @Test
    void lossesNeverKeepAPoolVacant() {
        for (int i = 0; i < 5; i++) {
            scenario.at(i * PoolScenario.TTL);
            a.holding(0).checksIn().isPrimary(i + 1);
        }
    }

    @Test
    void longestContinuouslyLiveComesFirst() {
        holder.checksIn();
        scenario.at(1);
        b.checksIn();
        scenario.at(2);
        a.checksIn();

        holder.leaves();

        scenario.is("DESIGNATED b");
        assertThat(scenario.ranking()).containsExactly("b CHOSEN", "a LIVE_SHORTER", "z LEFT");
    }

    @Test
    void lowerIdDecidesLast() {
        holder.checksIn();
        c.checksIn();
        a.checksIn();
        b.checksIn();

        holder.leaves();

        assertThat(scenario.ranking()).containsExactly("a CHOSEN", "b LATER_ID", "c LATER_ID", "z LEFT");
    }

    @Test
    void recordNamesLostUnelectableOverdueAndYieldingCandidates() {
        holder.checksIn();
        new TestInstance(scenario, "lost", 1).checksIn();
        scenario.at(PoolScenario.TTL - 46_000);
        holder.holding(1).checksIn();
        new TestInstance(scenario, "stale", 2).checksIn();
        scenario.at(PoolScenario.TTL);
        a.electable(false).checksIn();
        b.releasing().checksIn();
        c.checksIn();

        holder.leaves();

        scenario.is("DESIGNATED c");
        assertThat(scenario.ranking())
                .containsExactly("c CHOSEN", "stale STALE", "b YIELDED", "a UNELECTABLE", "z LEFT", "lost LOST");
    }

    @Test
    void recordListsEightCandidatesAtMost() {
        holder.checksIn();
        for (int i = 0; i < 20; i++) {
            new TestInstance(scenario, "i" + i, 1).checksIn();
        }

        holder.leaves();

        assertThat(scenario.ranking()).hasSize(Change.MAX_CANDIDATES).first().isEqualTo("i0 CHOSEN");
    }

    @Test
    void instanceIsOnTimeUntilHalfAnIntervalAfterItsExpectedCheckIn() {
        holder.checksIn();
        a.checksIn();

        scenario.at(45_000).tick();
        assertThat(scenario.instance(a).fresh()).isTrue();
        scenario.at(45_001).tick();
        assertThat(scenario.instance(a).fresh()).isFalse();
        assertThat(scenario.instance(a).live()).isTrue();
    }

    @Test
    void instanceIsLiveUntilItHasNotCheckedInForATtl() {
        a.checksIn();

        scenario.at(PoolScenario.TTL - 1).tick();
        assertThat(scenario.instance(a).live()).isTrue();
        scenario.at(PoolScenario.TTL).tick();
        assertThat(scenario.instance(a).live()).isFalse();
    }

    @Test
    void onlyCandidatesThatAreOnTimeAreDesignated() {
        holder.checksIn();
        a.checksIn();
        scenario.at(45_001);

        holder.leaves();

        scenario.is("VACANT");
        a.checksIn().isPrimary(2);
    }

    @Test
    void firstCandidateToCheckInIsGrantedTheLeaseIfNoneIsOnTime() {
        holder.checksIn();
        a.priority(5).checksIn();
        b.checksIn();
        scenario.at(45_001);
        holder.leaves();

        b.checksIn().isPrimary(2);
    }

    @Test
    void otherCandidateWaitsForTheDesignatedInstance() {
        holder.checksIn();
        a.checksIn();
        b.checksIn();
        holder.leaves();

        b.priority(9).checksIn().isStandby(RoleReason.ANOTHER_DESIGNATED);

        scenario.is("DESIGNATED a");
        a.checksIn().isPrimary(2);
    }

    @Test
    void designatedInstanceThatDoesNotCheckInIsReplaced() {
        holder.checksIn();
        a.checksIn();
        scenario.at(20_000);
        b.checksIn();
        holder.leaves();
        scenario.newChanges();

        scenario.at(45_000).tick().is("DESIGNATED a").recorded();
        scenario.at(45_001).tick().is("DESIGNATED b").recorded("DESIGNATED NO_SHOW a>b");
    }

    @Test
    void poolIsVacantIfTheDesignatedInstanceDoesNotCheckInAndNoOtherIsOnTime() {
        holder.checksIn();
        a.checksIn();
        holder.leaves();
        scenario.newChanges();

        scenario.at(45_001).tick().is("VACANT").recorded("VACATED NO_SHOW a>-");
        a.checksIn().isPrimary(2);
    }

    @Test
    void eachDeadCandidateAddsOneAndAHalfIntervalsAtMost() {
        holder.checksIn();
        a.priority(2).checksIn();
        b.priority(1).checksIn();
        c.checksIn();
        holder.leaves();

        scenario.at(30_000);
        c.checksIn().isStandby(RoleReason.ANOTHER_DESIGNATED);
        scenario.at(45_001).tick().is("DESIGNATED c").at(60_000);

        c.checksIn().isPrimary(2);
        assertThat(scenario.lastChange().vacantForMillis()).isEqualTo(60_000);
    }

    @Test
    void nextTwoInLineAreNamedBestFirst() {
        a.checksIn();
        b.checksIn();
        c.priority(1).checksIn();
        holder.checksIn();

        a.checksIn().seesInLine("c", "b");
    }

    @Test
    void designatedInstanceThatReportsAnEndedEpochIsReplacedByOneThatIsOnTime() {
        holder.checksIn();
        a.priority(9).checksIn();
        b.checksIn();
        holder.leaves();
        scenario.is("DESIGNATED a").newChanges();

        a.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);

        scenario.is("DESIGNATED b").recorded("DUAL_CLAIM NONE ->a 1", "DESIGNATED NO_SHOW a>b");
        b.checksIn().isPrimary(2);
    }

    @Test
    void designatedInstanceThatReleasesIsReplacedByOneThatIsOnTime() {
        holder.checksIn();
        a.priority(1).checksIn();
        b.checksIn();
        holder.leaves();
        scenario.is("DESIGNATED a");

        a.releasing().checksIn().isStandby(RoleReason.YIELDED);

        scenario.is("DESIGNATED b");
    }

    @Test
    void repeatedReleaseByTheSoleCandidateRecordsNothing() {
        a.checksIn();
        a.releasing().checksIn();
        scenario.is("DESIGNATED a").newChanges();

        a.releasing().checksIn().isStandby(RoleReason.YIELDED);
        a.releasing().checksIn().isStandby(RoleReason.YIELDED);

        scenario.is("DESIGNATED a").recorded();
    }

    @Test
    void lateInstanceIsOnTimeAgainWithItsCheckIn() {
        a.checksIn();
        b.checksIn();
        scenario.at(50_000);
        a.leaves();
        scenario.is("VACANT");

        b.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED).checksInExactlyIn(50);

        scenario.is("DESIGNATED b");
        b.holding(0).checksIn().isPrimary(2);
    }

    @Test
    void newIncarnationIsRankedAmongTheCandidatesThatAreOnTime() {
        holder.checksIn();
        a.priority(9).checksIn();
        scenario.at(44_000);
        b.checksIn();
        holder.leaves();
        scenario.is("DESIGNATED a").at(45_000);

        a.incarnation(0xA2).priority(9).naming(a).checksIn().isPrimary(2);
    }

    @Test
    void candidateThatNewSettingsPutBackOnTimeIsDesignatedAtOnce() {
        holder.checksIn();
        a.checksIn();
        scenario.at(50_000);
        holder.leaves();
        scenario.is("VACANT");

        scenario.set(PoolScenario.timing(60_000, 180_000));

        scenario.is("DESIGNATED a");
    }

    @Test
    void overdueCandidateIsRankedBelowOneOfLowerPriorityThatIsOnTime() {
        holder.checksIn();
        a.priority(1).checksIn();
        scenario.at(60_000);
        holder.holding(1).checksIn();
        b.checksIn();

        holder.leaves();

        scenario.is("DESIGNATED b");
        assertThat(scenario.ranking()).containsExactly("b CHOSEN", "a STALE", "z LEFT");
    }
}
