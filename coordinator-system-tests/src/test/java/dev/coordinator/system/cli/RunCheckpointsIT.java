package dev.coordinator.system.cli;

import static dev.coordinator.system.harness.ClusterFixture.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.system.harness.ClusterFixture;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a program of {@code coordctl run} hands to the next one: checkpoints, and the record of its schedule. */
@Timeout(180)
@Tag("operations")
final class RunCheckpointsIT {

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;

    private String pool = "";

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/uptime")), "it runs on Linux");
        cluster = new ClusterFixture(folder, 1);
        cluster.pool("ready", "60s");
    }

    @BeforeEach
    void namePool(TestInfo test) throws IOException {
        pool = test.getTestMethod().orElseThrow().getName();
        Files.createFile(cluster.file(pool));
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    /** All runs have the same id, on different hosts. The lease lasts longer than the test waits. */
    @Test
    void programWritesWhileItIsStoppedAndAProcessThatTakesItsIdFollowsAtOnce() throws Exception {
        Process first = run("first", """
            c=$COORDINATOR_CHECKPOINT
            value=$'a\\\\n \\xc3\\xbc\\nb'
            trap '"$c" set cursor "$value" old "" && echo confirmed; exit 0' TERM
            echo "none=$("$c" get cursor)"
            "$c" set old 1 && "$c" get old
            "$c" set big "$(printf '%5000s')" 2>&1 | grep -o TOO_LARGE
            "$c" set 'a b' 1 2>&1 | grep -o INVALID
            "$c" set bytes $'\\xff' 2>&1 | grep -o UTF-8
            COORDINATOR_EPOCH=999999 "$c" set old 2 2>&1 | grep -o NOT_PRIMARY
            "$c" set odd 2>/dev/null || echo "status $?"
            while :; do sleep 0.1; done
            """, "--lease-ttl=10m", "--spread");
        awaitLine("status 2");
        assertThat(cluster.run("pool", pool)).isZero();
        assertThat(cluster.output()).containsPattern("lease-ttl:? +10m");
        first.destroy();
        assertThat(first.waitFor()).isZero();

        Process second = run("second", """
            "$COORDINATOR_CHECKPOINT" get cursor
            "$COORDINATOR_CHECKPOINT" list
            "$COORDINATOR_CHECKPOINT" may-be-old
            while :; do echo second >>"$0.alive"; sleep 0.05; done
            """, "--lease-ttl=10m");
        awaitLine("false");

        Process third = run("third", "echo third >>\"$0.alive\"; sleep 0.2");
        assertThat(second.waitFor()).isEqualTo(13);
        assertThat(third.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(Files.readAllLines(cluster.file(pool + ".alive"))).endsWith("second", "third");
        assertThat(lines())
                .containsExactly(
                        "none=",
                        "1",
                        "TOO_LARGE",
                        "INVALID",
                        "UTF-8",
                        "NOT_PRIMARY",
                        "status 2",
                        "confirmed",
                        "a\\n ü",
                        "b",
                        "cursor a\\\\n ü\\nb",
                        "false");
    }

    @Test
    void missedRunIsMadeUpRepeatedAfterAnInterruptionAndRecordedWhenItEnds() throws Exception {
        long due = System.currentTimeMillis() / 1000 - 3_600;
        cluster.pool(pool, "60s");
        assertThat(http(
                        "/v1/pools/" + pool + ":updateCheckpoints",
                        "{\"values\": {\"job/backup\": \"{\\\"next\\\":" + due + "}\"}}"))
                .contains("job/backup");
        assertThat(http("/metrics", "")).contains("coordinator_job_findings{kind=\"overdue\"} 1");
        assertThat(cluster.run("doctor")).isEqualTo(1);
        assertThat(cluster.output()).contains("job backup is overdue");
        String[] schedule = {
            "--schedule=0 0 29 2 *",
            "--time-zone=Asia/Tokyo",
            "--job=backup",
            "--repeat-interrupted",
            "--lease-ttl=20s",
            "--wait-for-jobs=0s"
        };
        String time = Instant.ofEpochSecond(due).toString();

        Process first = run("host", "echo \"first $COORDINATOR_DUE\"; exec sleep 600", schedule);
        awaitLine("first " + time);
        assertJob("running");
        first.destroy();
        assertThat(first.waitFor()).isEqualTo(143);
        assertJob("interrupted");

        Process second = run(
                "host", "trap 'exit 0' TERM; echo \"second $COORDINATOR_DUE\"; while :; do sleep 0.1; done", schedule);
        awaitLine("second " + time);
        second.destroy();
        assertThat(second.waitFor()).isZero();
        assertJob("interrupted"); // It was cut off, whatever its status is.

        Process third = run("host", "echo \"third $COORDINATOR_DUE\"", schedule);
        awaitLine("third " + time);
        await("the next run in the log")
                .until(() -> Files.readString(cluster.file("host.log")).contains("The next run is due at"));
        third.destroy();
        third.waitFor();
        assertJob("ok");
        assertThat(http("/metrics", "")).contains("coordinator_job_findings{kind=\"overdue\"} 0");
        assertThat(Files.readString(cluster.file("host.log")))
                .contains("starts again", "--lease-ttl is not used")
                .doesNotContain("SLF4J");
    }

    /** Sends a POST request, or without a body a GET request. */
    private static String http(String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + cluster.nodes().http(0) + path))
                .method(body.isEmpty() ? "GET" : "POST", HttpRequest.BodyPublishers.ofString(body))
                .header("Content-Type", "application/json")
                .version(HttpClient.Version.HTTP_1_1)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** Only an instance that is in the pool describes the schedule. */
    private void assertJob(String result) {
        String schedule = result.equals("running") ? "0 0 29 2 \\* +Asia/Tokyo" : "- +-";
        assertThat(cluster.run("pool", pool)).isZero();
        assertThat(cluster.output())
                .containsPattern("JOB +SCHEDULE +ZONE +LAST RUN +RESULT +NEXT RUN")
                .containsPattern("\nbackup +" + schedule + " +\\S+ +" + result + " +\\d{4}-02-2[89]");
    }

    /** Runs a script whose output is collected. */
    private Process run(String host, String script, String... options) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("run", "--pool", pool, "--id", "a", "--state-dir=" + cluster.file(host)));
        arguments.addAll(List.of(options));
        arguments.addAll(List.of(
                "--",
                "bash",
                "-c",
                "exec >>\"$0\"\n" + script,
                cluster.file(pool).toString()));
        return cluster.start(host + ".log", arguments.toArray(String[]::new));
    }

    private void awaitLine(String line) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(lines()).contains(line));
    }

    private List<String> lines() throws IOException {
        return Files.readAllLines(cluster.file(pool));
    }
}
