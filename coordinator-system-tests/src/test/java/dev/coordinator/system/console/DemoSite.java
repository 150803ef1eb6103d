package dev.coordinator.system.console;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Instances on six hosts in three zones that check in over HTTP. */
final class DemoSite implements AutoCloseable {

    private final String[] nodes;
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Set<String> dead = ConcurrentHashMap.newKeySet();
    private final Set<String> unelectable = ConcurrentHashMap.newKeySet();
    private int started;

    /** @param nodes their HTTP addresses */
    DemoSite(String... nodes) {
        this.nodes = nodes.clone();
    }

    /** Each zone is also a site. */
    static String zone(int number) {
        return "eu-" + (char) ('a' + number % 3);
    }

    /** Creates a pool with a lease of 12 s. Its first instance becomes primary, and the others follow in order. */
    void pool(String name, int instances) throws IOException, InterruptedException {
        send("PATCH", name + "/settings", "{\"checkInIntervalMs\": 3000, \"leaseTtlMs\": 12000}");
        for (int number = 1; number <= instances; number++) {
            new DemoInstance(name, name + "-" + number, ++started, number == 1 ? 0 : 10 * (instances + 1 - number))
                    .checkIn();
        }
        started++; // Spreads the primaries over the hosts.
    }

    /** It never checks in again. */
    void kill(String instance) {
        dead.add(instance);
    }

    void makeUnelectable(String instance) {
        unelectable.add(instance);
    }

    /** Sends a request about a pool, which must succeed. */
    void send(String method, String path, String body) throws IOException, InterruptedException {
        send(0, method, path, body);
    }

    private JsonObject send(int node, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(
                HttpRequest.newBuilder(URI.create("http://" + nodes[node % nodes.length] + "/v1/pools/" + path))
                        .timeout(Duration.ofSeconds(10))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(response.body());
        }
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    private final class DemoInstance {

        private final String pool;
        private final String id;
        private final int number;
        private final int priority;
        private int node;
        private long seq;
        private long epoch;

        DemoInstance(String pool, String id, int number, int priority) {
            this.priority = priority;
            this.pool = pool;
            this.id = id;
            this.number = number;
            this.node = number;
        }

        void checkIn() {
            if (dead.contains(id)) {
                return;
            }
            long pause = 200;
            try {
                JsonObject response = send(node, "POST", pool + "/instances/" + id + ":checkIn", request());
                String role = response.get("role").getAsString();
                long granted =
                        role.equals("ROLE_PRIMARY") ? response.get("epoch").getAsLong() : 0;
                pause = granted == epoch ? response.get("nextCheckInMs").getAsLong() : pause;
                epoch = granted;
            } catch (IOException failed) {
                node++;
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
                return;
            }
            var _ = timer.schedule(this::checkIn, pause, TimeUnit.MILLISECONDS);
        }

        private String request() {
            int host = number % 6;
            boolean isElectable = !unelectable.contains(id);
            return """
                    {"incarnation": %d, "seq": %d, "holdingEpoch": %d, "priority": %d, "electable": %b, "unelectableReason": "%s",
                     "address": "10.0.%d.%d:8080", "labels": {"host": "app-%02d", "zone": "%s", "site": "%<s"}}""".formatted(
                            number,
                            ++seq,
                            epoch,
                            priority,
                            isElectable,
                            isElectable ? "" : "database unreachable",
                            host % 3,
                            10 + number,
                            host + 1,
                            zone(host));
        }
    }
}
