package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.system.harness.GrantListener;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.StatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * One cluster goes through the sicknesses in turn. {@code SicknessFigures} measures the times.
 *
 * <p>A process that pauses on a loaded machine causes an election, or makes a hand-over so slow that the sick leader
 * stops. Both are correct, but then the experiment shows nothing, and is made again.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("alone")
@Tag("stress")
final class SickNodeIT {

    @SuppressWarnings("NullAway.Init")
    private SickCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        cluster = new SickCluster(folder);
    }

    @AfterAll
    void stop() throws Exception {
        cluster.stop();
    }

    @Test
    @Order(1)
    void slowDisksEverywhereStopNoNodeAndKeepTheLeader() throws Exception {
        untilUndisturbed(leader -> {
            long term = status(leader).getTerm();
            int logged = output(leader).length();
            // The leader last: while its peers are healthy, it would hand over.
            for (int node = leader + 1; node <= leader + 3; node++) {
                cluster.infect(node % 3, Sickness.SLOW_DISK);
            }
            long answered = cluster.probe(leader).answered();

            await().atMost(SickCluster.PATIENCE)
                    .until(() ->
                            !leads(leader, term) || (cluster.probe(leader).answered() >= answered + 4 && areReady()));

            assertThat(output(leader).substring(logged))
                    .doesNotContain("event=handing-over-leadership", "event=fail-stop");
            return leads(leader, term);
        });
    }

    @Test
    @Order(2)
    void leaderWithAHungDiskIsReplacedAndSendsItsClientsAway() throws Exception {
        untilUndisturbed(sick -> {
            cluster.infect(sick, Sickness.HUNG_DISK);

            awaitLeaderOtherThan(sick);
            return awaitStalled(sick, "disk");
        });
    }

    @Test
    @Order(3)
    void primaryKeepsItsLeaseWhenTheApplyThreadOfItsNodeBlocks() throws Exception {
        untilUndisturbed(sick -> {
            String pool = "orders-" + status(sick).getTerm();
            cluster.nodes().settings(pool, 500, 60_000);
            try (Coordinator client = Coordinator.connect(
                    cluster.nodes().api(sick), cluster.nodes().api((sick + 1) % 3))) {
                Membership member = client.join(Member.of(pool, "a"), new GrantListener(epoch -> {}));
                await().atMost(SickCluster.PATIENCE).until(member::isPrimary);
                OptionalLong epoch = member.fencingToken();

                cluster.infect(sick, Sickness.BLOCKED_APPLY_THREAD);

                awaitLeaderOtherThan(sick);
                // The entry that blocks the thread has waited a moment longer, and may reach the limit first.
                boolean runs = awaitStalled(sick, "apply|backlog|commit");
                await().atMost(SickCluster.PATIENCE)
                        .untilAsserted(() -> assertThat(cluster.page((sick + 1) % 3, "/metrics"))
                                .contains("coordinator_sessions 1"));
                assertThat(member.fencingToken()).isPresent().isEqualTo(epoch);
                return runs;
            }
        });
    }

    @Test
    @Order(4)
    void leaderWithABlockedOutputServesAndCanStopItself() throws Exception {
        untilUndisturbed(sick -> {
            long term = status(sick).getTerm();
            cluster.infect(sick, Sickness.BLOCKED_OUTPUT);
            cluster.awaitCheckIns(sick, 20);

            cluster.infect(sick, Sickness.BLOCKED_RAFT_LOCK);

            awaitLeaderOtherThan(sick);
            // With that lock held, a leader can't step down. If it has, that was before.
            ServerProcess process = cluster.nodes().process(sick);
            await().atMost(SickCluster.PATIENCE)
                    .until(() -> !process.isAlive()
                            || cluster.nodes()
                                    .status(sick)
                                    .filter(status ->
                                            status.getTerm() > term || status.getRole() == NodeRole.NODE_ROLE_FOLLOWER)
                                    .isPresent());
            if (process.isAlive()) {
                return false;
            }
            assertThat(process.exitStatus()).isEqualTo(Stage.FAIL_STOP);
            return true;
        });
    }

    private interface Experiment {
        /** Returns false if it was disturbed. */
        boolean run(int leader) throws Exception;
    }

    private void untilUndisturbed(Experiment experiment) throws Exception {
        for (int turn = 0; turn < 4; turn++) {
            cluster.repair();
            for (int node = 0; node < 3; node++) {
                if (!cluster.nodes().process(node).isAlive()) {
                    assertThat(cluster.nodes().process(node).exitStatus()).isEqualTo(Stage.FAIL_STOP);
                    cluster.nodes().startAgain(node);
                }
            }
            IntStream.range(0, 3).forEach(node -> cluster.awaitCheckIns(node, 20));
            if (experiment.run(cluster.nodes().awaitLeader())) {
                return;
            }
        }
        throw new AssertionError("the leader changed or stopped unexpectedly in each turn");
    }

    private StatusResponse status(int node) {
        return await().atMost(SickCluster.PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> cluster.nodes().status(node), Optional::isPresent)
                .orElseThrow();
    }

    private boolean leads(int node, long term) {
        StatusResponse status = status(node);
        return status.getRole() == NodeRole.NODE_ROLE_LEADER && status.getTerm() == term;
    }

    private boolean areReady() throws IOException, InterruptedException {
        return cluster.page(0, "/readyz").startsWith("200")
                && cluster.page(1, "/readyz").startsWith("200")
                && cluster.page(2, "/readyz").startsWith("200");
    }

    private String output(int node) throws IOException {
        return cluster.nodes().process(node).output();
    }

    /** Also waits for check-ins at both other nodes. */
    private void awaitLeaderOtherThan(int sick) {
        List<Integer> others = List.of((sick + 1) % 3, (sick + 2) % 3);
        await().atMost(SickCluster.PATIENCE)
                .until(() -> others.stream()
                        .flatMap(node -> cluster.nodes().status(node).stream())
                        .anyMatch(status -> status.getRole() == NodeRole.NODE_ROLE_LEADER));
        others.forEach(node -> cluster.awaitCheckIns(node, 20));
    }

    /** Returns false if the node has stopped instead. */
    private boolean awaitStalled(int node, String causes) {
        ServerProcess process = cluster.nodes().process(node);
        await().atMost(SickCluster.PATIENCE)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    if (process.isAlive()) {
                        assertThat(cluster.probe(node).lastFailure()).contains("NODE_STALLED");
                        assertThat(cluster.page(node, "/readyz"))
                                .startsWith("503")
                                .contains("makes no progress");
                        assertThat(cluster.page(node, "/metrics")).contains("coordinator_node_stalled 1");
                        assertThat(output(node)).containsPattern("event=stalled cause=(" + causes + ")");
                        assertThat(cluster.nodes().status(node).toString()).contains("makes no progress");
                    }
                });
        return process.isAlive();
    }
}
