package dev.coordinator.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Operations in the web console, and its state when the node is unreachable. */
@Tag("integration")
final class ConsoleActionsIT {

    /** Replaces {@code fetch} in the page: requires one known token, like a node with access control. */
    private static final String WANTS_A_TOKEN = """
            const real = window.fetch;
            window.fetch = (url, request) => {
              window.asked = (window.asked || []).concat(String(url));
              if (request.headers.Authorization === 'Bearer right') {
                const { Authorization, ...others } = request.headers;
                return real(url, { ...request, headers: others });
              }
              const body = JSON.stringify({ code: 16, message: 'this token is not known here', details: [] });
              return Promise.resolve(new Response(body, { status: 401 }));
            };
            """;

    /** Lets each preview, switchover and cordon fail once, as during an election. */
    private static final String FAILS_ONCE = """
            const real = window.fetch;
            const seen = new Set();
            window.fetch = (url, request) => {
              if (/:preview|:cordon|:switchOver/.test(url.pathname) && seen.size < seen.add(url.pathname).size) {
                return Promise.resolve(new Response('{"message": "no leader"}', { status: 503 }));
              }
              return real(url, request);
            };
            """;

    /** Holds back cordons until the test calls {@code proceed}. */
    private static final String HOLDS_CORDONS = """
            const real = window.fetch;
            window.fetch = async (url, request) => {
              if (url.pathname.endsWith(':cordon') && !window.proceed) {
                await new Promise((resolve) => { window.proceed = resolve; });
              }
              return real(url, request);
            };
            """;

    /** Counts how often the page has read a single pool whose group is starting. */
    private static final String COUNTS_READS_OF_STARTS = """
            const real = window.fetch;
            window.readsOfStarts = 0;
            window.fetch = async (url, request) => {
              const response = await real(url, request);
              if (/pools.demo-[0-9]+$/.test(url.pathname) && (await response.clone().text()).includes('group-starting')) {
                window.readsOfStarts++;
              }
              return response;
            };
            """;

    /** Holds back every operation until the test calls {@code proceed}. */
    private static final String HOLDS_OPERATIONS = """
            const real = window.fetch;
            window.fetch = async (url, request) => {
              if (request.method === 'POST') {
                await new Promise((resolve) => { window.proceed = resolve; });
              }
              return real(url, request);
            };
            """;

    private static final String ESCAPE = "\uE00C";

    @TempDir
    static Path folder;

    private static Browser browser;
    private static TestNode node;
    private static int pools = 100;

    /** Each test has a pool of its own. */
    private final String pool = "demo-" + pools++;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.open(folder);
        node = ClusterSpec.embedded("dev-node").startOne(folder);
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @BeforeEach
    void createPool() throws Exception {
        if (!node.isAlive()) {
            node.start();
        }
        node.rest()
                .send(
                        "PATCH",
                        "/v1/pools/" + pool + "/settings",
                        "{\"checkInIntervalMs\": 60000, \"leaseTtlMs\": 600000}");
        checkIn("a", "{}");
        checkIn("b", "{}");
        checkIn("c", "{\"electable\": false, \"unelectableReason\": \"disk full\"}");
    }

    @AfterEach
    void leavePage() throws Exception {
        browser.go("about:blank");
        browser.resize(1280, 800);
        browser.log(); // Otherwise the next test would see it.
    }

