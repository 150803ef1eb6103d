package dev.coordinator.system.harness;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.CoordinatorNode;
import dev.coordinator.server.node.ProcessFailStop;
import dev.coordinator.server.raft.DataDirectory;
import dev.coordinator.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;

/** Cluster of one node in this process, with an HTTP client. It can be stopped, and started again with its data. */
public final class DevNode implements AutoCloseable {

    private final HttpClient client = HttpClient.newHttpClient();
    private final NodeConfiguration configuration;
    private final int http;
    private CoordinatorNode node;

    private DevNode(NodeConfiguration configuration, int http, CoordinatorNode node) {
        this.configuration = configuration;
        this.http = http;
        this.node = node;
    }

    public static DevNode start(Path folder) throws IOException {
        return start(folder, "dev-node");
    }

    /** Starts a node whose cluster id differs from that of other nodes in this process. */
    public static DevNode start(Path folder, String clusterId) throws IOException {
        List<Integer> ports = FreePorts.draw(4);
        NodeConfiguration configuration = ConfigurationLoader.development(
                folder.resolve("data"), ports.get(0), ports.get(1), ports.get(2), ports.get(3), clusterId);
        DataDirectory.bootstrap(
                configuration.node().dataDir(),
                clusterId,
                new NodeId(configuration.node().id()));
        return new DevNode(configuration, ports.get(1), CoordinatorNode.start(configuration, new ProcessFailStop()));
    }

    public String url() {
        return "http://127.0.0.1:" + http;
    }

    public String grpcAddress() {
        return "127.0.0.1:" + configuration.api().listen().port();
    }

    public int dnsPort() {
        return configuration.dns().listen().orElseThrow().port();
    }

    public void startAgain() throws IOException {
        node = CoordinatorNode.start(configuration, new ProcessFailStop());
    }

    @Override
    public void close() {
        node.close();
    }

    public boolean isReady() throws IOException, InterruptedException {
        return get("/readyz").statusCode() == 200;
    }

    /** Whether a load balancer's probe succeeds. */
    public boolean passesProbe(String path) throws IOException, InterruptedException {
        return get(path).statusCode() == 200;
    }

    public JsonObject read(String path) throws IOException, InterruptedException {
        return json(get(path));
    }

    /** Sends a request that must succeed. */
    public JsonObject send(String method, String path, String body) throws IOException, InterruptedException {
        return json(client.send(
                request(path)
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString()));
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url() + path));
    }

    private static JsonObject json(HttpResponse<String> response) {
        if (response.statusCode() != 200) {
            throw new IllegalStateException(response.statusCode() + ": " + response.body());
        }
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }
}
