package dev.coordinator.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Web console behind a proxy with a path prefix, in front of three nodes, while primaries and nodes fail. */
final class ConsoleFailoverIT {

    /** Routes to the first node that is reachable; when that node ends, so do the page's connections to it. */
    private static final String PROXY = """
            defaults
              mode http
              timeout connect 1s
              timeout check 30s
              timeout client 60s
              timeout server 60s
              option redispatch
              retries 3
            frontend console
              bind 127.0.0.1:%d
              http-request deny unless { path_beg /coordinator/ }
              http-request replace-path /coordinator(/.*) \\1
              default_backend nodes
            backend nodes
              option httpchk GET /livez
              default-server check inter 500ms fall 2 rise 1 on-marked-down shutdown-sessions
              server n0 %s
              server n1 %s backup
              server n2 %s backup
            """;

    /**
     * Records when the page first shows the new primary, by the wall clock that it shares with the nodes of this
     * machine.
     */
    private static final String NOTE = """
            const lease = () => document.querySelector('.headline strong')?.innerText || '';
            new MutationObserver(() => {
              if (!window.seenAt && lease() === '%s') { window.seenAt = Date.now(); }
            }).observe(document.body, { subtree: true, childList: true, characterData: true });
            """;

    @TempDir
    Path folder;

    private final HttpClient client = HttpClient.newHttpClient();
    private NodeCluster nodes;
    private Browser browser;
    private Process proxy;

    @BeforeEach
    void start() throws Exception {
        Path haproxy = InstalledTools.require("haproxy");
        browser = Browser.open(folder);
        nodes = ClusterSpec.nodes(3).start(folder);
        int port = FreePorts.draw(1).get(0);
        Path configuration = folder.resolve("haproxy.cfg");
        Files.writeString(configuration, PROXY.formatted(port, nodes.http(0), nodes.http(1), nodes.http(2)));
        proxy = new ProcessBuilder(haproxy.toString(), "-db", "-f", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("haproxy.log").toFile())
                .start();
        nodes.settings("demo", 1_000, 6_000);
        checkIn("a");
        await().atMost(Browser.PATIENCE)
                .ignoreExceptions()
                .until(() -> get("127.0.0.1:" + port, "/coordinator/livez").statusCode() == 200);
        browser.go("http://127.0.0.1:" + port + "/coordinator/#/pools/demo");
        browser.awaitText("#liveness", "Live");
    }

    @AfterEach
    void stop() throws Exception {
        if (browser != null) {
            browser.close();
        }
        if (proxy != null) {
            proxy.destroyForcibly().waitFor();
        }
        if (nodes != null) {
            nodes.stop();
        }
    }

    @Test
    void consoleShowsTheNodesAndTheirFailuresAndFailovers() throws Exception {
        everyNodeReportsItsFigures();
        browser.goBack();
        browser.awaitText(".headline strong", "a");
        try (Coordinator b = Coordinator.connect(nodes.endpoints());
                Coordinator c = Coordinator.connect(nodes.endpoints())) {
            // Instance a checked in once, and is silent from then on.
            browser.run(NOTE.formatted("b"));
            Membership second = b.join(Member.of("demo", "b"));
            browser.awaitText(".headline strong", "b");
            System.out.println("FIGURE console.new-primary-seen-ms " + (seenAt() - since()));
            browser.awaitThat(
                    "document.querySelector('.lane[data-key=a] .bar.silent') && document.querySelector('.lane[data-key=b] .bar.held')");
            assertThat(browser.text(".changes")).contains("a is no longer primary", "lease expired");
            // A busy cluster may reject a read, which the browser logs.
            assertThat(browser.log()).allMatch(line -> line.matches(".*status of (429|503|504).*"));

            c.join(Member.of("demo", "c"));
            browser.awaitThat("document.querySelector('.instances [data-key=c]')");
            nodes.kill(0);
            second.close();
            browser.awaitText(".headline strong", "c");
            browser.awaitText("#liveness", "Live");
            browser.press("c");
            browser.awaitText("[data-node=n0]", "no response");
            browser.goBack();

            b.join(Member.of("demo", "d"));
            browser.awaitThat("document.querySelector('.instances [data-key=d]')");
            browser.click("[data-action=switchOver]");
            browser.awaitText("#effect", "d would take over");
            browser.type("dialog input[name=reason]", "to see it");
            browser.click("dialog button.primary:enabled");
            browser.awaitText(".notice", "d is primary, epoch");
            browser.awaitText(".headline strong", "d");
        }
    }

    private void everyNodeReportsItsFigures() throws Exception {
        browser.press("c");

        browser.awaitText("h1", "Cluster");
        browser.awaitThat(
                "[...document.querySelectorAll('.node')]"
                        + ".filter((node) => /Lag\\s+[0-9]+ entr/.test(node.innerText) && node.innerText.includes('no TLS')).length === 3");
    }

    private long seenAt() throws Exception {
        return browser.run("return window.seenAt").getAsLong();
    }

    /** Time of the current grant by the leader's wall clock. */
    private long since() throws Exception {
        String since = JsonParser.parseString(
                        get(nodes.http(1), "/v1/pools/demo").body())
                .getAsJsonObject()
                .getAsJsonObject("pool")
                .getAsJsonObject("primary")
                .get("since")
                .getAsString();
        return Instant.parse(since).toEpochMilli();
    }

    private HttpResponse<String> get(String node, String path) throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://" + node + path)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private void checkIn(String instance) throws Exception {
        HttpResponse<String> answer = client.send(
                HttpRequest.newBuilder(URI.create(
                                "http://" + nodes.http(0) + "/v1/pools/demo/instances/" + instance + ":checkIn"))
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }
}
