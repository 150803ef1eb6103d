package dev.coordinator.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.FailoverLoad;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Grafana dashboard with a real Prometheus that scrapes three real nodes by the example of deploy/prometheus: every
 * panel has data.
 */
@Tag("integration")
final class DashboardIT {

    private static final Path DEPLOY = Path.of("..", "deploy");
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir
    Path folder;

    private final HttpClient client = HttpClient.newHttpClient();
    private NodeCluster nodes;
    private FailoverLoad load;
    private Process prometheus;
    private int port;

    @BeforeEach
    void start() throws Exception {
        Path program = InstalledTools.require("prometheus");
        nodes = ClusterSpec.nodes(3)
                .withSteadyLeader()
                .withTls(new TestAuthority("An authority"))
                .withRaft("snapshot_interval: 10s")
                .withEnvironment(Map.of("COORDINATOR_NODE_SITE", "fra"))
                .with("metrics: {max_pools: 5}\n")
                .start(folder);
        load = new FailoverLoad(nodes.rawChannel(0));
        port = FreePorts.draw();
        prometheus = new ProcessBuilder(
                        program.toString(),
                        "--config.file=" + configuration(),
                        "--storage.tsdb.path=" + folder.resolve("prometheus"),
                        "--web.listen-address=127.0.0.1:" + port,
                        "--log.level=warn")
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("prometheus.log").toFile())
                .start();
    }

    @AfterEach
    void stop() throws Exception {
        if (prometheus != null) {
            prometheus.destroy();
            if (!prometheus.waitFor(20, TimeUnit.SECONDS)) {
                prometheus.destroyForcibly().waitFor();
            }
        }
        if (load != null) {
            load.end();
        }
        if (nodes != null) {
            nodes.stop();
        }
    }

    @Test
    void everyPanelHasDataAndNoAlertFires() throws Exception {
        Set<String> empty = new TreeSet<>(queries());
        assertThat(empty).hasSizeGreaterThan(40);

        await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    empty.removeIf(this::hasData);
                    assertThat(empty).as("queries without data").isEmpty();
                });
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(load.rounds()).isGreaterThan(load.unanswered()));
        assertThat(result("ALERTS{alertstate=\"firing\", severity=\"page\"}")).isEmpty();
        await().atMost(PATIENCE).until(() -> result("sum(coordinator_raft_voter_heard)"), List.of("2")::equals);
    }

    private static List<String> queries() throws IOException {
        List<String> queries = new ArrayList<>();
        JsonObject dashboard = JsonParser.parseString(Files.readString(DEPLOY.resolve("grafana/coordinator.json")))
                .getAsJsonObject();
        for (JsonElement panel : dashboard.getAsJsonArray("panels")) {
            if (panel.getAsJsonObject().has("targets")) {
                panel.getAsJsonObject()
                        .getAsJsonArray("targets")
                        .forEach(target ->
                                queries.add(target.getAsJsonObject().get("expr").getAsString()));
            }
        }
        return queries;
    }

    /** Sends the query as Grafana would. */
    private boolean hasData(String query) {
        String asked = query.replace("$job", "coordinator")
                .replace("$__rate_interval", "15s")
                .replace("$__range", "1m");
        List<String> values = result(asked);
        return !values.isEmpty() && !values.contains("NaN");
    }

    /** Current values of all series. */
    private List<String> result(String query) {
        try {
            String body = client.send(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/query?query="
                                            + URLEncoder.encode(query, StandardCharsets.UTF_8)))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
            List<String> values = new ArrayList<>();
            JsonParser.parseString(body)
                    .getAsJsonObject()
                    .getAsJsonObject("data")
                    .getAsJsonArray("result")
                    .forEach(series -> values.add(series.getAsJsonObject()
                            .getAsJsonArray("value")
                            .get(1)
                            .getAsString()));
            return values;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** The example with this cluster's addresses and authority, and a scrape interval of 1 s. */
    private Path configuration() throws IOException {
        Files.copy(DEPLOY.resolve("prometheus/alerts.yml"), folder.resolve("alerts.yml"));
        String example = Files.readString(DEPLOY.resolve("prometheus/prometheus.yml"))
                .replace("#    scheme", "    scheme")
                .replace("#    tls_config", "    tls_config")
                .replace("#      ca_file: /etc/prometheus/coordinator/ca.crt", "      ca_file: ca.crt")
                .replace("15s", "1s");
        for (int node = 0; node < 3; node++) {
            example = example.replace("n" + (node + 1) + ".example:7402", nodes.http(node));
        }
        return Files.writeString(folder.resolve("prometheus.yml"), example);
    }
}
