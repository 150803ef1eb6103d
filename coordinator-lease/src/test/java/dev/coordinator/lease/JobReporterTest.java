package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.JobEvent.RunOutcome;
import dev.coordinator.lease.ReportedJobs.JobOrigin;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** What an instance can report about the runs of another one. */
final class JobReporterTest {
    private final PoolScenario pool = new PoolScenario();

    @Test
    void aFailedRunIsThatOfItsReporter() {
        Change change = reportedByBAboutA(RunOutcome.FAILED);

        assertThat(change.from()).contains(pool.b.id());
        assertThat(change.job().orElseThrow().instance()).contains(pool.b.id());
    }

    @Test
    void theInterruptedRunOfAnotherInstanceNamesItsReporter() {
        Change change = reportedByBAboutA(RunOutcome.INTERRUPTED);

        assertThat(change.from()).contains(pool.a.id());
        assertThat(change.trigger().requester().name()).isEqualTo("instance b");
    }

    private Change reportedByBAboutA(RunOutcome outcome) {
        pool.a.checksIn();
        JobEvent event = new JobEvent(
                "report",
                JobOrigin.UNKNOWN,
                outcome,
                false,
                60,
                60,
                1,
                Optional.of(pool.a.id()),
                OptionalInt.empty(),
                "");
        pool.does(pool.b.checkIn().withJobs(new ReportedJobs(List.of(), List.of(event), List.of())));
        return pool.lastChange();
    }
}