    @Test
    void switchoverIsRequestedAndFollowedUntilItIsDone() throws Exception {
        open("/#/pools/" + pool);

        browser.click("[data-action=switchOver]");
        browser.awaitText("#effect", "a would be asked to stop; then b would take over.");
        assertThat(browser.text("#effect")).contains("If a didn't stop within 1m, it would stay primary.");
        browser.choose("dialog option[value=b]");
        confirm(); // Not without a comment.
        assertThat(browser.holds("document.querySelector('dialog input[name=reason]:invalid')"))
                .isTrue();
        browser.type("dialog input[name=reason]", "new kernel");
        browser.type("dialog input[name=author]", "alice");
        assertThat(browser.text("#equivalent"))
                .isEqualTo("coordctl switchover " + pool + " --to b --comment 'new kernel'");
        browser.click("dialog button.primary");

        browser.awaitText(".notice", "a is asked to stop; then b takes over.");
        browser.awaitText(".state", "draining");
        assertThat(browser.text(".progress")).contains("Requested", "a stops");
        checkIn("a", "{\"release\": true}");
        checkIn("b", "{}");
        browser.awaitText(".notice", "b is primary, epoch " + epoch() + ", after a: switchover");
        browser.awaitText(".changes", "by alice in the console from 127.0.0.1: new kernel");
        browser.awaitPrimary("b");
        assertThat(browser.log()).isEmpty();
    }

    @Test
    void aSwitchoverBehindAnOpenDialogIsNotUndone() throws Exception {
        open("/#/pools/" + pool);
        browser.click("[data-action=switchOver]");
        browser.awaitText("#effect", "a would be asked to stop; then b would take over.");
        browser.type("dialog input[name=reason]", "new kernel");
        moveFromAToB();

        confirm();

        browser.awaitText("dialog .trouble", "Nothing was changed");
        browser.awaitText("#effect", "b would be asked to stop; then a would take over.");
        assertThat(node.rest().read("/v1/pools/" + pool).toString()).contains("POOL_STATE_HELD");
        confirm();
        browser.awaitText(".notice", "b is asked to stop; then a takes over.");
    }

    @Test
    void anInstanceThatBecomesPrimaryBehindAnOpenDialogIsNotCordoned() throws Exception {
        open("/#/pools/" + pool);
        browser.click("[data-action='cordon b']");
        browser.awaitText("#effect", "a would stay primary");
        browser.type("dialog input[name=reason]", "disk swap");
        moveFromAToB();

        confirm();

        browser.awaitText("#effect", "It is the primary");
        assertThat(node.rest().read("/v1/pools/" + pool + "/instances/b").toString())
                .doesNotContain("cordon");
    }

    @Test
    void aDrainMovesNoPrimaryThatHasComeToTheHostBehindItsDialog() throws Exception {
        String onHost = "{\"labels\": {\"host\": \"h9\"}}";
        checkIn("b", onHost);
        open("/#/hosts");
        browser.click("[data-action='drain host=h9']");
        browser.awaitText("#effect", "after 0 switchovers");
        browser.type("dialog input[name=reason]", "new kernel");
        moveFromAToB();
        checkIn("b", onHost);

        confirm();

        browser.awaitText(".notice", "its primary or successor has changed since the preview");
        assertThat(node.rest().read("/v1/pools/" + pool).toString()).contains("POOL_STATE_HELD");
    }

    @Test
    void aRunThatBeginsBehindAnOpenDialogIsNotStopped() throws Exception {
        checkIn("a", """
                {"labels": {"coordinator/jobs": "sweep|* * * * *|UTC"}, "jobReport": {"jobs": [{"name": "sweep", "stoppable": true}]}}""");
        long due = Instant.now().getEpochSecond();
        startRun(due - 60);
        open("/#/pools/" + pool);
        browser.click("[data-action='stop job']");
        browser.type("dialog input[name=reason]", "it hangs");
        startRun(due);

        confirm();

        browser.awaitText("dialog .trouble", "has no run with that due time in progress");
        browser.press(ESCAPE);
        browser.awaitThat("!document.querySelector('dialog')");
        browser.go("about:blank");
        open("/#/pools/" + pool);
        browser.click("[data-action='stop job']");
        browser.type("dialog input[name=reason]", "this one too");
        confirm();
        browser.awaitText("#job-notice", "The run was asked to stop");
    }

