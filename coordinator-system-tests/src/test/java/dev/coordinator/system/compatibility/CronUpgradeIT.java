package dev.coordinator.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.InstalledRelease;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.system.harness.TestNode;
import dev.coordinator.testing.JobLedger;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two hosts of a crontab go from 2.0.0, which has a pool for each job, to this release, and back. */
@Tag("stress")
final class CronUpgradeIT {

    private static final String POOL = "cron/billing";
    private static final String CRONTAB = """
            # name: tick
            */2 * * * * * echo "$COORDINATOR_DUE $COORDINATOR_INSTANCE $COORDINATOR_EPOCH $($COORDINATOR_CHECKPOINT get last)" >>TICKS; $COORDINATOR_CHECKPOINT set last "$COORDINATOR_DUE"
            # name: paused
            0 0 0 29 2 * true
            0 0 0 29 2 * $COORDINATOR_CHECKPOINT set last never
            """;

    private record Tick(Instant due, String host, long epoch, String dueBefore) {}

    @TempDir
    private Path folder;

    private final Path earlier = Release.builtCheckout();
    private ClusterFixture cluster;
    private Path crontab;

    @ParameterizedTest
    @CsvSource({"false, false", "true, true"})
    void noRunIsRepeatedOrLostAndJobsKeepTheirNamesRecordsAndPauses(boolean hasOldNode, boolean isDirectory)
            throws Exception {
        ClusterSpec spec = hasOldNode ? ClusterSpec.nodes(1).ofRelease(earlier) : ClusterSpec.dev();
        try (ClusterFixture started = new ClusterFixture(folder, spec)) {
            cluster = started;
            crontab = folder.resolve("billing");
            Path file = isDirectory ? Files.createDirectory(crontab).resolve("shop") : crontab;
            Files.writeString(
                    file,
                    CRONTAB.replace(
                            "TICKS", Files.createFile(folder.resolve("ticks")).toString()));
            String ownPools = POOL + (isDirectory ? "/shop/" : "/");
            String inPool = isDirectory ? "shop:" : "";
            Process a = start("a", earlier);
            Process b = start("b", earlier);
            awaitTicks(2);
            await("the pause").until(() -> cluster.run("jobs", "pause", ownPools + "paused", "--reason=repair") == 0);
            List<String> names = jobsIn(ownPools).keySet().stream().sorted().toList();
            assertThat(names).hasSize(3);

            a = restart(a, "a", ServerProcess.THIS_RELEASE);
            assertThat(awaitTicks(2))
                    .as("beside a host of 2.0.0")
                    .extracting(Tick::host)
                    .containsOnly("b");
            b = restart(b, "b", ServerProcess.THIS_RELEASE);
            awaitTicks(2);

            Map<String, JsonObject> moved = jobsIn(POOL);
            assertThat(moved.keySet())
                    .containsAll(names.stream().map(name -> inPool + name).toList());
            assertThat(moved.get(inPool + "paused").toString()).contains("repair");
            if (!hasOldNode) {
                assertThat(moved).hasSize(3);
                assertThat(moved.get("tick").getAsJsonArray("runs").size()).isGreaterThan(4);
                assertThat(cluster.run("jobs")).isZero();
                assertThat(cluster.output()).doesNotContain(ownPools);
            }

            a = restart(a, "a", earlier);
            assertThat(awaitTicks(2))
                    .as("beside a host that has gone back")
                    .extracting(Tick::host)
                    .containsOnly("b");
            stop(a, b);
            goBack(isDirectory);
            a = start("a", earlier);
            awaitTicks(2);

            Map<String, JsonObject> spread = jobsIn(ownPools);
            assertThat(spread.keySet()).containsExactlyInAnyOrderElementsOf(names);
            assertThat(spread.get("paused").toString()).contains("repair");
            assertThat(spread.values())
                    .filteredOn(job -> job.get("paused").getAsBoolean())
                    .hasSize(1);
            stop(a);
            verify(jobsIn(ownPools).get("tick"));
        }
    }

