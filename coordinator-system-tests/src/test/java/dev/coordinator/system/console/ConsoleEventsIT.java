package dev.coordinator.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator's morning in a real browser: a host has died, a job has failed, and then a pool has crashed for long. */
@Tag("integration")
final class ConsoleEventsIT {

    private static final int POOLS_OF_THE_HOST = 12;
    private static final String LONG_LEASE = "{\"checkInIntervalMs\": 3600000, \"leaseTtlMs\": 10800000}";

    @TempDir
    static Path folder;

    private static TestNode node;
    private static Browser browser;

    @BeforeAll
    static void night() throws Exception {
        browser = Browser.open(folder);
        node = ClusterSpec.nodes(1)
                .withEnvironment(Map.of("COORDINATOR_NODE_SITE", "fra"))
                .startOne(folder);
        // The node opens its HTTP port after that of gRPC.
        await().atMost(Browser.PATIENCE).ignoreException(ConnectException.class).until(node.rest()::isReady);
        node.removeTtlCap();
        hostDies();
        jobFailsOnce();
        jobEndsWithoutErrorOutput("export", "FAILED");
        jobEndsWithoutErrorOutput("report", "TIMED_OUT");
        settings("mailer", LONG_LEASE);
        for (int crash = 0; crash < 70; crash++) {
            checkIn("mailer", "m", "{}");
            node.rest().send("POST", "/v1/pools/mailer/instances/m:leave", "{\"processDied\": true}");
        }
        checkIn("mailer", "m", "{}");
    }

    private static void hostDies() throws Exception {
        for (int pool = 1; pool <= POOLS_OF_THE_HOST; pool++) {
            settings("s-" + pool, "{\"checkInIntervalMs\": 300, \"leaseTtlMs\": 1000}");
            checkIn("s-" + pool, "invoice-exporter-prod-2", "{\"labels\": {\"host\": \"app-04\"}}");
        }
        for (int number = 1; number <= POOLS_OF_THE_HOST; number++) {
            String pool = "s-" + number;
            await().atMost(Browser.PATIENCE)
                    .until(() -> node.rest()
                            .send("GET", "/v1/pools/" + pool + "/history", "")
                            .toString()
                            .contains("VACATED"));
            settings(pool, LONG_LEASE);
            await().atMost(Browser.PATIENCE)
                    .until(() -> checkIn(
                                    pool,
                                    "invoice-exporter-prod-10",
                                    "{\"priority\": 1, \"labels\": {\"host\": \"app-01\"}}")
                            .contains("ROLE_PRIMARY"));
        }
    }

    /** As a primary records it: the run of six hours ago has failed, and the next one has succeeded. */
    private static void jobFailsOnce() throws Exception {
        long failed = Instant.now().getEpochSecond() - 6 * 3_600;
        long succeeded = failed + 3_600;
        String record = """
                {"next": 4000000000, "due": %2$d, "result": "ok", "failed": 1, "failedAt": %1$d,
                 "runs": [[%2$d, %2$d, "db-1", 0, "ok", 61000, 0], [%1$d, %1$d, "db-2", 0, "failed", 4200, 3]]}""".formatted(failed, succeeded);
        settings("nightly", LONG_LEASE);
        checkIn("nightly", "db-1", """
                {"labels": {"coordinator/jobs": "backup|0 3 * * *|Europe/Berlin"},
                 "jobReport": {
                   "jobs": [{"name": "backup", "source": {"title": "manage.py backup", "file": "/etc/cron.d/shop", "line": 4}}],
                   "incidents": [{"job": "backup", "kind": "JOB_INCIDENT_KIND_FAILED", "due": "%s", "instanceId": "db-2",
                                  "exitStatus": 3, "errorOutput": "Traceback\\nOSError: <b>disk</b> is full"}]}}""".formatted(Instant.ofEpochSecond(failed)));
        node.rest()
                .send(
                        "POST",
                        "/v1/pools/nightly:updateCheckpoints",
                        "{\"values\": {\"job/backup\": %s}}".formatted(Browser.quoted(record.replace("\n", ""))));
    }

