package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.SupervisedProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code coordctl run} stops a healthy program only when it must, and then gives it its time. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("operations")
class PlannedStopIT {

    /** It leaves a program 2.85 s after a failure, and lasts for 7.2 s. */
    private static final String SHORT_TTL = "8s";

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;

    private final List<Process> instances = new ArrayList<>();
    private String pool = "";

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/uptime")), "it runs on Linux");
        cluster = new ClusterFixture(folder, 1);
    }

    @BeforeEach
    void makePool(TestInfo test) {
        pool = test.getTestMethod().orElseThrow().getName().substring(0, 30);
        cluster.pool(pool, SHORT_TTL);
    }

    @AfterEach
    void endInstances() throws Exception {
        for (Process instance : instances) {
            instance.destroyForcibly().waitFor();
        }
        cluster.requireNeverTwoAtOnce(pool);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void aSwitchoverWaitsForAProgramThatSavesForLongerThanItsLeaseAlsoIfItsHealthCheckFailsMeanwhile()
            throws Exception {
        Path saved = cluster.file("saved");
        String script = "trap 'touch \"$1.begun\"; sleep 8.5; touch \"$1\"; exit' TERM; \"$0\" & wait";
        track(cluster.start(
                "saving.log",
                "run",
                "--health-command=test ! -e " + saved + ".begun",
                "--health-interval=200ms",
                "--health-failures=1",
                "--pool=" + pool,
                "--id=a",
                "--state-dir=" + cluster.state(),
                "--",
                "sh",
                "-c",
                script,
                cluster.program().toString(),
                saved.toString()));
        cluster.awaitProgram(pool, 0);
        addStandby();

        assertThat(cluster.run("switchover", pool)).isZero();

        assertThat(saved).exists();
        assertThat(cluster.output()).doesNotContain("killed");
    }

    @Test
    void aProgramThatIgnoresTermIsKilledBeforeItsHandoverIsCancelledAndTheCommandSaysSo() throws Exception {
        assertThat(cluster.run("pool", "set", pool, "--drain-timeout=9s")).isZero();
        track(cluster.startRun(pool, "deaf", List.of("--label=host=deaf"), "stubborn"));
        cluster.awaitProgram(pool, 0);
        addStandby();

        assertThat(cluster.run("switchover", pool)).as(cluster::output).isZero();
        assertThat(cluster.output())
                .contains("Warning: work was killed on deaf: processes that had not stopped within");
        assertThat(cluster.file("run-deaf.log")).content().contains("Killed: processes that had not stopped within");

        cluster.awaitProgram(pool, 1);
        assertThat(cluster.run("switchover", pool)).as(cluster::output).isZero();
        assertThat(cluster.output()).doesNotContain("killed");

        cluster.awaitProgram(pool, 2);
        assertThat(cluster.run("drain", "--label=host=deaf", "--yes"))
                .as(cluster::output)
                .isZero();
        assertThat(cluster.output()).contains(pool + ": work was killed on deaf");
    }

    @Test
    void aShorterLeaseLeavesTheProgramRunning() throws Exception {
        cluster.pool(pool, "25s");
        track(cluster.startRun(pool, "a", List.of("--stop-timeout=10s")));
        SupervisedProgram program = cluster.awaitProgram(pool, 0);

        cluster.pool(pool, SHORT_TTL);
        long changed = System.nanoTime();

        // Until then, the longer lease would have stopped it.
        await().until(() -> !program.isAlive() || System.nanoTime() - changed > TimeUnit.SECONDS.toNanos(16));
        assertThat(program.isAlive()).isTrue();
    }

    @Test
    void aCheckFindsNeitherCoordctlNorItsOwnShell() throws Exception {
        Path found = cluster.file("found");
        // A stand-in for pgrep -f. The brackets keep grep from finding itself.
        String check = "grep -ls 'needl[e]-" + ProcessHandle.current().pid() + "' /proc/[0-9]*/cmdline >" + found
                + "; env >>" + found + " # needle-" + ProcessHandle.current().pid();
        Path environment = cluster.file("environment");
        track(cluster.start(
                "check.log",
                "run",
                "--pool=" + pool,
                "--id=a",
                "--state-dir=" + cluster.state(),
                "--health-command",
                check,
                "--health-interval=1h",
                "--on-primary=env >" + environment + "; exit 3",
                "--",
                cluster.program().toString()));
        cluster.awaitProgram(pool, 0);

        assertThat(found).content().contains("COORDINATOR_POOL").doesNotContain("/cmdline", "COORDCTL_LINE");
        assertThat(environment).content().contains("COORDINATOR_EPOCH").doesNotContain("COORDCTL_ARGUMENT");
        await().until(() -> cluster.run("pool", pool) == 0 && cluster.output().contains("a hook has failed on a"));
    }

    private void addStandby() throws IOException {
        track(cluster.startRun(pool, "b", List.of()));
        await().until(() -> cluster.hasSuccessor(pool));
    }

    private void track(Process instance) {
        instances.add(instance);
    }
}
