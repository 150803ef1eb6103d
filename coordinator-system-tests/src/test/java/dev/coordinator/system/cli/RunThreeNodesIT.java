package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.SupervisedProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code coordctl run} and {@code coordctl watch} while nodes of a cluster of three are killed or suspended, observed by what the
 * programs write.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("operations")
class RunThreeNodesIT {

    private static final Pattern REMAINING = Pattern.compile("\"leaseRemainingMs\": \"(\\d+)\"");

    private static final Pattern SEQUENCE_OF_A = Pattern.compile("(?s)\"instanceId\": \"a\".*?\"seq\": \"(\\d+)\"");

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;

    private String pool = "";

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/uptime")), "it runs on Linux");
        cluster = new ClusterFixture(folder, 3);
    }

    @BeforeEach
    void startMissingNodesAndNamePool(TestInfo test) throws IOException {
        cluster.nodes().startMissing();
        pool = test.getTestMethod().orElseThrow().getName();
    }

    /** No test may run two programs of a pool at the same time. */
    @AfterEach
    void assertProgramsNeverOverlapped() throws Exception {
        cluster.requireNeverTwoAtOnce(pool);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void aProgramSurvivesTheLossOfTheLeader() throws Exception {
        cluster.pool(pool, "60s");
        Process coordctl = run("a");
        SupervisedProgram before = cluster.awaitProgram(pool, 0);
        Process rival = run("b");
        awaitSuccessor();
        int old = cluster.nodes().awaitLeader();

        cluster.nodes().kill(old);
        awaitRenewal();
        assertThat(cluster.nodes().awaitLeader()).isNotEqualTo(old);
        cluster.nodes().launchMissing();

        assertThat(cluster.programs(pool)).hasSize(1);
        assertThat(before.isAlive()).isTrue();
        stop(coordctl, 3);
        assertThat(cluster.awaitProgram(pool, 1).instance()).isEqualTo("b");
        stop(rival, 3);
    }

    @Test
    void aProgramSurvivesARestartOfAllNodesWithinItsLease() throws Exception {
        cluster.pool(pool, "60s");
        Process coordctl = run("a");
        SupervisedProgram before = cluster.awaitProgram(pool, 0);

        cluster.nodes().killAll();
        cluster.nodes().launchMissing();
        awaitRenewal();

        assertThat(cluster.programs(pool)).hasSize(1);
        assertThat(before.isAlive()).isTrue();
        stop(coordctl, 3);
    }

    /**
     * A program that ignores TERM is killed when its last renewed lease ends, and not long before. One that obeys stops earlier, by
     * the safety margin and no more.
     */
    @Test
    void withoutNodesTheProgramRunsForItsLeaseAndNoLonger() throws Exception {
        cluster.pool(pool, "18s");
        double lease = 18 * 0.9;
        Process coordctl = runStubborn("a");
        SupervisedProgram before = cluster.awaitProgram(pool, 0);
        String other = pool + "-too";
        cluster.pool(other, "18s");
        Process obedient = cluster.startRun(other, "b", List.of());
        SupervisedProgram obeying = cluster.awaitProgram(other, 0);
        await().atMost(ClusterFixture.PATIENCE)
                .until(() -> remainingMillis(pool) > 16_900 && remainingMillis(other) > 16_900);
        double beforeKill = uptime();

        cluster.nodes().killAll();
        double killed = uptime();
        cluster.awaitEnd(obeying);
        cluster.awaitEnd(before);

        double last = cluster.programs(pool).get(0).last();
        assertThat(last).isBetween(beforeKill + lease / 2, killed + lease);
        assertThat(cluster.programs(other).get(0).last()).isBetween(beforeKill + lease * 0.6, killed + lease);
        obedient.destroy();
        cluster.nodes().launchMissing();
        assertThat(cluster.awaitProgram(pool, 1).epoch()).isGreaterThan(before.epoch());
        coordctl.destroy();
        assertThat(coordctl.waitFor()).isEqualTo(137); // Exit status of the program that ignores TERM.
    }

    /** The lease is long enough for delayed check-ins on a busy machine. */
    @Test
    void aSuspendedRunLosesItsProgramEvenWhenTheLeaderIsLost() throws Exception {
        cluster.pool(pool, "12s");
        Process frozen = runStubborn("a");
        SupervisedProgram before = cluster.awaitProgram(pool, 0);
        Process rival = run("b");
        awaitSuccessor();

        ClusterFixture.signal("STOP", frozen.pid());
        cluster.nodes().kill(cluster.nodes().awaitLeader());
        SupervisedProgram after = cluster.awaitProgramOf("b", pool, before);

        assertThat(after.epoch()).isGreaterThan(before.epoch());
        assertThat(before.isAlive()).isFalse();
        cluster.nodes().launchMissing();
        ClusterFixture.signal("CONT", frozen.pid());
        stop(rival, 3);
        assertThat(cluster.awaitProgramOf("a", pool, after).epoch()).isGreaterThan(after.epoch());
        frozen.destroy();
        assertThat(frozen.waitFor()).isEqualTo(137);
    }

    @Test
    void aWatchResumesAtAnotherNodeWhenItsNodeIsFrozen() throws Exception {
        cluster.pool(pool, "40s");
        Process watch = cluster.start("watch.log", "watch", pool, "-o", "json", "--timeout", "15s");
        Path watched = cluster.file("watch.log");
        await().atMost(ClusterFixture.PATIENCE)
                .until(() -> Files.readString(watched).contains(pool));
        Process coordctl = run("a");
        cluster.awaitProgram(pool, 0);
        await().atMost(ClusterFixture.PATIENCE)
                .until(() -> Files.readString(watched).contains("CHANGE_KIND_GRANTED"));

        cluster.nodes().process(0).signal("STOP"); // The first endpoint, which was asked first.
        try {
            await().atMost(ClusterFixture.PATIENCE)
                    .until(() -> Files.readString(watched)
                            .contains("coordctl: " + cluster.nodes().api(0)));
            stop(coordctl, 3);
            await().atMost(ClusterFixture.PATIENCE)
                    .until(() -> Files.readString(watched).contains("CHANGE_KIND_VACATED"));
        } finally {
            cluster.nodes().process(0).signal("CONT");
        }
        watch.destroy();
        watch.waitFor();
        assertThat(Files.readString(watched)).containsOnlyOnce("CHANGE_KIND_GRANTED");
    }

    private Process run(String instance) throws Exception {
        return cluster.startRun(pool, instance, List.of());
    }

    /** Its program ignores TERM, so each stop needs all the time that it is given. */
    private Process runStubborn(String instance) throws Exception {
        return cluster.startRun(pool, instance, List.of("--stop-timeout=1s"), "stubborn");
    }

    private static void stop(Process coordctl, int status) throws InterruptedException {
        coordctl.destroy();
        assertThat(coordctl.waitFor()).isEqualTo(status);
    }

    private void awaitSuccessor() {
        await().atMost(ClusterFixture.PATIENCE).until(() -> cluster.hasSuccessor(pool));
    }

    /** Waits until the cluster has applied a later check-in of the primary. */
    private void awaitRenewal() {
        long first = await().atMost(ClusterFixture.PATIENCE).until(this::sequence, seq -> seq > 0);
        await().atMost(ClusterFixture.PATIENCE).until(() -> sequence() > first);
    }

    private long sequence() throws Exception {
        return cluster.run("instances", pool, "-o", "json") == 0 ? number(SEQUENCE_OF_A) : 0;
    }

    /** Remaining time of the lease by cluster time; 0 if no node responds. */
    private long remainingMillis(String name) throws Exception {
        return cluster.run("pool", name, "-o", "json") == 0 ? number(REMAINING) : 0;
    }

    private static long number(Pattern pattern) throws IOException {
        Matcher found = pattern.matcher(cluster.output());
        return found.find() ? Long.parseLong(found.group(1)) : -1;
    }

    private static double uptime() throws Exception {
        return Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ", -1)[0]);
    }
}