    private void startRun(long due) throws Exception {
        String record = "{\"next\": 4000000000, \"due\": " + due + ", \"result\": \"running\"}";
        node.rest()
                .send(
                        "POST",
                        "/v1/pools/" + pool + ":updateCheckpoints",
                        "{\"values\": {\"job/sweep\": " + Browser.quoted(record) + "}}");
    }

    private void moveFromAToB() throws Exception {
        node.rest().send("POST", "/v1/pools/" + pool + ":switchOver", "{\"to\": \"b\"}");
        checkIn("a", "{\"release\": true}");
        checkIn("b", "{}");
        checkIn("a", "{}");
    }

    @Test
    void aMoveThatEndsElsewhereIsNoSuccess() throws Exception {
        checkIn("c", "{}");
        open("/#/pools/" + pool);
        browser.click("[data-action='make b']");
        browser.type("dialog input[name=reason]", "new kernel");
        confirm();
        browser.awaitText(".notice", "then b takes over");

        checkIn("a", "{\"release\": true, \"electable\": false}");
        checkIn("b", "{\"electable\": false}");
        checkIn("c", "{}");

        browser.awaitText(".notice.doubtful", "b is not primary. c is primary");
    }

    @Test
    void aDialogStaysOpenUntilItsRequestHasEndedAndTheFocusReturns() throws Exception {
        open("/#/pools/" + pool);
        browser.run(HOLDS_OPERATIONS);
        browser.click("[data-action=pause]");
        browser.type("dialog input[name=reason]", "network");
        confirm();
        browser.awaitThat("window.proceed");

        browser.press(ESCAPE, ESCAPE, ESCAPE);

        assertThat(browser.holds("document.querySelectorAll('dialog[open] .buttons :disabled').length === 2"))
                .isTrue();
        browser.run("proceed()");
        browser.awaitThat("document.activeElement.dataset.action === 'resume'");
    }

    @Test
    void theNoticeOfAPauseEndsWithItAndItsTimeIsLocal() throws Exception {
        browser.devtools("Emulation.setTimezoneOverride", "{\"timezoneId\": \"Asia/Tokyo\"}");
        open("/#/pools/" + pool);
        browser.click("[data-action=pause]");
        browser.type("dialog input[name=reason]", "network");
        confirm();
        browser.awaitText(".notice", "is paused");
        browser.awaitText(".findings", "since");
        assertThat(browser.text(".findings")).contains(" " + browser.text(".changes time"));

        node.rest().send("POST", "/v1/pools/" + pool + ":resume", "{}");

        browser.awaitThat("!document.querySelector('.notice')");
    }

    @Test
    void spacesAreNoReason() throws Exception {
        open("/#/pools/" + pool);
        browser.click("[data-action=pause]");
        browser.type("dialog input[name=reason]", "   ");

        confirm();

        assertThat(browser.holds("document.querySelector('dialog[open]:not([aria-busy]) input[name=reason]:invalid')"))
                .isTrue();
    }

    @Test
    void onAPhoneTheNoticeOfAMoveIsInViewAndNothingScrollsSideways() throws Exception {
        browser.resize(320, 600);
        open("/#/pools/" + pool);
        browser.click("[data-action='make b']");
        browser.type("dialog input[name=reason]", "new kernel");
        confirm();

        browser.awaitThat("scrollY > 0 && document.querySelector('.notice')?.getBoundingClientRect().top >= 0");
        assertThat(
                        browser.holds(
                                "[document.documentElement, document.querySelector('nav')].every((each) => each.scrollWidth <= each.clientWidth)"))
                .isTrue();
    }

    @Test
    void theRangeOfTheTimelineIsInTheAddress() throws Exception {
        open("/#/pools/" + pool);

        browser.click(".timeline .choice button:nth-of-type(4)");

        browser.awaitThat("location.hash.endsWith('?since=all')");
        browser.go("about:blank");
        open("/#/pools/" + pool + "?since=all");
        browser.awaitText(".timeline .choice [aria-pressed=true]", "All");
    }

