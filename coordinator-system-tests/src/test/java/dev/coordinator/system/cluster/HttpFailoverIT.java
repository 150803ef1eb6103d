package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Long polls and watches over HTTP while the leader is killed. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("operations")
final class HttpFailoverIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    static Path folder;

    private static NodeCluster nodes;

    private final HttpClient client = HttpClient.newHttpClient();
    private String pool = "";

    @BeforeAll
    static void start() throws Exception {
        nodes = ClusterSpec.nodes(3).withSteadyLeader().start(folder);
    }

    /** Each test has a pool of its own. */
    @BeforeEach
    void startMissingNodesAndNamePool(TestInfo test) throws Exception {
        nodes.startMissing();
        pool = test.getTestMethod().orElseThrow().getName();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (nodes != null) {
            nodes.stop();
        }
    }

    @Test
    void checkInWaitingAtAFollowerIsNotifiedByTheNextLeader() throws Exception {
        int leader = nodes.awaitLeader();
        int follower = another(leader);
        assertThat(checkIn(follower, "a", "{}")).contains("ROLE_PRIMARY");
        assertThat(checkIn(follower, "b", "{}")).contains("ROLE_STANDBY");
        CompletableFuture<HttpResponse<String>> waiting = client.sendAsync(
                post(follower, "b:checkIn?wait=60s", "{\"address\": \"waits:1\"}"),
                HttpResponse.BodyHandlers.ofString());
        // A long poll waits for a shared commit, and fails if the leader dies before that.
        await().atMost(PATIENCE).until(() -> instances(follower).contains("waits:1"));
        checkIn(follower, "a", "{}"); // Its result reaches the follower after that of the long poll.
        try (BufferedReader events = watch(follower, "")) {
            until(events, "event: synced");

            nodes.kill(leader);
            nodes.awaitLeader();
            assertThat(waiting).isNotDone();
            release();

            assertThat(waiting.get(30, TimeUnit.SECONDS).body()).contains("ROLE_STANDBY", "\"leaseValidMs\":\"0\"");
            assertThat(checkIn(follower, "b", "{}")).contains("ROLE_PRIMARY");
            until(events, "CHANGE_KIND_GRANTED");
        }
    }

    @Test
    void watchOfTheKilledNodeContinuesAtAnother() throws Exception {
        int leader = nodes.awaitLeader();
        int follower = another(leader);
        checkIn(follower, "a", "{}");
        CompletableFuture<HttpResponse<String>> waiting = client.sendAsync(
                post(leader, "b:checkIn?wait=60s", "{\"address\": \"waits:1\"}"), HttpResponse.BodyHandlers.ofString());
        await().atMost(PATIENCE).until(() -> instances(leader).contains("waits:1"));
        String last;
        try (BufferedReader events = watch(leader, "")) {
            last = id(until(events, "event: synced"));
            nodes.kill(leader);
        }
        assertThat(waiting).failsWithin(PATIENCE);
        nodes.awaitLeader();
        release();

        try (BufferedReader events = watch(follower, last)) {
            List<String> seen = until(events, "CHANGE_KIND_VACATED");
            assertThat(seen).noneMatch(line -> line.equals("event: resync") || line.equals("event: pool"));
        }
    }

    /** Releases the lease through any reachable node; a check-in with an unknown outcome may be repeated. */
    private void release() throws IOException, InterruptedException {
        nodes.anyAlive().rest().send("POST", instancePath("a:checkIn"), "{\"release\": true}");
    }

    private String checkIn(int node, String instance, String body) throws IOException, InterruptedException {
        return nodes.node(node)
                .rest()
                .send("POST", instancePath(instance + ":checkIn"), body)
                .toString();
    }

    private String instancePath(String what) {
        return "/v1/pools/" + pool + "/instances/" + what;
    }

    private String instances(int node) throws IOException, InterruptedException {
        return nodes.node(node).rest().text("/v1/pools/" + pool + "/instances");
    }

    private HttpRequest post(int node, String what, String body) {
        return HttpRequest.newBuilder(URI.create(nodes.node(node).url() + instancePath(what)))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
    }

    private BufferedReader watch(int node, String last) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("http://" + nodes.http(node) + "/v1/pools:watch?pool=" + pool));
        if (!last.isEmpty()) {
            request.header("Last-Event-ID", last);
        }
        InputStream events = await().atMost(PATIENCE)
                .until(
                        () -> client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream()),
                        response -> response.statusCode() == 200)
                .body();
        return new BufferedReader(new InputStreamReader(events, StandardCharsets.UTF_8));
    }

    /** Lines up to the one that contains the text; fails if the stream ends first. */
    private static List<String> until(BufferedReader events, String wanted) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String line = events.readLine(); line != null; line = events.readLine()) {
            lines.add(line);
            if (line.contains(wanted)) {
                return lines;
            }
        }
        throw new AssertionError("no " + wanted + " in " + lines);
    }

    private static String id(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith("id: "))
                .reduce((earlier, later) -> later)
                .orElseThrow()
                .substring(4);
    }

    private static int another(int node) {
        return (node + 1) % 3;
    }
}
