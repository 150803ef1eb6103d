package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.system.harness.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
        assertThat(cluster.run("pool", "cron/shell/long")).isZero();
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
        awaitLog("removal", "a", "Job slow: The job has left the file");
        Files.createFile(go);
        awaitLog("removal", "a", "slow: complete");
        awaitNoJobIn("cron/removal/slow");
        cron.destroy();
        cron.waitFor();

        Process restarted = cron("removal", "a", "# No jobs.");
        awaitNoJobIn("cron/removal/other");
        restarted.destroy();
    }

    @Test
    void aJobKeepsItsRecordAndItsPauseUntilTheLastHostRemovesIt() throws Exception {
        String text = "# name: kept\n0 0 0 29 2 * true\n";
        Process first = cron("partial", "a", text);
        awaitLog("partial", "a", "Job kept: The next run is due");
        assertThat(cluster.run("jobs", "pause", "cron/partial/kept", "kept"))
                .as(cluster.output())
                .isZero();
        Process second = cron("partial", "b", text);
        awaitLog("partial", "b", "Job kept: Standby; a is primary");

        Files.writeString(file("partial", "a"), "# No jobs.");

        awaitLog("partial", "a", "b still has it");
        awaitLog("partial", "b", "Job kept: Primary");
        assertThat(cluster.run("pool", "cron/partial/kept")).isZero();
        assertThat(cluster.output()).containsPattern("\nkept .*paused");

        Files.writeString(file("partial", "b"), "# No jobs.");

        awaitNoJobIn("cron/partial/kept");
        first.destroy();
        second.destroy();
    }

    @Test
    void aRemovedJobKeepsItsRecordWhileItsPoolIsPaused() throws Exception {
        cluster.pool("cron/paused/held", "1s", "2m");
        Process cron = cron("paused", "a", "# name: held\n0 0 0 29 2 * true\n");
        awaitLog("paused", "a", "Job held: The next run is due");
        assertThat(cluster.run("pause", "cron/paused/held"))
                .as(cluster.output())
                .isZero();

        Files.writeString(file("paused", "a"), "# No jobs.");

        awaitLog("paused", "a", "Its record stays until its pool is resumed");
        assertThat(cluster.run("resume", "cron/paused/held"))
                .as(cluster.output())
                .isZero();
        awaitNoJobIn("cron/paused/held");
        cron.destroy();
    }

    @Test
    void hostsWithOtherFilesAndZonesAreReported() throws Exception {
        Process first = cron("differ", "a", "0 0 0 29 2 * true", "--time-zone=UTC");
        awaitLog("differ", "a", "The next run is due");
        Process second = cron("differ", "b", "0 0 0 29 2 * false", "--time-zone=Asia/Tokyo");

        awaitLog("differ", "b", "The crontab differs from that of a");
        awaitLog("differ", "b", "it is Asia/Tokyo here and UTC there");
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
                """, "--error-lines=2", "--quiet");
        awaitLog("errors", "a", "hangs: waits");
        awaitLog("errors", "a", "exited with 2");
        assertThat(cluster.run("jobs", "stop", "cron/errors/hangs"))
                .as(cluster.output())
                .isZero();

        awaitOutput("was stopped by an operator on a", "history", "cron/errors/hangs");
        awaitOutput("was stopped at the time limit", "history", "cron/errors/slow");
        awaitOutput("No such file", "history", "--since=1h");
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
        awaitOutput(" runs, the oldest due", "jobs", "show", "cron/restart/tasks");
        awaitOutput("Paused job", "jobs", "pause", "cron/restart/paused");

        cron.destroy();
        awaitLog("restart", "a", "Waiting up to 10m for 1 job");
        Files.createFile(go);

        assertThat(cron.waitFor()).isEqualTo(143);
        assertThat(cluster.file("restarta.log"))
                .content()
                .contains("tasks: complete")
                .doesNotContain("interrupted");
        assertThat(cluster.run("history", "cron/restart/tasks")).isZero();
        assertThat(cluster.output()).doesNotContain("interrupted");

        Process restarted =
                cron("restart", "a", text.replace("0 0 0 29", "0 0 24 29").replace("complete", "again"));
        awaitLog("restart", "a", "tasks: again");
        awaitOutput("line 4: the hour must be", "pool", "cron/restart");
        assertThat(cluster.file("restarta.log")).content().doesNotContain("no longer in the file");
        Files.writeString(file("restart", "a"), text);
        await("the end of the finding")
                .until(() -> cluster.run("pool", "cron/restart") == 0
                        && !cluster.output().contains("line 4"));
        awaitOutput("Paused ", "jobs", "show", "cron/restart/paused");
        restarted.destroy();
    }

    @Test
    void aHostTakesTheNamesOfThePrimaryAndKeepsItsFormerRecords() throws Exception {
        String text = "#Ansible: invoices\n0 0 0 29 2 * send\n";
        Process old = cron("names", "a", text, "--tool-names=false");
        awaitLog("names", "a", "The next run is due");
        old.destroy();
        assertThat(old.waitFor()).isEqualTo(143);
        Process fresh = cron("names", "b", text.replace("send", "send --all"));
        awaitLog("names", "b", "Job invoices: The next run is due");

        Process restarted = cron("names", "a", text);

        awaitLog("names", "a", "This host follows it");
        awaitLog("names", "a", "Job invoices: Standby");
        assertThat(cluster.file("namesa.log")).content().doesNotContain("no longer in the file");
        awaitOutput("cron/names/send-", "jobs", "-o", "json");
        fresh.destroy();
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
        assertThat(cluster.run("jobs", "pause", "cron/replaced/" + name)).isZero();
        old.destroy();
        assertThat(old.waitFor()).isEqualTo(143);

        Process fresh = cron("replaced", "new", text + "0 0 0 29 2 * PASSWORD='hunter2' true\n");

        awaitLog("replaced", "new", "Job " + name + ": Primary");
        awaitLog("replaced", "new", "Job true-");
        assertThat(cluster.file("replacednew.log")).content().doesNotContain("Job purge", "hunter2");
        awaitOutput("Paused ", "jobs", "show", "cron/replaced/" + name);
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
    void anEditedLineRunsOnceWhileTheHostsHaveDifferentFiles() throws Exception {
        Path runs = cluster.file("edited-runs");
        String old = "* * * * * * echo $COORDINATOR_DUE $COORDINATOR_INSTANCE >>" + runs;
        Process first = cron("edited", "a", old + "\n");
        awaitLog("edited", "a", "Starting the run");
        Process second = cron("edited", "b", old + "\n");
        awaitLog("edited", "b", "Standby; a is primary");

        Files.writeString(file("edited", "b"), old + " 2>&1\n");
        awaitLog("edited", "b", "is skipped, because a has another version of the crontab");
        awaitOutput("runs are skipped", "pool", "cron/edited");
        Files.writeString(file("edited", "a"), old + " 2>&1\n");

        await("a run of the new line").until(() -> Files.readString(runs).contains(" b"));
        first.destroy();
        second.destroy();
        assertThat(Files.readAllLines(runs))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .doesNotHaveDuplicates();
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
        awaitLog("busy", "d", "Job queue: Standby");
        awaitLog("busy", "d", "Job tasks: Standby");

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
    void jobsBeyondTheSoftLimitOfOpenFilesRunAndThoseBeyondTheHardOneAreReported() throws Exception {
        Path file = Files.write(
                file("limits", "a"),
                IntStream.range(0, 70).mapToObj(job -> "0 0 29 2 * true " + job).toList());
        Process cron = cluster.started(ClusterFixture.withCleanEnvironment(
                        Map.of("COORDCTL_ENDPOINTS", cluster.nodes().endpointList()),
                        "bash",
                        "-c",
                        "ulimit -Sn 80 && ulimit -Hn 130 && exec \"$0\" cron --id=a --state-dir=\"$1\" \"$2\"",
                        ClusterFixture.BIN.resolve("coordctl").toString(),
                        cluster.state().toString(),
                        file.toString())
                .redirectErrorStream(true)
                .redirectOutput(cluster.file("limitsa.log").toFile()));

        awaitOutput("4 of 70 jobs", "pool", "cron/limits");
        await("the other jobs")
                .untilAsserted(() -> assertThat(Files.readAllLines(cluster.file("limitsa.log")))
                        .filteredOn(line -> line.contains("The next run is due"))
                        .hasSize(66));
        cron.destroy();
        assertThat(cron.waitFor()).isEqualTo(143);
    }

    /** Repeats a command until its output contains the text. */
    private static void awaitOutput(String text, String... command) {
        await(text).untilAsserted(() -> {
            cluster.run(command);
            assertThat(cluster.output()).contains(text);
        });
    }

    private static void awaitNoJobIn(String pool) {
        await("the end of " + pool).until(() -> {
            int status = cluster.run("pool", pool, "-o", "json");
            return status == 3 || (status == 0 && cluster.output().contains("\"jobs\": []"));
        });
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
