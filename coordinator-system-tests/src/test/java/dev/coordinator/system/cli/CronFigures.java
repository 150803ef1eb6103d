package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.InstalledRelease;
import dev.coordinator.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Measures one host with many jobs, and the same for the release that {@code -Dupgrade.from} names. It needs a quiet machine.
 */
@Tag("jobs")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class CronFigures {

    private static final int JOBS = Integer.getInteger("cron.jobs", 100);
    private static final int ROUNDS = Integer.getInteger("cron.rounds", 5);
    private static final int PERIOD_SECONDS = 20;
    private static final int IDLE_JOBS = 1_000;

    /** Java returns the memory of the start once a minute. */
    private static final Duration SETTLING = Duration.ofSeconds(70);

    private static final Duration IDLE_TIME = Duration.ofSeconds(60);
    private static final int MILLIS_PER_TICK = 10;

    @TempDir
    private Path folder;

    static Stream<Path> releases() {
        return Stream.concat(
                Stream.of(ServerProcess.THIS_RELEASE),
                Stream.ofNullable(System.getProperty("upgrade.from")).map(Path::of));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void idleJobs(Path release) throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(folder, 1)) {
            int hour = (ZonedDateTime.now(ZoneOffset.UTC).getHour() + 12) % 24;
            Process cron = startCron(cluster, release, "1024", IDLE_JOBS, "0 0 " + hour + " * * *", "--time-zone=UTC");
            requireNoExitWithin(SETTLING, cron);
            long before = cpuMillis(cron)[0];
            requireNoExitWithin(IDLE_TIME, cron);

            String status = Files.readString(Path.of("/proc/" + cron.pid() + "/status"));
            System.out.printf(
                    "CRON %s, %d idle jobs: %.1f %% of a core, %d MiB, %d threads%n",
                    release,
                    IDLE_JOBS,
                    100.0 * (cpuMillis(cron)[0] - before) / IDLE_TIME.toMillis(),
                    numberIn(status, "VmRSS") / 1_024,
                    numberIn(status, "Threads"));
        }
    }

    private static void requireNoExitWithin(Duration time, Process cron) throws InterruptedException {
        assertThat(cron.waitFor(time.toMillis(), TimeUnit.MILLISECONDS)).isFalse();
    }

    private static long numberIn(String status, String field) {
        return Long.parseLong(status.replaceFirst("(?s).*" + field + ":\\s*(\\d+).*", "$1"));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void jobsThatAreDueAtOnce(Path release) throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(folder, 1)) {
            Path log = cluster.file("cron.log");
            Process cron =
                    startCron(cluster, release, "4096", JOBS, "*/" + PERIOD_SECONDS + " * * * * *", "--lease-ttl=20s");
            long first = Instant.now().getEpochSecond() / PERIOD_SECONDS * PERIOD_SECONDS + PERIOD_SECONDS;
            awaitRound(log, first); // It warms the JVM up.
            long[] before = cpuMillis(cron);
            LongSummaryStatistics rounds = new LongSummaryStatistics();
            for (int round = 1; round <= ROUNDS; round++) {
                rounds.accept(awaitRound(log, first + (long) round * PERIOD_SECONDS));
            }
            long[] after = cpuMillis(cron);

            assertThat(Files.readAllLines(log))
                    .noneMatch(line -> line.contains("interrupted") || line.contains("missed"));
            long runs = (long) JOBS * ROUNDS;
            System.out.printf(
                    "CRON %s, %d jobs at once, %d runs: CPU per run %d ms in coordctl and %d ms in its children; the last run ends %d to %d ms after the due time; load %s%n",
                    release,
                    JOBS,
                    runs,
                    (after[0] - before[0]) / runs,
                    (after[1] - before[1]) / runs,
                    rounds.getMin(),
                    rounds.getMax(),
                    Files.readString(Path.of("/proc/loadavg")).strip());
        }
    }

    /** Returns when all jobs are scheduled. */
    private Process startCron(
            ClusterFixture cluster, Path release, String openFiles, int jobs, String schedule, String option)
            throws IOException {
        Path crontab = Files.write(
                folder.resolve("crontab"),
                IntStream.range(0, jobs)
                        .mapToObj(job -> schedule + " true " + job)
                        .toList());
        Path log = cluster.file("cron.log");
        Process cron = cluster.started(ClusterFixture.withCleanEnvironment(
                        Map.of("COORDCTL_ENDPOINTS", cluster.nodes().endpointList()),
                        "sh",
                        "-c",
                        "ulimit -Sn $0 && exec \"$@\"",
                        openFiles,
                        InstalledRelease.scriptsOf(release).resolve("coordctl").toString(),
                        "cron",
                        "--seconds",
                        "--id=h",
                        option,
                        "--state-dir=" + cluster.state(),
                        crontab.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile()));
        await("all jobs").atMost(Duration.ofMinutes(5)).until(() -> count(log, "The next run is due") >= jobs);
        return cron;
    }

    /** Returns how long after the due time the last run has ended, in milliseconds. */
    private static long awaitRound(Path log, long dueSeconds) {
        Instant due = Instant.ofEpochSecond(dueSeconds);
        await("the runs for " + due).until(() -> count(log, "The run for " + due + " exited with 0") == JOBS);
        return Duration.between(due, Instant.now()).toMillis();
    }

    private static long count(Path log, String text) throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line -> line.contains(text))
                .count();
    }

    /** CPU time of the process itself, and of all its children that have ended. */
    private static long[] cpuMillis(Process process) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
        long[] ticks = Splitter.on(' ')
                .splitToStream(stat.substring(stat.lastIndexOf(')') + 2))
                .skip(11)
                .limit(4)
                .mapToLong(Long::parseLong)
                .toArray();
        return new long[] {(ticks[0] + ticks[1]) * MILLIS_PER_TICK, (ticks[2] + ticks[3]) * MILLIS_PER_TICK};
    }
}
