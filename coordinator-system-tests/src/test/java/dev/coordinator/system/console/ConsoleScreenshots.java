package dev.coordinator.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Screenshots of a failover in a cluster of three nodes, in {@code target/screenshots}. See {@code docs/images/make.sh}. */
@Tag("screenshots")
final class ConsoleScreenshots {

    private static final Path OUTPUT = Path.of("target", "screenshots");
    private static final List<String> OTHER_POOLS = List.of(
            "checkout",
            "email-sender",
            "exports",
            "inventory",
            "ledger-writer",
            "outbox-relay",
            "payouts",
            "pricing",
            "scheduler",
            "search-indexer",
            "shipping");

    @TempDir
    Path folder;

    private Browser browser;
    private NodeCluster nodes;
    private DemoSite site;

    @BeforeEach
    void start() throws Exception {
        Files.createDirectories(OUTPUT);
        browser = Browser.open(folder);
        nodes = ClusterSpec.nodes(3)
                .startedBy((node, configuration, output) -> {
                    Files.writeString(
                            configuration,
                            Files.readString(configuration)
                                    .replace("cluster:\n", "cluster:\n  name: production-eu\n")
                                    .replace("node:\n", "node:\n  site: " + DemoSite.zone(node) + "\n"));
                    return ServerProcess.start(configuration, output);
                })
                .start(folder);
        site = new DemoSite(nodes.http(0), nodes.http(1), nodes.http(2));
    }

    @AfterEach
    void stop() throws Exception {
        if (site != null) {
            site.close();
        }
        if (browser != null) {
            browser.close();
        }
        if (nodes != null) {
            nodes.stop();
        }
    }

    @Test
    void failover() throws Exception {
        site.pool("billing", 3);
        for (String pool : OTHER_POOLS) {
            site.pool(pool, 3);
        }
        site.pool("nightly-reports", 1);
        site.pool("fraud-scoring", 2);
        storeCheckpoints();
        failJobs();
        show("#/pools/billing", ".checkpoints code");
        site.send(
                "POST",
                "payouts:pause",
                "{\"forMs\": 1800000, \"comment\": \"database upgrade\", \"requestedBy\": \"ops\"}");
        site.send("POST", "pricing:switchOver", "{\"comment\": \"deploy 4.12\", \"requestedBy\": \"ci\"}");

        awaitPrimaryFor(12);
        browser.click("[data-action=switchOver]");
        browser.awaitText("#effect", "would take over");
        browser.type("dialog input[name=reason]", "new kernel");
        browser.type("dialog input[name=author]", "ops");
        save("switchover", "light", 1280, 800, 1);
        save("switchover", "dark", 390, 844, 1);
        browser.click("dialog button.primary");
        browser.awaitText(".notice", "The lease went to");
        browser.click(".notice button");
        String primary = browser.text(".headline strong");
        awaitPrimaryFor(10);

        site.kill(primary);
        site.kill("search-indexer-1");
        site.makeUnelectable("fraud-scoring-1");
        site.makeUnelectable("fraud-scoring-2");
        browser.awaitText(".state", "renewal overdue");
        save("overdue", "dark", 1280, 800, 1);
        show("#/", ".attention tbody tr");
        browser.click(".latest li[data-key*=JOB] summary");
        browser.awaitText(".sites", "Without eu-a");
        save("overview", "light", 1280, 860, 1);
        save("overview", "dark", 1280, 860, 1);
        show("#/pools/billing", ".checkpoints code");
        browser.awaitText(".lease", "after " + primary);
        awaitPrimaryFor(10);
        for (String scheme : List.of("light", "dark")) {
            save("failover", scheme, 1200, 760, 2);
            save("failover", scheme, 390, 844, 2);
        }
        saveWholePages();
        assertThat(browser.log()).isEmpty();

        show("#/hosts", ".share");
        browser.click("[data-action='drain host=app-02']");
        browser.awaitText("#effect", "would be cordoned");
        browser.type("dialog input[name=reason]", "new kernel");
        save("drain", "light", 1280, 800, 1);
        browser.click("dialog button.primary");
        browser.awaitText(".notice button", "Dismiss");
        save("drained", "light", 1280, 600, 1);

        nodes.kill(2);
        show("#/cluster", ".cut");
        browser.awaitText(".nodes", "does not respond");
        assertThat(browser.text(".nodes")).as("version in the jar").doesNotContain("unreleased");
        save("node-down", "dark", 1280, 900, 1);
    }

