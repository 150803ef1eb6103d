package dev.coordinator.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.client.internal.job.JobScheduler;
import dev.coordinator.client.internal.job.ProgramRun;
import dev.coordinator.client.internal.job.RunEnd;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.lease.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the records of hourly programs keep for operators, and what their runs do to the lease. */
final class JobHistoryTest {

    private static final String POOL = "nightly";

    private final TestCluster cluster = new TestCluster();
    private final Membership host = cluster.client("host-1").join(Member.of(POOL, "host-1"));
    private final JobScheduler scheduler = JobScheduler.of(host);
    private final BlockingQueue<ProgramRun> runs = new LinkedBlockingQueue<>();

    @BeforeEach
    void declareOneJob() {
        declare(true, "j0");
    }

    @AfterEach
    void close() {
        cluster.crash("host-1"); // A close would wait for its runs.
        cluster.close();
    }

    @Test
    void runIsAddedToTheFieldsOfTheFirstRelease() {
        end(nextRun(), 7);

        assertThat(record()).matches("""
                \\{"next":946692000,"epoch":1,"due":946688400,"failures":1,"result":"failed",\
                "used":\\[\\[946688400,946688400]],"failed":1,"failedAt":94668840\\d,\
                "runs":\\[\\[946688400,946688400,"host-1",0,"failed",\\d+,7]]}""");
    }

    @Test
    void failedRunStaysInTheListForADay() {
        end(nextRun(), 7);
        for (int hour = 1; hour < 24; hour++) {
            end(nextRun(), 0);
        }
        assertThat(record()).contains(",7]", "\"failed\":1").doesNotContain("failures");

        end(nextRun(), 0);
        end(nextRun(), 0);

        assertThat(record()).doesNotContain("\"failed\",").contains("\"failed\":1");
        assertThat(Pattern.compile("host-1").matcher(record()).results()).hasSize(10);
    }

    @Test
    void requestedRunThatHasNotBegunIsRequestedAgain() {
        cluster.setCheckpoints(POOL, Map.of("job-run/j0", "{}", "job-pause/j0", "{}"));
        Map<String, String> requested = cluster.checkpoints(POOL);
        cluster.advance(Duration.ofMinutes(1));
        assertThat(cluster.checkpoints(POOL)).doesNotContainKey("job-run/j0");

        scheduler.setOpen(false);
        runs.remove().cancel();
        cluster.advance(Duration.ofSeconds(1));

        assertThat(cluster.checkpoints(POOL)).isEqualTo(requested);
    }

    @Test
    void runThatWasCutOffKeepsItsExitStatusAndIsStillReported() {
        ProgramRun run = nextRun();
        end(run, RunEnd.cutOff(run, OptionalInt.of(143), ""));

        assertThat(record()).containsPattern("\"interrupted\",\\d+,143]").contains("\"interrupted\":1");
    }

    @Test
    void aRemovedJobLosesItsRecordAfterItsRunUnlessTheListIsIncomplete() {
        declare(true, "j0", "j1");
        cluster.setCheckpoints(POOL, Map.of("job-pause/j1", "{}"));
        ProgramRun run = nextRun();

        declare(false);
        assertThat(cluster.checkpoints(POOL)).containsKeys("job/j0", "job/j1");
        declare(true);
        assertThat(record()).contains("running");
        end(run, 0);

        assertThat(cluster.checkpoints(POOL)).containsOnlyKeys("job-pause/j1");
    }

    @Test
    void aMoveWaitsForTheBackgroundWhichDelaysNoLaterRun() {
        joinStandby();
        ProgramRun first = nextRun();
        first.continueInBackground();
        first.record(exit(0, false));
        end(nextRun(), 0);

        var _ = cluster.operate(POOL, new Operation.Switchover(Optional.empty()));
        cluster.advance(Duration.ofSeconds(20));
        assertThat(cluster.primary(POOL)).contains("host-1");
        first.end();
        cluster.advance(Duration.ofSeconds(1));

        assertThat(cluster.primary(POOL)).contains("host-2");
    }

    @Test
    void aFailureOfTheHostLetsItGiveWayAtOnceUnlessItsJobsNeverMoveIt() {
        joinStandby();
        scheduler.setGivesWay(false);
        for (int hour = 0; hour < 4; hour++) {
            end(nextRun(), exit(127, true));
        }
        end(nextRun(), 0);
        assertThat(cluster.primary(POOL)).contains("host-1");

        scheduler.setGivesWay(true);
        end(nextRun(), exit(127, true));
        cluster.advance(Duration.ofMinutes(1));

        assertThat(cluster.primary(POOL)).contains("host-2");
    }

    private void joinStandby() {
        var _ = cluster.client("host-2").join(Member.of(POOL, "host-2"));
    }

    private void declare(boolean isComplete, String... names) {
        ProgramRun.Launcher launcher = runs::add;
        List<DeclaredJob> jobs = Stream.of(names)
                .map(name -> new DeclaredJob(
                        JobDefinition.ofCron(name, "0 * * * *"), Optional.empty(), Optional.empty(), () -> launcher))
                .toList();
        scheduler.replaceAll(jobs, isComplete);
        cluster.advance(Duration.ofSeconds(1));
    }

    /** Lets the next hour begin. */
    private ProgramRun nextRun() {
        cluster.advance(Duration.ofSeconds(3_601 - cluster.now().getEpochSecond() % 3_600));
        return runs.remove();
    }

    private static RunEnd exit(int status, boolean blamesHost) {
        return RunEnd.exited(status, "", blamesHost);
    }

    private void end(ProgramRun run, int status) {
        end(run, exit(status, false));
    }

    private void end(ProgramRun run, RunEnd end) {
        run.record(end);
        run.end();
        cluster.advance(Duration.ofSeconds(2));
    }

    private String record() {
        return cluster.checkpoints(POOL).getOrDefault("job/j0", "");
    }
}
