package dev.coordinator.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.runtime.CoordinatorNode;
import dev.coordinator.server.node.runtime.ProcessFailStop;
import dev.coordinator.server.raft.DataDirectory;
import dev.coordinator.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Web console of a node with access control. */
@Tag("integration")
final class ConsoleAccessIT {

    private static final String READER = "a-token-of-one-who-reads";
    private static final String OPERATOR = "a-token-of-one-who-operates";

    @TempDir
    Path folder;

    private final HttpClient client = HttpClient.newHttpClient();
    private CoordinatorNode node;
    private Browser browser;
    private String url;

    @BeforeEach
    void start() throws Exception {
        browser = Browser.open(folder);
        List<Integer> ports = FreePorts.draw(3);
        url = "http://127.0.0.1:" + ports.get(1);
        Path access = Files.writeString(folder.resolve("access.yaml"), """
            principals:
              - {name: reader, tokens: [{hash: "%s"}]}
              - {name: operator, tokens: [{hash: "%s"}]}
            grants:
              - {to: [reader], may: [read], pools: ["*"]}
              - {to: [operator], may: [operate], pools: ["*"]}
              - {to: [operator], may: [check_in], pools: ["*"], instances: ["*"]}
            """.formatted(hash(READER), hash(OPERATOR)));
        Path file = Files.writeString(folder.resolve("coordinator.yaml"), """
            node: {id: n1, data_dir: "%s"}
            cluster:
              id: guarded
              nodes: [{id: n1, raft: "127.0.0.1:%d", api: "127.0.0.1:%d"}]
            api: {access: "%s"}
            http: {listen: "127.0.0.1:%d"}
            """.formatted(
                        folder.resolve("data"), ports.get(2), ports.get(0), access, ports.get(1)));
        NodeConfiguration configuration = ConfigurationLoader.load(file, Map.of(), List.of());
        DataDirectory.bootstrap(configuration.node().dataDir(), "guarded", new NodeId("n1"));
        node = CoordinatorNode.start(configuration, new ProcessFailStop());
        await().atMost(Browser.PATIENCE).until(() -> get("/readyz") == 200);
        checkIn("a", "{}");
        checkIn("b", "{}");
    }

    @AfterEach
    void stop() {
        if (browser != null) {
            browser.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @Test
    void consoleShowsAndAllowsWhatTheRulesPermit() throws Exception {
        browser.go(url + "/#/pools/demo");
        browser.awaitText("#sign-in", "a token");
        assertThat(browser.text("body")).doesNotContain("primary").doesNotContain("STALE");
        assertThat(browser.accessibilityViolations()).isEmpty();

        signIn("#sign-in-button", "an-unknown-token");
        browser.awaitText("dialog .trouble", "token");
        browser.press("\uE00C");
        signIn("#sign-in-button", READER);
        browser.awaitPrimary("a");
        browser.awaitText(".checkpoints", "read_checkpoints");
        browser.awaitText("#liveness", "Live");
        switchOver();
        browser.awaitText("dialog .trouble", "operate");
        browser.press("\uE00C");
        browser.awaitThat("!document.querySelector('dialog')");
        browser.click("#account");
        browser.awaitThat("!document.getElementById('main').innerText.includes('epoch')");
        browser.awaitText("#sign-in", "a token");

        signIn("#sign-in-button", OPERATOR);
        browser.awaitText("#liveness", "Live");
        switchOver();
        browser.awaitText(".notice", "a is asked to stop; then b takes over.");
        checkIn("a", "{\"release\": true}");
        checkIn("b", "{}");
        browser.awaitText(".notice", "b is primary, epoch");
        browser.awaitText(".changes", "operator");
    }

    private void signIn(String button, String token) throws Exception {
        browser.awaitThat("!document.querySelector('dialog')");
        browser.click(button);
        browser.type("dialog input[name=token]", token);
        browser.click("dialog button.primary");
    }

    private void switchOver() throws Exception {
        checkIn("a", "{}");
        checkIn("b", "{}"); // Only a fresh instance is chosen.
        browser.click("[data-action=switchOver]");
        browser.awaitText("#effect", "a would be asked to stop; then b would take over.");
        browser.type("dialog input[name=reason]", "new kernel");
        browser.click("dialog button.primary");
    }

    private static String hash(String token) throws Exception {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        return "sha256:" + HexFormat.of().formatHex(digest);
    }

    private int get(String path) throws IOException, InterruptedException {
        return client.send(
                        HttpRequest.newBuilder(URI.create(url + path)).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private void checkIn(String instance, String body) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(url + "/v1/pools/demo/instances/" + instance + ":checkIn"))
                .header("Authorization", "Bearer " + OPERATOR)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = await().atMost(Browser.PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> client.send(request, HttpResponse.BodyHandlers.ofString()),
                        each -> !List.of(429, 503, 504).contains(each.statusCode()));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }
}
