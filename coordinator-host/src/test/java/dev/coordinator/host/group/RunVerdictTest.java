package dev.coordinator.host.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.service.PartRuns;
import dev.coordinator.host.service.PartRuns.PartRole;
import dev.coordinator.host.service.PartRuns.PartRunEnd;
import dev.coordinator.host.service.PartRuns.Restarts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule for the runs of a service or container, beside the healthy program that it could hit. */
final class RunVerdictTest {

    private static final Optional<String> CRASH = Optional.of("status 3");
    private static final Optional<String> SUCCESS = Optional.empty();

    private PartRole role = PartRole.WHOLE;
    private Restarts restarts = Restarts.EAGERLY;
    private Optional<String> outage = Optional.empty();
    private final RunVerdict verdict = new RunVerdict(runs(List.of(), 0));
    private Duration now = Duration.ZERO;

    @Test
    void threeCrashesWithinFiveMinutesFailTheTerm() {
        run(2, 10, CRASH);
        run(2, 301, CRASH);
        run(1, 10, CRASH);
        assertThat(verdict.failure()).isEmpty();

        run(1, 100, CRASH);
        assertThat(verdict.failure()).hasValue("the worker has crashed 3 times within 5m");
    }

    @ParameterizedTest
    @EnumSource(names = {"WHOLE", "CONTAINER"})
    void runsThatKeepEndingAtOnceGiveWayUntilOneStaysUp(PartRole part) {
        role = part;
        run(30, 1, SUCCESS);
        assertHealthy();

        run(1, 1, SUCCESS);
        assertThat(verdict.failure()).isEmpty();
        assertThat(verdict.reasonToGiveWay()).hasValue(new FailingMember("worker", "it ends right after its start"));
        assertThat(verdict.fault().orElseThrow()).contains("--accept short-runs=worker");

        look(4, 4);
        assertThat(verdict.reasonToGiveWay()).isPresent();
        look(1, 5);
        assertHealthy();
    }

    @Test
    void theGrowingPausesOfDockerHideNothing() {
        run(3, 1, SUCCESS);
        look(30, 0);

        assertThat(verdict.reasonToGiveWay()).isPresent();
    }

    @Test
    void aWorkerThatRestartsAfterEachBatchIsHealthy() {
        run(100, 5, SUCCESS);
        assertHealthy();

        for (int backlog = 0; backlog < 10; backlog++) {
            run(25, 1, SUCCESS);
            assertHealthy();
            run(1, 8, SUCCESS);
        }
    }

    @Test
    void shortRunsThatAreIntendedAreHealthyButTheirCrashesCount() {
        restarts = Restarts.PACED;
        run(1_000, 1, SUCCESS);
        assertHealthy();

        run(3, 1, CRASH);
        assertThat(verdict.failure()).isPresent();
    }

    @Test
    void aContainerOfAProjectThatKeepsCrashingOnlyGivesWay() {
        role = PartRole.CONTAINER;
        run(3, 6, CRASH);
        assertThat(verdict.fault()).hasValue("the worker keeps crashing with status 3");
        assertThat(verdict.reasonToGiveWay()).isEmpty();

        run(5, 6, CRASH);
        assertThat(verdict.reasonToGiveWay()).hasValue(new FailingMember("worker", "status 3"));
        assertThat(verdict.failure()).isEmpty();
    }

    @Test
    void aContainerMayCrashUntilItsDatabaseHasStarted() {
        role = PartRole.CONTAINER;
        run(8, 1, CRASH);
        look(12, 12);
        assertHealthy();

        run(1, 60, CRASH);
        assertHealthy();
    }

    @Test
    void theCrashesOfItsStartDoNotFailAContainerThatBecomesTheWholeProject() {
        role = PartRole.CONTAINER;
        run(8, 1, CRASH);
        role = PartRole.WHOLE;
        look(10, 10);
        assertThat(verdict.failure()).isEmpty();
        look(2, 12);
        run(2, 20, CRASH);
        assertHealthy();

        run(1, 20, CRASH);

        assertThat(verdict.failure()).isPresent();
    }

    @ParameterizedTest
    @EnumSource(names = {"WHOLE", "CONTAINER"})
    void aContainerGivesWayOnlyWhileItsOutageLasts(PartRole part) {
        role = part;
        for (int moment = 0; moment < 10; moment++) {
            outage = Optional.empty();
            look(5, 60);
            outage = Optional.of("is paused");
            look(1, 0);
            look(29, 0);
            assertHealthy();
        }

        look(1, 0);
        assertThat(verdict.reasonToGiveWay()).hasValue(new FailingMember("worker", "it is paused"));
        assertThat(verdict.failure()).isEmpty();

        outage = Optional.empty();
        look(1, 60);
        assertHealthy();
    }

    @Test
    void aJobGivesWayOnlyAfterThreeFailuresInARow() {
        role = PartRole.JOB;
        restarts = Restarts.PACED;
        run(2, 1, CRASH);
        assertThat(verdict.fault()).hasValue("the last run of the worker has failed with status 3");
        run(1, 1, SUCCESS);
        assertHealthy();

        run(2, 86_400, CRASH);
        assertThat(verdict.reasonToGiveWay()).isEmpty();
        run(1, 86_400, CRASH);
        assertThat(verdict.reasonToGiveWay()).isPresent();
        assertThat(verdict.failure()).isEmpty();
    }

    private void assertHealthy() {
        assertThat(List.of(verdict.failure(), verdict.fault(), verdict.reasonToGiveWay()))
                .allMatch(Optional::isEmpty);
    }

    private void run(int times, int seconds, Optional<String> end) {
        for (int count = 0; count < times; count++) {
            now = now.plusSeconds(seconds);
            verdict.observe(now, runs(List.of(new PartRunEnd(Duration.ofSeconds(seconds), end)), 0));
        }
    }

    private void look(int afterSeconds, int uptime) {
        now = now.plusSeconds(afterSeconds);
        verdict.observe(now, runs(List.of(), uptime));
    }

    private PartRuns runs(List<PartRunEnd> ended, int uptime) {
        return new PartRuns("worker", "the worker", role, ended, Duration.ofSeconds(uptime), restarts, outage);
    }
}
