package dev.coordinator.system.cli;

import static dev.coordinator.system.cli.CommandTerminal.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.NodeCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The commands that show and change the nodes, on a terminal. The tests share three nodes. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("operations")
class ClusterCommandsIT {

    /** The leader comes first, whichever node it is. */
    private static final String ALL_NODES = "(?=.*n0 )(?=.*n1 )(?=.*n2 )";

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;
    private static ClusterCli cli;

    @RegisterExtension
    private final CommandTerminal terminal = new CommandTerminal(() -> cli);

    @BeforeAll
    static void start() throws Exception {
        cluster = ClusterFixture.withSteadyLeader(folder);
        cli = new ClusterCli(cluster, cluster.nodes().endpointList());
        cluster.nodes().awaitCaughtUp();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    @RunsCommands({"status", "cluster status", "cluster finalize-upgrade", "cluster hold-upgrade"})
    void aNewClusterShowsItsNodesAndHasNoHistory() {
        assertThat(cli.runJson("cluster", "history").getAsJsonArray("changes")).isEmpty();
        terminal.expect(0, ALL_NODES, "status");
        terminal.expect(0, ALL_NODES, "cluster", "status");
        terminal.expect(0, "", "cluster", "finalize-upgrade");
        terminal.expect(0, "not held", "cluster", "hold-upgrade", "--undo");
    }

    @Test
    @Order(2)
    @RunsCommands("cluster cap-ttl")
    void theCapOfTheTtlCanBeRaised() {
        terminal.expect(0, "no lease for 10m", "site");

        terminal.expect(0, "capped at 1h", "cluster", "cap-ttl", "1h", "--yes");

        terminal.expect(0, "no lease for 1h", "site");
    }

    @Test
    @Order(2)
    @RunsCommands({"cluster keys", "cluster rotate-keys"})
    void keysAreRotated() {
        JsonArray before = await("a key of each node").until(ClusterCommandsIT::keys, keys -> keys.size() == 3);
        assertThat(before).noneMatch(ClusterCommandsIT::isRetiring);
        terminal.expect(0, " n1 ", "cluster", "keys");

        terminal.expect(0, "", "cluster", "rotate-keys", "--yes", "--comment", "yearly");

        await("a retiring key")
                .until(ClusterCommandsIT::keys, keys -> keys.asList().stream().anyMatch(ClusterCommandsIT::isRetiring));
        assertThat(keys()).isNotEqualTo(before);
    }

    @Test
    @Order(3)
    @RunsCommands({"cluster transfer-leader", "cluster drain"})
    void leadershipIsMoved() {
        terminal.expectChange("n\\d .*n\\d ", "cluster", "transfer-leader", "--wait-for", "60s");
        terminal.expectChange("n1", "cluster", "drain", "n1");
        terminal.expectChange("n1", "cluster", "drain", "n1", "--undo");
    }

    @Test
    @Order(4)
    @RunsCommands({"cluster add", "cluster move", "cluster replace", "cluster remove", "cluster history"})
    void nodesAreAddedAndRemoved() throws Exception {
        NodeCluster nodes = cluster.nodes();
        int fourth = nodes.startJoining();
        int fifth = nodes.startJoining();
        List<String> first = List.of("--api", nodes.api(fourth), "--raft", nodes.raft(fourth), "--timeout", "40s");
        List<String> later = List.of("--api", nodes.api(fifth), "--raft", nodes.raft(fifth), "--timeout", "40s");

        terminal.expectChange("n3 .*\\b4\\b", with(first, "cluster", "add", "n3"));
        terminal.expectChange("n3", with(first, "cluster", "move", "n3"));
        terminal.expectChange("n3 .*\\b4\\b", with(later, "cluster", "replace", "n3", "n4"));
        terminal.expectChange("n4 .*\\b3\\b", "cluster", "remove", "n4");
        terminal.expect(0, "n3 .*n4 ", "cluster", "history");
    }

    private static JsonArray keys() {
        return cli.runJson("cluster", "keys").getAsJsonArray("keys");
    }

    private static boolean isRetiring(JsonElement key) {
        return key.getAsJsonObject().get("retiring").getAsBoolean();
    }
}
