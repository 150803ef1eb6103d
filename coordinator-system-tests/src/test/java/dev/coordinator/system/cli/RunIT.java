package dev.coordinator.system.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.SupervisedProgram;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.testing.ShellSetting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
 * {@code coordctl run} while it, its program or the nodes are killed or suspended, observed by what the programs write.
 * Leases are renewed every second, and expire only in tests that shorten them.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("operations")
class RunIT {

    /** Long enough for a pause of the machine; an instance counts on nine tenths of it. */
    private static final String SHORT_TTL = "8s";

    private static final double LEASE = 7.2;
    private static final String STUBBORN = "stubborn";

    /** Quoted for bash. */
    private static final String COORDCTL = "'" + ClusterFixture.BIN.resolve("coordctl") + "'";

    /** A stubborn program uses all of this time, and a second process waits as long for the program of the first. */
    private static final String SHORT_STOP = "--stop-timeout=1s";

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;

    private String pool = "";

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/uptime")), "it runs on Linux");
        cluster = new ClusterFixture(folder, 1);
    }

    @BeforeEach
    void makePool(TestInfo test) {
        pool = test.getTestMethod().orElseThrow().getName();
        cluster.pool(pool, "5m");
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
    void aKilledCoordctlTakesItsProgramAlongAndItsNextProcessFollowsAtOnce() throws Exception {
        Process first = runStubborn();
        SupervisedProgram before = cluster.awaitProgram(pool, 0);

        first.destroyForcibly().waitFor();
        Process second = run("a");
        SupervisedProgram after = cluster.awaitProgram(pool, 1);

        assertThat(before.isAlive()).isFalse();
        assertThat(after.epoch()).isGreaterThan(before.epoch());
        assertThat(causeOfEnd(before)).isEqualTo("CHANGE_CAUSE_SUPERSEDED");
        stop(second, 3);
    }

    /** The parent of a program is its guard. With release 1.2.0, it was coordctl itself. */
    @Test
    void aProgramEndsCoordctlByASignalToItsParent() throws Exception {
        InstalledTools.require("cc");
        Path trigger = cluster.file("signal-now");
        Process coordctl = cluster.start(
                "run-a.log",
                "run",
                "--pool=" + pool,
                "--id=a",
                "--state-dir=" + cluster.state(),
                "--restart=always",
                "--",
                "sh",
                "-c",
                "\"$0\" & until [ -e \"$1\" ]; do sleep 0.1; done; kill -s TERM $PPID; wait",
                cluster.program().toString(),
                trigger.toString());
        cluster.awaitProgram(pool, 0);

        Files.createFile(trigger);

        await("the end of coordctl").until(() -> !coordctl.isAlive());
        assertThat(coordctl.exitValue()).isEqualTo(143);
    }

    /** Cause of the end of the lease under which a program ran. */
    private String causeOfEnd(SupervisedProgram program) throws Exception {
        assertThat(cluster.run("history", pool, "-o", "json")).isZero();
        return ClusterCli.parseJson(cluster.output()).getAsJsonArray("changes").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(change -> change.get("kind").getAsString().equals("CHANGE_KIND_VACATED")
                        && change.get("epoch").getAsLong() == program.epoch())
                .map(change -> change.get("cause").getAsString())
                .collect(Collectors.joining(","));
    }

    @Test
    void aSuspendedCoordctlLosesItsProgramBeforeItsLease() throws Exception {
        cluster.pool(pool, SHORT_TTL);
        Process frozen = runStubborn();
        SupervisedProgram before = cluster.awaitProgram(pool, 0);
        Process rival = run("b");
        awaitSuccessor();

        ClusterFixture.signal("STOP", frozen.pid());
        SupervisedProgram after = cluster.awaitProgram(pool, 1);
        assertThat(after.instance()).isEqualTo("b");
        assertThat(before.isAlive()).isFalse();
        ClusterFixture.signal("CONT", frozen.pid());
        stop(rival, 3);

        SupervisedProgram again = cluster.awaitProgram(pool, 2);
        assertThat(again.instance()).isEqualTo("a");
        frozen.destroy();
        assertThat(frozen.waitFor()).isEqualTo(137); // Exit status of the program that ignores TERM.
    }

    @Test
    void aProgramThatEndsReleasesTheLeaseAndItsStatusIsReturned() throws Exception {
        Process coordctl = run("a");
        SupervisedProgram before = cluster.awaitProgram(pool, 0);
        Process rival = run("b");
        awaitSuccessor();

        ClusterFixture.signal("KILL", before.process());

        assertThat(coordctl.waitFor()).isEqualTo(137);
        assertThat(cluster.awaitProgram(pool, 1).instance()).isEqualTo("b");
        assertThat(causeOfEnd(before)).isEqualTo("CHANGE_CAUSE_WORK_FAILED");
        stop(rival, 3);
    }

    @Test
    void aProgramThatFailsIsRestartedInTheSameEpoch() throws Exception {
        Process coordctl = cluster.startRun(pool, "a", List.of("--restart", "on-failure", "--restart-delay", "100ms"));
        SupervisedProgram before = cluster.awaitProgram(pool, 0);

        ClusterFixture.signal("KILL", before.process());
        SupervisedProgram after = cluster.awaitProgram(pool, 1);

        assertThat(before.reason()).isEqualTo("GRANTED");
        assertThat(after.reason()).isEqualTo("RESTARTED");
        assertThat(after.epoch()).isEqualTo(before.epoch());
        stop(coordctl, 3);
    }

    @Test
    void withoutNodesTheProgramRunsUntilTheLocalLeaseEnds() throws Exception {
        cluster.pool(pool, SHORT_TTL);
        Process coordctl = runStubborn();
        cluster.awaitProgram(pool, 0);

        double beforeKill = uptime();
        cluster.nodes().kill(0);
        double killed = uptime();
        cluster.awaitEnd(cluster.programs(pool).get(0));
        SupervisedProgram before = cluster.programs(pool).get(0);
        assertThat(before.last()).isBetween(beforeKill, killed + LEASE);
        assertThat(coordctl.isAlive()).isTrue();
        cluster.nodes().launchMissing();

        assertThat(cluster.awaitProgram(pool, 1).epoch()).isGreaterThan(before.epoch());
        coordctl.destroy();
        assertThat(coordctl.waitFor()).isEqualTo(137);
    }

    @Test
    void aKilledGuardTakesItsProgramAlongAndTheInstanceContinues() throws Exception {
        Process coordctl = run("a");
        SupervisedProgram before = cluster.awaitProgram(pool, 0);
        ProcessHandle guard = ProcessHandle.of(before.process())
                .flatMap(ProcessHandle::parent)
                .orElseThrow();
        assertThat(Path.of("/proc/" + guard.pid() + "/cmdline"))
                .as("what pkill -f coordctl looks at")
                .content()
                .doesNotContain("coordctl");

        guard.destroyForcibly();

        SupervisedProgram after = cluster.awaitProgram(pool, 1);
        assertThat(before.isAlive()).isFalse();
        coordctl.destroyForcibly().waitFor();
        cluster.awaitEnd(after);
    }

    @Test
    void anUndeclaredDaemonOfAnInstalledProgramStaysAndIsNamedUntilItEnds() throws Exception {
        // The hook ends when the daemon is a shell, and that becomes another program when the test says so.
        Path idFile = cluster.file("daemon.pid");
        String hook = """
                setsid -f sh -c 'echo $$ >"$0"; for i in $(seq 1800); do [ -e "$0" ] || exec sleep 600; sleep 0.1; done' '%1$s'
                for i in $(seq 1800); do [ -s '%1$s' ] && break; sleep 0.1; done""".formatted(idFile);
        Process coordctl =
                cluster.startRun(Map.of("COORDCTL_INSTALLED", "1"), pool, "a", List.of("--on-primary", hook));
        cluster.awaitProgram(pool, 0);
        String daemon = Files.readString(idFile).strip();
        awaitFinding("process " + daemon + " (sh)");
        assertThat(cluster.output()).contains("--daemons=stop");
        assertThat(cluster.file("run-a.log"))
                .as("the log, with the name under which the guard has first seen it")
                .content()
                .containsPattern("process " + daemon + " \\((setsid|sh)\\)");

        Files.delete(idFile);
        awaitFinding("process " + daemon + " (sleep)");

        ClusterFixture.signal("KILL", Long.parseLong(daemon));

        await("the end of the finding")
                .until(() -> cluster.run("pool", pool) == 0 && !cluster.output().contains("(sleep)"));
        stop(coordctl, 3);
    }

    @Test
    void theLogSaysThatTheDaemonOfAHookWasStopped() throws Exception {
        Process coordctl = cluster.startRun(Map.of(), pool, "a", List.of("--on-primary", "setsid -f sleep 600"));
        cluster.awaitProgram(pool, 0);

        await("the message")
                .untilAsserted(() -> assertThat(cluster.file("run-a.log"))
                        .content()
                        .containsOnlyOnce("The on-primary hook has left processes behind"));
        stop(coordctl, 3);
    }

    private void awaitFinding(String text) {
        await("the finding").untilAsserted(() -> {
            assertThat(cluster.run("pool", pool)).isZero();
            assertThat(cluster.output()).contains(text);
        });
    }

    @Test
    void hooksRunBeforeAndAfterTheProgramAndSignalsAreForwarded() throws Exception {
        Path hookLog = cluster.file(pool);
        String logVariables =
                " $COORDINATOR_POOL $COORDINATOR_INSTANCE $COORDINATOR_EPOCH $COORDINATOR_REASON >>" + hookLog;
        Process coordctl = cluster.startRun(
                pool,
                "a",
                List.of(
                        "--on-primary",
                        "echo up" + logVariables,
                        "--on-standby",
                        "echo down" + logVariables + "; sleep 60",
                        "--hook-timeout",
                        "4s"));
        String whose = pool + " a " + cluster.awaitProgram(pool, 0).epoch();
        assertThat(hookLog).hasContent("up " + whose + " GRANTED");

        ClusterFixture.signal("USR1", coordctl.pid());
        await().atMost(ClusterFixture.PATIENCE).until(() -> Files.exists(cluster.signals()));
        stop(coordctl, 3);

        assertThat(hookLog).hasContent("up " + whose + " GRANTED\ndown " + whose + " CLOSED");
        assertThat(cluster.signals()).hasContent("a got USR1");
    }

    @Test
    void anUnhealthyPrimaryStopsItsProgramAndReleasesTheLease() throws Exception {
        Path healthy = Files.createFile(cluster.file("healthy"));
        Process coordctl = cluster.startRun(
                pool,
                "a",
                List.of(
                        "--health-command",
                        "test -e " + healthy,
                        "--health-interval",
                        "100ms",
                        "--health-failures",
                        "2"));
        SupervisedProgram before = cluster.awaitProgram(pool, 0);
        Process rival = run("b");
        awaitSuccessor();

        Files.delete(healthy);
        assertThat(cluster.awaitProgram(pool, 1).instance()).isEqualTo("b");
        assertThat(before.isAlive()).isFalse();
        assertThat(cluster.run("instances", pool, "-o", "wide")).isZero();
        assertThat(cluster.output()).contains("health");

        Files.createFile(healthy);
        awaitSuccessor();
        stop(rival, 3);
        assertThat(cluster.awaitProgram(pool, 2).instance()).isEqualTo("a");
        stop(coordctl, 3);
    }

    @Test
    void aProgramThatHangsRestartsHereOrMovesToAStandby() throws Exception {
        Path probed = cluster.file("probed");
        Path hung = cluster.file("hung-");
        List<String> options = List.of(
                SHORT_STOP,
                "--liveness-command=echo $COORDINATOR_INSTANCE >>'" + probed + "'; test ! -e '" + hung
                        + "'$COORDINATOR_EPOCH",
                "--liveness-start-period=0",
                "--liveness-interval=200ms",
                "--liveness-failures=2");
        Process coordctl = cluster.startRun(pool, "a", options);
        SupervisedProgram first = cluster.awaitProgram(pool, 0);

        Files.createFile(cluster.file("hung-" + first.epoch()));
        SupervisedProgram second = cluster.awaitProgram(pool, 1);
        assertThat(second.instance()).isEqualTo("a");
        assertThat(causeOfEnd(first)).isEqualTo("CHANGE_CAUSE_UNELECTABLE");
        assertThat(cluster.output()).contains("liveness check has failed 2 times in a row: the command exited with 1");

        Process rival = cluster.startRun(pool, "b", options);
        awaitSuccessor();
        assertThat(Files.readAllLines(probed)).containsOnly("a");
        ClusterFixture.signal("STOP", second.process());
        Files.createFile(cluster.file("hung-" + second.epoch()));
        assertThat(cluster.awaitProgram(pool, 2).instance()).isEqualTo("b");
        assertThat(second.isAlive()).isFalse();
        assertThat(cluster.run("pool", "set", pool, "--failback")).isZero();
        awaitFinding("failback waits, because the last term has failed on a: the liveness check");
        stop(coordctl, 143);
        stop(rival, 3);
    }

    /** Arguments, environment, limits, signals, working directory and input, byte for byte. */
    @Test
    void aProgramHasTheEnvironmentOfItsCaller() throws Exception {
        Process other = run("a"); // The check after each test needs a program.
        cluster.awaitProgram(pool, 0);
        Path program = Files.writeString(cluster.file("caller.sh"), """
            printf '<%s>\\n' "$@"
            env -0 | tr '\\n\\0' ' \\n' | grep -av '^\\(_\\|COORD[A-Z_]*\\)=' | sort
            echo $((0x$(sed -n 's/^SigIgn:.//p' /proc/self/status) & ~(3 << 31))) # The C library owns the signals 32 and 33.
            ulimit -a; umask; nice; pwd; cat
            """);
        String caller =
                "ulimit -Sn 700; umask 027; trap '' PIPE; cd /; export version=1 jar=2 line=3 LANG=xx; unset LC_ALL;"
                        + " printf 'in\\0put' | env my.variable=4 $'latin=Z\\xfcrich' nice -n 3 %s"
                        + " bash " + program + " $'Z\\xc3\\xbcrich' $'Z\\xfcrich' '' '*' @" + program + " -- --help >"
                        + cluster.file("%s");

        assertThat(inBash(caller.formatted("", "without"))).isZero();
        String run = COORDCTL + " run --stdin --pool " + pool + "-2 --id a --state-dir " + cluster.state() + " --";
        assertThat(inBash(caller.formatted(run, "with"))).isZero();

        assertThat(Files.readString(cluster.file("with"), ISO_8859_1))
                .contains("my.variable=4", "in\0put")
                .isEqualTo(Files.readString(cluster.file("without"), ISO_8859_1));
        stop(other, 3);
    }

    @Test
    void settingsForShellsReachAProgramByteForByte() throws Exception {
        Process other = run("a"); // The check after each test needs a program.
        cluster.awaitProgram(pool, 0);
        Map<String, String> settings = ShellSetting.all(Files.createDirectories(cluster.file("settings")));
        ProcessBuilder caller = ClusterFixture.withCleanEnvironment(settings, "/bin/cat", "/proc/self/environ")
                .redirectErrorStream(true);
        caller.environment().put("COORDCTL_ENDPOINTS", cluster.nodes().endpointList());
        List<String> without = variablesPrintedBy(caller);

        caller.redirectErrorStream(false)
                .redirectError(cluster.file("settings.log").toFile());
        caller.command()
                .addAll(
                        0,
                        List.of(
                                ClusterFixture.BIN.resolve("coordctl").toString(),
                                "run",
                                "--pool",
                                pool + "-2",
                                "--id",
                                "a",
                                "--state-dir",
                                cluster.state().toString(),
                                "--"));

        assertThat(variablesPrintedBy(caller))
                .contains("IFS=" + settings.get("IFS"))
                .isEqualTo(without);
        stop(other, 3);
    }

    /** All but those that coordctl adds. */
    private static List<String> variablesPrintedBy(ProcessBuilder builder) throws Exception {
        Process process = builder.start();
        String printed = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
        assertThat(process.waitFor()).isZero();
        return Stream.of(printed.split("\0", -1))
                .filter(variable -> !variable.matches("COORDINATOR_(POOL|INSTANCE|EPOCH|REASON|CHECKPOINT)=.*"))
                .sorted()
                .toList();
    }

    /** Most containers and cron jobs have no locale. */
    @Test
    void withoutALocaleTextIsStoredAsTyped() throws Exception {
        Process coordctl = run("a");
        cluster.awaitProgram(pool, 0);

        String pause = " pause " + pool + " --comment @$'Z\\xc3\\xbcrich'";
        assertThat(inBash("unset LANG LC_CTYPE; LC_ALL=C " + COORDCTL + pause)).isZero();

        assertThat(cluster.run("history", pool)).isZero();
        assertThat(cluster.output()).contains("@Z\u00fcrich");
        stop(coordctl, 3);
    }

    private static int inBash(String line) throws Exception {
        return cluster.started(ClusterFixture.withCleanEnvironment(
                                Map.of("COORDCTL_ENDPOINTS", cluster.nodes().endpointList()), "bash", "-c", line)
                        .redirectErrorStream(true)
                        .redirectOutput(cluster.file("bash.log").toFile()))
                .waitFor();
    }

    /** QUIT is the stop signal of the container images of nginx and php-fpm. */
    @Test
    void quitStopsTheProgramGracefullyWithoutAThreadDump() throws Exception {
        Process coordctl = cluster.startRun(pool, "a", List.of("--stop-signal", "TERM"));
        SupervisedProgram program = cluster.awaitProgram(pool, 0);

        ClusterFixture.signal("QUIT", coordctl.pid());

        assertThat(coordctl.waitFor()).isEqualTo(3);
        assertThat(program.isAlive()).isFalse();
        assertThat(Files.readString(cluster.file("run-a.log"))).doesNotContain("thread dump");
    }

    @Test
    void aSecondCoordctlIsRejectedWhileTheFirstOneOrItsProgramLives() throws Exception {
        Process coordctl = runStubborn();
        SupervisedProgram orphan = cluster.awaitProgram(pool, 0);
        String[] again = {
            "run",
            "--pool",
            pool,
            "--id",
            "a",
            SHORT_STOP,
            "--state-dir",
            cluster.state().toString(),
            "true"
        };
        assertThat(cluster.runProcess(again)).isEqualTo(5);
        assertThat(cluster.output()).contains(pool, Long.toString(coordctl.pid()));

        // The guard must not see coordctl die, nor the outer process the inner one.
        List<ProcessHandle> guards =
                coordctl.descendants().filter(ClusterFixture::isGuard).toList();
        ClusterFixture.signal("STOP", coordctl.pid());
        guards.forEach(ProcessHandle::destroyForcibly);
        coordctl.destroyForcibly().waitFor();

        assertThat(cluster.runProcess(again)).isEqualTo(5);
        assertThat(cluster.output()).contains(pool, Long.toString(orphan.process()));
        assertThat(orphan.isAlive()).isTrue();
        ClusterFixture.signal("KILL", orphan.process());
    }

    private Process run(String instance) throws Exception {
        return cluster.startRun(pool, instance, List.of());
    }

    private Process runStubborn() throws Exception {
        return cluster.startRun(pool, "a", List.of(SHORT_STOP), STUBBORN);
    }

    private static void stop(Process coordctl, int status) throws InterruptedException {
        coordctl.destroy();
        assertThat(coordctl.waitFor()).isEqualTo(status);
    }

    private void awaitSuccessor() {
        await().atMost(ClusterFixture.PATIENCE).until(() -> cluster.hasSuccessor(pool));
    }

    private static double uptime() throws Exception {
        return Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ", -1)[0]);
    }
}
