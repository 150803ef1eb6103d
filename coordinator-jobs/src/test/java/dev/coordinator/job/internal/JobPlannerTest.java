package dev.coordinator.job.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.job.internal.JobPlanner.JobStep;
import dev.coordinator.job.internal.JobRecord.RunResult;
import dev.coordinator.testing.SearchDepth;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Unless a test says otherwise, the job is due every hour, and may start a day late. */
@Tag("search")
final class JobPlannerTest {

    private static final long HOUR = 3_600;
    private static final long DAY = 24 * HOUR;
    private static final long YEAR = 365 * DAY;
    private static final long START = 20_000 * DAY;

    private JobSchedule.DaylightSaving daylightSaving = JobSchedule.DaylightSaving.RUN_ONCE;
    private JobDefinition job = job(every(HOUR), DAY, false);
    private Optional<String> stored = Optional.empty();
    private boolean mayBeOld;
    private long epoch = 1;
    private final List<String> reports = new ArrayList<>();
    private final Map<String, String> requests = new HashMap<>();

    @Test
    void firstRunIsTheNextDueTime() {
        assertThat(runAt(START + 10)).isEmpty();
        assertThat(stored).contains("{\"next\":" + (START + HOUR) + ",\"epoch\":1,\"used\":[]}");
        assertThat(runAt(START + HOUR - 1)).isEmpty();
        assertThat(runAt(START + HOUR)).containsExactly(START + HOUR);
        assertThat(reports).isEmpty();
    }

    @Test
    void onlyTheLatestMissedRunIsMadeUp() {
        runAt(START);
        assertThat(runAt(START + 3 * HOUR + 5)).containsExactly(START + 3 * HOUR);
        assertThat(record().missed().count()).isEqualTo(2);
        assertThat(reports).containsExactly("missed 2 runs from 2024-10-04T01:00:00Z to 2024-10-04T02:00:00Z");
    }

    @Test
    void runStartsOnlyWithinItsWindow() {
        job = job(every(HOUR), 60, false);
        runAt(START);
        assertThat(runAt(START + HOUR + 60)).containsExactly(START + HOUR);
        assertThat(runAt(START + 2 * HOUR + 61)).isEmpty();
        assertThat(reports).containsExactly("missed the run for 2024-10-04T02:00:00Z");
        assertThat(runAt(START + 3 * HOUR)).containsExactly(START + 3 * HOUR);
    }

    @Test
    void timeDuringARunStaysDue() {
        runAt(START);
        startAt(START + HOUR);
        long end = START + 3 * HOUR + 5;

        assertThat(JobPlanner.finish(job, record(), true, end).next()).isEqualTo(START + 2 * HOUR);
    }

    @ParameterizedTest
    @EnumSource(names = {"RUN_ONCE", "RUN_ONCE_UNLESS_HOURLY"})
    void dailyJobRunsOnceADayWhateverTheZoneOfItsPrimary(JobSchedule.DaylightSaving rule) {
        daylightSaving = rule;
        job = dailyAt(3, "+01:00");
        runAt(START);
        assertThat(runAt(START + 2 * HOUR)).containsExactly(START + 2 * HOUR);

        job = dailyAt(3, "Z");
        assertThat(runAt(START + 2 * HOUR + 5)).isEmpty();
        assertThat(runAt(START + 3 * HOUR)).as("the same day").isEmpty();
        assertThat(runAt(START + DAY + 2 * HOUR + 5)).isEmpty();

        job = dailyAt(3, "+01:00");
        assertThat(runAt(START + DAY + 2 * HOUR + 10)).as("made up").containsExactly(START + DAY + 2 * HOUR);
        assertThat(runAt(START + DAY + 3 * HOUR)).isEmpty();
        assertThat(reports).isEmpty();
    }

    @Test
    void runThatIsDueInAFailoverRunsOnceInTheNewZone() {
        job = dailyAt(3, "+01:00");
        runAt(START);

        job = dailyAt(3, "Z");

        assertThat(runAt(START + 2 * HOUR + 60)).isEmpty();
        assertThat(runAt(START + 3 * HOUR)).containsExactly(START + 3 * HOUR);
    }

    @Test
    void hourlyJobFollowsTheClockOfAnotherZone() {
        UnaryOperator<LocalDateTime> hourly =
                time -> time.truncatedTo(ChronoUnit.HOURS).plusHours(1);
        job = job(new JobSchedule.LocalTimes(hourly, ZoneId.of("+05:00")), DAY, false);
        runAt(START);

        job = job(new JobSchedule.LocalTimes(hourly, ZoneOffset.UTC), DAY, false);

        assertThat(runAt(START + HOUR)).containsExactly(START + HOUR);
        assertThat(runAt(START + 2 * HOUR)).containsExactly(START + 2 * HOUR);
    }

