package dev.coordinator.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableMap;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Web console while the cluster loses its quorum or its leader, and while its node is frozen. */
@Tag("integration")
final class ConsoleOutageIT {

    /** Every page, with an element that it has when it shows data. */
    private static final Map<String, String> PAGES = ImmutableMap.of(
            "#/", ".attention",
            "#/events", ".events .changes li",
            "#/pools", ".list tbody tr",
            "#/pools/demo", ".instances tbody tr",
            "#/jobs", ".all-jobs tbody tr",
            "#/hosts", ".hosts tbody tr",
            "#/host?label=host=a", ".host tbody tr",
            "#/cluster", ".node");

    @TempDir
    static Path folder;

    private static NodeCluster nodes;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.open(folder);
        nodes = ClusterSpec.nodes(3).start(folder);
        createPool("demo");
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (nodes != null) {
            nodes.stop();
        }
    }

    @BeforeEach
    void startAllNodes() throws Exception {
        browser.go("about:blank");
        nodes.startMissing();
        nodes.awaitCaughtUp();
    }

    @Test
    void withoutAQuorumEveryPageIsStaleAndNamesTheNodesToStart() throws Exception {
        String advice = "n1 and n2 do not respond. Start or reconnect 1 of them";
        open(nodes.node(0), "#/cluster");

        nodes.kill(1);
        nodes.kill(2);

        browser.awaitText(".health.bad", advice);
        for (Map.Entry<String, String> page : PAGES.entrySet()) {
            browser.go("about:blank");
            browser.go(nodes.node(0).url() + "/" + page.getKey());
            browser.awaitText("#stale", "STALE: no quorum: " + advice);
            browser.awaitThat("document.querySelector(" + Browser.quoted(page.getValue()) + ")");
            assertThat(browser.text("#liveness")).as(page.getKey()).isEqualTo("STALE");
            assertThat(browser.text("body")).as(page.getKey()).doesNotContain("request", "All is well");
        }
        browser.click("#to-hosts");
        browser.click("[data-action='drain host=a']");
        browser.awaitText("#effect", "There is no preview: no quorum");
        browser.press("\uE00C");

        nodes.startAgain(1);
        browser.awaitText("#liveness", "Live");
        browser.click("#to-overview");
        browser.awaitText(".health", "n2 does not respond.");
    }

    /** The list of jobs may take long to read, so it is the read of all pages that must notice it. */
    @Test
    void aFrozenNodeIsStale() throws Exception {
        open(nodes.node(0), "#/jobs");

        nodes.process(0).signal("STOP");
        try {
            browser.awaitText("#stale", "the node does not respond: no response within 5s");
        } finally {
            nodes.process(0).signal("CONT");
        }

        browser.awaitText("#liveness", "Live");
    }

    @Test
    void anActionDuringAChangeOfTheLeaderIsAppliedOnce() throws Exception {
        createPool("moved");
        int leader = nodes.awaitLeader();
        TestNode follower = nodes.node((leader + 1) % 3);
        open(follower, "#/pools/moved");
        browser.click("[data-action='make b']");
        browser.awaitText("#effect", "b would take over");
        browser.type("dialog input[name=reason]", "new kernel");

        nodes.process(leader).signal("STOP");
        browser.click("dialog button.primary");
        nodes.kill(leader);

        // The operator does what the dialog says.
        await().atMost(Browser.PATIENCE).pollInSameThread().until(() -> {
            browser.awaitThat("!document.querySelector('dialog[aria-busy]')");
            boolean isRepeated = browser.text("dialog[open] [role=alert]").contains("Confirm again");
            if (isRepeated) {
                browser.click("dialog button.primary");
            }
            return !isRepeated;
        });
        browser.awaitText(".state", "draining");
        assertThat(follower.rest().read("/v1/pools/moved/history").toString()).containsOnlyOnce("CHANGE_KIND_DRAINING");
    }

    private static void open(TestNode node, String page) throws Exception {
        browser.go(node.url() + "/" + page);
        browser.awaitText("#liveness", "Live");
    }

    private static void createPool(String pool) throws Exception {
        nodes.settings(pool, 180_000, 600_000);
        for (String instance : List.of("a", "b")) {
            nodes.anyAlive()
                    .rest()
                    .send("POST", "/v1/pools/" + pool + "/instances/" + instance + ":checkIn", """
                    {"labels": {"host": "%s", "coordinator/jobs": "sweep|0 3 1 1 *|UTC"}}""".formatted(instance));
        }
    }
}
