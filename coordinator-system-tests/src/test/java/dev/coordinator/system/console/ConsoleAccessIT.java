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
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Web console of a node with access control. */
@Tag("integration")
final class ConsoleAccessIT {

    private static final String READER = "a-token-of-one-who-reads";
    private static final String OPERATOR = "a-token-of-one-who-operates";

    private static final String TEAM = "a-token-of-one-who-operates-one-pool";
    private static final String APPLICATION = "a-token-of-one-who-reads-nothing";

    private static final String ON_H1 = """
            {"labels": {"host": "h1", "coordinator/jobs": "sweep|0 3 1 1 *|UTC"}}""";
    private static final String ON_H2 = ON_H1.replace("h1", "h2");

    /** No request gets a response. */
    private static final String NODE_HANGS = """
            window.fetch = (url, { signal }) => new Promise((_, reject) => signal.addEventListener('abort', reject));
            """;

    private static Browser browser;

    @TempDir
    Path folder;

    private final HttpClient client = HttpClient.newHttpClient();
    private CoordinatorNode node;
    private String url;

    @BeforeAll
    static void openBrowser(@TempDir Path home) throws Exception {
        browser = Browser.open(home);
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    /** Each node has its own port, so the browser has no token for it. */
    @BeforeEach
    void start() throws Exception {
        List<Integer> ports = FreePorts.draw(3);
        url = "http://127.0.0.1:" + ports.get(1);
        writeRules(READER);
        Path file = Files.writeString(folder.resolve("coordinator.yaml"), """
            node: {id: n1, data_dir: "%s"}
            cluster:
              id: guarded
              nodes: [{id: n1, raft: "127.0.0.1:%d", api: "127.0.0.1:%d"}]
            api: {access: "%s"}
            http: {listen: "127.0.0.1:%d"}
            """.formatted(
                folder.resolve("data"), ports.get(2), ports.get(0), folder.resolve("access.yaml"), ports.get(1)));
        NodeConfiguration configuration = ConfigurationLoader.load(file, Map.of(), List.of());
        DataDirectory.bootstrap(configuration.node().dataDir(), "guarded", new NodeId("n1"));
        node = CoordinatorNode.start(configuration, new ProcessFailStop());
        await().atMost(Browser.PATIENCE).until(() -> get("/readyz") == 200);
        checkIn("demo", "a", ON_H1);
        checkIn("demo", "b", ON_H2);
    }

    private void writeRules(String tokenOfReader) throws Exception {
        Path next = Files.writeString(folder.resolve("access.next"), """
            principals:
              - {name: reader, tokens: [{hash: "%s"}]}
              - {name: operator, tokens: [{hash: "%s"}]}
              - {name: team, tokens: [{hash: "%s"}]}
              - {name: application, tokens: [{hash: "%s"}]}
            grants:
              - {to: [reader], may: [read], pools: ["*"]}
              - {to: [operator], may: [operate], pools: ["*"]}
              - {to: [team], may: [operate], pools: ["team.*"]}
              - {to: [team], may: [read], pools: [demo]}
              - {to: [operator, application], may: [check_in], pools: ["*"], instances: ["*"]}
            """.formatted(
                        hash(tokenOfReader), hash(OPERATOR), hash(TEAM), hash(APPLICATION)));
        Files.move(next, folder.resolve("access.yaml"), StandardCopyOption.ATOMIC_MOVE);
    }

    @AfterEach
    void stop() throws Exception {
        browser.go("about:blank");
        if (node != null) {
            node.close();
        }
    }

    @Test
    void anOperatorSignsInAndActsAndTheTokenIsInNoUrl() throws Exception {
        browser.go(url + "/#/pools/demo");
        browser.awaitText("#sign-in", "a token");
        assertThat(browser.text("body")).doesNotContain("primary").doesNotContain("STALE");
        assertThat(browser.accessibilityViolations()).isEmpty();

        signIn("an-unknown-token");
        browser.awaitText("dialog .trouble", "the token is unknown");
        assertThat(browser.holds("document.querySelector('dialog input').type === 'password'"))
                .isTrue();
        browser.press("\uE00C");
        signIn(OPERATOR);
        browser.awaitText("#user", "operator");
        browser.awaitText("#liveness", "Live");
        checkIn("demo", "a", ON_H1);
        checkIn("demo", "b", ON_H2); // Only a fresh instance is chosen.
        browser.click("[data-action=switchOver]");
        browser.type("dialog input[name=reason]", "new kernel");
        browser.click("dialog button.primary");
        browser.awaitText(".notice", "You requested a switchover of demo to b.");
        browser.awaitText(".changes", "operator");
        assertThat(browser.run("return JSON.stringify([location, localStorage, performance.getEntries()])")
                        .getAsString())
                .doesNotContain(OPERATOR);

        browser.click("#account");
        browser.awaitText("#sign-in", "a token");
        assertThat(browser.holds("sessionStorage.length === 0")).isTrue();
    }

    @Test
    void aReaderIsNamedAndIsOfferedNoAction() throws Exception {
        openAs(READER, "#/pools/demo");
        browser.awaitText("#user", "reader");
        browser.awaitText(".checkpoints", "read_checkpoints");
        assertThat(browser.accessibilityViolations()).isEmpty();

        for (String page : List.of("#/jobs", "#/pools/demo", "#/hosts", "#/host?label=host=h1")) {
            browser.go(url + "/" + page);
            browser.awaitThat("document.querySelector('main tbody tr')");
            browser.awaitText("#no-actions", "reader may not operate");
            assertThat(browser.holds("document.querySelector('[data-action]')"))
                    .as(page)
                    .isFalse();
        }
    }

    @Test
    void aTeamIsOfferedOnlyItsPoolsAndLearnsThatOthersMayRemain() throws Exception {
        for (String pool : List.of("team.shop", "team-hidden")) {
            checkIn(pool, "b", ON_H2);
            checkIn(pool, "a", ON_H1);
        }
        openAs(TEAM, "#/jobs");
        browser.awaitThat("document.querySelector('[data-action=\"run job team.shop sweep\"]')");
        assertThat(browser.text("tr[data-key='demo sweep']")).contains("sweep").doesNotContain("Run now");

        browser.go(url + "/#/pools/team-hidden");
        browser.awaitText("#denied", "team may not read pool");
        assertThat(browser.text("body")).doesNotContain("STALE");

        browser.go(url + "/#/hosts");
        browser.awaitText("#results", "among the pools that you may read");
        browser.click("[data-action='drain host=h1']");
        browser.awaitText("#effect", "1 pool would stay unchanged");
        browser.type("dialog input[name=reason]", "new kernel");
        browser.click("dialog button.primary");

        browser.awaitText(".notice.doubtful", "You drained host=h1 in 1 of 2 pools.");
        assertThat(browser.text(".notice"))
                .contains("Other pools may remain", "team may not operate it")
                .doesNotContain("team-hidden");
    }

    @Test
    void theDataGoesWithARevokedToken() throws Exception {
        openAs(READER, "#/pools");
        browser.awaitText("#pools", "demo");

        writeRules("another-token-of-one-who-reads");

        browser.awaitText("#sign-in", "the token is unknown or was removed");
        assertThat(browser.holds("/demo|STALE|reader/.test(document.body.textContent)"))
                .isFalse();
    }

    @Test
    void aTokenThatMayReadNothingLearnsThat() throws Exception {
        openAs(APPLICATION, "#/");

        browser.awaitText("#sign-in", "application may not read");
        assertThat(browser.text("body")).contains("Sign out").doesNotContain("STALE");
    }

    @Test
    void aTokenIsNotAcceptedWhileTheNodeHangs() throws Exception {
        browser.go(url);
        browser.awaitText("#sign-in", "a token");
        browser.run(NODE_HANGS);

        signIn("an-unknown-token");

        browser.awaitText("dialog .trouble", "The token could not be checked: no response");
        assertThat(browser.holds("sessionStorage.length === 0")).isTrue();
    }

    private void openAs(String token, String page) throws Exception {
        browser.go(url + "/" + page);
        signIn(token);
        browser.awaitText("#account", "Sign out");
    }

    private void signIn(String token) throws Exception {
        browser.awaitThat("!document.querySelector('dialog')");
        browser.click("#sign-in-button");
        browser.type("dialog input[name=token]", token);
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

    private void checkIn(String pool, String instance, String body) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(url + "/v1/pools/" + pool + "/instances/" + instance + ":checkIn"))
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
