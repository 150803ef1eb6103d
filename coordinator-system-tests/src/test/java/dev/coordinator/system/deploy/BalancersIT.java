package dev.coordinator.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.coordinator.system.cluster.NameServer;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real load balancers with the examples of deploy/balancers, in front of two instances: traffic follows the primary.
 */
@Tag("integration")
final class BalancersIT {

    private static final Path EXAMPLES = Path.of("..", "deploy", "balancers");
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path folder;

    private final HttpClient client = HttpClient.newHttpClient();
    private final List<HttpServer> instances = new ArrayList<>();
    private final List<Process> balancers = new ArrayList<>();
    private final NameServer names;
    private TestNode node;

    BalancersIT() throws IOException {
        names = new NameServer();
    }

    @BeforeEach
    void start() throws Exception {
        node = ClusterSpec.embedded("balancers").startOne(folder);
        instances.add(instance("a"));
        instances.add(instance("b"));

        checkIn("a", "{\"address\": \"%s\"}");
        checkIn("b", "{\"address\": \"%s\"}");
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process balancer : balancers) {
            balancer.destroyForcibly().waitFor();
        }
        instances.forEach(instance -> instance.stop(0));
        names.close();
        if (node != null) {
            node.close();
        }
    }

    @Test
    void haproxyFollowsThePrimary() throws Exception {
        assertFollowsThePrimary(balancer("haproxy.cfg", "haproxy", "-db", "-f"));
    }

    @Test
    void nginxFollowsThePrimary() throws Exception {
        assertFollowsThePrimary(balancer("nginx.conf", "nginx", "-e", "stderr", "-p", folder + "/", "-c"));
    }

    /** Neither program knows the host name at its start: only this test's name server resolves it. */
    @Test
    void hostNamesAreResolvedWhileBalancersRun() throws Exception {
        int haproxy = balancer("haproxy.cfg", "haproxy", "-db", "-f");
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(served(haproxy)).isEqualTo("200 a"));

        checkIn("a", "{\"holdingEpoch\": 1, \"address\": \"a.test:" + portOf("a") + "\"}");
        int nginx = balancer("nginx.conf", "nginx", "-e", "stderr", "-p", folder + "/", "-c");
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(served(nginx)).isEqualTo("200 a"));
    }

    @Test
    void nginxServesTheApiBelowAPrefixWithEncodedNames() throws Exception {
        String page = Files.readString(Path.of("..", "docs", "operate", "console.md"));
        String location = page.split("```nginx", 2)[1].split("```", 2)[0];
        Path file = Files.writeString(folder.resolve("prefix.conf"), """
                daemon off; master_process off; pid nginx.pid; events {}
                http { access_log off; server { listen 127.0.0.1:8080; %s } }
                """.formatted(location));
        int port = balancer(file.toString(), "nginx", "-e", "stderr", "-p", folder + "/", "-c");
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> get(port, "/coordinator/readyz").statusCode() == 200);
        String pool = "/coordinator/v1/pools/eu%2Fshop";

        HttpResponse<String> checkIn = client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + pool + "/instances/web1%3A8080:checkIn"))
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());

        assertThat(checkIn.body()).contains("ROLE_PRIMARY");
        assertThat(get(port, pool).body()).contains("web1:8080");
        assertThat(get(port, "/coordinator/v1/pools?prefix=eu%2F").body())
                .contains("eu/shop")
                .doesNotContain("demo");
        assertThat(get(port, "/coordinator/").body()).contains("<html");
        assertThat(get(port, "/coordinator/api").body()).contains("href=\"openapi.json\"");
    }

    private void assertFollowsThePrimary(int port) throws Exception {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(served(port)).isEqualTo("200 a"));

        checkIn("a", "{\"release\": true, \"address\": \"%s\"}");
        assertThat(checkIn("b", "{\"address\": \"%s\"}")).contains("ROLE_PRIMARY");
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(served(port)).isEqualTo("200 b"));

        checkIn("b", "{\"electable\": false, \"address\": \"%s\"}");
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(served(port)).startsWith("5"));
    }

    private String served(int port) {
        try {
            HttpResponse<String> response = get(port, "/");
            return response.statusCode() + " " + response.body();
        } catch (IOException | InterruptedException e) {
            return e.toString();
        }
    }

    private HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private String checkIn(String name, String body) throws IOException, InterruptedException {
        String path = "/v1/pools/demo/instances/" + name + ":checkIn";
        return node.rest()
                .send("POST", path, body.formatted("127.0.0.1:" + portOf(name)))
                .toString();
    }

    private int portOf(String name) {
        return instances.get(name.equals("a") ? 0 : 1).getAddress().getPort();
    }

    /** HTTP server that responds with the instance's name. */
    private static HttpServer instance(String name) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, name.length());
            exchange.getResponseBody().write(name.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        return server;
    }

    /**
     * Starts a balancer with its example, in which only ports, the name server and a host are replaced; returns its
     * port.
     */
    private int balancer(String example, String... command) throws IOException {
        int port = FreePorts.draw();
        String text = Files.readString(EXAMPLES.resolve(example))
                .replace("7402", Integer.toString(node.addresses().httpPort())) // First: other ports may contain it.
                .replace("127.0.0.1:8080", "127.0.0.1:" + port)
                .replace("resolver 127.0.0.53", "resolver 127.0.0.1:" + names.port())
                .replace("parse-resolv-conf", "nameserver test 127.0.0.1:" + names.port())
                .replace("server a 127.0.0.1:", "server a a.test:")
                .replace("a.test:9001", "a.test:" + portOf("a"))
                .replace(":9002", ":" + portOf("b"));
        List<String> whole = new ArrayList<>(List.of(command));
        whole.set(0, InstalledTools.require(command[0]).toString());
        whole.add(Files.writeString(folder.resolve(example), text).toString());
        balancers.add(new ProcessBuilder(whole)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(command[0] + ".log").toFile())
                .start());
        return port;
    }
}
