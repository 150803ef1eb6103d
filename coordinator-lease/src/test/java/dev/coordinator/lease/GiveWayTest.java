package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.WorkFacts.BrokenPart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How often primaries give way in the course of days. The scenarios have the single moves. */
final class GiveWayTest {

    private static final BrokenPart JOB = new BrokenPart(true, "backup", "exit status 1");

    private final PoolScenario scenario = new PoolScenario();
    private final List<TestInstance> instances = List.of(scenario.a.priority(2), scenario.b.priority(1), scenario.c);

    /** The primaries after each move. */
    private final List<String> primaries = new ArrayList<>();

    private long now;
    private long termBegin;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPartThatFailsEverywhereCausesSevenMovesOnTheFirstDayAndThenOneADay(boolean failback) {
        if (failback) {
            scenario.set(PoolScenario.failback(30_000));
        }

        run(Duration.ofDays(1), Set.of("a", "b", "c"), Duration.ofSeconds(30));
        assertThat(primaries).containsExactly("b", "c", "a", "b", "c", "a", "b");

        run(Duration.ofDays(3), Set.of("a", "b", "c"), Duration.ofSeconds(30));
        assertThat(primaries).hasSize(10);
    }

    @Test
    void aNightlyJobReachesTheOnlyHealthyInstanceAndStaysThere() {
        scenario.set(PoolScenario.failback(30_000));

        run(Duration.ofDays(8), Set.of("a", "b"), Duration.ofDays(3));

        assertThat(primaries).containsExactly("b", "c");
    }

    @Test
    void afterAQuietDayThePausesAreShortAgain() {
        run(Duration.ofMinutes(30), Set.of("a", "b", "c"), Duration.ofSeconds(30));
        assertThat(scenario.view().givingWay().pauseMillis()).isGreaterThan(30 * 60_000);
        run(Duration.ofHours(26), Set.of(), Duration.ZERO);
        primaries.clear();

        run(Duration.ofMinutes(3), Set.of("a", "b", "c"), Duration.ofSeconds(30));

        assertThat(primaries).hasSize(2);
    }

    @Test
    void aPrimaryDoesNotGiveWayToAnInstanceThatWouldNotStartOrIsOverdue() {
        scenario.a.checksIn().isPrimary(1);
        scenario.b.checksIn();
        scenario.at(50_000);
        ReportedJobs.ReportedProblem refusal =
                new ReportedJobs.ReportedProblem(ReportedJobs.ProblemKind.START_REFUSED, "no gate");
        scenario.does(scenario.c.checkIn().withJobs(new ReportedJobs(List.of(), List.of(), List.of(refusal))));

        scenario.a.failing(JOB).holding(1).checksIn().isPrimary(1);
        assertThat(scenario.view().givingWay().hasSuccessor()).isFalse();

        scenario.b.checksIn();
        assertThat(scenario.a.holding(1).checksIn().answer().role()).isEqualTo(Role.DRAINING);
    }

    @Test
    void aPrimaryGivesWayOnlyToAStandbyWithoutAFailingPart() {
        scenario.a.checksIn().isPrimary(1);
        scenario.b.failing(JOB).checksIn();
        scenario.a.failing(JOB).holding(1).checksIn().isPrimary(1);

        scenario.c.checksIn();

        assertThat(scenario.a.holding(1).checksIn().answer().role()).isEqualTo(Role.DRAINING);
        assertThat(scenario.view().target()).contains(scenario.c.id());
    }

    /** All instances check in on time. On the broken ones, the job fails once they have been primary for a while. */
    private void run(Duration time, Set<String> broken, Duration failsAfter) {
        for (long end = now + time.toMillis(); now < end; now += PoolScenario.INTERVAL) {
            scenario.at(now);
            for (TestInstance instance : instances) {
                boolean fails = isPrimary(instance)
                        && broken.contains(instance.id().value())
                        && now - termBegin >= failsAfter.toMillis();
                checkIn(fails ? instance.failing(JOB) : instance.failing());
            }
        }
    }

    private boolean isPrimary(TestInstance instance) {
        return scenario.machine
                .view(PoolScenario.POOL)
                .flatMap(PoolView::primary)
                .filter(primary -> primary.instance().equals(instance.id()))
                .isPresent();
    }

    private void checkIn(TestInstance instance) {
        CommandResult.CheckInResult result = instance.checksIn().answer();
        if (result.role() == Role.DRAINING) {
            instance.failing().holding(0).checksIn();
        } else if (result.reason() == RoleReason.GRANTED && now > 0) {
            primaries.add(instance.id().value());
            termBegin = now;
        }
    }
}
