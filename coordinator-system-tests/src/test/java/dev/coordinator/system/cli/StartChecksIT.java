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
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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
    void aProgramThatKeepsExitingWithAnErrorIsAProblem() throws Exception {
        assertThat(runOnce("exit 7")).isEqualTo(7);
        assertThat(runOnce("kill -TERM $$")).as("an orderly end").isEqualTo(143);
        for (int failures = 0; failures < 3; failures++) {
            assertThat(cluster.run("pool", "crashing", "-o", "json")).isZero();
            assertThat(cluster.output()).doesNotContain("keeps-failing");
            assertThat(runOnce("exit 7")).isEqualTo(7);
        }

        assertThat(cluster.run("doctor", "-o", "json")).isEqualTo(1);
        assertThat(cluster.output()).contains("keeps-failing", "the program has exited with 7");
        assertThat(cluster.run("pool", "crashing", "-o", "json")).isZero();
        assertThat(cluster.output()).contains("CHANGE_CAUSE_WORK_FAILED");
        assertThat(cluster.run("pool", "delete", "crashing", "--yes")).isZero();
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
    void aJobKeepsItsScheduleWhileAllHostsHaveADoubtAndThenMovesToOneWithout() throws Exception {
        Process c = cron("c", "tell-monitor start; echo saved in $COORDINATOR_EPOCH; tell-monitor end");
        awaitLog("c", "tell-monitor is not found in PATH");
        awaitLog("c", "saved in");
        Process d = cron("d", "tell-monitor start; echo saved in $COORDINATOR_EPOCH; tell-monitor end");
        awaitOutput("may fail to start on c, d", "pool", "cron/jobs", "-o", "json");
        long before = Math.max(longestSeries("c"), longestSeries("d"));
        await("further runs in one epoch").until(() -> Math.max(longestSeries("c"), longestSeries("d")) >= before + 3);
        cluster.run("pool", "cron/jobs", "-o", "json");
        assertThat(cluster.output()).doesNotContain("start-failed", "start-impossible");

        Process e = cron("e", "echo saved");

        awaitLog("e", "report: saved");
        List.of(c, d, e).forEach(Process::destroy);
    }

    @Test
    void aLivenessCommandThatIsMissingIsReportedAndStopsNothing() throws Exception {
        Process run = cluster.start(
                "f.log",
                "run",
                "--pool=web",
                "--id=f",
                "--state-dir=" + cluster.state(),
                "--liveness-command=/missing/probe",
                "--liveness-start-period=0s",
                "--liveness-interval=100ms",
                "--liveness-failures=1",
                "--",
                "sleep",
                "600");

        awaitOutput("its liveness check has no effect", "pool", "web", "-o", "json");

        assertThat(cluster.file("f.log")).content().doesNotContain("Stopping");
        run.destroy();
    }

    @Test
    void aProgramThatExitsWith127HasStarted() throws Exception {
        assertThat(cluster.start(
                                "g.log",
                                "run",
                                "--pool=script",
                                "--id=g",
                                "--state-dir=" + cluster.state(),
                                "--",
                                "sh",
                                "-c",
                                "exit 127")
                        .waitFor())
                .isEqualTo(127);

        assertThat(cluster.run("pool", "script", "-o", "json")).isZero();
        assertThat(cluster.output()).doesNotContain("\"start-");
    }

    /** On one machine, the hosts have their files in different folders. That looks like unrelated crontabs. */
    private static Process cron(String id, String line) throws IOException {
        Path crontab = Files.writeString(
                Files.createDirectory(cluster.file(id)).resolve("jobs"),
                "PATH=/usr/bin:/bin\n# name: report\n* * * * * * " + line + "\n");
        return cluster.start(
                id + ".log",
                "cron",
                "--seconds",
                "--accept=other-crontab",
                "--id=" + id,
                "--state-dir=" + cluster.state(),
                crontab.toString());
    }

    /** The most runs that this host has done in one epoch. */
    private static long longestSeries(String id) throws IOException {
        return Pattern.compile("saved in \\d+")
                .matcher(Files.readString(cluster.file(id + ".log")))
                .results()
                .collect(Collectors.groupingBy(MatchResult::group, Collectors.counting()))
                .values()
                .stream()
                .max(Long::compare)
                .orElse(0L);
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

    private static int runOnce(String script) throws IOException, InterruptedException {
        return cluster.start(
                        "crashing.log",
                        "run",
                        "--pool=crashing",
                        "--id=a",
                        "--state-dir=" + cluster.state(),
                        "--",
                        "sh",
                        "-c",
                        script)
                .waitFor();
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