    @Test
    void aHealthyLeaseDoesNotRunOutBetweenSlowResponses() throws Exception {
        open("/#/pools/" + pool);
        String left = """
                return import('./console/pool-text.js').then(({ lease }) => lease(
                  { leaseRemainingMs: '2900', settings: { leaseTtlMs: '3000', checkInIntervalMs: '1000' }, findings: [%s] }, 6000).left)""";

        assertThat(browser.run(left.formatted("")).getAsInt()).isEqualTo(2_000);
        assertThat(browser.run(left.formatted("{ check: 'renewal' }")).getAsInt())
                .isZero();
    }

    @Test
    void theOverviewCountsAPoolThatKeepsFailingAndShowsItsLastReason() throws Exception {
        int before = failovers();
        List<String> turns = List.of("a", "b", "a", "b");
        for (String primary : turns) {
            checkIn(primary, "{\"electable\": false, \"unelectableReason\": \"no database\"}");
            checkIn(primary, "{\"electable\": false, \"unelectableReason\": \"no database\", \"release\": true}");
            checkIn(primary.equals("a") ? "b" : "a", "{}");
        }

        open("/#/");

        browser.awaitText("#tile-keeps_failing strong", "1");
        browser.awaitText(".attention .findings", "no database");
        assertThat(browser.holds(
                        "[...document.querySelectorAll('.tile span')].every((each) => each.offsetHeight < 30)"))
                .isTrue();
        await().atMost(Browser.PATIENCE).until(() -> failovers() >= before + turns.size());
    }

    private static int failovers() throws Exception {
        return node.rest().read("/v1/cluster/activity").getAsJsonArray("periods").asList().stream()
                .mapToInt(period -> period.getAsJsonObject().get("failovers").getAsInt())
                .sum();
    }

    @Test
    void hostIsDrainedBySwitchoversAndCordonsAndReturns() throws Exception {
        String first = "{\"labels\": {\"host\": \"h1\"}%s}";
        String second = "{\"labels\": {\"host\": \"h2\"}}";
        checkIn("a", first.formatted(""));
        checkIn("b", second);
        checkIn("alone", "x", first.formatted(""));
        open("/#/hosts");
        browser.run(FAILS_ONCE);

        browser.click("[data-action='drain host=h1']");
        browser.awaitText("#effect", pool + ": switch over to b, then cordon a");
        assertThat(browser.text("#effect")).contains("alone: no other instance can be primary");
        browser.type("dialog input[name=reason]", "new kernel");
        assertThat(browser.text("#equivalent")).isEqualTo("coordctl drain --label host=h1 --comment 'new kernel'");
        confirm();
        await().atMost(Browser.PATIENCE)
                .until(() -> node.rest().read("/v1/pools/" + pool).toString().contains("POOL_STATE_DRAINING"));
        assertThat(node.rest().read("/v1/pools/" + pool + "/instances/a").toString())
                .doesNotContain("cordon");
        checkIn("a", first.formatted(", \"release\": true"));
        checkIn("b", second);

        browser.awaitText(".notice", "host=h1 is only partly drained: 1 of 2 pools");
        browser.awaitText("[data-key=h1]", "partly drained");
        assertThat(node.rest().read("/v1/pools/" + pool + "/instances/a").toString())
                .contains("drain host=h1: new kernel");
        assertThat(node.rest().read("/v1/pools/alone/instances/x").toString())
                .contains("ROLE_PRIMARY")
                .doesNotContain("cordon");

        browser.click("[data-action='undrain host=h1']");
        browser.type("dialog input[name=reason]", "done");
        confirm();
        browser.awaitText(".notice", "host=h1 is in service again");
        assertThat(node.rest().read("/v1/pools/" + pool + "/instances/a").toString())
                .doesNotContain("cordon");
        assertThat(browser.log()).isEmpty();
    }

