package dev.coordinator.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.client.internal.job.JobObserver;
import dev.coordinator.client.internal.job.JobScheduler;
import dev.coordinator.client.internal.job.ProgramRun;
import dev.coordinator.client.internal.job.RunEnd;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobRecord;
import dev.coordinator.job.internal.JobSchedule;
import dev.coordinator.job.internal.PastRuns;
import dev.coordinator.lease.JobRoom;
import dev.coordinator.lease.Operation;
import dev.coordinator.testing.JobLedger;
import dev.coordinator.testing.SearchDepth;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A job that is due every two seconds  on three instances: the real client and rules, simulated time. In two of three seeds, an operator also pauses it, resumes it and requests runs. */
@Tag("search")
final class JobFaultsTest {

    private static final String POOL = "jobs";
    private static final String RUN = "job-run/tick";
    private static final String PAUSE = "job-pause/tick";
    private static final Logger CLIENT_LOG = Logger.getLogger("dev.coordinator.client");
    private static final JobSchedule EVERY_TWO_SECONDS =
            new JobSchedule.LocalTimes(local -> local.plusSeconds(2 - local.getSecond() % 2), ZoneOffset.UTC);

    private final List<JobInstance> instances = new ArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private TestCluster cluster = new TestCluster();
    private Random random = new Random(0);
    private JobLedger ledger = new JobLedger(false);
    private JobDefinition job = job(false);
    private Optional<Instant> pausedAt = Optional.empty();
    private int requestedStarts;

    @BeforeEach
    void silenceClients() {
        CLIENT_LOG.setLevel(Level.SEVERE);
    }