    /** Waits until the current term has lasted so long, and fills its part of the timeline. */
    private void awaitPrimaryFor(int seconds) throws Exception {
        browser.awaitThat("""
                [...document.querySelectorAll('.bar.held')]
                  .some((bar) => parseFloat(bar.style.right) === 0 && Number(/for ([0-9]+)s/.exec(bar.title)?.[1]) >= %d)""".formatted(seconds));
    }

    private void storeCheckpoints() throws Exception {
        long hour = Instant.now().getEpochSecond() / 3600 * 3600;
        String job = "{\"next\":%d,\"due\":%d,\"result\":\"ok\"}".formatted(hour + 3600, hour);
        site.send(
                "POST",
                "billing:updateCheckpoints",
                "{\"requestedBy\": \"ops\", \"values\": {\"last-invoice\": \"INV-204817\", \"job/invoices\": %s}}"
                        .formatted(Browser.quoted(job)));
    }

    private void failJobs() throws Exception {
        Instant due = Instant.now().truncatedTo(ChronoUnit.HOURS);
        nodes.anyAlive().removeTtlCap();
        site.send("PATCH", "shop-cron/settings", "{\"checkInIntervalMs\": 3600000, \"leaseTtlMs\": 10800000}");
        site.send("POST", "shop-cron/instances/web-1:checkIn", """
                {"labels": {"coordinator/jobs": "backup|0 * * * *|UTC;sitemap|0 * * * *|UTC"},
                 "jobReport": {
                   "jobs": [{"name": "backup", "source": {"file": "/etc/cron.d/shop", "line": 4}},
                            {"name": "sitemap", "source": {"file": "/etc/cron.d/shop", "line": 5}}],
                   "incidents": [
                     {"job": "sitemap", "kind": "JOB_INCIDENT_KIND_TIMED_OUT", "due": "%1$s", "instanceId": "web-1"},
                     {"job": "backup", "kind": "JOB_INCIDENT_KIND_FAILED", "due": "%1$s", "instanceId": "web-1", "exitStatus": 1}]}}""".formatted(due));
        String record = "{\"next\":4000000000,\"due\":%1$d,\"result\":\"failed\",\"failed\":1,\"failedAt\":%1$d}"
                .formatted(due.getEpochSecond());
        site.send(
                "POST",
                "shop-cron:updateCheckpoints",
                "{\"values\": {\"job/backup\": %1$s, \"job/sitemap\": %1$s}}".formatted(Browser.quoted(record)));
        site.send("POST", "shop-cron/instances/web-2:checkIn", "{}");
    }

    private void saveWholePages() throws Exception {
        Map<String, String> pages = Map.of(
                "pools/billing",
                ".checkpoints code",
                "",
                ".attention",
                "pools",
                "#pools",
                "hosts",
                ".share",
                "cluster",
                ".node");
        for (Map.Entry<String, String> page : pages.entrySet()) {
            show("#/" + page.getKey(), page.getValue());
            for (int width : List.of(1280, 390)) {
                browser.resize(width, 600);
                int height = browser.run("return document.body.scrollHeight").getAsInt();
                save("page-" + page.getKey().replace('/', '-'), "light", width, height, 1);
            }
        }
    }

    private void show(String hash, String complete) throws Exception {
        browser.go("http://" + nodes.http(0) + "/" + hash);
        browser.awaitThat("document.querySelector(" + Browser.quoted(complete) + ")");
        browser.awaitText("#liveness", "Live");
    }

    private void save(String name, String scheme, int width, int height, int scale) throws Exception {
        browser.devtools("Emulation.setScrollbarsHidden", "{\"hidden\": true}");
        browser.devtools("Input.dispatchMouseEvent", "{\"type\": \"mouseMoved\", \"x\": 0, \"y\": 0}");
        browser.setColorScheme(scheme);
        browser.resize(width, height, scale);
        String file = name + "-" + scheme + (width < 600 ? "-narrow" : "") + ".png";
        Files.write(OUTPUT.resolve(file), browser.screenshot());
    }
}
