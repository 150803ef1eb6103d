package dev.coordinator.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.coordinator.client.ConnectionFile;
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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real HAProxy with the guide's file, in front of two instances, while the nodes of a real cluster fail. */
@Tag("integration")
@Tag("alone")
final class HaproxyGuideIT {

    private static final Path GUIDE = Path.of("..", "docs", "guide", "find-the-primary.md");
    private static final Pattern SECTIONS = Pattern.compile("(?ms)^```\n((?:defaults|listen coordinator)\n.*?)^```");
    private static final Pattern LEADER = Pattern.compile("n(\\d) is the leader");

    private final HttpClient client = HttpClient.newHttpClient();
    private final List<HttpServer> instances = new ArrayList<>();
    private final List<Process> balancers = new ArrayList<>();
    private final int port = FreePorts.draw();
    private final Path folder;
    private final SetupCluster cluster;

    HaproxyGuideIT(@TempDir Path folder) {
        this.folder = folder;
        this.cluster = new SetupCluster(folder);
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process balancer : balancers) {
            balancer.destroyForcibly().waitFor();
        }
        instances.forEach(instance -> instance.stop(0));
        cluster.stop();
    }

    @Test
    void aVisitorLosesNoRequestWhileTheClusterFails() throws Exception {
        cluster.install(3, "--app=orders", "--reader=haproxy");
        SetupCluster.succeeds(cluster.call("pool", "set", "orders", "--lease-ttl=10m", "--check-in-interval=200s"));
        checkIn("orders-1");
        checkIn("orders-2");
        startHaproxy();
        // Also before the first checks, while HAProxy takes both servers for healthy.
        assertThat(await("HAProxy listens")
                        .pollInterval(Duration.ofMillis(5))
                        .until(this::visit, seen -> seen.startsWith("200")))
                .isEqualTo("200 orders-1");
        assertPrimaryIsServedFor(Duration.ofSeconds(1), "HAProxy has just started");

        int killed = leader();
        cluster.process(killed).kill();
        assertPrimaryIsServedFor(Duration.ofSeconds(10), "the leader is killed");

        int frozen = leader();
        cluster.process(frozen).signal("STOP");
        assertPrimaryIsServedFor(Duration.ofSeconds(30), "the next leader hangs, and the quorum is gone");

        cluster.process(frozen).signal("CONT");
        cluster.start(killed);
        assertPrimaryIsServedFor(Duration.ofSeconds(15), "the nodes return");

        SetupCluster.succeeds(cluster.callAs("orders", "check-in", "orders", "orders-1", "--release"));
        checkIn("orders-2");
        await("the next primary is served")
                .until(() -> IntStream.range(0, 4).allMatch(any -> visit().equals("200 orders-2")));
    }

    private void assertPrimaryIsServedFor(Duration duration, String situation) {
        long began = System.nanoTime();
        await(situation).pollInterval(Duration.ofMillis(20)).until(() -> {
            assertThat(visit())
                    .as("%s%n%s", situation, Files.readString(folder.resolve("haproxy.log")))
                    .isEqualTo("200 orders-1");
            return System.nanoTime() - began > duration.toNanos();
        });
    }

    private String visit() {
        try {
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/"))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        } catch (IOException | InterruptedException e) {
            return e.toString();
        }
    }

    private int leader() {
        return await("a leader")
                .until(
                        () -> LEADER.matcher(cluster.call("status").out())
                                .results()
                                .map(found -> Integer.parseInt(found.group(1)))
                                .findFirst(),
                        found -> found.isPresent())
                .orElseThrow();
    }

    private void checkIn(String instance) {
        SetupCluster.succeeds(cluster.callAs("orders", "check-in", "orders", instance));
    }

    /** Follows the steps of the guide, with the ports of this test. */
    private void startHaproxy() throws IOException {
        Path connection = cluster.file("haproxy.connection");
        int checks = FreePorts.draw();
        String text = SECTIONS.matcher(Files.readString(GUIDE))
                .results()
                .map(section -> section.group(1))
                .collect(Collectors.joining("\n"))
                .replace("port 7402\n", "port " + checks + "\n")
                .replace("127.0.0.1:7412\n", "127.0.0.1:" + checks + "\n")
                .replace("bind :8000\n", "bind 127.0.0.1:" + port + "\n")
                .replace(":9001\n", ":" + instance("orders-1") + "\n")
                .replace(":9002\n", ":" + instance("orders-2") + "\n")
                .replace("/etc/haproxy/haproxy.connection", "\"" + connection + "\"")
                .replace("TOKEN", ConnectionFile.read(connection).token().get());
        for (int node = 1; node <= 3; node++) {
            text = text.replace("10.0.0." + node + ":7402", "127.0.0.1:" + cluster.httpPort(node));
        }
        Path file = Files.writeString(folder.resolve("haproxy.cfg"), text);
        balancers.add(new ProcessBuilder(InstalledTools.require("haproxy").toString(), "-db", "-f", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("haproxy.log").toFile())
                .start());
    }

    /** Starts an HTTP server that responds with the instance's name, and returns its port. */
    private int instance(String name) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, name.length());
            exchange.getResponseBody().write(name.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        instances.add(server);
        return server.getAddress().getPort();
    }
}
