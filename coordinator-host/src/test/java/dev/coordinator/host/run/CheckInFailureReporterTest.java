package dev.coordinator.host.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.run.RunExecution.CheckInFailureReporter;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CheckInFailureReporterTest {

    private static final String DENIED =
            "PERMISSION_DENIED NOT_PERMITTED: reports may not check_in as \"billing-8\" in pool \"billing\"";

    private final List<String> reports = new ArrayList<>();
    private final ManualTime time = new ManualTime();
    private final CheckInFailureReporter failures = new CheckInFailureReporter(Duration.ZERO, reports::add, time);

    @Test
    void eachKindOfReasonIsReportedOnce() {
        observe(DENIED);
        observe("refused: 127.0.0.1:7400");
        observe(DENIED);
        observe("refused: 127.0.0.1:7401");

        assertThat(reports)
                .satisfiesExactly(
                        denied -> assertThat(denied).contains(DENIED),
                        refused -> assertThat(refused).contains("127.0.0.1:7400"));
    }

    @Test
    void theSameReasonWithOtherErrorCodesIsNotRepeated() {
        observe("UNAUTHENTICATED BAD_CREDENTIAL: the token is unknown or was removed");
        observe("UNAUTHENTICATED the token is unknown or was removed");

        assertThat(reports).singleElement().asString().contains("BAD_CREDENTIAL");
    }

    @Test
    void afterASuccessTheSameReasonIsReportedAgain() {
        observe(DENIED);
        failures.observe(Optional.empty());
        failures.observe(Optional.empty());
        observe(DENIED);

        assertThat(reports).hasSize(3);
        assertThat(reports.get(1)).doesNotContain(DENIED);
        assertThat(reports.get(2)).isEqualTo(reports.get(0));
    }

    @Test
    void aShortFailureIsNotReported() {
        CheckInFailureReporter patient = new CheckInFailureReporter(Duration.ofSeconds(2), reports::add, time);

        patient.observe(Optional.of(DENIED));
        time.advance(Duration.ofMillis(1_999));
        patient.observe(Optional.of(DENIED));
        patient.observe(Optional.empty());

        assertThat(reports).isEmpty();
    }

    @Test
    void aFailureIsReportedWhenItHasLastedLongEnough() {
        CheckInFailureReporter patient = new CheckInFailureReporter(Duration.ofSeconds(2), reports::add, time);

        patient.observe(Optional.of(DENIED));
        time.advance(Duration.ofSeconds(2));
        patient.observe(Optional.of(DENIED));

        assertThat(reports).hasSize(1);
    }

    private void observe(String failure) {
        failures.observe(Optional.of(failure));
    }
}
