package dev.coordinator.system.figures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of notifications to slow receivers: watches that aren't read, and a webhook whose receiver accepts the
 * connection and never responds. Asserts no time.
 */
@Tag("figures")
final class NotificationFigures {

    private static final int ROUNDS = 500;
    private static final int SLOW = 50;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String WATCH = "/v1/pools:watch?pool=watched";

    @TempDir
    Path folder;

    private final HttpClient client = HttpClient.newHttpClient();
    private final Map<Long, Long> decidedNanos = new ConcurrentHashMap<>();
    private final Map<Long, Long> notifiedNanos = new ConcurrentHashMap<>();
    private Optional<NodeCluster> nodes = Optional.empty();
    private String node = "";

    @AfterEach
    void stop() throws InterruptedException {
        if (nodes.isPresent()) {
            nodes.get().stop();
        }
    }

    @Test
    void unreadWatchesAreDroppedWithAReasonAndDelayNoDecision() throws Exception {
        start("api: {limits: {watch_backlog: 256}}\n");
        Thread reader = new Thread(this::read, "reader");
        reader.setDaemon(true);
        reader.start();
        await().atMost(PATIENCE).until(() -> watches() == 1);
        grants();
        print("one that watches", grants());

        List<SocketChannel> slow = new ArrayList<>();
        for (int i = 0; i < SLOW; i++) {
            slow.add(openAndReadNothing());
        }
        await().atMost(PATIENCE).until(() -> watches() == 1 + SLOW);
        print("beside " + SLOW + " that read nothing", grants());
        await().atMost(PATIENCE).until(() -> {
            grants();
            return watches() == 1;
        });
        print("when they were dropped", grants());

        for (SocketChannel each : slow) {
            try (each) {
                assertThat(new String(each.socket().getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                        .contains("event: failure")
                        .contains("SLOW_WATCHER");
            }
        }
        assertThat(notifiedNanos.keySet()).containsAll(decidedNanos.keySet());
    }

    @Test
    void unansweredWebhookDelaysNoDecision() throws Exception {
        start("");
        grants();
        print("without a webhook", grants());
        stop();

        Path secret = Files.writeString(folder.resolve("secret"), "whsec_" + "MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw\n");
        folder = Files.createDirectory(folder.resolve("hooked"));
        try (ServerSocket silent = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
            start("webhooks:\n  - {name: silent, url: \"http://127.0.0.1:%d/\", secret_files: [%s]}%n"
                    .formatted(silent.getLocalPort(), secret));
            grants();
            print("with an unresponsive receiver", grants());
        }
    }

    private void start(String more) throws Exception {
        NodeCluster started =
                ClusterSpec.nodes(3).withJavaOptions("-Xmx256m").with(more).start(folder);
        nodes = Optional.of(started);
        node = started.http(started.awaitLeader());
        checkIn("a", "{}");
        checkIn("b", "{}");
    }

    /** Two instances pass the lease to each other; times from the release to the response with the grant. */
    private long[] grants() throws Exception {
        long[] took = new long[ROUNDS];
        for (int i = 0; i < ROUNDS; i++) {
            String[] both = i % 2 == 0 ? new String[] {"a", "b"} : new String[] {"b", "a"};
            long begin = System.nanoTime();
            checkIn(both[0], "{\"release\": true}");
            JsonObject granted = checkIn(both[1], "{}");
            long end = System.nanoTime();
            assertThat(granted.get("role").getAsString()).isEqualTo("ROLE_PRIMARY");
            decidedNanos.put(granted.get("epoch").getAsLong(), end);
            took[i] = end - begin;
        }
        return took;
    }

    private void print(String what, long[] took) throws Exception {
        await().atMost(PATIENCE)
                .until(() -> notifiedNanos.isEmpty() || notifiedNanos.keySet().containsAll(decidedNanos.keySet()));
        long[] late = notifiedNanos.entrySet().stream()
                .mapToLong(received -> Math.max(
                        0, received.getValue() - decidedNanos.getOrDefault(received.getKey(), received.getValue())))
                .toArray();
        System.out.printf(
                "FIGURE %s: from release to the next grant %s%s%n",
                what, spread(took), late.length == 0 ? "" : "; watch event after the response " + spread(late));
        decidedNanos.clear();
        notifiedNanos.clear();
    }

    private static String spread(long[] nanos) {
        Arrays.sort(nanos);
        return "p50 %.2f ms, p99 %.2f ms"
                .formatted(nanos[nanos.length / 2] / 1e6, nanos[nanos.length * 99 / 100] / 1e6);
    }

    /** Reads a watch, and records when each grant arrives. */
    private void read() {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + node + WATCH)).build();
        try (Stream<String> lines =
                client.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
            lines.filter(line -> line.contains("CHANGE_KIND_GRANTED") && line.contains("\"change\":{"))
                    .forEach(line -> notifiedNanos.put(epoch(line), System.nanoTime()));
        } catch (IOException | RuntimeException ended) {
            return; // The nodes were stopped.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static long epoch(String line) {
        return JsonParser.parseString(line.substring("data: ".length()))
                .getAsJsonObject()
                .getAsJsonObject("change")
                .get("epoch")
                .getAsLong();
    }

    private SocketChannel openAndReadNothing() throws IOException {
        SocketChannel channel = SocketChannel.open();
        channel.setOption(StandardSocketOptions.SO_RCVBUF, 4_096);
        String[] place = node.split(":", -1);
        channel.connect(new InetSocketAddress(place[0], Integer.parseInt(place[1])));
        channel.write(
                ByteBuffer.wrap(("GET " + WATCH + " HTTP/1.1\r\nHost: n\r\n\r\n").getBytes(StandardCharsets.US_ASCII)));
        return channel;
    }

    private int watches() throws IOException, InterruptedException {
        String page = client.send(
                        HttpRequest.newBuilder(URI.create("http://" + node + "/metrics"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
        String line = page.lines()
                .filter(each -> each.startsWith("coordinator_watches "))
                .findFirst()
                .orElseThrow();
        return (int) Double.parseDouble(line.substring(line.indexOf(' ')));
    }

    private JsonObject checkIn(String instance, String body) throws IOException, InterruptedException {
        HttpResponse<String> answer = client.send(
                HttpRequest.newBuilder(
                                URI.create("http://" + node + "/v1/pools/watched/instances/" + instance + ":checkIn"))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return JsonParser.parseString(answer.body()).getAsJsonObject();
    }
}
