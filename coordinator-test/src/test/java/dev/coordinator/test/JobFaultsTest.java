package dev.coordinator.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.internal.job.JobRunner;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobSchedule;
import dev.coordinator.lease.JobRoom;
import dev.coordinator.testing.ForwardingTime;
import dev.coordinator.testing.JobLedger;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.testing.SearchDepth;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Future;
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

/** A job that is due every two seconds on three instances with skewed clocks: the real client and rules, simulated time. In two of three seeds, an operator also pauses it, resumes it and requests runs. */
@Tag("search")
final class JobFaultsTest {

    private static final String POOL = "jobs";
    private static final String RUN = "job-run/tick";
    private static final String PAUSE = "job-pause/tick";
    private static final Logger CLIENT_LOG = Logger.getLogger("dev.coordinator.client");
    private static final JobSchedule EVERY_TWO_SECONDS =
            new JobSchedule.LocalTimes(local -> local.plusSeconds(2 - local.getSecond() % 2), ZoneOffset.UTC);

    private final List<JobInstance> instances = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private TestCluster cluster = new TestCluster();
    private Random random = new Random(0);
    private JobLedger ledger = new JobLedger(false);
    private JobDefinition job = job(false);
    private Optional<Instant> pausedAt = Optional.empty();
    private int requestedStarts;
    private final ManualTime time = new ManualTime().setWallClock(Instant.parse("2026-01-01T00:00:00Z"));

    @BeforeEach
    void silenceClients() {
        CLIENT_LOG.setLevel(Level.SEVERE);
    }

    @AfterEach
    void close() {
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
            instances.add(new JobInstance("i" + i, Duration.ofMillis((i - 1L) * (1_000 + random.nextInt(4_000)))));
        }
        pass(5_000);

        for (int fault = 0; fault < 200; fault++) {
            pass(random.nextInt(8_000));
            if (random.nextBoolean()) {
                passUntilAWriteIsUnderWay();
            }
            if (hasOperator) {
                operate();
            }
            injectFault();
        }
        resume();
        pass(30_000);