    @Test
    void anEditOfTheScheduleTakesEffectAtOnceAlsoWithAnotherZone() {
        job = dailyAt(2, "Z");
        runAt(START);
        runAt(START + 2 * HOUR);

        job = dailyAt(11, "+09:00");
        assertThat(runAt(START + 20 * HOUR)).as("the same moment of the day").isEmpty();

        job = dailyAt(6, "+09:00");
        runAt(START + 20 * HOUR);
        assertThat(runAt(START + 21 * HOUR)).containsExactly(START + 21 * HOUR);
    }

    private JobDefinition dailyAt(int hour, String zone) {
        JobSchedule schedule = new JobSchedule.LocalTimes(
                time -> time.toLocalDate()
                        .plusDays(time.getHour() < hour ? 0 : 1)
                        .atTime(hour, 0),
                ZoneId.of(zone),
                daylightSaving);
        return job(schedule, DAY, false);
    }

    @Test
    void interruptedRunIsReported() {
        runAt(START);
        startAt(START + HOUR);
        assertThat(runAt(START + HOUR + 5)).isEmpty();
        assertThat(record().run().result()).isEqualTo(RunResult.INTERRUPTED);
        assertThat(record().interrupted().count()).isEqualTo(1);
        assertThat(reports).singleElement().asString().endsWith("is not repeated");
    }

    @Test
    void interruptedRunIsRepeatedTwiceIfTheJobAsksForIt() {
        job = job(every(HOUR), DAY, true);
        runAt(START);
        for (int start = 0; start < 3; start++) {
            assertThat(startAt(START + HOUR + start)).contains(START + HOUR);
        }
        assertThat(startAt(START + HOUR + 5)).isEmpty();
        assertThat(record().interrupted().count()).isEqualTo(1);
    }

    @Test
    void failedRunIsFinished() {
        job = job(every(HOUR), DAY, true);
        runAt(START);
        startAt(START + HOUR);
        finishAt(START + HOUR + 1, false);
        assertThat(runAt(START + HOUR + 2)).isEmpty();
        assertThat(record().run().result()).isEqualTo(RunResult.FAILED);
    }

    @Test
    void failuresAreKeptUntilARunSucceeds() {
        runAt(START);
        for (int hour = 1; hour <= 2; hour++) {
            startAt(START + hour * HOUR);
            finishAt(START + hour * HOUR, false);
        }
        startAt(START + 3 * HOUR);
        assertThat(startAt(START + 4 * HOUR)).as("after an interruption").isPresent();
        assertThat(stored.orElseThrow()).contains("\"failures\":2");
        finishAt(START + 4 * HOUR, true);
        assertThat(stored.orElseThrow()).doesNotContain("failures");
    }

    @Test
    void initialDelayCountsFromTheFirstRecordOnly() {
        job = job(hourAfterEachRun(DAY), DAY, false);
        assertThat(runAt(START)).isEmpty();
        epoch++;
        assertThat(runAt(START + DAY - 1)).isEmpty();
        assertThat(runAt(START + DAY)).containsExactly(START + DAY);
        epoch++;
        assertThat(runAt(START + DAY + HOUR)).containsExactly(START + DAY + HOUR);
    }

    @Test
    void withAFixedDelayNothingIsDueDuringARun() {
        job = job(hourAfterEachRun(0), DAY, false);
        startAt(START);
        startAt(START);
        assertThat(record().next()).isEqualTo(record().run().due());

        assertThat(runAt(START + 5 * HOUR)).isEmpty();
        assertThat(reports).singleElement().asString().contains("interrupted");
        assertThat(record().missed().count()).isZero();
        assertThat(runAt(START + 6 * HOUR)).containsExactly(START + 6 * HOUR);
    }

    @Test
    void changedScheduleAppliesFromNowAndTheOwedRunIsKept() {
        runAt(START);
        job = job(every(60), DAY, false);
        assertThat(runAt(START + 90)).isEmpty();
        assertThat(runAt(START + 120)).containsExactly(START + 120);
        job = job(every(DAY), DAY, false);
        assertThat(runAt(START + 200)).containsExactly(START + 180);
        assertThat(record().next()).isEqualTo(START + DAY);
        assertThat(reports).isEmpty();
    }