    /** The job is the only one of a pool with the same name. */
    private static void jobEndsWithoutErrorOutput(String name, String kind) throws Exception {
        long due = Instant.now().getEpochSecond() - 600;
        String record = """
                {"next": 4000000000, "due": %1$d, "result": "failed", "failed": 1, "failedAt": %1$d, \
                "runs": [[%1$d, %1$d, "db-3", 0, "failed", 60000, 143]]}""".formatted(due);
        settings(name, LONG_LEASE);
        checkIn(name, "db-3", """
                {"labels": {"coordinator/jobs": "%1$s|0 3 * * *|UTC"},
                 "jobReport": {
                   "jobs": [{"name": "%1$s", "source": {"file": "/etc/cron.d/shop", "line": 5}}],
                   "incidents": [{"job": "%1$s", "kind": "JOB_INCIDENT_KIND_%2$s", "due": "%3$s", "instanceId": "db-3"}]}}""".formatted(name, kind, Instant.ofEpochSecond(due)));
        node.rest()
                .send(
                        "POST",
                        "/v1/pools/" + name + ":updateCheckpoints",
                        "{\"values\": {\"job/%s\": %s}}".formatted(name, Browser.quoted(record)));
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

    @AfterEach
    void assertNoErrorsInTheBrowser() throws Exception {
        assertThat(browser.log()).isEmpty();
    }

    @Test
    void overviewNamesTheDeadHostAndTwoClicksShowAnOutage() throws Exception {
        open("#/");
        browser.awaitText(".latest", "host app-04 fell silent: 12 failovers; no working primary for up to");
        assertThat(browser.text(".latest")).containsOnlyOnce("crash loop").contains("Events may be missing");
        browser.awaitText("#tile-flapping strong", "1");
        browser.awaitText("#health", "Host app-04 is down.");
        browser.resize(1280, 800);
        assertThat(
                        browser.holds(
                                "[...document.querySelectorAll('.pools :is(.name, .holder)')].every((each) => each.scrollWidth <= each.clientWidth)"))
                .as("no name is cut off")
                .isTrue();

        browser.click(".latest li[data-key*=SILENT][data-key$=app-04] summary");
        browser.click(".latest a[href*='host=app-04'][href*='cause=silent']");
        browser.awaitText("#summary", "12 events");
        assertThat(browser.text(".changes time"))
                .as("start and end of the outage")
                .contains(" to ");

        browser.click(".changes a[href^='#/pools/s-7?']");
        browser.awaitText(".overlay .gap", "outage");
        assertThat(browser.text(".overlay .gap"))
                .as("at least the TTL, from the last check-in")
                .containsPattern("\\ds outage")
                .doesNotContain("ms");
        assertThat(browser.text(".lanes")).containsSubsequence("invoice-exporter-prod-2", "invoice-exporter-prod-10");
    }

    @Test
    void anEventOfTheOverviewIsOneLineAndUnfolds() throws Exception {
        open("#/");
        browser.awaitText(".latest", "nightly job failed: manage.py backup");
        assertThat(browser.text(".latest")).doesNotContain("disk", "exit status");
        assertThat(browser.holds(
                        "[...document.querySelectorAll('.latest li')].every((each) => each.offsetHeight < 40)"))
                .isTrue();

        browser.click(".latest li[data-key*='JOB nightly'] summary");

        browser.awaitText(".latest", "job manage.py backup (/etc/cron.d/shop:4)");
        assertThat(browser.text(".latest .error-output")).contains("OSError: <b>disk</b> is full");
        assertThat(browser.accessibilityViolations()).isEmpty();
    }

    @Test
    void aLongPoolNameLeavesRoomForItsEvent() throws Exception {
        open("#/");
        browser.awaitText(".latest", "nightly job failed");

        assertThat(browser.holds("""
                [document.querySelector('.latest .pool-name')].every((name) => {
                  name.textContent = 'cron-'.repeat(40);
                  return name.offsetWidth < name.parentElement.offsetWidth / 2;
                })""")).isTrue();
    }

    @Test
    void aRunSaysThatItReachedItsTimeLimitOrHowToGetItsErrorOutput() throws Exception {
        open("#/");
        browser.awaitText(".latest", "report time limit reached: report");
        browser.click(".latest li[data-key*='JOB export'] summary");
        browser.awaitText(".latest .no-output", "see the log of db-3.");

        open("#/jobs");

        browser.awaitText("tr[data-key='report report']", "reached its time limit on db-3");
        assertThat(browser.text("tr[data-key='export export']")).contains("failed on db-3", "see the log of db-3");
        assertThat(browser.text(".job-table")).containsOnlyOnce("see the log");
    }

    @Test
    void overviewShowsTheSitesWithTheirVerdicts() throws Exception {
        open("#/");
        browser.awaitText(".sites summary", "Without fra: no quorum");

        browser.click(".sites summary");

        browser.awaitText(".sites .remedy", "Place the nodes in three sites");
    }

    @Test
    void oneClickShowsTheFailedJobAlthoughALaterRunHasSucceeded() throws Exception {
        open("#/");
        browser.awaitText("#tile-failed_jobs.bad strong", "2");

        browser.click("#tile-failed_jobs");

        browser.awaitText(".job-table", "failed on db-2 · 4.2s · exit status 3");
        assertThat(browser.text(".job-table"))
                .contains("backup", "0 3 * * *", "Europe/Berlin", "ok on db-1 · 1m 1s", "recovered with the run of")
                .contains("manage.py backup", "/etc/cron.d/shop:4", "OSError: <b>disk</b> is full")
                .doesNotContain("Traceback?");
        assertThat(browser.text("tr[data-key='nightly backup'] .badge")).isEqualTo("failed earlier");
        assertThat(browser.text("tr[data-key='export export'] .badge")).isEqualTo("failed");
        assertThat(browser.holds("document.querySelector('.run-strip .bad + .good')"))
                .isTrue();
    }

    @Test
    void theFirstPauseOnTheJobsPagePausesTheJob() throws Exception {
        open("#/pools/nightly");
        browser.awaitText(".page-head .buttons", "Pause job");

        assertThat(browser.text(".page-head .buttons")).containsSubsequence("Pause job", "Pause failover");
        browser.click("[data-action='pause job']");
        assertThat(browser.text("dialog")).contains("coordctl jobs pause nightly backup");
    }

    @Test
    void aJobIsPausedResumedAndRunWithDialogs() throws Exception {
        open("#/jobs");
        confirm("pause", "disk swap");
        browser.awaitText(".job-table", "paused by");

        open("#/pools/nightly");
        confirm("resume", "done");
        browser.awaitText(".changes", "job backup was resumed by the console from 127.0.0.1: done");
        confirm("run", "catch up");
        browser.awaitText(".job-table", "run requested");
        browser.awaitText(".notice", "You requested a run of the job manage.py backup of nightly.");
    }

    @Test
    void aJobIsFoundByAPartOfItsTitle() throws Exception {
        open("#/jobs");

        browser.type("#search", "PY BACK");

        browser.awaitThat(
                "[...document.querySelectorAll('.job-table tbody tr')].map((row) => row.dataset.key).join() === 'nightly backup'");
    }

    @Test
    void noRunIsPromisedWithoutAPrimary() throws Exception {
        String standby = "{\"electable\": false, \"labels\": {\"coordinator/jobs\": \"sweep|0 3 * * *|UTC\"}}";
        checkIn("vacant", "v", standby);
        try {
            open("#/jobs");

            browser.awaitText("tr[data-key='vacant sweep'] [data-label='Next run']", "no primary");
            browser.click("[data-action='run job vacant sweep']");

            browser.awaitText("#effect", "No run would start, because vacant has no primary.");
            assertThat(browser.holds("document.querySelector('dialog button.primary').disabled"))
                    .isTrue();
        } finally {
            browser.go("about:blank");
            node.rest().send("DELETE", "/v1/pools/vacant", "");
        }
    }

    @Test
    void aStoppedRunSaysSoAfterALaterOneHasFailed() throws Exception {
        long stopped = Instant.now().getEpochSecond() - 600;
        long failed = stopped + 60;
        String report = """
                {"labels": {"coordinator/jobs": "sync|0 3 * * *|UTC"},
                 "jobReport": {"incidents": [{"job": "sync", "kind": "JOB_INCIDENT_KIND_STOPPED", "due": "%s"},
                                             {"job": "sync", "kind": "JOB_INCIDENT_KIND_FAILED", "due": "%s"}]}}""".formatted(Instant.ofEpochSecond(stopped), Instant.ofEpochSecond(failed));
        String record = """
                {"next": 4000000000, "due": %2$d, "result": "failed", \
                "runs": [[%2$d, %2$d, "db-5", 0, "failed", 1000, 1], [%1$d, %1$d, "db-4", 0, "failed", 1000, 143]]}""".formatted(stopped, failed);
        try {
            checkIn("sync", "db-5", report);
            node.rest()
                    .send(
                            "POST",
                            "/v1/pools/sync:updateCheckpoints",
                            "{\"values\": {\"job/sync\": %s}}".formatted(Browser.quoted(record)));
            open("#/jobs?q=sync");

            browser.click(".job-table summary");

            browser.awaitText(".job-table details", "was stopped by an operator on db-4");
            assertThat(browser.text(".job-table details")).contains("failed on db-5");
        } finally {
            browser.go("about:blank");
            node.rest().send("POST", "/v1/pools/sync/instances/db-5:leave", "{}");
            node.rest().send("DELETE", "/v1/pools/sync", "");
        }
    }

    @Test
    void aRangeThatEndsBeforeItsStartDoesNotStayInItsField() throws Exception {
        open("#/events?since=1700000000000&until=1700003600000");
        browser.awaitText("#results", "Nothing in this range matches.");

        assertThat(browser.run("""
                const end = document.querySelectorAll('.range input')[1];
                const before = end.value;
                end.focus();
                end.value = '2020-01-01T00:00';
                end.dispatchEvent(new Event('change'));
                const message = end.validationMessage;
                end.blur();
                return end.value === before ? message : end.value;""").getAsString()).contains("must end after it");
    }

    @Test
    void escapeStaysOnTheEvents() throws Exception {
        open("#/events");

        browser.press("\uE00C");

        assertThat(browser.holds("location.hash === '#/events'")).isTrue();
    }

    private static void confirm(String verb, String reason) throws Exception {
        browser.click("[data-action='" + verb + " job nightly backup']");
        browser.type("dialog input[name=reason]", reason);
        assertThat(browser.text("dialog")).contains("Reason (required)", "coordctl jobs " + verb + " nightly backup");
        browser.click("dialog button.primary");
        browser.awaitThat("!document.querySelector('dialog')");
    }

    @Test
    void eventsAreFilteredByCausePoolAndTime() throws Exception {
        open("#/events");
        browser.awaitText("#results", "crash loop");

        browser.choose("#cause option[value=silent]");
        browser.awaitText("#summary", "12 events");
        browser.type("#search", "s-1");
        browser.awaitText("#summary", "4 events");

        open("#/events?since=1000&until=2000");
        browser.awaitText("#results", "Nothing in this range matches.");
    }

    @Test
    void aPoolWithoutPrimaryHasTheReasonAsItsHeadline() throws Exception {
        settings("sick", LONG_LEASE);
        for (String instance : List.of("a", "b")) {
            checkIn("sick", instance, "{\"electable\": false, \"unelectableReason\": \"database unreachable\"}");
        }

        open("#/pools/sick");

        browser.awaitText(".headline", "every running instance reports: database unreachable");
        assertThat(browser.text("article"))
                .contains("has waited for one since")
                .doesNotContain("Switch over", "To see why");
    }

    @Test
    void aPlannedHandoverIsOneLineAndNoOutage() throws Exception {
        settings("calm", LONG_LEASE);
        checkIn("calm", "a", "{}");
        checkIn("calm", "b", "{}");
        node.rest().send("POST", "/v1/pools/calm:switchOver", "{}");
        checkIn("calm", "a", "{\"release\": true}");
        checkIn("calm", "b", "{}");

        open("#/pools/calm");

        browser.awaitText(".overlay .handover", "planned");
        assertThat(browser.holds("document.querySelector('.overlay .gap, .changes .bad, .changes .doubtful')"))
                .isFalse();
        assertThat(browser.text(".changes"))
                .contains("after a: switchover")
                .doesNotContain("asked to stop", "no longer");
    }

    @Test
    void aHostListsItsInstancesAndTheNewPagesFitOnAPhone() throws Exception {
        open("#/hosts");
        browser.click("[data-key=app-01] a");
        browser.awaitText(".host tbody", "s-12");
        assertThat(browser.text(".host tbody"))
                .containsSubsequence("s-2", "s-10")
                .contains("primary");

        browser.resize(390, 800);
        for (String page : List.of("#/host?label=host=app-04", "#/events?since=1000", "#/jobs")) {
            open(page);
            browser.awaitThat("document.querySelector('#results :is(tbody tr, li)')");
            assertThat(browser.accessibilityViolations()).as(page).isEmpty();
            assertThat(
                            browser.holds(
                                    "[...document.querySelectorAll('html, .card')].every((each) => each.scrollWidth <= each.clientWidth)"))
                    .as(page)
                    .isTrue();
        }
        browser.resize(1280, 800);
    }

    private static void open(String page) throws Exception {
        browser.go("about:blank");
        browser.go(node.url() + "/" + page);
    }

    private static void settings(String pool, String body) throws Exception {
        node.rest().send("PATCH", "/v1/pools/" + pool + "/settings", body);
    }

    private static String checkIn(String pool, String instance, String body) throws Exception {
        return node.rest()
                .send("POST", "/v1/pools/" + pool + "/instances/" + instance + ":checkIn", body)
                .toString();
    }
}
