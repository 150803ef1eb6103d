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
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Operations on the nodes of a real cluster: each node in turn is drained, added, replaced, moved and removed, and the
 * primary of a pool keeps its lease.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("operations")
class NodesStoryIT {

    private static final String POOL = "orders";

    @TempDir
    private Path folder;

    private ClusterFixture cluster;
    private NodeCluster nodes;
    private ClusterCli cli;

    @BeforeEach
    void start() throws Exception {
        cluster = ClusterFixture.withSteadyLeader(folder);
        nodes = cluster.nodes();
        cli = new ClusterCli(cluster, nodes.endpointList());
        cluster.pool(POOL, "60s");
        cluster.start("app-a.log", "join", POOL, "app-a");
        await().atMost(ClusterFixture.PATIENCE)
                .until(() -> Files.readString(cluster.file("app-a.log")).contains("PRIMARY"));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void thePrimaryKeepsItsLeaseWhileNodesAreReplacedAndABundleShowsThem() throws Exception {
        drainsAndStartsAgain();
        handsLeadershipOver();
        int fourth = adds();
        int fifth = replaces(fourth);
        moves(fifth);
        removes(fifth);
        fitsTheTerminal();

        assertThat(Files.readString(cluster.file("app-a.log")))
                .containsOnlyOnce("PRIMARY")
                .doesNotContain("STEP_DOWN", "LEASE_ENDED");

        makesABundleWithAndWithoutNodes();
    }

    private void drainsAndStartsAgain() throws Exception {
        String leader = leader();
        int node = number(leader);

        assertThat(cli.runJson("cluster", "drain", leader).get("mayBeStopped").getAsBoolean())
                .isTrue();

        assertThat(leader()).isNotEqualTo(leader);
        assertThat(cli.run("cluster", "transfer-leader", "--to", leader).status())
                .isEqualTo(5);
        String other = "n" + (node + 1) % 3;
        Result refused = cli.run("cluster", "drain", other);
        assertThat(refused.status()).as(refused.toString()).isEqualTo(5);
        assertThat(nodes.process(node).stop()).isEqualTo(143);
        seesThatOneIsDown(leader);
        nodes.startMissing();
        awaitReachable(3);
    }

    private void awaitReachable(int count) {
        await().atMost(ClusterFixture.PATIENCE)
                .untilAsserted(() -> assertThat(reachable()).hasSize(count));
    }

    /** Ids of the nodes that respond. */
    private List<String> reachable() throws Exception {
        return statuses()
                .filter(node -> node.get("reachable").getAsBoolean())
                .map(node -> node.get("nodeId").getAsString())
                .toList();
    }

    private Stream<JsonObject> statuses() throws Exception {
        Result outcome = cli.run("status", "-o", "json");
        return ClusterCli.parseJson(outcome.out()).getAsJsonArray("nodes").asList().stream()
                .map(JsonElement::getAsJsonObject);
    }

    private void seesThatOneIsDown(String down) throws Exception {
        Result doctor = cli.run("doctor", "--observe", "100ms", "-o", "json");

        assertThat(doctor.status()).isEqualTo(1);
        assertThat(ClusterCli.parseJson(doctor.out()).getAsJsonArray("findings"))
                .extracting(JsonElement::getAsJsonObject)
                .anyMatch(finding -> finding.get("level").getAsString().equals("problem")
                        && finding.get("check").getAsString().equals("reachability")
                        && finding.get("where").getAsString().equals(down));
        awaitReachable(2);
        assertThat(reachable()).doesNotContain(down);
    }

    private void handsLeadershipOver() throws Exception {
        String before = leader();
        String next = "n" + (number(before) + 1) % 3;

        // Right after a start a node may still be catching up; that is rejected, and may be repeated.
        Result handed = await().atMost(ClusterFixture.PATIENCE)
                .until(
                        () -> cli.run("cluster", "transfer-leader", "--to", next, "--wait-for", "60s", "-o", "json"),
                        outcome -> outcome.status() != 5);

        assertThat(handed.status()).as(handed.toString()).isZero();
        JsonObject transfer = ClusterCli.parseJson(handed.out());
        assertThat(transfer.get("leaderId").getAsString()).isEqualTo(next);
        assertThat(transfer.get("formerLeaderId").getAsString()).isEqualTo(before);
        assertThat(leader()).isEqualTo(next);
        assertThat(cli.runJson("cluster", "transfer-leader", "--to", next)
                        .get("moved")
                        .getAsBoolean())
                .isFalse();
    }

    private int adds() throws Exception {
        int node = nodes.startJoining();

        // Its process needs a moment before it listens; the command waits.
        cli.runOk("cluster", "add", "n3", "--api", nodes.api(node), "--raft", nodes.raft(node), "--timeout", "40s");

        awaitReachable(4);
        awaitVoters("n0", "n1", "n2", "n3");
        return node;
    }

    private int replaces(int old) throws Exception {
        int node = nodes.startJoining();

        Result replaced = await().atMost(ClusterFixture.PATIENCE)
                .until(
                        () -> cli.run(
                                "cluster",
                                "replace",
                                "n" + old,
                                "n4",
                                "--api",
                                nodes.api(node),
                                "--raft",
                                nodes.raft(node)),
                        NodesStoryIT::isFinal);

        assertThat(replaced.status()).as(replaced.toString()).isZero();
        nodes.kill(old);
        awaitVoters("n0", "n1", "n2", "n4");
        return node;
    }

    private void moves(int node) throws Exception {
        nodes.node(node).moveElsewhere();

        Result moved = await().atMost(ClusterFixture.PATIENCE)
                .until(
                        () -> cli.run("cluster", "move", "n4", "--api", nodes.api(node), "--raft", nodes.raft(node)),
                        NodesStoryIT::isFinal);

        assertThat(moved.status()).as(moved.toString()).isZero();

        awaitReachable(4);
        assertThat(cli.runOk("cluster", "status", "-o", "wide")).contains(nodes.api(node), nodes.raft(node));
        assertThat(cli.run("cluster", "move", "n9", "--api", "127.0.0.1:1", "--raft", "127.0.0.1:2")
                        .status())
                .isEqualTo(3);
    }

    private void removes(int node) throws Exception {
        Result removed = await().atMost(ClusterFixture.PATIENCE)
                .until(() -> cli.run("cluster", "remove", "n4"), outcome -> outcome.status() != 5);

        assertThat(removed.status()).as(removed.toString()).isZero();
        nodes.kill(node);
        awaitVoters("n0", "n1", "n2");
        assertThat(cli.run("cluster", "remove", "n4").status()).isEqualTo(3);
        await().atMost(ClusterFixture.PATIENCE)
                .untilAsserted(() -> assertThat(reachable()).containsExactlyInAnyOrder("n0", "n1", "n2"));
    }

    private void fitsTheTerminal() throws Exception {
        for (int columns : List.of(80, 120)) {
            for (List<String> command : List.of(
                    List.of("status"),
                    List.of("cluster", "status"),
                    List.of("cluster", "status", "-o", "wide"),
                    List.of("cluster", "remove", "n4"),
                    List.of("cluster", "add", "n7", "--api", "127.0.0.1:1", "--raft", "127.0.0.1:2", "--timeout", "2s"),
                    List.of("cluster", "drain", "--help"))) {
                cli.runOnTerminal(columns, command.toArray(String[]::new));
            }
        }
    }

    private void makesABundleWithAndWithoutNodes() throws Exception {
        Path whole = cluster.file("whole.zip");
        Path withoutNodes = cluster.file("poor.zip");

        Result made = cli.run(
                "debug",
                "bundle",
                "--out",
                whole.toString(),
                "--config",
                nodes.node(0).configuration().toString(),
                "--log",
                nodes.node(0).log().toString());
        nodes.killAll();
        Result without = cli.run("debug", "bundle", "--out", withoutNodes.toString());

        assertThat(made.status()).as(made.toString()).isZero();
        assertThat(made.out()).contains(whole.toString());
        assertThat(entries(whole))
                .contains(
                        "README.txt",
                        "status.json",
                        "doctor.txt",
                        "pools.json",
                        "node/configuration.yaml",
                        "node/log.txt");
        assertThat(without.status()).as(without.toString()).isZero();
        assertThat(entries(withoutNodes)).contains("README.txt", "doctor.txt").doesNotContain("node/log.txt");
        assertThat(cli.run("doctor", "--observe", "100ms").status()).isEqualTo(4);
        assertThat(cli.run("cluster", "status").status()).isEqualTo(4);
    }

    private static List<String> entries(Path zip) throws Exception {
        try (ZipFile file = new ZipFile(zip.toFile())) {
            return file.stream().map(ZipEntry::getName).toList();
        }
    }

    /** Waits until most nodes follow one node, and returns its id. */
    private String leader() {
        return await().atMost(ClusterFixture.PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> ClusterCli.parseJson(
                                        cli.run("status", "-o", "json").out())
                                .get("leaderId")
                                .getAsString(),
                        id -> !id.isEmpty());
    }

    private void awaitVoters(String... ids) {
        await().atMost(ClusterFixture.PATIENCE)
                .untilAsserted(() -> assertThat(voters()).containsExactly(ids));
    }

    private static int number(String id) {
        return Integer.parseInt(id.substring(1));
    }

    /** Voters according to the leader. */
    private List<String> voters() throws Exception {
        String leader = leader();
        JsonObject leading = statuses()
                .filter(node -> node.get("nodeId").getAsString().equals(leader))
                .findFirst()
                .orElseThrow();
        return leading.getAsJsonObject("status").getAsJsonArray("nodes").asList().stream()
                .map(node -> node.getAsJsonObject().get("nodeId").getAsString())
                .toList();
    }

    /** The operator repeats a command if the previous change is still under way, or the new node is still starting. */
    private static boolean isFinal(Result result) {
        return result.status() == 0 || (result.status() != 5 && !result.err().contains("can't reach the node yet"));
    }
}
