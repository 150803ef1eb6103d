package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Benchmarks against a real node: they count what they requested, and leave no pools. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("stress")
class BenchIT {

    /** The primary of each pool is "a" at first. */
    private static final Pattern FIRST_MOVE = Pattern.compile("\"primary\": *\\{\\s*\"instanceId\": *\"b\"");

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;
    private static ClusterCli cli;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ClusterFixture(folder, 1);
        cli = new ClusterCli(cluster, cluster.nodes().endpointList());
    }

    @BeforeEach
    void startMissingNodeWithoutPools() throws Exception {
        cluster.nodes().launchMissing();
        await().atMost(ClusterFixture.PATIENCE).until(() -> cluster.run("bench", "clean") == 0);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void everyBenchmarkCountsItsRequestsAndDeletesItsPools() throws Exception {
        assertThat(number(bench("registration", "--pools", "40"), "answered")).isEqualTo(120);
        String http = cluster.nodes().http(0);
        for (String callStyle : new String[] {"session", "unary", "http --http " + http}) {
            assertThat(briefly(8, "check-ins --pools 20 --in-flight 8 --by " + callStyle))
                    .allSatisfy(closed -> assertThat(number(closed, "failed")).isZero());
        }
        assertThat(briefly(0, "site --instances 30 --ramp 0 --interval 100ms --http " + http))
                .allSatisfy(site -> {
                    assertThat(number(site, "primaries")).isEqualTo(10);
                    assertThat(number(site, "lostLeases")).isZero();
                });
        assertThat(briefly(0, "check-ins --pools 20 --in-flight 60 --rate 200"))
                .allSatisfy(paced -> assertThat(number(paced, "answered") + number(paced, "failed"))
                        .isEqualTo(100));
        for (String cause : new String[] {"resign", "switchover", "death"}) {
            assertThat(number(bench("failover", "--by", cause, "--moves", "3"), "answered"))
                    .as(cause)
                    .isEqualTo(3);
        }
        assertThat(number(bench("watchers", "--watchers", "7", "--pools", "30", "--in-flight", "9"), "answered"))
                .isEqualTo(210);

        leavesNothing();
    }

    @Test
    void aBenchmarkThatIsTerminatedReportsAndDeletesItsPools() throws Exception {
        Process bench = cluster.start(
                "bench.log",
                "bench",
                "check-ins",
                "--pools",
                "20",
                "--in-flight",
                "8",
                "--warm-up",
                "0",
                "--duration",
                "1h");
        await().atMost(ClusterFixture.PATIENCE)
                .until(() -> cli.runOk("pools", "-o", "json").contains("coordctl-bench:"));

        ClusterFixture.signal("TERM", bench.pid());

        int status = bench.waitFor();
        String output = Files.readString(cluster.file("bench.log"));
        assertThat(status).as(output).isEqualTo(143);
        assertThat(output).isNotBlank().doesNotContain("Exception");
        leavesNothing();
    }

    @Test
    void theFailoverBenchmarkEndsWithTheCluster() throws Exception {
        Process bench = cluster.start("bench.log", "--timeout", "10s", "bench", "failover", "--moves", "1000");
        await().atMost(ClusterFixture.PATIENCE)
                .failFast(() -> assertThat(bench.isAlive())
                        .as(Files.readString(cluster.file("bench.log")))
                        .isTrue())
                .until(() ->
                        FIRST_MOVE.matcher(cli.runOk("pools", "-o", "json")).find());

        cluster.nodes().kill(0);

        assertThat(bench.waitFor(90, TimeUnit.SECONDS)).isTrue();
        assertThat(Files.readString(cluster.file("bench.log"))).contains("15s");
    }

    private void leavesNothing() throws Exception {
        assertThat(cli.runJson("pools").getAsJsonArray("pools"))
                .extracting(pool -> pool.getAsJsonObject().get("state").getAsString())
                .containsOnly("POOL_STATE_DELETED");
    }

    /**
     * Runs a benchmark for half a second, and again until it has more than this many responses, because a pause may
     * last longer. Returns the reports of all runs.
     */
    private List<JsonObject> briefly(int responses, String benchmark) {
        String[] arguments = ("-o json bench " + benchmark + " --warm-up 0 --duration 500ms").split(" ", -1);
        List<JsonObject> reports = new ArrayList<>();
        await(benchmark)
                .atMost(ClusterFixture.PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> {
                    ClusterCli.Result result = cli.run(arguments);
                    assertThat(result.out()).as("%s", result).isNotBlank();
                    JsonObject report = ClusterCli.parseJson(result.out());
                    reports.add(report);
                    assertThat(result.status()).as("%s", result).isEqualTo(number(report, "answered") > 0 ? 0 : 1);
                    return number(report, "answered") > responses;
                });
        return reports;
    }

    private JsonObject bench(String... arguments) throws Exception {
        return cli.runJson(
                Stream.concat(Stream.of("bench"), Stream.of(arguments)).toArray(String[]::new));
    }

    private static double number(JsonObject json, String field) {
        return json.get(field).getAsDouble();
    }
}