    @Test
    void switchoverWaitsUntilTheGroupRuns() throws Exception {
        checkIn("b", hostOfGroup("h4", "0"));
        open("/#/pools/" + pool);
        browser.click("[data-action=switchOver]");
        browser.type("dialog input[name=reason]", "new kernel");
        confirm();
        browser.awaitText(".state", "draining");

        checkIn("a", "{\"release\": true}");
        checkIn("b", hostOfGroup("h4", "0"));
        browser.awaitText(".notice", "Waiting for the service: b is primary, but has not reported");

        checkIn("b", hostOfGroup("h4", String.valueOf(epoch())));
        browser.awaitThat("!document.querySelector('.notice').textContent.includes('Waiting')");
        assertThat(browser.text(".notice")).contains("b is primary, epoch " + epoch());
    }

    @Test
    void drainWaitsAsLongAsTheHostAllowsItsStart() throws Exception {
        drainToGroup("h7", "h8");
        checkIn("b", "{\"labels\": {\"coordinator/started-epoch\": \"0\", \"coordinator/still-starting\": \"3600\"}}");
        awaitFurtherReadsOfStarts();

        browser.run("const now = performance.now.bind(performance); performance.now = () => now() + 20 * 60_000;");
        awaitFurtherReadsOfStarts();
        checkIn("b", hostOfGroup("h8", String.valueOf(epoch())));

        await().atMost(Browser.PATIENCE)
                .until(() -> node.rest()
                        .read("/v1/pools/" + pool + "/instances/a")
                        .toString()
                        .contains("cordon"));
    }

    @Test
    void drainDoesNotCordonIfTheGroupNeverRunsOnTheNewPrimary() throws Exception {
        drainToGroup("h5", "h6");
        awaitFurtherReadsOfStarts();

        checkIn("b", "{\"electable\": false, \"release\": true}");

        browser.awaitText(".notice", "b has lost the lease before its service ran");
        assertThat(node.rest().read("/v1/pools/" + pool + "/instances/a").toString())
                .doesNotContain("cordon");
    }

    /** Drains the host of a, until b is primary and its group is yet to start. */
    private void drainToGroup(String hostOfA, String hostOfB) throws Exception {
        checkIn("a", "{\"labels\": {\"host\": \"" + hostOfA + "\"}}");
        checkIn("b", hostOfGroup(hostOfB, "0"));
        open("/#/hosts");
        browser.run(COUNTS_READS_OF_STARTS);
        browser.click("[data-action='drain host=" + hostOfA + "']");
        browser.type("dialog input[name=reason]", "new kernel");
        confirm();
        await().atMost(Browser.PATIENCE)
                .until(() -> node.rest().read("/v1/pools/" + pool).toString().contains("POOL_STATE_DRAINING"));
        checkIn("a", "{\"labels\": {\"host\": \"" + hostOfA + "\"}, \"release\": true}");
        checkIn("b", hostOfGroup(hostOfB, "0"));
    }

    private void awaitFurtherReadsOfStarts() throws Exception {
        browser.run("window.readsOfStarts = 0;");
        browser.awaitThat("window.readsOfStarts >= 3");
    }

    private static String hostOfGroup(String host, String startedEpoch) {
        return "{\"labels\": {\"host\": \"%s\", \"coordinator/started-epoch\": \"%s\"}}".formatted(host, startedEpoch);
    }

    @Test
    void drainTakesItsCordonBackIfTheLastOtherCandidateHasGone() throws Exception {
        checkIn("b", "{\"labels\": {\"host\": \"h3\"}}");
        open("/#/hosts");
        browser.run(HOLDS_CORDONS);
        browser.click("[data-action='drain host=h3']");
        browser.type("dialog input[name=reason]", "new kernel");
        confirm();
        browser.awaitThat("window.proceed");

        node.rest().send("POST", "/v1/pools/" + pool + "/instances/a:cordon", "{}"); // As another drain would.
        browser.run("proceed()");

        browser.awaitText(".notice", pool + ": no other instance can be primary");
        assertThat(node.rest().read("/v1/pools/" + pool + "/instances/b").toString())
                .doesNotContain("cordon");
    }

