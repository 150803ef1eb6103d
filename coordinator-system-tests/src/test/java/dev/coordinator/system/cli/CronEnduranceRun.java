package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What shows only after many runs of {@code coordctl cron}. */
@Tag("jobs")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class CronEnduranceRun {

    @TempDir
    private Path folder;

    @Test
    void aJobThatLeavesAHelperWithEveryRunKeepsRunning() throws Exception {
        List<String> log = logAfter(110, List.of("* * * * * * sleep 900 &"));

        assertThat(log).anyMatch(line -> line.contains("the oldest is stopped"));
    }

    /** Sixty jobs in each second keep a small machine busy. */
    @Test
    void noRunDiesOfWritingToStandardError() throws Exception {
        List<String> log = logAfter(
                2_000,
                IntStream.range(0, 60)
                        .mapToObj(job -> "* * * * * * echo warning " + job + " >&2")
                        .toList());

        assertThat(log).noneMatch(line -> line.matches(".* exited with [1-9].*"));
        assertThat(log).filteredOn(line -> line.contains(": warning ")).hasSizeGreaterThanOrEqualTo(2_000);
    }

    private List<String> logAfter(int runs, List<String> lines) throws IOException, InterruptedException {
        try (ClusterFixture cluster = new ClusterFixture(folder, 1)) {
            Path crontab = Files.write(folder.resolve("crontab"), lines);
            Process cron = cluster.start(
                    "cron.log",
                    "cron",
                    "--seconds",
                    "--id=h",
                    "--error-lines=5",
                    "--state-dir=" + cluster.state(),
                    crontab.toString());
            await(runs + " runs")
                    .atMost(Duration.ofMinutes(10))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> Files.readAllLines(cluster.file("cron.log")).stream()
                                    .filter(line -> line.contains(" exited with "))
                                    .count()
                            >= runs);
            cron.destroy();
            assertThat(cron.waitFor()).isEqualTo(143);
            return Files.readAllLines(cluster.file("cron.log"));
        }
    }
}
