package dev.coordinator.job.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.job.internal.JobBatch.JobDecision;
import dev.coordinator.job.internal.JobRecord.RunResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JobBatchTest {

    private static final long START = 1_800_000_000;
    private static final JobDefinition EACH_MINUTE = JobDefinition.ofCron("report", "* * * * *");

    private final Map<String, String> stored = new HashMap<>();
    private long epoch = 1;
    private boolean hasJobRoom = true;

    @Test
    void startWhoseResponseWasLostIsHandedOutAgainAndAFinishedRunNever() {
        assertThat(ask(EACH_MINUTE, START, null).next()).hasValue(START + 60);
        assertThat(ask(EACH_MINUTE, START + 60, null).start()).hasValue(START + 60);
        assertThat(ask(EACH_MINUTE, START + 61, null).start()).hasValue(START + 60);

        EndedRun end = ended(START + 60, RunResult.FAILED);
        assertThat(ask(EACH_MINUTE, START + 62, end).recordsEnd()).isTrue();
        JobDecision repeated = ask(EACH_MINUTE, START + 63, end);

        assertThat(repeated.recordsEnd()).isFalse();
        assertThat(repeated.next()).hasValue(START + 120);
        assertThat(PastRuns.parse(record()).failed().count()).isEqualTo(1);
    }

    @Test
    void runThatItsOwnPrimaryHasInterruptedIsReportedOrRepeated() {
        for (boolean repeats : List.of(false, true)) {
            stored.clear();
            JobDefinition job = EACH_MINUTE.withOptions(Duration.ofHours(1), repeats);
            ask(job, START, null);
            ask(job, START + 60, null);

            JobDecision decision = ask(job, START + 70, ended(START + 60, RunResult.INTERRUPTED));

            assertThat(decision.lost()).containsExactly(new LostRuns.InterruptedRun(START + 60));
            assertThat(decision.start().isPresent()).isEqualTo(repeats);
        }
    }

    @Test
    void newJobWithADelayRunsAtOnceButNotAgainOnTheNextPrimary() {
        JobDefinition job = JobDefinition.ofDelay("clean", Duration.ofHours(1));
        assertThat(ask(job, START, null).start()).hasValue(START);
        ask(job, START + 5, ended(START, RunResult.OK));
        epoch++;

        assertThat(ask(job, START + 10, null).next()).hasValue(START + 3606);
    }

    @Test
    void pausedJobWaitsForNoTimeAndRunsOnRequest() {
        ask(EACH_MINUTE, START, null);
        stored.putAll(new PendingRequests(stored, "report").pause("ops", "", START + 1));
        JobDecision paused = ask(EACH_MINUTE, START + 61, null);
        stored.putAll(new PendingRequests(stored, "report").run(START + 62));

        assertThat(paused.start()).isEmpty();
        assertThat(paused.next()).isEmpty();
        assertThat(ask(EACH_MINUTE, START + 62, null).start()).hasValue(START + 62);
        assertThat(stored).doesNotContainKey("job-run/report");
    }

    @Test
    void jobContinuesFromTheTimesThatAnEarlierStarterHasShared() {
        String key = Long.toString("report".hashCode() & Integer.MAX_VALUE, 36);
        String other = "000001N0000001";
        stored.put("job-times", other + "0".repeat(6 - key.length()) + key + "E0" + Long.toString(START, 36));

        assertThat(ask(EACH_MINUTE, START + 70, null).start()).hasValue(START + 60);
        assertThat(stored).containsEntry("job-times", other);
    }

    @Test
    void beforeVersion11OnlyARecordThatIsAloneListsItsRuns() {
        hasJobRoom = false;
        ask(EACH_MINUTE, START, null);
        ask(EACH_MINUTE, START + 60, null);
        ask(EACH_MINUTE, START + 61, ended(START + 60, RunResult.OK));
        assertThat(record()).contains("runs");

        stored.put("cursor", "7");
        ask(EACH_MINUTE, START + 62, null);

        assertThat(record()).doesNotContain("runs");
    }

    /** Requests and responses get lost, moves hold runs back, and primaries crash. */
    @Test
    void eachDueTimeIsDoneOnceOrReported() {
        for (long seed = 0; seed < 100; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            stored.clear();
            ask(EACH_MINUTE, START, null);
            List<Long> started = new ArrayList<>();
            Set<Long> accounted = new HashSet<>();
            Optional<EndedRun> last = Optional.empty();
            long now = START;
            for (int step = 0; step < 60; step++) {
                now += random.nextInt(90);
                JobBatch batch = batch(now);
                JobDecision decision = batch.add(EACH_MINUTE, last, random.nextInt(5) > 0);
                if (random.nextInt(6) == 0) {
                    continue;
                }
                commit(batch);
                decision.lost().forEach(lost -> dueTimesOf(lost).forEach(accounted::add));
                if (decision.recordsEnd()) {
                    accounted.add(last.orElseThrow().due());
                }
                if (decision.start().isPresent() && random.nextInt(6) > 0) {
                    started.add(decision.start().getAsLong());
                    last = Optional.of(
                            ended(started.getLast(), random.nextInt(6) > 0 ? RunResult.OK : RunResult.INTERRUPTED));
                }
                if (random.nextInt(6) == 0) {
                    epoch++;
                    last = Optional.empty();
                }
            }
            JobRecord record = JobRecord.parse(record()).orElseThrow();
            accounted.add(record.run().due());

            assertThat(started).as("seed %d", seed).isNotEmpty().doesNotHaveDuplicates();
            assertThat(accounted)
                    .as("seed %d", seed)
                    .containsAll(minutes(START + 60, record.next() - 60).boxed().toList());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 3 * * * Europe/Berlin | 0 3 * * *     | Europe/Berlin
            0 0 3 * * mon UTC       | 0 0 3 * * mon | UTC
            @daily  Asia/Tokyo      | @daily        | Asia/Tokyo
            */5 * * * *             | */5 * * * *   | UTC
            * * * * * *             | * * * * * *   | UTC
            @hourly                 | @hourly       | UTC
            """)
    void lineEndsWithItsZoneUnlessItIsDueInEveryHour(String line, String fields, String zone) {
        assertThat(JobDefinition.ofCron("a", line).announced())
                .isEqualTo(new JobLabels.AnnouncedSchedule(fields, zone));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            0 3 * * *           | the time zone is missing
            0 * * * mon         | the time zone is missing
            0 0 3 * * *         | the time zone is missing
            0 3 * * * CEST      | the time zone must be a name such as UTC or Europe/Berlin, not 'CEST'
            0 24 * * * UTC      | the hour must be a number from 0 to 23, not '24'
            0 3 * * monday      | the day of the week must be
            0 3 * * UTC         | expected 5 fields
            ""                  | expected 5 fields
            """)
    void wrongLineNamesItsField(String line, String message) {
        assertThatThrownBy(() -> JobDefinition.ofCron("a", line)).hasMessageStartingWith(message);
    }

    private static LongStream dueTimesOf(LostRuns lost) {
        return switch (lost) {
            case LostRuns.InterruptedRun(long due) -> LongStream.of(due);
            case LostRuns.MissedRuns(long first, long last, int _) -> minutes(first, last);
        };
    }

    private static LongStream minutes(long first, long last) {
        return LongStream.iterate(first, time -> time <= last, time -> time + 60);
    }

    private static EndedRun ended(long due, RunResult result) {
        return new EndedRun(due, result, 1_000, OptionalInt.empty());
    }

    private JobDecision ask(JobDefinition job, long now, @Nullable EndedRun last) {
        JobBatch batch = batch(now);
        JobDecision decision = batch.add(job, Optional.ofNullable(last), true);
        commit(batch);
        return decision;
    }

    private String record() {
        return stored.getOrDefault("job/report", "");
    }

    private JobBatch batch(long now) {
        return new JobBatch(stored, new JobBatch.PlanningPrimary("a", epoch, false, hasJobRoom), now);
    }

    private void commit(JobBatch batch) {
        stored.putAll(batch.changes());
        stored.values().removeIf(String::isEmpty);
    }
}
