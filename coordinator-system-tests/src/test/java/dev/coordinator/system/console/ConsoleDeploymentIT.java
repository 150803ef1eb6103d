package dev.coordinator.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Member;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.InstalledTools;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Web console as it is deployed: over TLS, behind the nginx of the manual, and on nodes that lose their quorum. */
@Tag("integration")
final class ConsoleDeploymentIT {

    /** A proxy must pass its slash on as it is encoded. */
    private static final String POOL = "eu/shop";

    private static final String PAGE = "#/pools/eu%2Fshop";

    @TempDir
    Path folder;

    private NodeCluster nodes;
    private Browser browser;
    private Process proxy;

    @BeforeEach
    void start() throws Exception {
        browser = Browser.open(folder);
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
    void aPrimaryIsMovedOverTls() throws Exception {
        nodes = ClusterSpec.nodes(1).withTls(new TestAuthority("console")).start(folder);
        nodes.settings(POOL, 10_000, 600_000);
        browser.devtools("Security.setIgnoreCertificateErrors", "{\"ignore\": true}");
        try (Coordinator client = Coordinator.to(Endpoint.parseAll(nodes.endpoints()))
                .tls(nodes.tls())
                .connect()) {
            client.join(Member.of(POOL, "a"));
            open("https://" + nodes.http(0) + "/");
            client.join(Member.of(POOL, "b"));

            askToMoveToB();
            browser.click("dialog button.primary");

            browser.awaitText(".notice", "The lease went to b.");
        }
    }

    @Test
    void behindNginxADialogChangesNothingWithoutAQuorumAndWorksAfterwards() throws Exception {
        nodes = ClusterSpec.nodes(3).start(folder);
        nodes.settings(POOL, 60_000, 600_000);
        checkIn("a", "{}");
        checkIn("b", "{}");
        open(startNginx());
        askToMoveToB();

        nodes.kill(1);
        nodes.kill(2);
        browser.awaitText("#stale", "data of n0 only");
        browser.awaitPrimary("a");
        browser.click("dialog button.primary");
        browser.awaitText("dialog .trouble", "Confirm again");
        browser.press("\uE00C");
        browser.awaitThat("!document.querySelector('dialog')");
        browser.click("[data-action='make b']");
        browser.awaitText("#effect", "There is no preview: no quorum");
        assertThat(browser.holds("document.querySelector('dialog button.primary').disabled"))
                .isTrue();

        nodes.startMissing();
        browser.awaitText("#effect", "a would be asked to stop; then b would take over.");
        browser.awaitText("#liveness", "Live");
        browser.type("dialog input[name=reason]", "new kernel");
        confirmUntilAccepted();
        checkIn("a", "{\"release\": true}");
        checkIn("b", "{}");
        browser.awaitText(".notice", "The lease went to b.");
    }

    /** Tries until the port is open. */
    private void open(String console) throws Exception {
        await().atMost(Browser.PATIENCE).pollInSameThread().ignoreExceptions().until(() -> {
            browser.go("about:blank");
            browser.go(console + PAGE);
            return browser.holds("document.getElementById('liveness')");
        });
        browser.awaitPrimary("a");
        browser.awaitText("#liveness", "Live");
    }

    private void askToMoveToB() throws Exception {
        browser.click("[data-action='make b']");
        browser.awaitText("#effect", "a would be asked to stop; then b would take over.");
        browser.type("dialog input[name=reason]", "new kernel");
    }

    /** Nodes that have just started may elect another leader. */
    private void confirmUntilAccepted() {
        await().atMost(Browser.PATIENCE).pollInSameThread().until(() -> {
            browser.click("dialog button.primary");
            browser.awaitThat("!document.querySelector('dialog[aria-busy]')");
            return browser.holds("!document.querySelector('dialog[open]')");
        });
    }

    /** Starts the example of the manual in front of the first node, and returns the address of the console. */
    private String startNginx() throws Exception {
        String page = Files.readString(Path.of("..", "docs", "operate", "console.md"));
        String location = page.split("```nginx", 2)[1].split("```", 2)[0].replace("127.0.0.1:7402", nodes.http(0));
        assertThat(location).contains(nodes.http(0));
        int port = FreePorts.draw(1).get(0);
        Path file = Files.writeString(folder.resolve("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; events {}
                http { access_log off; server { listen 127.0.0.1:%d; %s } }
                """.formatted(port, location));
        proxy = new ProcessBuilder(
                        InstalledTools.require("nginx").toString(),
                        "-e",
                        "stderr",
                        "-p",
                        folder + "/",
                        "-c",
                        file.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("nginx.log").toFile())
                .start();
        return "http://127.0.0.1:" + port + "/coordinator/";
    }

    private void checkIn(String instance, String body) throws Exception {
        nodes.node(0).rest().send("POST", "/v1/pools/eu%2Fshop/instances/" + instance + ":checkIn", body);
    }
}
