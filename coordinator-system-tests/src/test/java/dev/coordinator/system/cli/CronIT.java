package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.system.harness.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the jobs of {@code coordctl cron} get, and what an edit of the file does to them. */
@Timeout(180)
@Tag("operations")
final class CronIT {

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
    void aJobGetsItsShellVariablesAndInputAndTermInterruptsIt() throws Exception {
        Process cron = cron("shell", "a", """
                SHELL=/bin/bash
                PATH=/nowhere
                HOME=/usr
                GREETING = " two words "
                # name: greet
                * * * * * * read -r a; read -r b; echo "[$GREETING] $a $b 5\\% $PWD $PATH ${BASH_VERSION:+bash}" >&2%one%two
                # name: long
                * * * * * * trap 'exit 0' TERM; echo waits; /bin/sleep 600 & wait
                """, "--wait-for-jobs=0s");
        awaitLog("shell", "a", "greet: [ two words ] one two 5% /usr /nowhere bash");
        awaitLog("shell", "a", "long: waits");

        cron.destroy();

        assertThat(cron.waitFor()).isEqualTo(143);
        assertThat(cluster.run("pool", "cron/shell")).isZero();
        assertThat(cluster.output()).containsPattern("\nlong .* interrupted ");
    }

    @Test
    void aRemovedJobFinishesItsRunAndLeavesNoRecord() throws Exception {
        Path go = cluster.file("go");
        String other = "# name: other\n0 0 0 29 2 * true\n";
        Process cron = cron("removal", "a", other + """
                # name: slow
                * * * * * * echo waits; until [ -e '%s' ]; do sleep 0.1; done; echo complete
                """.formatted(go));
        awaitLog("removal", "a", "slow: waits");
        awaitLog("removal", "a", "Job other: The next run is due");

        Files.writeString(file("removal", "a"), other);
        awaitLog("removal", "a", ": 1 job, fingerprint");
        Files.createFile(go);
        awaitLog("removal", "a", "slow: complete");
        awaitNoJob("cron/removal", "slow");
        cron.destroy();
        cron.waitFor();

        Process restarted = cron("removal", "a", "# No jobs.");
        awaitNoJob("cron/removal", "other");
        restarted.destroy();
    }

    @Test
    void aJobKeepsItsPauseAlthoughAPrimaryLacksIt() throws Exception {
        String text = "# name: kept\n0 0 0 29 2 * true\n";
        Process first = cron("partial", "a", text);
        awaitLog("partial", "a", "Job kept: The next run is due");
        awaitOutput("Paused job", "jobs", "pause", "cron/partial", "kept");
        Process second = cron("partial", "b", text);
        awaitLog("partial", "b", "Standby; a is primary");

        Files.writeString(file("partial", "a"), "# name: other\n0 0 0 29 2 * true\n");
        awaitOutput("the primary a doesn't have this job, but the standby b does", "pool", "cron/partial");
        first.destroy();

        awaitNoJob("cron/partial", "other");
        awaitOutput("Paused ", "jobs", "show", "cron/partial", "kept");
        second.destroy();
    }

    @Test
    void hostsWithOtherFilesAndZonesAreReported() throws Exception {
        Process first = cron("differ", "a", "0 0 0 29 2 * true", "--time-zone=UTC");
        awaitLog("differ", "a", "The next run is due");
        Process second = cron("differ", "b", "0 0 0 29 2 * true", "--time-zone=Asia/Tokyo");

        await("a finding").until(() -> {
            cluster.run("doctor", "--observe=100ms", "-o", "json");
            return cluster.output().contains("job-differs");
        });
        first.destroy();
        second.destroy();
    }

    @Test
    void aJobOfAnotherUserRunsAsThatUserWithoutTheVariablesOfCoordctl() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can change the user");
        Process cron = cron("users", "a", """
                # name: who
                * * * * * * nobody echo "$(id -un) $LOGNAME $(id -G | grep -cw 0) [$COORDCTL_ENDPOINTS]"
                """, "--user-column");

