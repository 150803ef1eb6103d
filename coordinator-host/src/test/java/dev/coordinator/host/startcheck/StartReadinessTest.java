package dev.coordinator.host.startcheck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.host.guard.TestGuards;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.JobReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What doubts and failures do to the report and the electability of an instance. */
final class StartReadinessTest {

    private static final Duration MOMENT = Duration.ofMillis(1);
    private static final Optional<String> MISSING = Optional.of("x is missing");
    private static final Optional<String> NOTHING = Optional.empty();

    private final ManualTime time = new ManualTime();
    private JobReport report = JobReport.getDefaultInstance();
    private boolean hasOtherPrimary = true;
    private Optional<String> veto = Optional.empty();
    private StartReadiness readiness = readiness(false);

    @Test
    void aDoubtIsOnlyReported() {
        checkAfter(MOMENT, MISSING);

        assertThat(problems()).containsExactly("DOUBTED x is missing");
        assertThat(readiness.endTerm()).isFalse();
        assertThat(veto).isEmpty();

        checkAfter(MOMENT, NOTHING);
        assertThat(problems()).isEmpty();
    }

    @Test
    void aDoubtThatDiffersOnlyInAProcessIdIsNotReportedAgain() {
        checkAfter(MOMENT, Optional.of("pid 17 has failed"));
        checkAfter(MOMENT, Optional.of("pid 230 has failed"));

        assertThat(problems()).containsExactly("DOUBTED pid 17 has failed");
    }

    @Test
    void aFailureBarsTheInstanceUntilItsCauseIsGone() {
        long beforeFailure = time.nanoTime();
        readiness.failed("x is missing");
        assertThat(veto).as("while the primary tries again").isEmpty();
        assertThat(readiness.endTerm()).isTrue();

        readiness.checked(NOTHING, beforeFailure);
        checkAfter(Duration.ofDays(1), MISSING);

        assertThat(problems()).containsExactly("FAILED x is missing");
        assertThat(veto).contains("can't start its program: x is missing");

        checkAfter(MOMENT, NOTHING);
        assertThat(problems()).isEmpty();
        assertThat(veto).isEmpty();
    }

    @Test
    void aLaterStartWithdrawsAFailure() {
        readiness.failed("no memory");

        readiness.succeeded();

        assertThat(problems()).isEmpty();
        assertThat(readiness.endTerm()).isFalse();
    }

    @Test
    void aFailureWithoutVisibleCauseIsTriedAgainLessAndLessOften() {
        for (int seconds : List.of(5, 10, 20, 40, 80, 160, 300, 300)) {
            readiness.beginTerm();
            readiness.failed("no memory");
            readiness.endTerm();

            checkAfter(Duration.ofSeconds(seconds).minus(MOMENT), NOTHING);
            assertThat(veto).isPresent();
            checkAfter(MOMENT, NOTHING);
            assertThat(veto).isEmpty();
            assertThat(problems()).containsExactly("DOUBTED its last start has failed: no memory");
        }
        checkAfter(StartReadiness.REPORT_DURATION, NOTHING);
        assertThat(problems()).isEmpty();
    }

    @Test
    void aProgramThatAHookProvidesIsTriedAgainAlthoughTheStandbyLacksIt() {
        readiness = readiness(true);
        readiness.failed("x is missing");
        readiness.endTerm();

        checkAfter(StartReadiness.FIRST_RETRY_DELAY, MISSING);

        assertThat(veto).isEmpty();
        assertThat(problems()).containsExactly("DOUBTED x is missing");
    }

    @Test
    void onlyAChangeOfTheNeedsEndsTheFailureOfAJob() {
        readiness.failed("x is missing");
        readiness.endTerm();

        readiness.setNeeds(List.of(new DirectoryNeed("x", FileAccess.OWN)));
        assertThat(veto).isPresent();

        readiness.setNeeds(List.of());
        assertThat(veto).isEmpty();
    }

    @Test
    void theLastHostTriesAgainWhateverTheCheckSaysAndItsFailureStaysVisible() {
        hasOtherPrimary = false;
        checkAfter(MOMENT, MISSING);
        readiness.failed("no memory");
        readiness.endTerm();

        checkAfter(StartReadiness.FIRST_RETRY_DELAY, MISSING);
        readiness.beginTerm();

        assertThat(veto).isEmpty();
        assertThat(problems()).containsExactly("FAILED no memory");
        checkAfter(MOMENT, NOTHING);
        assertThat(problems()).isEmpty();
    }

    private StartReadiness readiness(boolean hasHook) {
        StartReadiness created = new StartReadiness(
                new StartChecker(time),
                new ProcessNeed(TestGuards::standIn),
                List.of(new DirectoryNeed("x", FileAccess.OWN)),
                hasHook,
                text -> {},
                time);
        created.reportTo(new JobChannel(latest -> report = latest), reason -> veto = reason, () -> hasOtherPrimary);
        return created;
    }

    private void checkAfter(Duration delay, Optional<String> obstacle) {
        time.advance(delay);
        readiness.checked(obstacle, time.nanoTime());
    }

    private List<String> problems() {
        return report.getProblemsList().stream()
                .map(each -> each.getKind().name().replace("HOST_PROBLEM_KIND_START_", "") + " " + each.getText())
                .toList();
    }
}
