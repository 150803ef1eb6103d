package dev.coordinator.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Web console behind a proxy with a path prefix, in front of three nodes, while primaries and nodes fail. */
@Tag("integration")
final class ConsoleFailoverIT {

    /** Routes to the first node that is reachable; when that node ends, so do the page's connections to it. */
    @SuppressWarnings("InlineFormatString") // It is too long for that.
    private static final String PROXY = """
            defaults
              mode http
              timeout connect 10s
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
              default-server check inter 500ms fall 2 rise 1 on-marked-down shutdown-sessions
              server n0 %s
              server n1 %s backup
              server n2 %s backup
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
        await().atMost(Browser.PATIENCE)
                .ignoreExceptions()
                .until(() -> isServed("http://127.0.0.1:" + port + "/coordinator/"));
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
        await().atMost(Browser.PATIENCE).until(() -> {
            nodes.node(0).rest().send("POST", "/v1/pools/demo/instances/a:checkIn", "{}");
            return browser.holds(Browser.isPrimary("a"));
        });
        try (Coordinator b = Coordinator.connect(nodes.endpoints());
                Coordinator c = Coordinator.connect(nodes.endpoints())) {
            // Instance a is silent from now on.
            Membership second = b.join(Member.of("demo", "b"));
            browser.awaitPrimary("b");
            browser.awaitThat(
                    "document.querySelector('.lane[data-key=a] .bar.silent') && document.querySelector('.lane[data-key=b] .bar.held')");
            assertThat(browser.text(".changes")).contains("a is no longer primary", "lease expired");
            assertThat(browser.log()).isEmpty();

            nodes.settings("demo", 10_000, 30_000); // From now on, a pause of the machine makes no instance late.
            c.join(Member.of("demo", "c"));
            browser.awaitThat("document.querySelector('.instances [data-key=c]')");
            nodes.kill(0);
            nodes.awaitLeader();
            second.close();
            browser.awaitPrimary("c");
            browser.awaitText("#liveness", "Live");
            browser.press("c");
            browser.awaitText("[data-node=n0]", "no response");
            browser.goBack();

            b.join(Member.of("demo", "d"));
            browser.awaitThat("document.querySelector('.instances [data-key=d]')");
            switchOverToD();
            browser.awaitPrimary("d");
        }
    }

    /** Confirms again after an error, as an operator does during an election. The first attempt may have been applied. */
    private void switchOverToD() throws Exception {
        browser.click("[data-action='make d']");
        browser.awaitText("#effect", "d would take over");
        browser.type("dialog input[name=reason]", "to see it");
        await().atMost(Browser.PATIENCE).pollInSameThread().until(() -> {
            browser.click("dialog button.primary");
            browser.awaitThat("!document.querySelector('dialog[aria-busy]')");
            return browser.holds("!document.querySelector('dialog[open]') || " + Browser.isPrimary("d"));
        });
        if (browser.holds("!document.querySelector('dialog[open]')")) {
            browser.awaitText(".notice", "The lease went to d.");
        }
    }

    private void everyNodeReportsItsFigures() throws Exception {
        browser.press("c");

        browser.awaitText("h1", "Cluster");
        browser.awaitThat(
                "[...document.querySelectorAll('.node')]"
                        + ".filter((node) => /Lag\\s+[0-9]+ entr/.test(node.innerText) && node.innerText.includes('no TLS')).length === 3");
    }

    private boolean isServed(String url) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.discarding())
                        .statusCode()
                == 200;
    }
}
