package dev.coordinator.test;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.JobRun;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.Schedule;
import dev.coordinator.client.ScheduledJob;
import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.client.internal.job.JobScheduler;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobRecord;
import dev.coordinator.job.internal.JobRecord.RunResult;
import dev.coordinator.job.internal.PastRuns;
import dev.coordinator.lease.JobOrders;
import dev.coordinator.lease.Operation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each due run of a scheduled job is done once, or reported. */
final class ScheduledJobTest {

    private static final String EACH_MINUTE = "* * * * *";

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final Instant start = cluster.now();
    private final Membership a = join("a");
    private final List<String> runs = new CopyOnWriteArrayList<>();

    @Test
    void onlyThePrimaryRunsAJobAndItStartsOnTime() {
        List<Duration> delays = new CopyOnWriteArrayList<>();
        a.schedule("bill", EACH_MINUTE, () -> {
            note("a").run();
            delays.add(Duration.between(JobRun.current().due(), cluster.now()));
        });
        join("b").schedule("bill", EACH_MINUTE, note("b"));

        cluster.advance(ofSeconds(130));
        cluster.makePrimary("b");
        cluster.advance(ofMinutes(1));

        assertThat(runs).containsExactly("a 60", "a 120", "b 180");
        assertThat(delays).allMatch(delay -> !delay.isNegative() && delay.toMillis() < 10);
        assertThat(PastRuns.parse(stored("bill")).runs()).hasSize(3);
    }

    @Test
    void aDelayBeginsAtTheEndOfTheLastRunAndSurvivesARestart() {
        ScheduledJob slow = () -> {
            note("a").run();
            cluster.sleep(ofSeconds(20));
        };
        a.schedule("bill", ofMinutes(1), slow);
        cluster.advance(ofSeconds(30));
        cluster.client("a").close();
        join("a").schedule("bill", ofMinutes(1), slow);
        cluster.advance(ofMinutes(1));

        assertThat(runs).containsExactly("a 0", "a 81");
    }

    @Test
    void aThousandJobsHaveTheirRecordsBesideFullCheckpoints() {
        cluster.setCheckpoints("billing", Map.of("big", "x".repeat(4_090)));
        for (int i = 0; i < 1_000; i++) {
            a.schedule("job-" + i, EACH_MINUTE, note("job-" + i));
        }
        assertThatThrownBy(() -> a.schedule("more", EACH_MINUTE, note("a"))).hasMessageContaining("1000 jobs");

        cluster.advance(ofSeconds(61));

        assertThat(runs).hasSize(1_000).doesNotHaveDuplicates();
        assertThat(record("job-999").run().result()).isEqualTo(RunResult.OK);
        assertThat(a.checkpoints(a.lease().orElseThrow().epoch()).values()).containsOnlyKeys("big");
    }

