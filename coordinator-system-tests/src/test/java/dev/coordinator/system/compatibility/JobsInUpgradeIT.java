package dev.coordinator.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.JobRun;
import dev.coordinator.client.Member;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The jobs of the present clients run in a cluster that still has the rules and the leader of the latest release. */
@Tag("operations")
final class JobsInUpgradeIT {

    @TempDir
    Path folder;

    @Test
    void jobsRunOnceANodeIsUpgradedAlsoThroughAnAgent() throws Exception {
        ClusterSpec spec = ClusterSpec.nodes(3).withSteadyLeader().ofRelease(Release.builtCheckout());
        try (ClusterFixture cluster = new ClusterFixture(folder, spec)) {
            NodeCluster nodes = cluster.nodes();
            int leader = nodes.awaitLeader();
            long rules = nodes.node(leader).awaitStatus().getNewestRulesVersion();
            TestNode upgraded = nodes.node((leader + 1) % 3);
            upgraded.process().stop();
            upgraded.startWith(ServerProcess.THIS_RELEASE);
            await("the upgraded node").ignoreExceptions().until(upgraded.rest()::isReady);

            assertJobRunsInJava(nodes.api(leader));
            assertJobRunsInPython("direct", upgraded.url());
            assertJobRunsInPython("behind-agent", startAgent(cluster, upgraded));

            assertThat(nodes.awaitLeader()).isEqualTo(leader);
            assertThat(upgraded.awaitStatus().getRulesVersion()).isEqualTo(rules);
        }
    }

    /** This client plans its jobs itself, so any node will do. */
    private static void assertJobRunsInJava(String endpoint) {
        Queue<Instant> dueTimes = new ConcurrentLinkedQueue<>();
        try (Coordinator client = Coordinator.connect(endpoint)) {
            client.join(Member.of("java"))
                    .schedule(
                            "tick",
                            "* * * * * *",
                            () -> dueTimes.add(JobRun.current().due()));
            await("two runs in Java").until(() -> dueTimes.size() >= 2);
        }
        assertThat(dueTimes).doesNotHaveDuplicates();
    }

    private void assertJobRunsInPython(String pool, String url) throws Exception {
        try (TickingProgram python = TickingProgram.start(ProgramLanguage.PYTHON, pool, url, folder)) {
            python.awaitMoreRuns();
            assertThat(python.dueTimes()).doesNotHaveDuplicates();
        }
    }

    /** Returns the URL of an agent that knows only this node. */
    private String startAgent(ClusterFixture cluster, TestNode node) throws Exception {
        Path sockets = Files.createDirectory(folder.resolve("s"));
        cluster.start("agent.log", "agent", "--endpoints", node.api(), "--sockets", sockets.toString());
        await("the agent").until(() -> Files.exists(sockets.resolve("http.sock")));
        return "unix:" + sockets.resolve("http.sock");
    }
}
