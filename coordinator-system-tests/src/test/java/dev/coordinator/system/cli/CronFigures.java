package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import dev.coordinator.system.harness.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Measures many jobs of one host that are due in the same second, with a lease of 20 s. It needs a quiet machine. */
@Tag("jobs")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class CronFigures {

    private static final int JOBS = Integer.getInteger("cron.jobs", 100);
    private static final int ROUNDS = Integer.getInteger("cron.rounds", 5);
    private static final int PERIOD_SECONDS = 20;
    private static final int MILLIS_PER_TICK = 10;

    @TempDir
    private Path folder;

    @Test
    void noRunIsInterruptedOrMissed() throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(folder, 1)) {
            Path log = cluster.file("cron.log");
            Process cron = cluster.start(
                    "cron.log",
                    "cron",
                    "--seconds",
                    "--id=h",
                    "--lease-ttl=20s",
                    "--state-dir=" + cluster.state(),
                    crontab().toString());
            await("all jobs").until(() -> count(log, "The next run is due") >= JOBS);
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
                    "CRON %d jobs at once, %d runs: CPU per run %d ms in coordctl and %d ms in its children; the last run ends %d to %d ms after the due time; load %s%n",
                    JOBS,
                    runs,
                    (after[0] - before[0]) / runs,
                    (after[1] - before[1]) / runs,
                    rounds.getMin(),
                    rounds.getMax(),
                    Files.readString(Path.of("/proc/loadavg")).strip());
        }
    }

    private Path crontab() throws IOException {
        return Files.write(
                folder.resolve("crontab"),
                IntStream.range(0, JOBS)
                        .mapToObj(job -> "*/" + PERIOD_SECONDS + " * * * * * true " + job)
                        .toList());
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
