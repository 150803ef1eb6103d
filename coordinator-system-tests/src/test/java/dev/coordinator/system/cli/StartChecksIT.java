package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.system.harness.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the cluster shows about hosts of {@code coordctl run} and {@code coordctl cron} that can't start a program. */
@Timeout(180)
@Tag("operations")
final class StartChecksIT {

    private static final Duration INTERVAL = Duration.ofSeconds(10);

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/uptime")), "it runs on Linux");
        cluster = new ClusterFixture(folder, 1);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void aDeletedProgramIsFoundOnTheStandbyAndItsFailureOutlastsTheProcess() throws Exception {
        cluster.pool("orders", INTERVAL.toSeconds() + "s", "40s");
        Path onA = program("serve-a", "exec sleep 600");
        Path onB = program("serve-b", "exec sleep 600");
        Process a = run("a", onA);
        awaitLog("a", "Primary, epoch");
        Process b = run("b", onB);
        awaitLog("b", "Standby");

        Files.delete(onB);

        await("the doubt").atMost(INTERVAL.multipliedBy(2)).untilAsserted(() -> {
            cluster.run("doctor", "-o", "json");
            assertThat(cluster.output()).contains("start-doubted", "on b: " + onB + " does not exist");
        });
        awaitOutput("may fail to start on b", "explain", "orders", "-o", "json");
        assertThat(cluster.hasSuccessor("orders")).isTrue();

        a.destroy();

        assertThat(b.waitFor()).isEqualTo(127);
        assertThat(cluster.run("doctor", "-o", "json")).isEqualTo(1);
        assertThat(cluster.output()).contains("start-impossible", "run " + onB + ": No such file or directory");
        awaitOutput("run " + onB + ": No such file", "history", "orders", "-o", "json");
        assertThat(cluster.nodes().node(0).rest().text("/metrics"))
                .contains(
                        "coordinator_pools_unable_to_start 1.0",
                        "coordinator_host_problems{kind=\"start_failed\"} 1.0");
    }

    @Test
    void aRunThatCannotStartHasFailedAndItsHostWaitsForTheProgram() throws Exception {
        Path crontab = Files.writeString(
                cluster.file("jobs"), """
                PATH=%s
                # name: report
                * * * * * * report
                """.formatted(cluster.file("report").getParent()));
        Process cron = cluster.start(
                "c.log", "cron", "--seconds", "--id=c", "--state-dir=" + cluster.state(), crontab.toString());

        awaitOutput("not started: report is not found in PATH", "jobs", "show", "cron/jobs/report", "-o", "json");
        awaitOutput("start its program: report is not found in PATH", "instances", "cron/jobs/report", "-o", "json");
        awaitOutput("start-impossible", "pool", "cron/jobs/report", "-o", "json");

        program("report", "echo done");

        awaitLog("c", "report: done");
        await("the end of the finding")
                .until(() -> cluster.run("pool", "cron/jobs/report", "-o", "json") == 0
                        && !cluster.output().contains("\"start-"));
        cron.destroy();
    }

    /** The program appears complete, because a host may start it at once. */
    private static Path program(String name, String script) throws IOException {
        Path draft = Files.writeString(cluster.file("draft"), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rwx------"));
        return Files.move(draft, cluster.file(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private static Process run(String id, Path program) throws IOException {
        return cluster.start(
                id + ".log",
                "run",
                "--pool=orders",
                "--id=" + id,
                "--state-dir=" + cluster.state(),
                "--",
                program.toString());
    }

    private static void awaitOutput(String text, String... command) {
        await(text).untilAsserted(() -> {
            cluster.run(command);
            assertThat(cluster.output()).contains(text);
        });
    }

    private static void awaitLog(String id, String text) {
        await(text)
                .untilAsserted(
                        () -> assertThat(cluster.file(id + ".log")).content().contains(text));
    }
}
