package dev.coordinator.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.JobRunner;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobSchedule;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the records of hourly jobs keep for operators, in room of their own. One instance runs them all. */
final class JobHistoryTest {

    private static final String POOL = "nightly";
    private static final JobSchedule HOURLY = new JobSchedule.LocalTimes(
            local -> local.withMinute(0).withSecond(0).plusHours(1), ZoneOffset.UTC);

    private final TestCluster cluster = new TestCluster();
    private final ManualTime time = new ManualTime().setWallClock(Instant.parse("2026-01-01T00:00:00Z"));
    private final List<JobRunner> runners = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private Membership membership;
    private Epoch epoch;

    @BeforeEach
    void join() {
        membership = cluster.client("host-1").join(Member.of(POOL, "host-1"));
        cluster.advance(Duration.ofSeconds(1));
        epoch = membership.lease().orElseThrow().epoch();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void runIsAddedToTheFieldsOfTheFirstRelease() {
        addJobs(1);
        runAll(7);

        assertThat(record()).isEqualTo("""
                        {"next":1767232800,"epoch":1,"due":1767229200,"failures":1,"result":"failed",\
                        "used":[[1767229200,1767229200]],"failed":1,"failedAt":1767229201,\
                        "runs":[[1767229200,1767229200,"host-1",0,"failed",1500,7]]}""");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void failedRunStaysInTheListForADay(int jobs) {
        addJobs(jobs);
        runAll(7);
        for (int hour = 1; hour < 24; hour++) {
            runAll(0);
        }
        assertThat(record()).contains("\"failed\",1500,7]", "\"failed\":1").doesNotContain("failures");

        runAll(0);
        runAll(0);
        assertThat(record()).doesNotContain("\"failed\",").contains("\"failed\":1");
        assertThat(Pattern.compile("host-1").matcher(record()).results().count())
                .isEqualTo(10);
    }

    @Test
    void theLargestCheckpointsOfTheApplicationFitBesideFullRecords() {
        addJobs(3);
        for (int hour = 0; hour < 10; hour++) {
            runAll(0);
        }
        String before = record();
        Map<String, String> own = new TreeMap<>();
        for (int i = 10; i < 42; i++) {
            own.put("k" + i, "x".repeat(125));
        }

        membership.writeCheckpoints(epoch, own);

        assertThat(cluster.checkpoints(POOL)).containsAllEntriesOf(own);
        assertThat(record()).isEqualTo(before);
        assertThat(runAll(0)).isEqualTo(3);
        assertThat(log).isEmpty();
    }

    @Test
    void startThatIsCommittedAfterAPauseIsTakenBack() {
        addJobs(1);
        String before = record();
        JobRunner runner = runners.get(0);
        time.advance(Duration.ofHours(1));

        cluster.setCheckpoints(POOL, Map.of("job-pause/j0", "{}"));

        assertThat(advance(runner)).isEmpty();
        assertThat(record()).contains("running");
        assertThat(advance(runner)).isEmpty();
        assertThat(record()).isEqualTo(before);
    }

    @Test
    void requestedRunThatHasNotBegunIsRequestedAgainAndRemovalLeavesNothing() {
        addJobs(1);
        JobRunner runner = runners.get(0);
        cluster.setCheckpoints(POOL, Map.of("job-run/j0", "{}", "job-pause/j0", "{}"));
        Map<String, String> requested = cluster.checkpoints(POOL);
        cluster.advance(Duration.ofMinutes(1));

        assertThat(advance(runner)).isPresent();
        assertThat(cluster.checkpoints(POOL)).doesNotContainKey("job-run/j0");
        settle(runner, runner.cancel(membership, epoch));
        assertThat(cluster.checkpoints(POOL)).isEqualTo(requested);

        settle(runner, runner.remove(membership, epoch));
        assertThat(cluster.checkpoints(POOL)).isEmpty();
    }

    @Test
    void runThatWasCutOffKeepsItsExitStatusAndIsStillReported() {
        addJobs(1);
        JobRunner runner = runners.get(0);
        time.advance(Duration.ofHours(1));
        advance(runner);

        settle(runner, runner.interrupt(membership, epoch, 143));
        advance(runner);

        assertThat(record()).contains("\"interrupted\",0,143]", "\"interrupted\":1");
    }

    private void addJobs(int count) {
        for (int i = 0; i < count; i++) {
            JobDefinition job = new JobDefinition("j" + runners.size(), HOURLY, Duration.ofDays(1), false, "");
            runners.add(new JobRunner(job, log::add, time));
            runners.forEach(this::advance);
        }
    }

    /** Lets the next hour begin, and returns the number of runs. */
    private int runAll(int exitStatus) {
        Instant due = Instant.ofEpochSecond(HOURLY.after(time.instant().getEpochSecond()));
        time.advance(Duration.between(time.instant(), due));
        int runs = 0;
        for (JobRunner runner : runners) {
            if (advance(runner).isPresent()) {
                time.advance(Duration.ofMillis(1_500));
                settle(runner, runner.finish(membership, epoch, exitStatus));
                runs++;
            }
        }
        return runs;
    }

    private Optional<Instant> advance(JobRunner runner) {
        return settle(runner, runner.advance(membership, epoch));
    }

    private Optional<Instant> settle(JobRunner runner, Future<?> write) {
        cluster.advance(Duration.ofMillis(20));
        assertThat(write).isDone();
        return runner.settle();
    }

    private String record() {
        return cluster.checkpoints(POOL).getOrDefault("job/j0", "");
    }
}