    @Test
    void previewIsRequestedAgainAfterAFailure() throws Exception {
        open("/#/pools/" + pool);
        browser.run(FAILS_ONCE);

        browser.click("[data-action=switchOver]");

        browser.awaitText("#effect", "b would take over");
        assertThat(browser.holds("document.querySelector('dialog button.primary').disabled"))
                .isFalse();
    }

    @Test
    void overduePrimaryIsNeverGreenAndCanBeFailedOver() throws Exception {
        node.rest().send("PATCH", "/v1/pools/" + pool + "/settings", "{\"checkInIntervalMs\": 100}");
        checkIn("a", "{}");
        open("/#/pools?q=" + pool);
        browser.awaitText("#pools .badge.doubtful", "renewal overdue");
        assertThat(browser.holds("document.querySelector('#pools .good')")).isFalse();
        browser.click("#pools tbody a");
        browser.awaitText(".state", "renewal overdue");
        assertThat(browser.holds("document.querySelector('.state .good, .lease .good, .instances .good')"))
                .isFalse();

        browser.click("[data-action=failOver]");
        browser.awaitText("#effect", "its lease would no longer be renewed");
        browser.type("dialog input[name=reason]", "it hangs");
        confirm();

        browser.awaitText(".changes", "a is asked to stop, epoch " + epoch());
        assertThat(browser.text(".changes")).contains("failover", "it hangs");
    }

    @Test
    void unelectableInstancesCannotBeSelected() throws Exception {
        open("/#/pools/" + pool);

        browser.click("[data-action=switchOver]");

        browser.awaitText("dialog select", "c, which reports that it must not be primary");
        assertThat(browser.holds("document.querySelector('dialog option[value=c]').disabled"))
                .isTrue();
    }

    /** A button that is replaced while it is pressed would lose the click. */
    @Test
    void buttonIsKeptWhileThePoolIsReloaded() throws Exception {
        open("/#/pools/" + pool);
        browser.awaitThat("document.querySelector('[data-action=switchOver]')");
        browser.run(
                "window.kept = [...document.querySelectorAll('[data-action]')]; performance.clearResourceTimings()");

        browser.awaitThat(
                "performance.getEntriesByType('resource').filter((each) => each.name.includes(':explain')).length"
                        + " > 2");

        assertThat(browser.holds("kept.length > 3 && kept.every((each) => each.isConnected)"))
                .isTrue();
    }

    @Test
    void pauseLastsForTheSelectedTime() throws Exception {
        open("/#/pools/" + pool);
        browser.click("[data-action=pause]");
        browser.awaitText("#effect", "a would stay primary");
        browser.type("dialog input[name=length]", "a while");
        browser.type("dialog input[name=reason]", "network");
        browser.click("dialog button.primary");
        browser.awaitText("dialog .trouble", "“a while” is not a duration");
        browser.run("document.querySelector('dialog input[name=length]').value = '30m'");
        browser.click("dialog button.primary");

        browser.awaitText(".notice", pool + " is paused for 30m. a stays primary");
        browser.awaitText(".state", "paused");

        browser.click("[data-action=resume]");
        browser.type("dialog input[name=reason]", "network works");
        confirm();
        browser.awaitText(".notice", "Automatic failover is resumed for " + pool + ". a is primary.");
        browser.awaitText(".state", "held");
    }

    @Test
    void cordonOfThePrimaryExplainsItsEffect() throws Exception {
        open("/#/pools/" + pool);

        browser.click("[data-action='cordon a']");
        browser.awaitText("#effect", "It is the primary: it would be asked to stop");
        assertThat(browser.text("#effect")).contains("Then b would take over.");
        browser.type("dialog input[name=reason]", "disk swap");
        browser.click("dialog button.primary");

        browser.awaitText(".notice", "It is the primary now, so it is asked to stop. Then b takes over.");
        browser.awaitText(
                ".instances [data-key=a]", "cordoned by the console from 127.0.0.1: disk swap; without an end time");
        browser.click("[data-action='uncordon a']");
        browser.type("dialog input[name=reason]", "done");
        confirm();
        browser.awaitText(".notice", "a is no longer cordoned.");
    }

