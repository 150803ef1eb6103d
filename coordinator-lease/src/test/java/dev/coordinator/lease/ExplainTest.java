package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.Command.ReportedEpoch;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Explanation of a pool: the forecast of a failover, the last changes, duplicate ids and dual claims. */
final class ExplainTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;
    private final TestInstance c = scenario.c;

    @Test
    void forecastNamesTheSuccessorAndTheLatestTime() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        c.priority(-1).checksIn();

        Explanation now = explain();

        assertThat(now.next()).contains(b.id());
        assertThat(now.worstCaseMillis()).hasValue(PoolScenario.TTL + 1_000);
        assertThat(now.obstacle()).isEqualTo(Explanation.Obstacle.NONE);
        assertThat(lines(now)).containsExactly("b CHOSEN", "c LOWER_PRIORITY");
    }

    @Test
    void forecastComesTrue() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        c.priority(-1).checksIn();
        InstanceId predictedChanges = explain().next().orElseThrow();
        long worst = explain().worstCaseMillis().orElseThrow();

        scenario.at(110_000);
        c.checksIn();
        b.checksIn();
        scenario.at(120_000).tick();

        scenario.is("DESIGNATED " + predictedChanges);
        scenario.at(worst);
        b.checksIn().isPrimary(2);
    }

    @Test
    void forecastSuccessorOfAHandoverIsItsActualSuccessor() {
        assertThat(scenario.machine.explain(PoolScenario.POOL)).isEmpty();
        a.checksIn().isPrimary(1);
        assertThat(explain().switchoverSuccessor()).isEmpty();
        b.checksIn();
        c.priority(-1).checksIn();
        scenario.pauses();
        assertThat(explain().next()).isEmpty();
        assertThat(explain().switchoverSuccessor()).contains(b.id());

        scenario.switchesOver();

        assertThat(scenario.view().target()).contains(b.id());
        assertThat(explain().switchoverSuccessor()).contains(b.id());
        scenario.switchesOverTo(c);
        assertThat(explain().switchoverSuccessor()).contains(c.id());
        a.holding(0).checksIn();
        assertThat(explain().switchoverSuccessor()).isEmpty();
    }

    @Test
    void forecastSaysWhyNoInstanceWouldFollow() {
        a.checksIn().isPrimary(1);
        assertThat(explain().obstacle()).isEqualTo(Explanation.Obstacle.NO_CANDIDATE);
        assertThat(explain().worstCaseMillis()).isEmpty();

        b.checksIn();
        scenario.pauses();
        assertThat(explain().obstacle()).isEqualTo(Explanation.Obstacle.PAUSED);
        assertThat(lines(explain())).containsExactly("b PAUSED");
        scenario.resumes();

        scenario.cordons(b);
        c.electable(false).checksIn();
        assertThat(explain().obstacle()).isEqualTo(Explanation.Obstacle.NO_CANDIDATE);
        assertThat(lines(explain())).containsExactly("b CORDONED", "c UNELECTABLE");
    }

    @Test
    void forecastSaysHowLongABootstrapOrATombstoneLasts() {
        scenario.set(PoolScenario.bootstrap(3, 0));
        a.checksIn();
        assertThat(explain().obstacle()).isEqualTo(Explanation.Obstacle.BOOTSTRAPPING);
        scenario.set(PoolScenario.bootstrap(3, 40_000));
        assertThat(explain().worstCaseMillis()).hasValue(40_000 + 33_000);

        scenario.failsOverTo(a);
        assertThat(explain().worstCaseMillis()).hasValue(33_000);
        a.checksIn().isPrimary(1);
        scenario.operates(new Operation.Delete());
        b.checksIn();
        assertThat(explain().next()).contains(b.id());
        assertThat(explain().worstCaseMillis()).hasValue(PoolScenario.TTL + 33_000);
    }

    @Test
    void forecastSaysThatABootstrapFollowsATombstone() {
        a.checksIn().isPrimary(1);
        scenario.operates(new Operation.Delete());
        scenario.set(PoolScenario.bootstrap(2, 0));
        b.checksIn();
        assertThat(explain().obstacle()).isEqualTo(Explanation.Obstacle.BOOTSTRAPPING);

        scenario.set(PoolScenario.bootstrap(2, 40_000));
        assertThat(explain().worstCaseMillis()).hasValue(PoolScenario.TTL + 40_000 + 33_000);
        c.checksIn();
        assertThat(explain().worstCaseMillis()).hasValue(PoolScenario.TTL + 33_000);
    }

    @Test
    void forecastOfAHandoverNamesItsTarget() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        c.checksIn();
        scenario.switchesOverTo(c);

        assertThat(explain().next()).contains(c.id());
        assertThat(lines(explain())).containsExactly("c CHOSEN", "b NOT_THE_TARGET");
    }

    @Test
    void expiryRecordsTheMissedCheckInsAndWhyOthersWereNotChosen() {
        a.checksIn().isPrimary(1);
        scenario.at(100_000);
        b.electable(false).checksIn();
        c.checksIn();
        scenario.newChanges();

        scenario.at(120_000);
        c.checksIn().isPrimary(2);

        List<Change> news = scenario.newChanges();
        assertThat(news).extracting(Change::kind).contains(ChangeKind.VACATED, ChangeKind.GRANTED);
        Change granted = news.get(news.size() - 1);
        assertThat(granted.trigger()).isEqualTo(new Trigger(ChangeCause.EXPIRED, Requester.NONE, 4));
        assertThat(scenario.ranking()).containsExactly("c CHOSEN", "b UNELECTABLE", "a LOST");
    }

    @Test
    void reasonReportedByTheInstanceIsRecorded() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        Command.CheckIn checkIn = new Command.CheckIn(
                PoolScenario.POOL,
                a.id(),
                new IncarnationId(0xA1),
                List.of(),
                0,
                50,
                InstanceAttributes.DEFAULT.withElectable(false, "disk full"),
                ReportedEpoch.NONE,
                false,
                true);

        scenario.does(checkIn);
        b.checksIn().isPrimary(2);

        assertThat(scenario.lastChange().trigger().requester().comment()).isEqualTo("disk full");
    }

    @Test
    void last64GrantsAreKeptWhateverElseHappens() {
        a.checksIn();
        for (int i = 0; i < 100; i++) {
            a.holding(0).checksIn();
        }
        for (int i = 0; i < 300; i++) {
            scenario.pauses();
            scenario.resumes();
        }
        List<Change> history = scenario.machine.history(PoolScenario.POOL).orElseThrow();
        List<Change> grants = history.stream()
                .filter(change -> change.kind() == ChangeKind.GRANTED)
                .toList();
        assertThat(grants).hasSize(64);
        assertThat(grants.get(63).epoch()).isEqualTo(101);
        assertThat(history).hasSize(128);
        assertThat(LeaseStateMachine.from(scenario.machine.snapshot()).history(PoolScenario.POOL))
                .contains(history);
    }

    @Test
    void dualClaimIsShownUntilNewerOnesReplaceIt() {
        a.checksIn().isPrimary(1);
        b.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);
        b.holding(1).checksIn();

        assertThat(scenario.view().dualClaims())
                .containsExactly(new DualClaim(
                        b.id(),
                        new IncarnationInfo(new IncarnationId(0xB1), ""),
                        1,
                        java.util.Optional.of(a.id()),
                        1_700_000_000_000L));
        for (long epoch = 100; epoch < 120; epoch++) {
            b.holding(epoch).checksIn();
        }
        assertThat(scenario.view().dualClaims())
                .hasSize(Pool.MAX_DUAL_CLAIMS)
                .last()
                .extracting(DualClaim::epoch)
                .isEqualTo(119L);
    }

    @Test
    void duplicateIdIsShownWithBothAddresses() {
        a.checksIn().isPrimary(1);
        TestInstance other = a.incarnation(0xA2);
        long nonce = other.checksIn().nonce();
        other.echoing(nonce).checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);
        assertThat(scenario.instance(a).duplicateId()).isEmpty();
        scenario.newChanges();

        a.holding(1).checksIn().isSuperseded(RoleReason.REPLACED);
        a.holding(1).checksIn();

        DuplicateId duplicateId = scenario.instance(a).duplicateId().orElseThrow();
        assertThat(duplicateId.owner().incarnation()).isEqualTo(new IncarnationId(0xA2));
        assertThat(duplicateId.other().incarnation()).isEqualTo(new IncarnationId(0xA1));
        scenario.recorded("DUPLICATE_ID NONE a>a");
        assertThat(scenario.lastChange().trigger().requester().comment())
                .isEqualTo("incarnation 161 checks in beside incarnation 162");
    }

    private Explanation explain() {
        return scenario.machine.explain(PoolScenario.POOL).orElseThrow();
    }

    private static List<String> lines(Explanation explanation) {
        return explanation.rankedCandidates().stream()
                .map(rankedCandidate -> rankedCandidate.instance() + " " + rankedCandidate.verdict())
                .toList();
    }

    @Test
    void successorIsAnInstanceThatIsOnTimeAlthoughItHasJustYielded() {
        scenario.a.checksIn();
        scenario.b.checksIn();
        scenario.at(60_000);
        scenario.a.holding(1).checksIn();
        scenario.c.checksIn();
        scenario.c.releasing().checksIn();

        assertThat(scenario.machine.explain(PoolScenario.POOL).orElseThrow().next())
                .contains(scenario.c.id());
    }
}