    @AfterEach
    void close() {
        instances.forEach(instance -> cluster.crash(instance.name)); // A close would wait for their runs.
        cluster.close();
        CLIENT_LOG.setLevel(null);
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, SearchDepth.times(2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void through200FaultsNoFinishedRunStartsAgainAndEachDueTimeIsDoneOrReported(int seed) {
        cluster = new TestCluster(seed);
        random = new Random(seed);
        boolean hasOperator = seed % 3 != 1;
        job = job(seed % 2 == 0);
        ledger = new JobLedger(job.repeatsInterrupted());
        cluster.setLease(POOL, Duration.ofMillis(500), Duration.ofSeconds(3));
        for (int i = 0; i < 3; i++) {
            instances.add(new JobInstance("i" + i));
        }
        pass(5_000);

        for (int fault = 0; fault < 200; fault++) {
            pass(random.nextInt(8_000));
            if (random.nextBoolean()) {
                passUntilAStartIsUnderWay();
            }
            if (hasOperator) {
                operate();
            }
            injectFault();
        }
        resume();
        pass(30_000);

        String record = cluster.checkpoints(POOL).getOrDefault("job/tick", "");
        assertThat(cluster.checkpoints(POOL)).as("all requests were followed").containsOnlyKeys("job/tick");
        assertThat(requestedStarts > 10).isEqualTo(hasOperator);
        ledger.requireDoneOrReported(count(record, "missed"), count(record, "interrupted"));
        assertThat(ledger.doneCount()).isGreaterThan(200);
        assertThat(log).anyMatch(line -> line.contains("missed")).anyMatch(line -> line.contains("was interrupted"));
    }

    @Test
    void withoutRoomForItsRecordAJobReportsThatOnceAndRunsWhenThereIsRoom() {
        setOtherRecords("{\"next\":1}");
        JobInstance instance = new JobInstance("a");
        instances.add(instance);
        pass(20_000);
        assertThat(ledger.doneCount()).isZero();
        assertThat(log).singleElement().asString().contains("TOO_LARGE");

        setOtherRecords("");
        pass(60_000);
        assertThat(ledger.doneCount()).isPositive();
    }

    private void setOtherRecords(String value) {
        for (int i = 0; i < JobRoom.MAX_JOBS; i++) {
            cluster.setCheckpoints(POOL, Map.of("job/other-" + i, value));
        }
    }

    private static JobDefinition job(boolean repeats) {
        return new JobDefinition("tick", EVERY_TWO_SECONDS, Duration.ofMinutes(1), repeats, "");
    }

    /** Makes a request as a node does, whose clock is right. */
    private void operate() {
        long now = cluster.now().getEpochSecond();
        switch (random.nextInt(4)) {
            case 0 -> cluster.setCheckpoints(POOL, Map.of(RUN, "{\"at\":" + now + "}"));
            case 1 -> {
                if (pausedAt.isEmpty()) {
                    pausedAt = Optional.of(cluster.now());
                    cluster.setCheckpoints(POOL, Map.of(PAUSE, "{\"at\":" + now + "}"));
                }
            }
            default -> resume();
        }
    }

    private void resume() {
        pausedAt.ifPresent(from -> {
            String times = "{\"from\":%d,\"at\":%d}"
                    .formatted(from.getEpochSecond(), cluster.now().getEpochSecond());
            cluster.setCheckpoints(POOL, Map.of(PAUSE, "", "job-resume/tick", times));
            ledger.paused(from, cluster.now());
        });
        pausedAt = Optional.empty();
    }

    private void injectFault() {
        JobInstance victim = random.nextInt(4) > 0 ? primary() : instances.get(random.nextInt(3));
        int millis = random.nextInt(6_000);
        switch (random.nextInt(4)) {
            case 0 -> {
                cluster.crash(victim.name);
                instances.remove(victim);
                pass(millis);
                instances.add(new JobInstance(victim.name));
            }
            case 1 -> {
                cluster.freeze(victim.name);
                victim.frozen = true;
                pass(millis);
                cluster.wake(victim.name);
                victim.frozen = false;
            }
            case 2 -> {
                cluster.stopNodes();
                pass(millis);
                cluster.startNodes();
            }
            default -> switchOver();
        }
    }

    /** The cluster rejects it if no successor has checked in since its last fault. */
    private void switchOver() {
        var _ = cluster.operate(POOL, new Operation.Switchover(Optional.empty()));
    }

    private JobInstance primary() {
        return instances.stream()
                .filter(instance -> instance.membership.isPrimary())
                .findFirst()
                .orElse(instances.get(0));
    }

    private void pass(int millis) {
        for (int passed = 0; passed < millis; passed += 100) {
            advance(100);
            instances.forEach(JobInstance::step);
            noteRecordedEnd();
        }
    }

    /** Stops before, at or after the commit. */
    private void passUntilAStartIsUnderWay() {
        advance(2_000 - (int) (cluster.now().toEpochMilli() % 2_000) + random.nextInt(5));
    }

    private void noteRecordedEnd() {
        JobRecord.parse(cluster.checkpoints(POOL).getOrDefault("job/tick", ""))
                .map(JobRecord::run)
                .filter(run -> run.result() == JobRecord.RunResult.OK)
                .ifPresent(run -> ledger.recorded(Instant.ofEpochSecond(run.due())));
    }

    private void advance(int millis) {

        cluster.advance(Duration.ofMillis(millis));
    }

    private static long count(String record, String field) {
        return Pattern.compile("\"" + field + "\":(\\d+)")
                .matcher(record)
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .sum();
    }

    /** A process that runs a program as {@code coordctl} does. Some runs need longer than the period. */
    private final class JobInstance implements JobObserver {

        final String name;
        final Membership membership;
        final Queue<ProgramRun> confirmed = new ConcurrentLinkedQueue<>();

        boolean frozen;
        Optional<ProgramRun> running = Optional.empty();
        Instant workEnds = Instant.MIN;

        JobInstance(String name) {
            this.name = name;
            this.membership = cluster.client(name).join(Member.of(POOL, name), new PrimaryListener() {
                @Override
                public void onPrimary(Epoch epoch) {}

                // Half of the runs end while the instance drains.
                @Override
                public void onStandby(StandbyReason reason) {
                    step();
                    running.ifPresent(run -> end(run, random.nextBoolean()));
                }
            });
            ProgramRun.Launcher launcher = confirmed::add;
            JobScheduler.of(membership).observe(this);
            JobScheduler.of(membership).add(new DeclaredJob(job, Optional.empty(), Optional.empty(), () -> launcher));
        }

        @Override
        public void warning(String ofJob, String text) {
            log.add(text);
            ledger.logged(text);
        }

        @Override
        public void recordsRejected(String reason) {
            log.add(reason);
        }

        void step() {
            if (frozen) {
                return;
            }
            running.filter(run -> run.interruption().isDone() || cluster.now().isAfter(workEnds))
                    .ifPresent(run -> end(run, !run.interruption().isDone()));
            Optional.ofNullable(confirmed.poll()).ifPresent(this::start);
        }

        private void start(ProgramRun run) {
            if (membership.stopReason(run.epoch()).isPresent()) {
                run.cancel();
                return;
            }
            ledger.started(run.due());
            boolean isRequested = PastRuns.parse(cluster.checkpoints(POOL).getOrDefault("job/tick", "")).runs().stream()
                    .anyMatch(past -> past.due() == run.due().getEpochSecond() && past.requested());
            requestedStarts += isRequested ? 1 : 0;
            running = Optional.of(run);
            workEnds = cluster.now().plusMillis(random.nextInt(random.nextInt(10) == 0 ? 5_000 : 1_000));
        }

        private void end(ProgramRun run, boolean isDone) {
            running = Optional.empty();
            if (isDone) {
                ledger.done(run.due());
            }
            run.record(isDone ? RunEnd.exited(0, "", false) : RunEnd.cutOff(run, OptionalInt.of(143), ""));
            run.end();
        }
    }
}