        String record = primary().checkpoint();
        assertThat(cluster.checkpoints(POOL)).as("all requests were followed").containsOnlyKeys("job/tick");
        assertThat(requestedStarts > 10).isEqualTo(hasOperator);
        ledger.requireDoneOrReported(count(record, "missed"), count(record, "interrupted"));
        assertThat(ledger.doneCount()).isGreaterThan(200);
        assertThat(log).anyMatch(line -> line.contains("missed")).anyMatch(line -> line.contains("was interrupted"));
    }

    @Test
    void withoutRoomForItsRecordAJobReportsThatOnceAndRunsWhenThereIsRoom() {
        setOtherRecords("{\"next\":1}");
        JobInstance instance = new JobInstance("a", Duration.ZERO);
        instances.add(instance);
        pass(20_000);
        assertThat(ledger.doneCount()).isZero();
        assertThat(log).singleElement().asString().contains("no run starts", "job/tick", "TOO_LARGE");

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
        long now = time.instant().getEpochSecond();
        switch (random.nextInt(4)) {
            case 0 -> cluster.setCheckpoints(POOL, Map.of(RUN, "{\"at\":" + now + "}"));
            case 1 -> {
                if (pausedAt.isEmpty()) {
                    pausedAt = Optional.of(time.instant());
                    cluster.setCheckpoints(POOL, Map.of(PAUSE, "{\"at\":" + now + "}"));
                }
            }
            default -> resume();
        }
    }

    private void resume() {
        pausedAt.ifPresent(from -> {
            String times = "{\"from\":%d,\"at\":%d}"
                    .formatted(from.getEpochSecond(), time.instant().getEpochSecond());
            cluster.setCheckpoints(POOL, Map.of(PAUSE, "", "job-resume/tick", times));
            ledger.paused(from, time.instant());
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
                instances.add(new JobInstance(victim.name, victim.skew));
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

    /** The cluster rejects a successor that has not checked in since its last fault. */
    private void switchOver() {
        for (int attempt = 0; ; attempt++) {
            try {
                JobInstance old = primary();
                cluster.makePrimary(instances.get((instances.indexOf(old) + 1 + random.nextInt(2)) % 3).name);
                return;
            } catch (IllegalStateException rejected) {
                assertThat(attempt).as(rejected.getMessage()).isLessThan(20);
                pass(1_000);
            }
        }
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
        }
    }

    /** Stops before, at or after the commit. */
    private void passUntilAWriteIsUnderWay() {
        for (int i = 0; i < 100 && primary().write.isEmpty(); i++) {
            pass(100);
        }
        advance(random.nextInt(3));
    }

    private void advance(int millis) {
        time.advance(Duration.ofMillis(millis));
        cluster.advance(Duration.ofMillis(millis));
    }

    private static long count(String record, String field) {
        return Pattern.compile("\"" + field + "\":(\\d+)")
                .matcher(record)
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .sum();
    }

    /** A process that uses its runner as {@code coordctl run} does. Some runs need longer than the period. */
    private final class JobInstance implements PrimaryListener {

        final String name;
        final Duration skew;
        final Membership membership;
        final JobRunner runner;
        /** Lines of the latest write. They don't count if that write is taken back. */
        final List<String> reports = new ArrayList<>();

        boolean frozen;
        Optional<Epoch> epoch = Optional.empty();
        Optional<Future<?>> write = Optional.empty();
        Optional<Instant> running = Optional.empty();
        Optional<Instant> ending = Optional.empty();
        Instant workEnds = Instant.MIN;
        /** The checkpoints in the cluster when the latest start was sent. */
        Map<String, String> beforeStart = Map.of();

        JobInstance(String name, Duration skew) {
            this.name = name;
            this.skew = skew;
            this.runner = new JobRunner(
                    job,
                    line -> {
                        log.add(line);
                        reports.add(line);
                        ending = Optional.empty(); // Not confirmed.
                    },
                    new ForwardingTime(time) {
                        @Override
                        public Instant instant() {
                            return super.instant().plus(skew);
                        }
                    });
            this.membership = cluster.client(name).join(Member.of(POOL, name), this);
        }

        @Override
        public void onPrimary(Epoch granted) {
            epoch = Optional.of(granted);
        }

        /** Half of the runs end while the instance drains. */
        @Override
        public void onStandby(StandbyReason reason) {
            Epoch old = epoch.orElseThrow();
            epoch = Optional.empty();
            if (awaitWrite().isPresent()) {
                reports.clear();
                write = Optional.of(runner.cancel(membership, old));
            } else if (running.isPresent() && random.nextBoolean()) {
                finish(old);
            }
            running = Optional.empty();
            awaitWrite();
            countReports();
        }

        void step() {
            if (frozen
                    || epoch.isEmpty()
                    || write.filter(pending -> !pending.isDone()).isPresent()) {
                return;
            }
            if (write.isPresent()) {
                Optional<Instant> due = settle();
                countReports();
                if (due.isPresent() && membership.isPrimary()) {
                    ledger.started(due.get());
                    requirePauseIsFollowed();
                    running = due;
                    workEnds = time.instant().plusMillis(random.nextInt(random.nextInt(10) == 0 ? 5_000 : 1_000));
                }
            } else if (running.isEmpty()) {
                beforeStart = cluster.checkpoints(POOL);
                write = Optional.of(runner.advance(membership, epoch.get()));
                if (write.get().isDone()) {
                    assertThat(settle()).isEmpty();
                }
            } else if (time.instant().isAfter(workEnds)) {
                finish(epoch.get());
            }
        }

        private void countReports() {
            reports.forEach(ledger::logged);
            reports.clear();
        }

        private void requirePauseIsFollowed() {
            if (beforeStart.containsKey(RUN)) {
                requestedStarts++;
            } else if (pausedAt.isPresent()) {
                assertThat(beforeStart).as("a start in a pause").doesNotContainKey(PAUSE);
            }
        }

        private void finish(Epoch writer) {
            ledger.done(running.orElseThrow());
            ending = running;
            running = Optional.empty();
            write = Optional.of(runner.finish(membership, writer, true));
        }

        private Optional<Instant> awaitWrite() {
            for (int i = 0; write.isPresent() && !write.get().isDone(); i++) {
                assertThat(i).as("a write ends with its lease").isLessThan(1_000);
                advance(10);
            }
            return write.isPresent() ? settle() : Optional.empty();
        }

        private Optional<Instant> settle() {
            write = Optional.empty();
            Optional<Instant> due = runner.settle();
            ending.ifPresent(ledger::recorded);
            ending = Optional.empty();
            return due;
        }

        String checkpoint() {
            return membership.checkpoints(epoch.orElseThrow()).get("job/tick").orElseThrow();
        }
    }
}
