package dev.coordinator.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Web console in a real browser: lists, details, search, live updates, keyboard and safe text. */
@Tag("integration")
final class ConsoleIT {

    private static final String ENTER = "\uE007";
    private static final String ESCAPE = "\uE00C";
    private static final String TAB = "\uE004";
    private static final String DOWN = "\uE015";

    private static final String ROWS = "[...document.querySelectorAll('#pools tbody tr')]";
    private static final String HOSTILE = "<img src=x onerror=\"window.hacked=1\">";
    private static final String SEARCH_NEVER_ENDS = """
            const real = window.fetch;
            window.fetch = (url, request) => String(url).includes(':search') ? new Promise(() => {}) : real(url, request);
            """;

    @TempDir
    static Path folder;

    private static TestNode node;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.open(folder);
        node = ClusterSpec.embedded("dev-node").startOne(folder);
        await().atMost(Browser.PATIENCE).until(node.rest()::isReady);
        node.removeTtlCap();
        checkIn("accounts", "a", "{}");
        checkIn("accounts", "b", "{}");
        checkIn("invoices", "app-1", "{}");
        checkIn("orphan", "a", "{\"release\": true}");
        node.rest().send("POST", "/v1/pools/orphan:pause", "{\"comment\": \"none\"}");
    }

    @AfterAll
    static void stop() throws Exception {
        if (browser != null) {
            browser.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @BeforeEach
    void open() throws Exception {
        browser.resize(1280, 800);
        browser.setColorScheme("light");
        browser.go("about:blank");
        browser.go(node.url() + "/#/pools");
        browser.awaitThat("document.getElementById('liveness').textContent === 'Live' && " + ROWS + ".length >= 3");
    }

    @AfterEach
    void assertNoErrorsInTheBrowser() throws Exception {
        assertThat(browser.log()).isEmpty();
    }

    @Test
    void poolsWithProblemsAreListedFirst() throws Exception {
        assertThat(browser.text("#pools tbody tr")).contains("orphan", "no primary");
        assertThat(browser.text("#pools tbody tr + tr")).contains("no successor");
        assertThat(browser.holds(inOrder() + ".indexOf('invoices') < " + inOrder() + ".indexOf('accounts')"))
                .isTrue();
        assertThat(browser.text(".list")).contains("by urgency", "No primary 1");
    }

    @Test
    void idlePoolsAreListedLast() throws Exception {
        checkIn("finished", "a", "{}");
        node.rest().send("POST", "/v1/pools/finished/instances/a:leave", "{}");

        browser.awaitText(".choice", "Idle 1");
        browser.awaitThat(inOrder() + ".pop() === 'finished'");
    }

    @Test
    void searchFiltersThePools() throws Exception {
        browser.press("/");
        browser.press("o", "i", "c");

        browser.awaitThat(inOrder() + ".join() === 'invoices'");
        assertThat(browser.text("#summary")).startsWith("1 pool,");
        assertThat(browser.holds("location.hash === '#/pools?q=oic'")).isTrue();

        browser.press(ESCAPE);
        browser.awaitThat(ROWS + ".length >= 3");
    }

    @Test
    void linkSelectsPoolsByStateAndLabel() throws Exception {
        checkIn("racked", "a", "{\"labels\": {\"rack\": \"r7\"}}");

        browser.go(node.url() + "/#/pools?state=no_successor&label=rack%3Dr7");

        browser.awaitThat(inOrder() + ".join() === 'racked'");
        browser.click(".choice [data-key=healthy]");
        browser.awaitText("#results", "No pool matches.");
    }

    @Test
    void longListHasPages() throws Exception {
        for (int number = 100; number <= 150; number++) {
            node.rest().send("PATCH", "/v1/pools/paged-" + number + "/settings", "{\"failback\": true}");
        }
        browser.go(node.url() + "/#/pools?q=paged-");
        browser.awaitText("#summary", "1–50 of 51 pools");

        browser.click("#next");

        browser.awaitThat(inOrder() + ".join() === 'paged-150' && scrollY === 0");

        // The link back to the list, and so its address, has the search and the page.
        browser.click("#pools tbody a");
        browser.click("a.up");
        browser.awaitText("#summary", "51–51 of 51 pools");
        browser.click("#previous");
        browser.awaitText("#summary", "1–50 of 51 pools");

        // Until a search has ended, the first pools by name are shown.
        browser.goWith(SEARCH_NEVER_ENDS, node.url() + "/#/pools");
        browser.awaitThat(ROWS + ".length === 50 && " + inOrder() + "[0] === 'accounts'");
        assertThat(browser.text("#summary")).isEqualTo("Searching all pools…");
        browser.go("about:blank");
        for (int number = 100; number <= 150; number++) {
            node.rest().send("DELETE", "/v1/pools/paged-" + number, "");
        }
    }

    @Test
    void overviewNamesTheProblemsAndShowsChangesAsTheyHappen() throws Exception {
        browser.press("o");
        browser.awaitText(".health.bad", "1 pool has no primary");
        assertThat(browser.text("#tile-no_primary strong")).isEqualTo("1");
        assertThat(browser.text(".attention")).contains("orphan").doesNotContain("accounts");

        checkIn("moving", "a", "{}");

        browser.click(".latest li[data-key*=START]:first-child summary");
        browser.awaitText(".latest li", "moving");
        browser.awaitText(".latest li", "a is primary");
    }

    @Test
    void overviewShowsTheExitStatusOfAProgramThatKeepsCrashing() throws Exception {
        checkIn("crashing", "a", """
                {"jobReport": {"problems": [
                  {"kind": "HOST_PROBLEM_KIND_PART_DOWN", "text": "the program keeps crashing, and has last exited with 1"}]}}""");

        browser.press("o");

        browser.awaitText(".attention .findings", "has last exited with 1");
        browser.go("about:blank");
        node.rest().send("POST", "/v1/pools/crashing/instances/a:leave", "{}");
        node.rest().send("DELETE", "/v1/pools/crashing", "");
    }

    @Test
    void failingWatchIsRetriedWithIncreasingDelays() throws Exception {
        browser.go(node.url() + "/api");
        browser.run("""
                const { setTimeout } = window;
                const end = new AbortController();
                const pauses = [];
                window.fetch = async () => new Response('event: failure\\ndata: {}\\n\\n');
                window.setTimeout = (task, millis) => {
                  if (millis <= 8_000) {
                    pauses.push(millis);
                    setTimeout(task, 0);
                  }
                  if (pauses.length === 6) {
                    end.abort();
                  }
                };
                const told = { up() {}, down() {}, event() {} };
                import('/console/events.js')
                  .then(({ follow }) => follow({}, told, end.signal))
                  .then(() => { window.pauses = pauses; });
                """);

        browser.awaitThat("window.pauses");
        assertThat(browser.holds("window.pauses[0] <= 400 && window.pauses[5] >= 4_000"))
                .isTrue();
        browser.go("about:blank");
        browser.log(); // Drops the error about the missing icon.
    }

    @Test
    void detailsOfAPoolExplainItsState() throws Exception {
        checkIn("one", "a", "{\"address\": \"10.0.0.1:80\", \"labels\": {\"zone\": \"x\"}}");
        checkIn("one", "b", "{\"priority\": 3}");

        browser.go(node.url() + "/#/pools/one");

        browser.awaitText(".instances tbody", "10.0.0.1:80");
        browser.awaitText(".explain", "b takes over within");
        browser.awaitText(".changes", "a is primary, epoch");
        assertThat(browser.text("article")).contains("check-in-interval", "zone=x", "of the lease left");

        checkIn("one", "a", "{\"release\": true}");
        checkIn("one", "b", "{}");
        browser.awaitPrimary("b");
        browser.awaitText(".changes", "b is primary, epoch");
        browser.awaitText("#announcements", "b is primary");

        node.rest().send("POST", "/v1/pools/one:updateCheckpoints", """
                {"values": {"offset": "1234", "job/backup": "{\\"next\\":4000000000,\\"due\\":1700000000,\\"result\\":\\"ok\\"}"}}""");
        browser.awaitText(".checkpoints", "1234");
        browser.awaitText(".jobs", "backup");
    }

    /** The browser's wall clock may be wrong, so countdowns start from the remaining time in the response. */
    @Test
    void countdownsDoNotDependOnTheWallClock() throws Exception {
        node.rest().send("POST", "/v1/pools/counting/instances/a:checkIn", "{}");
        browser.goWith("const right = Date.now; Date.now = () => right() + 9e8;", node.url() + "/#/pools/counting");

        browser.awaitText(".lease", "of the lease left");
        assertThat(browser.text(".lease")).containsPattern("1m [2-5]\\ds of the lease left");
        String first = browser.text(".lease");
        browser.awaitThat("document.querySelector('.lease').innerText !== " + Browser.quoted(first));
        browser.go("about:blank");
        node.rest().send("POST", "/v1/pools/counting/instances/a:leave", "{}");
        node.rest().send("DELETE", "/v1/pools/counting", "");
    }

    @Test
    void aReadOnlyConsoleSaysWhyItHasNoButtons() throws Exception {
        browser.goWith("""
                new MutationObserver(() => { document.documentElement.dataset.actions = 'off'; })
                  .observe(document, { childList: true });""", node.url() + "/#/pools/accounts");

        browser.awaitText("#no-actions", "http.console");
        assertThat(browser.holds("document.querySelector('[data-action]')")).isFalse();
    }

    @Test
    void clusterPageShowsTheNodes() throws Exception {
        browser.go(node.url() + "/#/cluster");

        browser.awaitText(".cluster .health", "dev is the leader in term");
        browser.awaitText("[data-node=dev]", "no TLS");
        browser.awaitThat("document.querySelector('.check-ins polyline')");
        assertThat(browser.text(".cluster")).contains("leader", "Disk write", "Connections", "Commit latency");
    }

    @Test
    void textFromTheClusterIsNotInterpretedAsHtml() throws Exception {
        String quoted = Browser.quoted(HOSTILE);
        checkIn(
                "hostile",
                "a",
                "{\"address\": %s, \"labels\": {\"zone\": %s}, \"info\": {\"x\": %s}}"
                        .formatted(quoted, quoted, quoted));
        checkIn("hostile", "b", "{\"electable\": false, \"unelectableReason\": %s}".formatted(quoted));
        node.rest()
                .send(
                        "POST",
                        "/v1/pools/hostile/instances/b:cordon",
                        "{\"comment\": %s, \"requestedBy\": \"\u202egnorw\"}".formatted(quoted));

        browser.go(node.url() + "/#/pools/hostile");

        browser.awaitText(".changes", HOSTILE);
        assertThat(browser.text(".instances")).contains(HOSTILE, "?gnorw");
        browser.go(node.url() + "/#/hosts?by=zone");
        browser.awaitText("#results", HOSTILE);
        browser.go(node.url() + "/#/pools/" + "%3Cimg%20src%3Dx%20onerror%3D%22window.hacked%3D1%22%3E");
        browser.awaitText("h1", HOSTILE);
        browser.awaitText("article", "This pool does not exist.");
        assertThat(browser.holds("document.querySelector('img, main script, main iframe')"))
                .isFalse();
        assertThat(browser.holds("'hacked' in window")).isFalse();
        browser.go("about:blank"); // The page repeats its request.
        browser.log(); // Drops the errors about the rejected name.
    }

    @Test
    void noTextCanBecomeMarkup() throws Exception {
        assertThat(browser.run(
                                "try { document.body.innerHTML = '<b>x</b>'; return 'markup' } catch (e) { return e.name }")
                        .getAsString())
                .isEqualTo("TypeError");
        assertThat(await().atMost(Browser.PATIENCE).until(browser::log, lines -> !lines.isEmpty()))
                .singleElement()
                .asString()
                .contains("TrustedHTML");
    }

    @Test
    void everythingIsReachableByKeyboard() throws Exception {
        browser.press("/");
        browser.press("a", "c", "c", "o", "u", ENTER);
        browser.awaitThat("document.activeElement.id === 'pools' && " + inOrder() + ".join() === 'accounts'");
        browser.press(DOWN, ENTER);
        browser.awaitText("h1", "accounts");
        browser.awaitThat("document.querySelector('[data-action=switchOver]')");
        pressUntil(TAB, "document.activeElement.dataset.action === 'switchOver'");
        browser.press(ENTER);
        browser.awaitText("dialog", "a would be asked to stop; then b would take over.");
        browser.press(ESCAPE);
        browser.awaitThat("!document.querySelector('dialog')");
        browser.awaitThat("document.activeElement.dataset.action === 'switchOver'");

        browser.press("?");
        browser.awaitText("dialog", "Search the pools.");
        browser.press(ESCAPE);
        browser.awaitThat("!document.querySelector('dialog')");
        browser.press("c");
        browser.awaitText("h1", "Cluster");
        browser.goBack();
        browser.awaitText("h1", "accounts");
        browser.press(ESCAPE);
        browser.awaitText("h1", "Pools");
    }

    private static void pressUntil(String key, String condition) throws Exception {
        for (int presses = 0; presses < 20 && !browser.holds(condition); presses++) {
            browser.press(key);
        }
        assertThat(browser.holds(condition)).as(condition).isTrue();
    }

    /** Names of the pools in the order in which they are shown. */
    private static String inOrder() {
        return ROWS + ".map((row) => row.dataset.key)";
    }

    /** With a lease of hours, so that no pool becomes overdue while the tests run. */
    private static void checkIn(String pool, String instance, String body) throws Exception {
        node.rest()
                .send(
                        "PATCH",
                        "/v1/pools/" + pool + "/settings",
                        "{\"checkInIntervalMs\": 3600000, \"leaseTtlMs\": 10800000}");
        node.rest().send("POST", "/v1/pools/" + pool + "/instances/" + instance + ":checkIn", body);
    }
}
