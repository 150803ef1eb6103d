package dev.coordinator.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Operations in the web console, and its state when the node is unreachable. */
@Tag("integration")
final class ConsoleActionsIT {

    /** Lets the first preview fail, as during an election. */
    private static final String PREVIEW_FAILS_ONCE = """
            const real = window.fetch;
            window.fetch = (url, request) => {
              if (url.pathname.endsWith(':preview') && !window.hasFailed) {
                window.hasFailed = true;
                return Promise.resolve(new Response('{"message": "no leader"}', { status: 503 }));
              }
              return real(url, request);
            };
            """;

    /** The first operation is applied, but its response is lost. */
    private static final String LOSES_A_RESPONSE = """
            const real = window.fetch;
            window.fetch = async (url, request) => {
              const response = await real(url, request);
              if (request.method === 'POST' && !window.hasFailed) {
                window.hasFailed = true;
                throw new TypeError('connection reset');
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

    private static final String BY_A_COLLEAGUE = "{\"requestedBy\": \"a colleague\", \"comment\": \"urgent\"}";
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
        browser.run("if (location.host) localStorage.clear()"); // It has the name of the operator.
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

        browser.awaitText(".notice", "You requested a switchover of " + pool + " to b.");
        browser.awaitText(".state", "draining");
        checkIn("a", "{\"release\": true}");
        checkIn("b", "{}");
        browser.awaitText(".notice", "The lease went to b.");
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

        browser.awaitText("dialog .trouble", "Nothing was changed: the pool has changed in the meantime: b is primary");
        browser.awaitText("#effect", "b would be asked to stop; then a would take over.");
        assertThat(node.rest().read("/v1/pools/" + pool).toString()).contains("POOL_STATE_HELD");
        confirm();
        browser.awaitText(".notice", "You requested a switchover of " + pool + " to a.");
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

        browser.awaitText(".notice.doubtful", pool + ": the pool has changed in the meantime");
        assertThat(node.rest().read("/v1/pools/" + pool).toString()).contains("POOL_STATE_HELD");
    }

    @Test
    void aRunThatBeginsBehindAnOpenDialogIsNotStopped() throws Exception {
        checkIn("a", withJob("h10", ""));
        long due = Instant.now().getEpochSecond();
        startRun(due - 60);
        open("/#/pools/" + pool);
        browser.click("[data-action='stop job']");
        browser.awaitText("#effect", "would stop the run");
        browser.type("dialog input[name=reason]", "it hangs");
        startRun(due);

        confirm();

        browser.awaitText("dialog .trouble", "has no run with that due time in progress");
        confirm();
        browser.awaitText(".notice", "You requested the stop of a run of the job sweep");
    }

    private static String withJob(String host, String more) {
        return """
                {"labels": {"host": "%s", "coordinator/jobs": "sweep|0 3 1 1 *|UTC"},
                 "jobReport": {"jobs": [{"name": "sweep", "stoppable": true}]}%s}""".formatted(host, more);
    }

    /** The first column is an earlier action that makes the button appear. */
    @ParameterizedTest
    @CsvSource({
        ", make b, :switchOver",
        ", switchOver, /instances/c:cordon",
        ", failOver, :pause",
        ":switchOver, callOffHandover, :failOver",
        ", pause, :pause",
        ":pause, resume, /instances/c:cordon",
        ", cordon b, /instances/b:cordon",
        "/instances/b:cordon, uncordon b, /instances/b:cordon",
        ", run job, /jobs/sweep:pause",
        ", pause job, /jobs/sweep:pause",
        "/jobs/sweep:pause, resume job, :pause"
    })
    void anActionOfAColleagueBehindADialogIsNamedAndStays(@Nullable String earlier, String button, String action)
            throws Exception {
        checkIn("a", withJob("h10", ""));
        if (earlier != null) {
            operate(earlier, "{}");
        }

        assertRefusedAfter(button, action);
    }

    @Test
    void noRunIsStoppedAfterAnActionOfAColleague() throws Exception {
        checkIn("a", withJob("h10", ""));
        startRun(Instant.now().getEpochSecond());

        assertRefusedAfter("stop job", ":pause");
    }

    private void assertRefusedAfter(String button, String action) throws Exception {
        open("/#/pools/" + pool);
        prepare(button);
        operate(action, BY_A_COLLEAGUE);
        String history = history();

        confirm();

        browser.awaitText("dialog .trouble[role=alert]", "Nothing was changed");
        assertThat(browser.text("dialog .trouble[role=alert]")).contains("a colleague");
        assertThat(history()).isEqualTo(history);
    }

    @Test
    void aDrainAndItsEndLeaveAPoolOnWhichAColleagueHasActed() throws Exception {
        checkIn("b", "{\"labels\": {\"host\": \"h11\"}}");
        open("/#/host?label=host=h11");
        assertDrainLeavesThePool("drain host=h11");

        prepare("drain host=h11");
        confirm();
        browser.awaitText(".notice", "You drained host=h11 in 1 of 1 pool.");

        assertDrainLeavesThePool("undrain host=h11");
    }

    private void assertDrainLeavesThePool(String button) throws Exception {
        prepare(button);
        operate("/instances/c:cordon", BY_A_COLLEAGUE);
        operate("/instances/c:uncordon", BY_A_COLLEAGUE);
        String history = history();

        confirm();

        browser.awaitText(".notice.doubtful", "a colleague");
        assertThat(browser.text(".notice")).contains("0 of 1 pool");
        assertThat(history()).isEqualTo(history);
    }

    @Test
    void anActionWhoseResponseIsLostIsAppliedOnce() throws Exception {
        open("/#/pools/" + pool);
        browser.run(LOSES_A_RESPONSE);
        prepare("switchOver");
        confirm();
        browser.awaitText("dialog .trouble", "may have been applied");
        checkIn("a", "{\"release\": true}");
        checkIn("b", "{}");
        checkIn("a", "{}");
        String history = history();

        confirm();

        browser.awaitText("dialog .trouble", "This attempt changed nothing, but the earlier one may have");
        assertThat(history()).isEqualTo(history);
    }

    @Test
    void aDialogClosesWithItsPage() throws Exception {
        open("/#/pools");
        open("/#/pools/" + pool);
        prepare("cordon a");

        browser.goBack();

        browser.awaitThat("!document.querySelector('dialog')");
    }

    @Test
    void afterAnUncordonTheFocusStaysOnItsButton() throws Exception {
        operate("/instances/b:cordon", "{}");
        open("/#/pools/" + pool);
        prepare("uncordon b");

        confirm();

        browser.awaitThat("document.querySelector('[data-action=\"make b\"]')");
        browser.awaitThat("document.activeElement.dataset.action === 'cordon b'");
    }

    /** Opens a dialog, and waits until it can be confirmed. */
    private static void prepare(String button) throws Exception {
        browser.click("[data-action='" + button + "']");
        browser.type("dialog input[name=reason]", "maintenance");
        browser.awaitThat("!document.querySelector('dialog button.primary').disabled");
    }

    private void operate(String action, String body) throws Exception {
        node.rest().send("POST", "/v1/pools/" + pool + action, body);
    }

    private String history() throws Exception {
        return node.rest().read("/v1/pools/" + pool + "/history").get("changes").toString();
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
        browser.awaitText(".notice", "You requested a switchover");

        checkIn("a", "{\"release\": true, \"electable\": false}");
        checkIn("b", "{\"electable\": false}");
        checkIn("c", "{}");

        browser.awaitText(".notice.doubtful", "The lease went to c instead of b.");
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
    void theNoticeOfAPauseStaysTrueAfterItsEndAndTimesAreLocal() throws Exception {
        browser.devtools("Emulation.setTimezoneOverride", "{\"timezoneId\": \"Asia/Tokyo\"}");
        open("/#/pools/" + pool);
        browser.click("[data-action=pause]");
        browser.type("dialog input[name=reason]", "network");
        confirm();
        browser.awaitText(".notice", "You paused");
        browser.awaitText(".findings", "since");
        assertThat(browser.text(".findings")).contains(" " + browser.text(".changes time"));

        node.rest().send("POST", "/v1/pools/" + pool + ":resume", "{}");

        browser.awaitText(".state", "held");
        assertThat(browser.text(".notice p"))
                .matches("\\d\\d:\\d\\d:\\d\\d You paused the failover of " + pool + "\\.");

        operate(
                ":scheduleSwitchOver",
                "{\"at\": \"%s\"}".formatted(Instant.now().plusSeconds(60)));

        browser.awaitText(".changes", "is scheduled");
        assertThat(browser.text("article")).doesNotContainPattern("\\dT\\d\\d:");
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

        browser.awaitText(".notice", "You drained host=h1 in 1 of 2 pools.");
        browser.awaitText("[data-key=h1]", "partly drained");
        assertThat(node.rest().read("/v1/pools/" + pool + "/instances/a").toString())
                .contains("drain host=h1: new kernel");
        assertThat(node.rest().read("/v1/pools/alone/instances/x").toString())
                .contains("ROLE_PRIMARY")
                .doesNotContain("cordon");

        browser.click("[data-action='undrain host=h1']");
        browser.type("dialog input[name=reason]", "done");
        confirm();
        browser.awaitText(".notice", "You ended the drain of host=h1 in 1 of 1 pool.");
        assertThat(node.rest().read("/v1/pools/" + pool + "/instances/a").toString())
                .doesNotContain("cordon");
        assertThat(browser.log()).isEmpty();
    }

    @Test
    void aDrainWaitsForAJobOnEveryPageAndCanBeStoppedOrInterruptIt() throws Exception {
        checkIn("a", withJob("h3", ""));
        checkIn("b", withJob("h4", ""));
        startRun(Instant.now().getEpochSecond());
        open("/#/hosts");
        prepare("drain host=h3");
        confirm();
        browser.awaitText("#drain", "waits for its job sweep");

        browser.click("#to-jobs");
        browser.awaitText("tr[data-key='" + pool + " sweep']", "held for a drain");
        browser.click("#drain button");
        browser.awaitText("#drain", "0 of 1 pool. It was not finished: you stopped it.");

        browser.click("#to-hosts");
        prepare("drain host=h3");
        browser.click("dialog input[name=interrupt-jobs]");
        browser.awaitText("#equivalent", "--interrupt-jobs");
        confirm();
        await().atMost(Browser.PATIENCE)
                .until(() -> node.rest().read("/v1/pools/" + pool).toString().contains("POOL_STATE_DRAINING"));
        assertThat(node.rest()
                        .send("POST", "/v1/pools/" + pool + "/instances/a:checkIn", withJob("h3", ""))
                        .toString())
                .contains("RUNS_AT_STOP_INTERRUPT");
        checkIn("a", withJob("h3", ", \"release\": true"));
        checkIn("b", withJob("h4", ""));
        browser.awaitText("#drain", "You drained host=h3 in 1 of 1 pool.");
    }

    @Test
    void previewIsRequestedAgainAfterAFailure() throws Exception {
        open("/#/pools/" + pool);
        browser.run(PREVIEW_FAILS_ONCE);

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
        browser.awaitThat("document.activeElement.validationMessage.includes('“a while” is not a duration')");
        browser.run("document.querySelector('dialog input[name=length]').value = ''");
        browser.type("dialog input[name=length]", "30m");
        browser.click("dialog button.primary");

        browser.awaitText(".notice", "You paused the failover of " + pool + " for 30m.");
        browser.awaitText(".state", "paused");

        browser.click("[data-action=resume]");
        browser.type("dialog input[name=reason]", "network works");
        confirm();
        browser.awaitText(".notice", "You resumed the failover of " + pool);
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

        browser.awaitText(".notice", "You cordoned a in " + pool);
        browser.awaitText(
                ".instances [data-key=a]", "cordoned by the console from 127.0.0.1: disk swap; without an end time");
        browser.click("[data-action='uncordon a']");
        browser.type("dialog input[name=reason]", "done");
        confirm();
        browser.awaitText(".notice", "You uncordoned a in " + pool);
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
        browser.awaitText("#stale", "STALE: the node does not respond"); // A node that is stopping still responds.
        assertThat(browser.text("#stale")).contains("You see data read", "countdowns are stopped.");
        assertThat(browser.text("#pools tbody")).contains(pool);
        browser.awaitText("#announcements", "The data is outdated");
        assertThat(browser.holds("document.querySelector('main.outdated')")).isTrue();
        String stopped = browser.text("#pools td.left");
        String age = browser.text("#stale");
        browser.awaitThat("document.getElementById('stale').innerText !== " + Browser.quoted(age));
        assertThat(browser.text("#pools td.left")).isEqualTo(stopped);

        node.start();
        browser.awaitThat("document.getElementById('stale').hidden");
        browser.awaitText("#liveness", "Live");
        checkIn(pool + "-later", "x", "{}");
        browser.awaitText("#pools", "later");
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