    @Test
    void eachMissedRunOfManyJobsIsReported() {
        Schedule strict = Schedule.cron("@hourly").catchUp(ofSeconds(5));
        for (int i = 0; i < 20; i++) {
            a.schedule("job-" + i, strict, note("a"));
        }
        cluster.advance(ofMinutes(50));
        cluster.loseConnection("a");
        cluster.advance(ofMinutes(15));
        cluster.restoreConnection("a");
        cluster.advance(ofMinutes(2));

        assertThat(runs).isEmpty();
        assertThat(cluster.timeline())
                .filteredOn(line -> line.endsWith("MISSED"))
                .hasSize(20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theEndOfTheLeaseInterruptsARunAndTheNextPrimaryReportsIt(boolean repeats) {
        Schedule when = Schedule.delay(ofHours(1)).repeatInterrupted(repeats);
        a.schedule("bill", when, this::runUntilInterrupted);
        join("b").schedule("bill", when, note("b"));
        cluster.advance(ofSeconds(1));

        cluster.loseConnection("a");
        cluster.advance(ofMinutes(3));

        assertThat(runs).isEqualTo(repeats ? List.of("interrupted", "b 0") : List.of("interrupted"));
        assertThat(cluster.timeline()).anyMatch(line -> line.endsWith("from=a job=bill INTERRUPTED"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
    void aLostMessageRepeatsAndLosesNoRun(int millisAfterDue) {
        a.schedule("bill", EACH_MINUTE, note("a"));
        cluster.advance(ofMinutes(1).plusMillis(millisAfterDue));
        cluster.loseConnection("a");
        cluster.advance(ofSeconds(10));
        cluster.restoreConnection("a");
        cluster.advance(ofSeconds(40));

        assertThat(runs).containsExactly("a 60");
        assertThat(record("bill").run().result()).isEqualTo(RunResult.OK);
    }

    @Test
    void aTimeLimitInterruptsTheRun() {
        a.schedule("bill", Schedule.delay(ofHours(1)).timeLimit(ofMillis(1_500)), this::runUntilInterrupted);
        cluster.advance(ofMillis(1_490));
        assertThat(runs).isEmpty();

        cluster.advance(ofMillis(100));

        assertThat(runs).containsExactly("interrupted");
        assertThat(cluster.timeline()).anyMatch(line -> line.endsWith("job=bill TIMED_OUT"));
        assertThat(a.isPrimary()).isTrue();
    }

    @Test
    void anOperatorStopsARun() {
        a.schedule("bill", ofHours(1), this::runUntilInterrupted);
        cluster.advance(ofSeconds(1));

        cluster.operate("billing", new Operation.StopRun(new JobOrders.RunId("bill", start.getEpochSecond())));
        cluster.advance(ofSeconds(1));

        assertThat(runs).containsExactly("interrupted");
        assertThat(record("bill").run().result()).isEqualTo(RunResult.FAILED);
    }

    @Test
    void anOperatorRunsAJobAndClearsItsRecord() {
        a.schedule("bill", ofHours(1), note("a"));
        cluster.advance(ofSeconds(10));
        cluster.setCheckpoints("billing", Map.of("job-run/bill", "{}"));
        cluster.advance(ofSeconds(10));
        assertThat(runs).containsExactly("a 0", "a 10");

        cluster.setCheckpoints("billing", Map.of("job/bill", ""));
        cluster.advance(ofSeconds(45));

        assertThat(runs).as("it is a new job").hasSize(3);
    }

    @Test
    void noStartOvertakesAPause() {
        a.schedule("bill", EACH_MINUTE, note("a"));
        cluster.advance(ofMinutes(1));

        cluster.setCheckpoints("billing", Map.of("job-pause/bill", "{}"));
        cluster.advance(ofMinutes(3));

        assertThat(runs).isEmpty();
        assertThat(record("bill").run().result()).isEqualTo(RunResult.NONE);
    }

    @Test
    void aRemovedJobFinishesItsRunAndFreesItsName() {
        Registration first = a.schedule("bill", EACH_MINUTE, () -> {
            cluster.sleep(ofSeconds(10));
            note("first").run();
        });
        cluster.advance(ofSeconds(65));
        first.close();
        cluster.advance(ofSeconds(60));
        assertThat(record("bill").run().result()).isEqualTo(RunResult.OK);

        a.schedule("bill", EACH_MINUTE, note("second"));
        first.close();
        cluster.advance(ofSeconds(1));

        assertThat(runs).containsExactly("first 60", "second 120");
    }

    @Test
    void aStartThatItsExecutorRejectsIsTriedAgain() {
        scheduleOn(task -> {
            if (cluster.now().isBefore(start.plusSeconds(63))) {
                throw new RejectedExecutionException("full");
            }
            task.run();
        });
        cluster.advance(ofSeconds(70));

        assertThat(runs).containsExactly("a 60");
    }

    @Test
    void aStartThatWaitsForItsExecutorGoesToTheNextPrimary() {
        List<Runnable> queued = new ArrayList<>();
        scheduleOn(queued::add);
        join("b").schedule("bill", EACH_MINUTE, note("b"));
        cluster.advance(ofSeconds(65));

        cluster.makePrimary("b");
        cluster.advance(ofSeconds(1));
        queued.getFirst().run();

        assertThat(runs).containsExactly("b 60");
        assertThat(cluster.timeline()).noneMatch(line -> line.contains("job="));
    }

    @Test
    void aWrongDeclarationFailsAtOnce() {
        a.schedule("bill", EACH_MINUTE, note("a"));

        assertThatThrownBy(() -> a.schedule("bill", EACH_MINUTE, note("a"))).hasMessageContaining("already");
        assertThatThrownBy(() -> a.schedule("a b", EACH_MINUTE, note("a"))).hasMessageContaining("name");
        assertThatThrownBy(() -> Schedule.cron("0 25 * * * UTC")).hasMessageContaining("hour");
        assertThatThrownBy(() -> Schedule.cron("0 3 * * *")).hasMessageContaining("time zone");
        assertThatThrownBy(() -> Schedule.delay(ofMillis(10))).hasMessageContaining("delay");
        assertThatThrownBy(() -> Schedule.cron(EACH_MINUTE).timeLimit(Duration.ZERO))
                .hasMessageContaining("time limit");
        assertThatThrownBy(JobRun::current).hasMessageContaining("no scheduled job");
    }

    private void scheduleOn(Executor executor) {
        JobDefinition bill = JobDefinition.ofCron("bill", EACH_MINUTE);
        JobScheduler.of(a).add(new DeclaredJob(bill, Optional.empty(), Optional.of(executor), () -> {
            note("a").run();
            return true;
        }));
    }

    private void runUntilInterrupted() {
        try {
            cluster.sleep(ofHours(1));
        } catch (InterruptedException e) {
            runs.add("interrupted");
        }
    }

    private ScheduledJob note(String who) {
        return () -> runs.add(
                who + " " + Duration.between(start, JobRun.current().due()).toSeconds());
    }

    private Membership join(String id) {
        return cluster.client(id).join(Member.of("billing", id));
    }

    private String stored(String job) {
        return cluster.checkpoints("billing").getOrDefault("job/" + job, "");
    }

    private JobRecord record(String job) {
        return JobRecord.parse(stored(job)).orElseThrow();
    }
}
