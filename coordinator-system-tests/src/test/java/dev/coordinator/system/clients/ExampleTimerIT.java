package dev.coordinator.system.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.testing.ShellSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The systemd timers of clients/examples/systemd: a host decides by its own clock whether a job may run. */
@Tag("operations")
final class ExampleTimerIT {

    private static final Path EXAMPLES =
            Path.of("..", "clients", "examples", "systemd").toAbsolutePath().normalize();
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private static Path nodeFolder;

    private static TestNode node;

    @TempDir
    Path folder;

    private String pool = "demo";

    @BeforeAll
    static void start() throws Exception {
        InstalledTools.require("curl");
        InstalledTools.require("jq");
        node = ClusterSpec.embedded("dev-node").startOne(nodeFolder);
    }

    @AfterAll
    static void stop() {
        if (node != null) { // without the tools, it was never started
            node.close();
        }
    }

    @BeforeEach
    void createFolders() throws IOException {
        Files.createDirectory(folder.resolve("x"));
        Files.createDirectory(folder.resolve("y"));
    }

    @Test
    void jobMayRunOnThePrimarysHostWhileEnoughOfTheLeaseIsLeft() throws Exception {
        assertThat(mayRun("x", 60)).isEqualTo("1: ");

        checksIn("x");
        checksIn("y");
        assertThat(mayRun("x", 60)).startsWith("0: ").isNotEqualTo("0: ");
        assertThat(mayRun("x", 120)).isEqualTo("1: ");
        assertThat(mayRun("y", 60)).isEqualTo("1: ");

        node.rest().send("POST", "/v1/pools/demo/instances/x:leave", "{}");
        checksIn("y");
        assertThat(mayRun("y", 60)).startsWith("0: ").isNotEqualTo("0: ");
        checksIn("x");
        assertThat(mayRun("x", 60)).isEqualTo("1: ");

        node.close();
        assertThat(triesToCheckIn("y")).startsWith("1: ");
        assertThat(mayRun("y", 60)).startsWith("0: ");
        node.start();
    }

    @Test
    void jobRunsWithItsFencingTokenAndNeverWithoutALease() throws Exception {
        pool = "nightly";
        assertThat(runsTheJob()).isEqualTo("0: ");

        checksIn("x");
        assertThat(runsTheJob()).matches("0: job --token [1-9][0-9]* \\(2\\)");

        node.rest().send("POST", "/v1/pools/nightly/instances/x:leave", "{}");
        checksIn("y");
        checksIn("x");
        assertThat(runsTheJob()).isEqualTo("0: ");
    }

    /** In some sandboxes the uptime follows the wall clock. */
    @Test
    void recordFromTheFutureIsIgnored() throws Exception {
        Files.writeString(folder.resolve("x").resolve("demo"), "7 99999999999\n0\n");
        assertThat(mayRun("x", 60)).isEqualTo("0: 7");

        Files.writeString(folder.resolve("x").resolve("demo"), "7 99999999999\n99999990000\n");
        assertThat(mayRun("x", 60)).isEqualTo("1: ");
    }

    /** Runs the job as the systemd unit does, for host x. */
    private String runsTheJob() throws IOException, InterruptedException {
        Path job = Files.writeString(folder.resolve("nightly-job"), "#!/bin/sh\necho job \"$*\" \"($#)\"\n");
        Files.setPosixFilePermissions(job, PosixFilePermissions.fromString("rwx------"));
        String line = Files.readAllLines(EXAMPLES.resolve("nightly@.service")).stream()
                .filter(each -> each.startsWith("ExecStart=/bin/sh -c '"))
                .findFirst()
                .orElseThrow();
        return runs(List.of(
                "/bin/sh",
                "-c",
                line.substring(line.indexOf('\'') + 1, line.lastIndexOf('\''))
                        .replace("/usr/local/bin/nightly-job", job.toString())
                        .replace("/usr/local/bin", EXAMPLES.toString())
                        .replace("/run/coordinator-check-in", place("x"))
                        .replace("%i", pool)));
    }

    @Test
    void systemdUnitsAreValid() throws Exception {
        Path analyzer = InstalledTools.require("systemd-analyze");
        try (Stream<Path> units = Files.list(EXAMPLES)) {
            for (Path unit : units.filter(each -> each.toString().contains("@")).toList()) {
                String text = Files.readString(unit).replace("/usr/local/bin", EXAMPLES.toString());
                Files.writeString(folder.resolve(unit.getFileName()), text);
            }
        }

        String printed = runs(List.of(
                analyzer.toString(),
                "verify",
                folder.resolve("coordinator-check-in@demo.timer").toString(),
                folder.resolve("nightly@demo.timer").toString()));
        assertThat(printed).startsWith("0: ").doesNotContain("Unknown", "no effect", "not executable");
    }

    /** The script gives up after three seconds, and its timer runs it again. */
    private void checksIn(String host) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(triesToCheckIn(host)).startsWith("0: "));
    }

    private String triesToCheckIn(String host) throws IOException, InterruptedException {
        return runs(List.of(script("coordinator-check-in"), pool, host, place(host)));
    }

    private String mayRun(String host, int seconds) throws IOException, InterruptedException {
        return runs(List.of(script("coordinator-is-primary"), pool, place(host), String.valueOf(seconds)));
    }

    private String place(String host) {
        return folder.resolve(host).toString();
    }

    private static String script(String name) {
        return EXAMPLES.resolve(name).toString();
    }

    /** Exit status and output of a command. */
    private String runs(List<String> command) throws IOException, InterruptedException {
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        if (Path.of(command.get(0)).startsWith(EXAMPLES)) {
            builder.environment().putAll(ShellSetting.all(folder)); // None of them may matter.
        }
        builder.environment().put("COORDINATOR_URLS", "http://127.0.0.1:1/, " + node.url() + "/ ,");
        Process process = builder.start();
        if (!process.waitFor(60, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
        return process.exitValue() + ": " + Files.readString(output).strip();
    }
}
