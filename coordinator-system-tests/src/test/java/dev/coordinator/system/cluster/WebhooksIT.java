package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.coordinator.server.webhook.Receiver;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.NodeHttp;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Webhooks of three real nodes, also after the leader is killed. */
@Tag("operations")
final class WebhooksIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
    private static final int POOLS = 4;

    private static final AtomicBoolean WORKS = new AtomicBoolean();
    private static final AtomicInteger PROBES = new AtomicInteger();
    private static final CompletableFuture<Void> NEVER = new CompletableFuture<>();

    @TempDir
    static Path folder;

    private static Receiver ledger;
    private static Receiver silent;
    private static NodeCluster nodes;

    private String pool = "";

    /** One webhook delivers all events; the other one's receiver never responds, and gets those of a single test. */
    @BeforeAll
    static void start() throws Exception {
        ledger = Receiver.answering(exchange -> exchange.sendResponseHeaders(WORKS.get() ? 204 : 503, -1));
        silent = Receiver.answering(exchange -> NEVER.join());
        Path secret = Files.writeString(folder.resolve("secret"), SECRET);
        nodes = ClusterSpec.nodes(3)
                .withSteadyLeader()
                .with("""
                webhooks:
                  - {name: ledger, url: "%s", secret_files: [%3$s], pools: "p-*"}
                  - {name: silent, url: "%s", secret_files: [%3$s], pools: "p-unresponsive*", timeout: 60s}
                """.formatted(ledger.url(), silent.url(), secret))
                .start(folder);
    }

    /** Each test has pools of its own. A webhook receives events after the log entry that adds it. */
    @BeforeEach
    void startMissingNodesAndNamePools(TestInfo test) throws Exception {
        nodes.startMissing();
        pool = "p-" + test.getTestMethod().orElseThrow().getName() + "-";
        WORKS.set(true);
        int before = ledger.requests().size();
        await().atMost(PATIENCE).until(() -> {
            checkIn("p-probe-" + PROBES.incrementAndGet(), "a");
            return ledger.requests().size() > before;
        });
    }

    @AfterAll
    static void stop() throws Exception {
        nodes.stop();
        NEVER.complete(null);
        ledger.close();
        silent.close();
    }

    @Test
    void noEventIsLostOrReorderedWithinAPoolWhenTheLeaderIsKilled() throws Exception {
        int leader = nodes.awaitLeader();

        grantInTurn(3);
        WORKS.set(false);
        grantInTurn(3);
        nodes.kill(leader);
        nodes.awaitLeader();
        grantInTurn(3);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(lines()).contains("event=webhook-failing webhook=ledger"));
        WORKS.set(true);

        awaitAllDelivered();
        assertThat(events()).allSatisfy(event -> {
            assertThat(event.get("webhook").getAsString()).isEqualTo("ledger");
            assertThat(event.get("type").getAsString()).startsWith("pool.");
        });
        assertThat(lines()).doesNotContain("s3cret", "whsec_");
    }

    @Test
    void undeliveredEventsAreSentAfterAllNodesWereKilled() throws Exception {
        WORKS.set(false);
        grantInTurn(2);
        nodes.killAll();
        nodes.startMissing();
        WORKS.set(true);

        awaitAllDelivered();
    }

    @Test
    void unresponsiveReceiverDelaysNeitherOthersNorDecisions() throws Exception {
        grantInTurn(5);

        awaitAllDelivered();
        await().atMost(PATIENCE).until(() -> !silent.requests().isEmpty());
        assertThat(silent.requests()).hasSizeLessThanOrEqualTo(8);
        NodeHttp leader = nodes.node(nodes.awaitLeader()).rest();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(leader.text("/metrics"))
                        .contains("coordinator_webhook_deliveries_total{outcome=\"delivered\",webhook=\"silent\"} 0.0")
                        .contains("coordinator_webhook_failing{webhook=\"ledger\"} 0.0")
                        .doesNotContain("s3cret"));
    }

    /** The code examples of docs/guide/webhooks.md, run unchanged on a request of a real node. */
    @Test
    void theDocumentedRecipesAcceptWhatIsSentAndNothingElse() throws Exception {
        InstalledTools.require("python3");
        Receiver.Request request = ledger.requests().get(0);
        List<String> command = List.of("python3", recipe("python", "verify.py").toString());

        assertThat(verify(command, request, request.body())).isZero();
        assertThat(verify(command, request, request.body() + " ")).isNotZero();
    }

    private static Path recipes() {
        return Path.of("..", "docs", "guide", "webhooks.md");
    }

    private Path recipe(String language, String name) throws IOException {
        String text = Files.readString(recipes());
        int begin = text.indexOf("```" + language + "\n") + language.length() + 4;
        return Files.writeString(folder.resolve(name), text.substring(begin, text.indexOf("```", begin)));
    }

    private int verify(List<String> command, Receiver.Request request, String body) throws Exception {
        Path input = Files.writeString(folder.resolve("body.json"), body, StandardCharsets.UTF_8);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(input.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("verify.log").toFile());
        builder.environment()
                .putAll(Map.of(
                        "WEBHOOK_SECRET", SECRET,
                        "WEBHOOK_ID", request.id(),
                        "WEBHOOK_TIMESTAMP", request.timestamp(),
                        "WEBHOOK_SIGNATURE", request.signatures()));
        Process process = builder.start();
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    /** In each pool, two instances pass the lease to each other. */
    private void grantInTurn(int times) throws Exception {
        for (int i = 0; i < times; i++) {
            for (int number = 0; number < POOLS; number++) {
                checkIn(pool + number, "a");
                release(pool + number, "a");
            }
        }
    }

    /** Waits until every change in the history of each pool has arrived, those of a pool in order. */
    private void awaitAllDelivered() {
        await().atMost(PATIENCE).untilAsserted(() -> {
            Map<String, List<Long>> delivered = new HashMap<>();
            firstDeliveries()
                    .values()
                    .forEach(change -> delivered
                            .computeIfAbsent(change.get("pool").getAsString(), pool -> new ArrayList<>())
                            .add(change.get("logIndex").getAsLong()));
            for (int number = 0; number < POOLS; number++) {
                String name = pool + number;
                assertThat(delivered.get(name)).as(name).isSorted();
                assertThat(grants(events(), name)).isEqualTo(grants(name));
            }
        });
    }

    private static Map<String, JsonObject> firstDeliveries() {
        Map<String, JsonObject> first = new LinkedHashMap<>();
        events().forEach(event -> first.putIfAbsent(event.get("id").getAsString(), event.getAsJsonObject("change")));
        return first;
    }

    private static List<JsonObject> events() {
        return ledger.requests().stream()
                .map(request -> JsonParser.parseString(request.body()).getAsJsonObject())
                .toList();
    }

    private static Set<Long> grants(List<JsonObject> events, String pool) {
        return events.stream()
                .map(event -> event.getAsJsonObject("change"))
                .filter(change -> change.get("pool").getAsString().equals(pool))
                .filter(change -> change.get("kind").getAsString().equals("CHANGE_KIND_GRANTED"))
                .map(change -> change.get("epoch").getAsLong())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Set<Long> grants(String pool) throws Exception {
        String history = nodes.anyAlive().rest().text("/v1/pools/" + pool + "/history");
        TreeSet<Long> epochs = new TreeSet<>();
        JsonParser.parseString(history)
                .getAsJsonObject()
                .getAsJsonArray("changes")
                .forEach(change -> {
                    if (change.getAsJsonObject().get("kind").getAsString().equals("CHANGE_KIND_GRANTED")) {
                        epochs.add(change.getAsJsonObject().get("epoch").getAsLong());
                    }
                });
        return epochs;
    }

    private void checkIn(String pool, String instance) throws Exception {
        post(pool, instance, "{}");
    }

    private void release(String pool, String instance) throws Exception {
        post(pool, instance, "{\"release\": true}");
    }

    private void post(String pool, String instance, String body) throws Exception {
        nodes.anyAlive().rest().send("POST", "/v1/pools/" + pool + "/instances/" + instance + ":checkIn", body);
    }

    private String lines() throws IOException {
        StringBuilder all = new StringBuilder();
        for (int i = 0; i < 3; i++) {
            all.append(nodes.process(i).output());
        }
        return all.toString();
    }
}