    @Test
    void aCrontabWhoseRecordsNeedTheNewRulesDoesNotWaitForThem() throws Exception {
        try (ClusterFixture started =
                new ClusterFixture(folder, ClusterSpec.nodes(1).ofRelease(earlier))) {
            cluster = started;
            String idleLines = IntStream.range(0, 37)
                    .mapToObj(line -> "0 0 0 29 2 * true " + line + "\n")
                    .collect(Collectors.joining());
            crontab = Files.writeString(
                    folder.resolve("billing"),
                    CRONTAB.replace(
                                    "TICKS",
                                    Files.createFile(folder.resolve("ticks")).toString())
                            + idleLines);
            Process host = start("a", earlier);
            await("all jobs").until(() -> jobsIn(POOL + "/").size() == 40);
            awaitTicks(2);
            stop(host);
            TestNode node = cluster.nodes().node(0);
            node.process().stop();
            node.startWith(ServerProcess.THIS_RELEASE);
            await("the upgraded node").ignoreExceptions().until(node.rest()::isReady);
            assertThat(node.awaitStatus().hasUpgrade()).isTrue();

            host = start("a", ServerProcess.THIS_RELEASE);
            awaitTicks(2);
            stop(host);

            assertThat(jobsIn(POOL)).hasSize(40);
            verify(jobsIn(POOL).get("tick"));
        }
    }

    private void verify(JsonObject job) throws IOException {
        List<Tick> ticks = ticks();
        JobLedger ledger = new JobLedger(false);
        for (Tick tick : ticks) {
            ledger.started(tick.due());
            ledger.done(tick.due());
        }
        var _ = ledger.requireDoneOrReported(
                job.get("missed").getAsLong(), job.get("interrupted").getAsLong());
        for (int at = 1; at < ticks.size(); at++) {
            assertThat(ticks.get(at).dueBefore())
                    .as("its checkpoint")
                    .isEqualTo(ticks.get(at - 1).due().toString());
            assertThat(ticks.get(at).epoch())
                    .as("its fencing token")
                    .isGreaterThanOrEqualTo(ticks.get(at - 1).epoch());
        }
    }

    /** Runs the script of the manual. */
    private void goBack(boolean isDirectory) throws IOException, InterruptedException {
        String page = Files.readString(BuildFiles.ROOT.resolve("docs/reference/cron-details.md"));
        String script = page.replaceFirst("(?s).*### Going back to 2.0.0.*?```sh\n(.*?)```.*", "$1")
                .replace("is_directory=false", "is_directory=" + isDirectory);
        Map<String, String> variables = Map.of(
                "COORDCTL_ENDPOINTS",
                cluster.nodes().endpointList(),
                "PATH",
                InstalledRelease.scriptsOf(earlier) + ":" + System.getenv("PATH"));
        Process shell = cluster.started(ClusterFixture.withCleanEnvironment(variables, "bash", "-e", "-c", script)
                .directory(folder.toFile())
                .redirectErrorStream(true));
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
    }

    /** By name. Of the crontab's pool itself, or of those below it. */
    private Map<String, JsonObject> jobsIn(String prefix) {
        assertThat(cluster.run("jobs", "--prefix=" + prefix, "-o", "json")).isZero();
        return ClusterCli.parseJson(cluster.output()).getAsJsonArray("jobs").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(job ->
                        prefix.endsWith("/") || job.get("pool").getAsString().equals(prefix))
                .collect(Collectors.toMap(job -> job.get("name").getAsString(), job -> job));
    }

    /** Waits for so many further runs, and returns them. */
    private List<Tick> awaitTicks(int count) throws IOException {
        int known = ticks().size();
        List<Tick> all = await(count + " more runs").until(this::ticks, ticks -> ticks.size() >= known + count);
        return all.subList(known, all.size());
    }

    private List<Tick> ticks() throws IOException {
        return Files.readAllLines(folder.resolve("ticks")).stream()
                .map(line -> line.split(" ", -1))
                .map(words -> new Tick(Instant.parse(words[0]), words[1], Long.parseLong(words[2]), words[3]))
                .toList();
    }

    private Process restart(Process running, String host, Path release) throws Exception {
        stop(running);
        return start(host, release);
    }

    private static void stop(Process... hosts) throws InterruptedException {
        for (Process host : hosts) {
            host.destroy();
            host.waitFor();
        }
    }

    /** Returns when it has read the crontab. */
    private Process start(String host, Path release) throws IOException {
        Path log = Files.createTempFile(folder, host, ".log");
        Process cron = cluster.started(ClusterFixture.withCleanEnvironment(
                        Map.of("COORDCTL_ENDPOINTS", cluster.nodes().endpointList()),
                        InstalledRelease.scriptsOf(release).resolve("coordctl").toString(),
                        "cron",
                        "--seconds",
                        "--id=" + host,
                        "--state-dir=" + cluster.state(),
                        crontab.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile()));
        await("the start of " + host)
                .untilAsserted(() -> assertThat(log).content().contains("Read "));
        return cron;
    }
}