        awaitLog("users", "a", "who: nobody nobody 0 []");
        cron.destroy();
    }

    @Test
    void aRunThatFailsOrIsStoppedExplainsItselfAlsoWithQuiet() throws Exception {
        Process cron = cron("errors", "a", """
                * * * * * * PASSWORD=hunter2 ls --color=never /no/such/file
                # name: hangs
                * * * * * * echo waits; sleep 600
                # name: slow
                # time-limit: 1s
                * * * * * * sleep 600 &
                """, "--error-lines=2", "--quiet", "--wait-for-jobs=0s");
        awaitLog("errors", "a", "hangs: waits");
        awaitLog("errors", "a", "exited with 2");
        assertThat(cluster.run("jobs", "stop", "cron/errors", "hangs"))
                .as(cluster.output())
                .isZero();

        awaitOutput("was stopped by an operator on a", "history", "cron/errors");
        awaitOutput("was stopped at the time limit", "history", "cron/errors");
        awaitOutput("No such file", "history", "cron/errors");
        assertThat(cluster.output())
                .contains("job ls (" + file("errors", "a") + ":1)")
                .doesNotContain("hunter2");
        assertThat(cluster.file("errorsa.log")).content().doesNotContain("Starting the run");
        cron.destroy();
    }

    @Test
    void aRestartLetsRunsFinishAndAWrongLineCostsOnlyItself() throws Exception {
        Path go = cluster.file("finish");
        String text = """
                # name: tasks
                * * * * * * (until [ -e '%s' ]; do sleep 0.1; done; echo complete) &
                # name: paused
                0 0 0 29 2 * true
                """.formatted(go);
        Process cron = cron("restart", "a", text);
        awaitOutput(" runs, the oldest due", "jobs", "show", "cron/restart", "tasks");
        awaitOutput("Paused job", "jobs", "pause", "cron/restart", "paused");

        cron.destroy();
        awaitLog("restart", "a", "Waiting up to 10m for the job tasks");
        Files.createFile(go);

        assertThat(cron.waitFor()).isEqualTo(143);
        assertThat(cluster.file("restarta.log"))
                .content()
                .contains("tasks: complete")
                .doesNotContain("interrupted");
        assertThat(cluster.run("history", "cron/restart")).isZero();
        assertThat(cluster.output()).doesNotContain("interrupted");

        Process restarted =
                cron("restart", "a", text.replace("0 0 0 29", "0 0 24 29").replace("complete", "again"));
        awaitLog("restart", "a", "tasks: again");
        awaitOutput("line 4: the hour must be", "pool", "cron/restart");
        assertThat(cluster.run("checkpoint", "show", "cron/restart", "job/paused"))
                .isZero();
        Files.writeString(file("restart", "a"), text);
        await("the end of the finding")
                .until(() -> cluster.run("pool", "cron/restart") == 0
                        && !cluster.output().contains("line 4"));
        awaitOutput("Paused ", "jobs", "show", "cron/restart", "paused");
        restarted.destroy();
    }

    @Test
    void aNewHostKeepsThePausedJobThatOnlyTheClusterKnows() throws Exception {
        String text = "#Ansible: purge\n0 0 0 29 2 * echo purged\n";
        Process old = cron("replaced", "a", text, "--tool-names=false");
        awaitLog("replaced", "a", "The next run is due");
        String file = file("replaced", "a").toString();
        assertThat(cluster.run("cron", "--check", "--seconds", file)).isZero();
        String name = cluster.output().substring(0, cluster.output().indexOf(" (line 2)"));
        assertThat(name).startsWith("echo-");
        assertThat(cluster.run("jobs", "pause", "cron/replaced", name)).isZero();
        old.destroy();
        assertThat(old.waitFor()).isEqualTo(143);

        Process fresh = cron("replaced", "new", text + "0 0 0 29 2 * PASSWORD='hunter2' true\n");

        awaitLog("replaced", "new", "Job true-");
        assertThat(cluster.file("replacednew.log")).content().doesNotContain("Job purge", "hunter2");
        awaitOutput("Paused ", "jobs", "show", "cron/replaced", name);
        fresh.destroy();
    }

    @Test
    void anUnrelatedCrontabWithAJobOfTheSameNameIsRefusedUntilThatIsDeclared() throws Exception {
        Process first = cron("unrelated", "a", "# name: backup\n0 0 0 29 2 * true\n");
        awaitOutput(file("unrelated", "a").toString(), "jobs", "-o", "json");
        String other = "# name: backup\n0 0 0 29 2 * false\n";

        assertThat(cron("unrelated", "b", other).waitFor()).isEqualTo(2);
        awaitLog("unrelated", "b", "--accept other-crontab");

        Process declared = cron("unrelated", "c", other, "--accept=other-crontab");
        awaitLog("unrelated", "c", "Standby; a is primary");
        first.destroy();
        declared.destroy();
    }

    @Test
    void linesSeeEachOthersLocksAlsoDuringAMoveAlthoughSomeLineAlwaysRuns() throws Exception {
        // Each host has its own lock, as with a local disk. The folder shows work on any host.
        String line =
                "* * * * * * flock %1$s/$COORDINATOR_INSTANCE.lock sh -c 'mkdir %1$s/busy || echo OVERLAP; sleep 0.7;"
                        + " rmdir %1$s/busy; echo done'\n";
        String text = ("# name: backup\n" + line + "# name: prune\n" + line).formatted(folder);
        Process first = cron("locks", "a", text);
        awaitLog("locks", "a", "prune: done");
        Process second = cron("locks", "b", text);
        awaitLog("locks", "b", "Standby; a is primary");

        assertThat(cluster.run("switchover", "cron/locks", "--yes"))
                .as(cluster.output())
                .isZero();
        awaitLog("locks", "b", "backup: done");
        second.destroy();
        second.waitFor();

        await("the return").until(() -> count("locks", "a", "Primary, epoch") == 2);
        first.destroy();
        first.waitFor();
        assertThat(List.of(cluster.file("locksa.log"), cluster.file("locksb.log")))
                .allSatisfy(log -> assertThat(log).content().doesNotContain("OVERLAP", "interrupted"));
    }

    @Test
    void linesThatFailEverywhereOrNeverEndStopNoOtherAndAreOneProblem() throws Exception {
        String text = """
                # name: good
                * * * * * * echo works
                # name: endless
                * * * * * * echo waits; sleep 600
                # name: fails
                * * * * * * exit 3
                SHELL=/missing/shell
                # name: cannot-start
                * * * * * * true
                """;
        Process first = cron("failing", "a", text, "--wait-for-jobs=0s");
        awaitLog("failing", "a", "endless: waits");
        Process second = cron("failing", "b", text, "--wait-for-jobs=0s");
        awaitOutput("exit status 3", "pool", "cron/failing");
        awaitOutput("it is asked to stop", "pool", "cron/failing");

        awaitMoreRuns("failing", "a", "good: works");

        assertThat(cluster.run("pool", "cron/failing", "-o", "json")).isZero();
        assertThat(cluster.output())
                .containsPattern("\"job-failed\",\\s+\"severity\": \"SEVERITY_PROBLEM")
                .containsPattern("\"part-failing\",\\s+\"severity\": \"SEVERITY_WARNING")
                .doesNotContain("start-failed");
        assertThat(cluster.run("jobs", "stop", "cron/failing", "endless")).isZero();
        awaitLog("failing", "a", "was stopped by an operator");
        List.of(first, second).forEach(Process::destroy);
    }

    @Test
    void eachJobHasCheckpointsOfItsOwn() throws Exception {
        String line =
                "* * * * * * echo \"[$($COORDINATOR_CHECKPOINT list)]\"; $COORDINATOR_CHECKPOINT set me $COORDINATOR_JOB\n";
        Process cron = cron("scopes", "a", "# name: job\n" + line + "# name: other\n" + line);

        awaitLog("scopes", "a", "job: [me job]");
        awaitLog("scopes", "a", "other: [me other]");
        cron.destroy();
    }

    @Test
    void aDrainMovesBusyJobsAndCutsNothingOff() throws Exception {
        String text = """
                # name: queue
                * * * * * * echo works; sleep 1.5
                # name: tasks
                * * * * * * (sleep 1.5; echo complete) &
                """;
        Process first = cron("busy", "c", text);
        awaitLog("busy", "c", "queue: works");
        awaitLog("busy", "c", "tasks: complete");
        Process second = cron("busy", "d", text);
        awaitLog("busy", "d", "Standby; c is primary");

        assertThat(cluster.run("drain", "--label=host=c", "--yes", "--wait-for-jobs=50s"))
                .as(cluster.output())
                .isZero();

        awaitLog("busy", "d", "queue: works");
        awaitLog("busy", "d", "tasks: complete");
        assertThat(List.of(cluster.file("busyc.log"), cluster.file("busyd.log")))
                .allSatisfy(log -> assertThat(log).content().doesNotContain("interrupted"));
        first.destroy();
        second.destroy();
    }

    @Test
    void moreJobsRunAtOnceThanTheStateDirectoryHasMarks() throws Exception {
        String text = IntStream.range(0, 140)
                .mapToObj(job -> "* * * * * * echo waits; exec sleep 600 # " + job + "\n")
                .collect(Collectors.joining());
        Process cron = cron("many", "a", text, "--wait-for-jobs=0s");

        await("all runs").until(() -> count("many", "a", ": waits") == 140);
        cron.destroy();

        assertThat(cron.waitFor()).isEqualTo(143);
        assertThat(count("many", "a", "was interrupted, status")).isEqualTo(140);
    }

    private static void awaitMoreRuns(String name, String host, String text) throws IOException {
        long before = count(name, host, text);
        await("more of " + text).until(() -> count(name, host, text) >= before + 3);
    }

    private static long count(String name, String host, String text) throws IOException {
        return Files.readAllLines(cluster.file(name + host + ".log")).stream()
                .filter(line -> line.contains(text))
                .count();
    }

    /** Repeats a command until its output contains the text. */
    private static void awaitOutput(String text, String... command) {
        await(text).untilAsserted(() -> {
            cluster.run(command);
            assertThat(cluster.output()).contains(text);
        });
    }

    private static void awaitNoJob(String pool, String job) {
        await("the end of " + job).until(() -> cluster.run("jobs", "show", pool, job) == 3);
    }

    private static void awaitLog(String name, String host, String text) {
        await(text)
                .untilAsserted(() ->
                        assertThat(cluster.file(name + host + ".log")).content().contains(text));
    }

    private static Path file(String name, String host) throws IOException {
        return Files.createDirectories(cluster.file(host)).resolve(name);
    }

    private static Process cron(String name, String host, String text, String... options) throws IOException {
        Path file = Files.writeString(file(name, host), text);
        return cluster.start(
                name + host + ".log",
                CommandTerminal.with(
                        List.of(options),
                        "cron",
                        "--seconds",
                        "--id=" + host,
                        "--state-dir=" + cluster.state(),
                        file.toString()));
    }
}