    @Test
    void clockThatJumpsAYearAheadAndBackSuppressesNoRun() {
        job = job(every(60), DAY, false);
        runAt(START);
        runAt(START + 60);
        assertThat(runAt(START + YEAR + 1)).containsExactly(START + YEAR);
        assertThat(reports).singleElement().asString().startsWith("missed more than 10000 runs");

        assertThat(runAt(START + 130)).containsExactly(START + 120);
        assertThat(runAt(START + 180)).containsExactly(START + 180);
        assertThat(record().missed().at()).isEqualTo(START + 130);
        runAt(START + YEAR - 60);
        assertThat(runAt(START + YEAR)).as("this one has finished").isEmpty();
        assertThat(runAt(START + YEAR + 60)).containsExactly(START + YEAR + 60);
    }

    @Test
    void fixedDelayCountsFromTheEndAlsoAfterAJumpOfTheClock() {
        job = job(hourAfterEachRun(0), DAY, false);
        startAt(START);
        assertThat(startAt(START)).contains(START);
        finishAt(START + 100, true);
        assertThat(runAt(START + HOUR + 99)).isEmpty();
        assertThat(runAt(START + HOUR + 100)).containsExactly(START + HOUR + 100);

        assertThat(runAt(START + YEAR)).hasSize(1);
        assertThat(runAt(START + 2 * HOUR)).isEmpty();
        assertThat(runAt(START + 3 * HOUR)).containsExactly(START + 3 * HOUR);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void afterARestoreNothingIsMadeUpOrRepeated(boolean flagIsStillSet) {
        job = job(every(HOUR), DAY, true);
        runAt(START);
        startAt(START + HOUR);
        mayBeOld = flagIsStillSet;
        epoch = flagIsStillSet ? 2 : START * 1_000_000;

        assertThat(runAt(START + 5 * HOUR + 10)).isEmpty();
        assertThat(record().missed().count()).isEqualTo(4);
        assertThat(record().interrupted().count()).isEqualTo(1);
        assertThat(runAt(START + 4 * HOUR)).as("a slower clock").isEmpty();
        assertThat(runAt(START + 6 * HOUR)).containsExactly(START + 6 * HOUR);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "x",
                "[]",
                "null",
                "{}",
                "{\"next\":",
                "{\"next\":null}",
                "{\"next\":-1}",
                "{\"next\":1.5}",
                "{\"next\":1728000000000}",
                "{\"next\":1e99999}",
                "{\"next\":[]}",
                "{\"next\":1,\"result\":\"ok\"}",
                "{\"next\":1,\"due\":1,\"result\":\"x\"}",
                "{\"next\":1,\"result\":{}}",
                "{\"next\":1,\"used\":[[2,1]]}",
                "{\"next\":1,\"used\":[[1]]}",
                "{\"next\":1,\"used\":[[5,6],[1,2]]}",
                "{\"next\":1,\"used\":1}"
            })
    void damagedRecordIsReportedAndReplaced(String text) {
        stored = Optional.of(text);
        assertThat(runAt(START + 10)).isEmpty();
        assertThat(reports).singleElement().asString().contains("unreadable");
        assertThat(runAt(START + HOUR)).containsExactly(START + HOUR);
    }

    @Test
    void recordOfAnotherWriterNeedsFewFields() {
        stored =
                Optional.of("{ \"next\": %d, \"due\": %d, \"result\": \"ok\", \"note\": 1 }\n".formatted(START, START));
        assertThat(runAt(START + 10)).isEmpty();
        stored = Optional.of("{\"next\": %d}".formatted(START + 20));
        assertThat(runAt(START + 21)).containsExactly(START + 20);
    }

    /** Clocks jump anywhere, and runs are interrupted. */
    @Test
    void withAnyClocksNoFinishedRunStartsAgainAndEachPassedTimeIsStartedOrCounted() {
        for (int seed = 0; seed < SearchDepth.times(5); seed++) {
            Random random = new Random(seed);
            job = job(every(10), 1 + random.nextInt(100), random.nextBoolean());
            stored = Optional.empty();
            startAt(START);
            Set<Long> started = new HashSet<>();
            Set<Long> finished = new HashSet<>();
            Set<Long> counted = new HashSet<>();
            long time = START;
            long error = 0;
            for (int step = 0; step < 200; step++) {
                time += random.nextInt(25);
                error = random.nextInt(6) > 0 ? error : random.nextInt(3) * (random.nextInt(2_000) - 500L);
                JobRecord before = record();
                Optional<Long> due = startAt(time + error);
                List<Long> skipped = LongStream.iterate(before.next(), t -> t < record().next(), t -> t + 10)
                        .filter(t -> !before.used().contains(t) && !due.equals(Optional.of(t)))
                        .boxed()
                        .toList();
                assertThat(record().missed().count() - before.missed().count())
                        .as("seed %d", seed)
                        .isEqualTo(skipped.size());
                counted.addAll(skipped);
                if (due.isPresent()) {
                    assertThat(finished).as("seed %d", seed).doesNotContain(due.get());
                    assertThat(started.add(due.get()) || job.repeatsInterrupted())
                            .as("seed %d", seed)
                            .isTrue();
                    if (random.nextInt(4) > 0) {
                        finishAt(time + error, random.nextBoolean());
                        finished.add(due.get());
                    }
                }
                assertThat(stored.orElseThrow().length()).isLessThan(300);
            }
            assertThat(LongStream.iterate(START + 10, t -> t < record().next(), t -> t + 10))
                    .as("seed %d", seed)
                    .allMatch(t -> started.contains(t) || counted.contains(t));
        }
    }

