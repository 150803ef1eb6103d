package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code coordctl agent} in front of three nodes, used by curl and by the client library over its sockets. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("operations")
class AgentIT {

    private static final Pattern SESSIONS = Pattern.compile("\"sessions\": \"(\\d+)\"");

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;
    private static Path sockets;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/uptime")), "it runs on Linux");
        InstalledTools.require("curl");
        cluster = ClusterFixture.withSteadyLeader(folder);
        sockets = Files.createDirectory(folder.resolve("s"));
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void instancesOfAHostShareASessionThatSurvivesItsNode() throws Exception {
        Process agent = cluster.start("agent.log", "agent", "--sockets", sockets.toString());
        await().atMost(ClusterFixture.PATIENCE).until(() -> Files.exists(sockets.resolve("http.sock")));
        cluster.pool("billing", "60s");

        Process member = cluster.start("member.log", "join", "billing", "a", "--endpoints", socket());
        await().atMost(ClusterFixture.PATIENCE)
                .until(() -> Files.readString(cluster.file("member.log")).contains("PRIMARY"));
        await().atMost(ClusterFixture.PATIENCE)
                .untilAsserted(() -> assertThat(checkIn("b"))
                        .contains("\"role\":\"ROLE_STANDBY\"")
                        .contains("\"instanceId\":\"a\""));
        await().atMost(ClusterFixture.PATIENCE)
                .untilAsserted(() -> assertThat(checkIn("c")).contains("\"role\":\"ROLE_STANDBY\""));
        await().atMost(ClusterFixture.PATIENCE)
                .untilAsserted(() -> assertThat(sessions()).containsExactlyInAnyOrder(0, 0, 1));

        cluster.nodes().kill(connectedNode());
        await().atMost(ClusterFixture.PATIENCE).until(() -> checkIn("b").contains("\"role\":\"ROLE_STANDBY\""));
        assertThat(Files.readString(cluster.file("member.log"))).doesNotContain("EPOCH_ENDED");

        // The library client gives up the lease, and that change ends the long poll of the standby.
        Process waiting = curl("-X", "POST", url("patient") + "?wait=30s");
        await().atMost(ClusterFixture.PATIENCE)
                .until(() -> cluster.run("instances", "billing") == 0
                        && cluster.output().contains("patient"));
        member.destroy();
        assertThat(member.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(printed(waiting)).contains("\"role\":\"ROLE_STANDBY\"");
        await().atMost(ClusterFixture.PATIENCE).until(() -> checkIn("b").contains("\"role\":\"ROLE_PRIMARY\""));

        agent.destroy();
        assertThat(agent.waitFor(60, TimeUnit.SECONDS)).isTrue();
        try (var left = Files.list(sockets)) {
            assertThat(left).isEmpty();
        }
    }

    /** The node whose address is the last one in the agent's log. */
    private static int connectedNode() throws IOException {
        String log = Files.readString(cluster.file("agent.log"));
        return Stream.of(0, 1, 2)
                .max(Comparator.comparingInt(
                        node -> log.lastIndexOf(cluster.nodes().api(node))))
                .orElseThrow();
    }

    /** Number of sessions at each node, as the nodes report it. */
    private static List<Integer> sessions() throws IOException, InterruptedException {
        assertThat(cluster.run("cluster", "status", "-o", "json")).isZero();
        return SESSIONS.matcher(cluster.output())
                .results()
                .map((MatchResult found) -> Integer.valueOf(found.group(1)))
                .toList();
    }

    private static String socket() {
        return "unix:" + sockets.resolve("api.sock");
    }

    private static String url(String instance) {
        return "http://localhost/v1/pools/billing/instances/" + instance + ":checkIn";
    }

    private static String checkIn(String instance) throws IOException, InterruptedException {
        return printed(curl("-X", "POST", url(instance)));
    }

    private static Process curl(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "curl", "-s", "--unix-socket", sockets.resolve("http.sock").toString()));
        command.addAll(List.of(arguments));
        return cluster.started(ClusterFixture.withCleanEnvironment(Map.of(), command.toArray(String[]::new)));
    }

    private static String printed(Process process) throws IOException {
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
