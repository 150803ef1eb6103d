package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterCli.Result;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.NodeCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Operations on a pool with a real node and real instances: the state of the cluster afterwards is the requested
 * one.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("operations")
class PoolStoryIT {

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;
    private static ClusterCli cli;

    private String pool = "";

    @BeforeAll
    static void start() throws Exception {
        cluster = new ClusterFixture(folder, 1);
        cli = new ClusterCli(cluster, cluster.nodes().endpointList());
    }

    /** Each test has a pool of its own. */
    @BeforeEach
    void startMissingNodesAndJoin(TestInfo test) throws Exception {
        cluster.nodes().startMissing();
        pool = test.getTestMethod().orElseThrow().getName();
        cluster.pool(pool, "8s", "30s"); // A successor that is half an interval late is passed over.
        for (String instance : List.of("app-a", "app-b", "app-c")) {
            cluster.start(log(instance), "join", pool, instance, "--address", "10.0.0.1:80");
            await().atMost(ClusterFixture.PATIENCE)
                    .until(() -> Files.readString(cluster.file(log(instance))).contains("epoch="));
        }
    }

    private String log(String instance) {
        return pool + "-" + instance + ".log";
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void handoversAreReportedAsTheyHappened() throws Exception {
        assertThat(primary()).isEqualTo("app-a");

        previewsASwitchover();
        switchesOver();
        schedulesOneAndCancelsIt();
        schedulesOneThatIsDone();
        evictsThePrimary();
        sendsInvalidRequests();
        readsTheHistory();
        fitsTheTerminal();
    }

    private void previewsASwitchover() throws Exception {
        long epoch = epoch();

        assertThat(cli.runOk("switchover", pool, "--dry-run", "--to", "app-b")).contains("app-a", "app-b");

        assertThat(epoch()).isEqualTo(epoch);
        assertThat(cli.runJson("explain", pool).get("next").getAsString()).isEqualTo("app-b");
    }

    private void switchesOver() throws Exception {
        long before = epoch();

        String followed = cli.runOk("switchover", pool, "--to", "app-b", "--comment", "new kernel");

        assertThat(primary()).isEqualTo("app-b");
        assertThat(epoch()).isGreaterThan(before);
        assertThat(followed.lines()).last().asString().contains("app-b", Long.toString(epoch()));
        assertThat(cli.runOk("history", pool)).contains("127.0.0.1", "new kernel");
        assertThat(changes("CHANGE_KIND_VACATED")).last().satisfies(change -> {
            assertThat(text(change, "from")).isEqualTo("app-a");
            assertThat(text(change, "epoch")).isEqualTo(Long.toString(before));
            assertThat(text(change, "cause")).isEqualTo("CHANGE_CAUSE_RELEASED");
        });
    }

    private void schedulesOneAndCancelsIt() throws Exception {
        cli.runOk("switchover", pool, "--at", "in 2h");
        assertThat(pool().has("scheduledSwitchover")).isTrue();

        cli.runOk("switchover", pool, "--cancel");
        assertThat(pool().has("scheduledSwitchover")).isFalse();
        cli.runOk("switchover", pool, "--cancel");
    }

    private void schedulesOneThatIsDone() throws Exception {
        cli.runOk("switchover", pool, "--to", "app-c", "--at", "in 7s");

        await().atMost(ClusterFixture.PATIENCE).until(() -> primary().equals("app-c"));
        assertThat(changes().map(change -> text(change, "kind")))
                .containsSubsequence(
                        "CHANGE_KIND_SWITCHOVER_SCHEDULED",
                        "CHANGE_KIND_SWITCHOVER_BEGUN",
                        "CHANGE_KIND_VACATED",
                        "CHANGE_KIND_GRANTED");
    }

    private void evictsThePrimary() throws Exception {
        assertThat(cli.runOnTerminal(80, "evict", pool, "app-c", "--yes").status())
                .isZero();

        await().atMost(ClusterFixture.PATIENCE)
                .until(() -> !primary().isEmpty() && !primary().equals("app-c"));
        await().atMost(ClusterFixture.PATIENCE)
                .until(() -> Files.readString(cluster.file(log("app-c"))).contains("SUPERSEDED"));
        assertThat(cli.runJson("explain", pool).getAsJsonArray("candidates"))
                .extracting(JsonElement::getAsJsonObject)
                .filteredOn(candidate -> text(candidate, "instanceId").equals("app-c"))
                .extracting(candidate -> text(candidate, "verdict"))
                .containsExactly("CANDIDATE_VERDICT_EVICTED");
    }

    private void sendsInvalidRequests() throws Exception {
        Result noInstance = cli.run("switchover", pool, "--to", "app-missing");
        Result noPool = cli.run("history", "nothing");
        Result evicted = cli.run("switchover", pool, "--to", "app-c");
        Result nonsense = cli.run("switchover", pool, "--at", "soon");

        assertThat(noInstance.status()).isEqualTo(3);
        assertThat(noInstance.err()).contains("app-missing");
        assertThat(noPool.status()).isEqualTo(3);
        assertThat(evicted.status()).isEqualTo(5);
        assertThat(nonsense.status()).isEqualTo(2);
        assertThat(List.of(noInstance, noPool, evicted, nonsense))
                .allMatch(output -> output.out().isEmpty());
    }

    private void readsTheHistory() throws Exception {
        List<Long> epochs = changes("CHANGE_KIND_GRANTED").stream()
                .map(change -> Long.parseLong(text(change, "epoch")))
                .toList();

        assertThat(epochs).hasSize(4).isSorted().doesNotHaveDuplicates();
        assertThat(epochs).last().isEqualTo(epoch());
        assertThat(cli.runOk("history", pool, "-n", "1").lines().filter(line -> line.startsWith("20")))
                .hasSize(1);
        assertThat(cli.runOk("pools")).containsPattern("\n" + pool + " .* " + primary() + " +" + epoch() + " ");
    }

    private List<JsonObject> changes(String kind) throws Exception {
        return changes().filter(change -> text(change, "kind").equals(kind)).toList();
    }

    private Stream<JsonObject> changes() throws Exception {
        return changes(cli);
    }

    private Stream<JsonObject> changes(ClusterCli cli) throws Exception {
        return cli.runJson("history", pool).getAsJsonArray("changes").asList().stream()
                .map(JsonElement::getAsJsonObject);
    }

    private void fitsTheTerminal() throws Exception {
        List<List<String>> commands = List.of(
                List.of("pools"),
                List.of("pool", pool),
                List.of("instances", pool, "-o", "wide"),
                List.of("history", pool, "-o", "wide"),
                List.of("explain", pool),
                List.of("switchover", pool, "--dry-run"),
                List.of("switchover", pool, "--to", "app-missing"),
                List.of("switchover", pool, "--cancel"),
                List.of("doctor", "--observe", "100ms"),
                List.of("--help"));
        for (List<String> command : commands) {
            for (int columns : List.of(80, 120)) {
                cli.runOnTerminal(columns, command.toArray(String[]::new));
            }
        }
    }

    @Test
    void aRestoreWithThePrintedCommandsKeepsEpochsRising() throws Exception {
        cli.runOk("switchover", pool, "--to", "app-b");
        Path backup = cluster.file("monday.backup");

        cli.runOk("backup", "save", backup.toString());
        long saved = epoch();
        cli.runOk("switchover", pool, "--to", "app-c");
        long forgotten = epoch();
        verifies(backup, saved);
        cluster.nodes().killAll();
        NodeCluster fresh = restoresAsPrinted(backup);

        ClusterCli later = new ClusterCli(cluster, fresh.endpointList());
        await().atMost(ClusterFixture.PATIENCE).until(() -> later.run("status").status() == 0);
        JsonObject quiet = later.runJson("pool", pool).getAsJsonObject("pool");
        assertThat(text(quiet, "state")).isEqualTo("POOL_STATE_QUIET");
        assertThat(quiet.has("primary")).isFalse();
        cluster.start("app-d.log", "--endpoints", fresh.endpointList(), "join", pool, "app-d");
        await().atMost(ClusterFixture.PATIENCE)
                .until(() -> Files.readString(cluster.file("app-d.log")).contains("STANDBY"));
        later.runOk("failover", pool, "--unsafe-now", "--yes");
        JsonObject restored = later.runJson("pool", pool).getAsJsonObject("pool");
        assertThat(restored.getAsJsonObject("primary").get("epoch").getAsLong()).isGreaterThan(forgotten);
        assertThat(changes(later).map(change -> text(change, "kind") + " " + text(change, "epoch")))
                .containsSubsequence("CHANGE_KIND_GRANTED " + saved, "CHANGE_KIND_QUIETED " + saved)
                .doesNotContain("CHANGE_KIND_GRANTED " + forgotten);
        fresh.stop();
    }

    private void verifies(Path backup, long epoch) throws Exception {
        assertThat(cli.runJson("backup", "verify", backup.toString()).toString())
                .contains("\"highestEpoch\":\"" + epoch + "\"");
        assertThat(cli.run("backup", "save", backup.toString()).status()).isEqualTo(2);
        byte[] bytes = Files.readAllBytes(backup);
        bytes[bytes.length / 2] ^= 1;
        Path damaged = Files.write(cluster.file("damaged.backup"), bytes);
        assertThat(cli.run("backup", "verify", damaged.toString()).status()).isNotZero();
    }

    /** Runs the commands that {@code backup restore} prints for a cluster without {@code setup}, in their order. */
    private NodeCluster restoresAsPrinted(Path backup) throws Exception {
        List<String> commands = cli.runOk("backup", "restore", backup.toString())
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("coordinator-server ") || line.startsWith("coordctl "))
                .toList();
        assertThat(commands)
                .containsExactly(
                        "coordctl setup DIR --restore " + backup,
                        "coordinator-server new-cluster-id --restore " + backup,
                        "coordinator-server restore --config NODE.yaml " + backup,
                        "coordinator-server --config NODE.yaml",
                        "coordctl failover POOL --unsafe-now");
        String clusterId =
                cli.runServer("new-cluster-id", "--restore", backup.toString()).strip();
        return cluster.restore("fresh", clusterId, backup);
    }

    private JsonObject pool() throws Exception {
        return cli.runJson("pool", pool).getAsJsonObject("pool");
    }

    /** Id of the primary; empty if there is none. */
    private String primary() throws Exception {
        JsonObject shown = pool();
        return shown.has("primary") ? text(shown.getAsJsonObject("primary"), "instanceId") : "";
    }

    private long epoch() throws Exception {
        return pool().getAsJsonObject("primary").get("epoch").getAsLong();
    }

    private static String text(JsonObject object, String field) {
        return object.get(field).getAsString();
    }
}