    /** The wrong clock also misses runs, whose gaps compete with that of the jump. */
    @Test
    void afterAJumpEachDueTimeRunsThatTheWrongClockHasNotReached() {
        for (int seed = 0; seed < SearchDepth.times(5); seed++) {
            Random random = new Random(seed);
            job = job(every(10), DAY, false);
            stored = Optional.empty();
            long time = START;
            for (int jump = 0; jump < 2; jump++) {
                for (int step = 0; step < 10; step++) {
                    time += random.nextInt(50);
                    runAt(time);
                }
                long error = (jump == 0 ? 20_000L : 2_000L) + random.nextInt(5_000);
                for (int step = 0; step < 10; step++) {
                    time += random.nextInt(50);
                    runAt(time + error);
                }
                runAt(time);
                for (int step = 0; step < 20; step++) {
                    time = time / 10 * 10 + 10;
                    assertThat(runAt(time)).as("seed %d", seed).containsExactly(time);
                }
            }
        }
    }

    @Test
    void pausedJobRunsNothingMissesNothingAndContinuesAfterItsResume() {
        runAt(START + 10);
        pause();
        assertThat(runAt(START + YEAR)).isEmpty();

        resume(START + 20, START + YEAR + 20);
        assertThat(runAt(START + YEAR + 21)).isEmpty();
        assertThat(runAt(START + YEAR + HOUR)).containsExactly(START + YEAR + HOUR);
        assertThat(reports).isEmpty();
        assertThat(requests).isEmpty();
    }

    @Test
    void primaryThatNeverSawThePauseMakesUpOnlyWhatWasDueOutsideOfIt() {
        runAt(START + 10);
        resume(START + 2 * HOUR + 1, START + 5 * HOUR);

        assertThat(runAt(START + 7 * HOUR)).containsExactly(START + 2 * HOUR, START + 7 * HOUR);
        assertThat(record().missed().count()).as("the first and the sixth hour").isEqualTo(2);
    }