    @Test
    void errorOfTheNodeIsShownUnchanged() throws Exception {
        open("/#/pools/" + pool);
        browser.click("[data-action=switchOver]");
        browser.awaitText("#effect", "b would take over");
        browser.type("dialog input[name=reason]", "too late");
        checkIn("b", "{\"electable\": false}");

        browser.click("dialog button.primary");

        browser.awaitText("dialog .trouble", "no instance would take over by now, instead of b");
    }

    @Test
    void lastKnownStateStaysVisibleWhenTheNodeIsUnreachable() throws Exception {
        open("/#/pools?q=" + pool);
        browser.awaitText("#pools tbody", pool);

        node.close();
        browser.awaitText("#stale", "STALE: read");
        browser.awaitText("#stale", "the node does not respond"); // A node that is stopping still responds.
        assertThat(browser.text("#stale")).contains("Countdowns are stopped.");
        assertThat(browser.text("#pools tbody")).contains(pool);
        browser.awaitText("#announcements", "The data is outdated");
        assertThat(browser.holds("document.querySelector('main.outdated')")).isTrue();
        String stopped = browser.text("#pools td.left");
        String age = browser.text("#stale-text");
        browser.awaitThat("document.getElementById('stale-text').innerText !== " + Browser.quoted(age));
        assertThat(browser.text("#pools td.left")).isEqualTo(stopped);

        node.start();
        browser.awaitThat("document.getElementById('stale').hidden");
        browser.awaitText("#liveness", "Live");
        checkIn(pool + "-later", "x", "{}");
        browser.awaitText("#pools", "later");
    }

    @Test
    void signInSucceedsAndTheTokenIsInNoUrl() throws Exception {
        browser.goWith(WANTS_A_TOKEN, node.url() + "/#/pools");
        browser.awaitText("#sign-in", "a token");

        browser.click("#sign-in-button");
        assertThat(browser.holds("document.querySelector('dialog input[name=token]').type === 'password'"))
                .isTrue();
        browser.type("dialog input[name=token]", "wrong");
        browser.click("dialog button.primary");
        browser.awaitText("dialog .trouble", "this token is not known here");
        browser.run("document.querySelector('dialog input[name=token]').value = ''");
        browser.type("dialog input[name=token]", "right");
        browser.click("dialog button.primary");

        browser.awaitText("#pools tbody", pool);
        browser.awaitText("#liveness", "Live");
        assertThat(browser.holds("window.asked.some((url) => url.includes('right') || url.includes('wrong'))"))
                .isFalse();
        assertThat(browser.holds("JSON.stringify({ ...localStorage }).includes('right')"))
                .isFalse();
        browser.run("window.isOld = true");
        browser.click("#account");
        browser.awaitThat("!window.isOld && sessionStorage.length === 0");
    }

    private static void confirm() throws Exception {
        browser.click("dialog button.primary");
    }

    private String epoch() throws Exception {
        return node.rest()
                .read("/v1/pools/" + pool)
                .getAsJsonObject("pool")
                .getAsJsonObject("primary")
                .get("epoch")
                .getAsString();
    }

    private void open(String place) throws Exception {
        browser.go(node.url() + place);
        browser.awaitThat("document.getElementById('liveness').textContent === 'Live'");
    }

    private void checkIn(String instance, String body) throws Exception {
        checkIn(pool, instance, body);
    }

    private void checkIn(String pool, String instance, String body) throws Exception {
        node.rest().send("POST", "/v1/pools/" + pool + "/instances/" + instance + ":checkIn", body);
    }
}
