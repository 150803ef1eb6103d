package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.JobEvent.RunOutcome;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The room of the events of jobs in a pool's history. */
class JobEventLogTest {

    private static final PoolName POOL = new PoolName("jobs");
    private static final int MINUTES_OF_A_DAY = 24 * 60;

    private final ChangeHistory history = new ChangeHistory();

    @Test
    void aJobThatFailsEveryMinuteDisplacesNoOtherChange() {
        for (int i = 0; i < ChangeHistory.MAX; i++) {
            history.add(change(ChangeKind.PAUSED, 0));
        }
        history.addJobEvent(event("nightly", RunOutcome.FAILED, 1, "disk full"));
        history.addJobEvent(event("frequent", RunOutcome.MISSED, 1, ""));

        long announced = IntStream.rangeClosed(2, MINUTES_OF_A_DAY)
                .filter(minute -> history.addJobEvent(event("frequent", RunOutcome.FAILED, minute, "error " + minute)))
                .count();

        assertThat(announced).isBetween(24L, 25L * JobEventLog.MAX_RECENT_SIMILAR);
        assertThat(history.toList())
                .filteredOn(change -> change.kind() == ChangeKind.PAUSED)
                .hasSize(ChangeHistory.MAX);
        assertThat(events()).hasSize(JobEventLog.MAX_EVENTS).anyMatch(event -> event.outcome() == RunOutcome.MISSED);
        assertThat(events().stream().map(JobEvent::errorOutput).filter(text -> !text.isEmpty()))
                .hasSize(JobEventLog.MAX_WITH_ERROR_OUTPUT)
                .contains("disk full", "error " + MINUTES_OF_A_DAY);
    }

    @Test
    void furtherFailuresWithinAnHourAreCountedInTheLatestEvent() {
        IntStream.rangeClosed(1, 20).forEach(minute -> history.addJobEvent(event("a", RunOutcome.FAILED, minute, "")));

        assertThat(history.addJobEvent(event("a", RunOutcome.FAILED, 12, ""))).isFalse();

        assertThat(events()).extracting(JobEvent::runs).containsExactly(1, 1, 1, 1, 16);
        assertThat(events().get(4))
                .extracting(JobEvent::firstDue, JobEvent::due)
                .containsExactly(5 * 60L, 20 * 60L);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 7, JobEventLog.MAX_EVENTS})
    void theLimitHoldsIfSeveralJobsFailEveryMinute(int jobs) {
        for (int hour = 0; hour < 3; hour++) {
            int[] announced = new int[jobs];
            for (int minute = 60 * hour; minute < 60 * hour + 60; minute++) {
                for (int job = 0; job < jobs; job++) {
                    announced[job] += history.addJobEvent(event("job" + job, RunOutcome.FAILED, minute, "")) ? 1 : 0;
                }
            }
            assertThat(IntStream.of(announced)).allMatch(count -> count <= JobEventLog.MAX_RECENT_SIMILAR);
        }
    }

    @Test
    void otherChangesDisplaceNoEventAndARestoredHistoryIsTheSame() {
        history.addJobEvent(event("a", RunOutcome.FAILED, 1, ""));
        for (int i = 0; i < 2 * ChangeHistory.MAX; i++) {
            history.add(change(ChangeKind.PAUSED, i));
        }
        ChangeHistory restored = new ChangeHistory();

        restored.restore(history.toList());

        assertThat(events()).hasSize(1);
        assertThat(restored.toList()).hasSize(ChangeHistory.MAX + 1).isEqualTo(history.toList());
        assertThat(restored.completeSinceWallMillis()).isEqualTo(ChangeHistory.MAX * 60_000L);
    }

    private List<JobEvent> events() {
        return history.jobEvents().stream()
                .map(change -> change.job().orElseThrow())
                .toList();
    }

    private static Change event(String job, RunOutcome outcome, long minute, String error) {
        return change(outcome.changeKind(), minute)
                .withJob(new JobEvent(
                        job,
                        ReportedJobs.JobOrigin.UNKNOWN,
                        outcome,
                        false,
                        minute * 60,
                        minute * 60,
                        1,
                        Optional.empty(),
                        OptionalInt.empty(),
                        error));
    }

    private static Change change(ChangeKind kind, long minute) {
        return new Change(POOL, kind, Trigger.NONE, Optional.empty(), Optional.empty(), 0, minute * 60_000, List.of());
    }
}