    @Test
    void primaryThatSawNeitherOfTwoPausesRunsOnlyWhatWasDueBetweenThem() {
        runAt(START + 10);
        requests.put(
                "job-resume/report",
                "{\"from\":%d,\"at\":%d,\"earlier\":[{\"from\":%d,\"at\":%d}]}"
                        .formatted(START + 4 * HOUR + 1, START + 6 * HOUR + 1, START + 20, START + 3 * HOUR + 1));

        assertThat(runAt(START + 6 * HOUR + 2)).containsExactly(START + 4 * HOUR);
        assertThat(record().missed().count()).isZero();
        assertThat(requests).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "x",
                "{\"earlier\":[1]}",
                "{\"earlier\":1}",
                "{\"from\":-1}",
                "{\"from\":1728000020,\"at\":99999999999}"
            })
    void resumeWithWrongTimesSkipsNoFutureRun(String request) {
        runAt(START + 10);
        requests.put("job-resume/report", request);

        assertThat(runAt(START + 30)).isEmpty();
        assertThat(runAt(START + HOUR)).containsExactly(START + HOUR);
    }

    @Test
    void fixedDelayThatHasPassedInAPauseRunsAtTheResume() {
        job = job(hourAfterEachRun(0), DAY, false);
        runAt(START);
        resume(START + 1, START + 9 * DAY);

        assertThat(runAt(START + 9 * DAY + 1)).containsExactly(START + 9 * DAY);
        assertThat(reports).isEmpty();
    }

    @Test
    void requestedRunHasADueTimeOfItsOwnAndKeepsTheScheduleAndTheCounts() {
        runAt(START + 10);
        runAt(START + 3 * HOUR);
        requestRun();
        assertThat(runAt(START + 3 * HOUR)).containsExactly(START + 3 * HOUR + 1);
        pause();
        requestRun();
        assertThat(runAt(START + 3 * HOUR + 60)).containsExactly(START + 3 * HOUR + 60);

        assertThat(record().next()).isEqualTo(START + 4 * HOUR);
        assertThat(record().missed().count()).isEqualTo(2);
        assertThat(record().used().contains(START + 3 * HOUR)).isTrue();
    }

    @Test
    void requestInAPauseFirstMakesUpWhatWasDueBeforeIt() {
        runAt(START + 10);
        requests.put("job-pause/report", "{\"at\":" + (START + 2 * HOUR + 1) + "}");
        requestRun();
        assertThat(runAt(START + 5 * HOUR)).containsExactly(START + 2 * HOUR);
        requestRun();
        assertThat(runAt(START + 6 * HOUR + 7)).containsExactly(START + 6 * HOUR + 7);

        assertThat(record().missed().count()).isEqualTo(1);
    }

    @Test
    void scheduledRunFulfilsARequest() {
        runAt(START + 10);
        requestRun();

        assertThat(runAt(START + HOUR + 1)).containsExactly(START + HOUR);
    }

    @Test
    void pausedJobReportsAnInterruptedRunAndDoesNotRepeatIt() {
        job = job(every(HOUR), DAY, true);
        runAt(START + 10);
        startAt(START + HOUR);
        pause();
        epoch++;

        assertThat(runAt(START + HOUR + 5)).isEmpty();
        assertThat(record().interrupted().count()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void requestsInARestoredBackupStartNothingThatMayHaveRunSince(boolean wasPaused) {
        runAt(START + 10);
        requestRun();
        if (wasPaused) {
            pause();
        } else {
            resume(START + HOUR + 1, START + 2 * HOUR);
        }
        mayBeOld = true;
        epoch++;

        assertThat(runAt(START + 4 * HOUR)).isEmpty();
        resume(START + HOUR + 1, START + 4 * HOUR);
        assertThat(runAt(START + 4 * HOUR + 1)).isEmpty();
        assertThat(runAt(START + 5 * HOUR)).containsExactly(START + 5 * HOUR);
    }

    private static JobSchedule every(long seconds) {
        return new JobSchedule.LocalTimes(
                local -> local.plusSeconds(seconds - local.toEpochSecond(ZoneOffset.UTC) % seconds), ZoneOffset.UTC);
    }

    private static JobSchedule hourAfterEachRun(long initialDelaySeconds) {
        return new JobSchedule.FixedDelay(Duration.ofHours(1), Duration.ofSeconds(initialDelaySeconds));
    }

    private static JobDefinition job(JobSchedule schedule, long catchUpSeconds, boolean repeats) {
        return new JobDefinition("report", schedule, Duration.ofSeconds(catchUpSeconds), repeats, "");
    }

    /** Follows the planner until it only waits. Returns the runs, which need no time. */
    private List<Long> runAt(long now) {
        List<Long> runs = new ArrayList<>();
        for (int step = 0; step < 4; step++) {
            startAt(now).ifPresent(due -> {
                runs.add(due);
                finishAt(now, true);
            });
        }
        assertThat(plan(now)).isEmpty();
        return runs;
    }

    private Optional<JobStep> plan(long now) {
        PendingRequests pending = new PendingRequests(requests, "report");
        return JobPlanner.plan(job, stored, pending, mayBeOld, epoch, now);
    }

    private void pause() {
        requests.put("job-pause/report", "{}");
    }

    private void resume(long pausedAt, long resumedAt) {
        requests.remove("job-pause/report");
        requests.put("job-resume/report", "{\"from\":" + pausedAt + ",\"at\":" + resumedAt + "}");
    }

    private void requestRun() {
        requests.put("job-run/report", "{}");
    }

    private Optional<Long> startAt(long now) {
        Optional<JobStep> step = plan(now);
        step.ifPresent(next -> {
            next.followed().forEach(prefix -> requests.remove(prefix + "report"));
            stored = Optional.of(next.record().toJson());
            assertThat(record()).isEqualTo(next.record());
            reports.addAll(next.reports());
        });
        return step.map(next -> next.record().run())
                .filter(run -> run.result() == RunResult.RUNNING)
                .map(JobRecord.LastRun::due);
    }

    private void finishAt(long now, boolean succeeded) {
        stored = Optional.of(JobPlanner.finish(job, record(), succeeded, now).toJson());
    }

    private JobRecord record() {
        return stored.flatMap(JobRecord::parse).orElseThrow();
    }
}
