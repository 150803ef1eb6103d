package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.system.harness.GrantListener;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.v1.NodeRole;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** One cluster goes through the sicknesses in turn. {@code SicknessFigures} measures the times. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SickNodeIT {

    @SuppressWarnings("NullAway.Init")
    private SickCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        cluster = new SickCluster(folder);
    }

    @BeforeEach
    void awaitHealth() throws Exception {
        cluster.cure();
        IntStream.range(0, 3).forEach(node -> cluster.awaitCheckIns(node, 20));
    }

    @AfterAll
    void stop() throws Exception {
        cluster.stop();
    }

    @Test
    @Order(1)
    void slowDisksEverywhereStopNoNodeAndKeepTheLeader() throws Exception {
        int leader = cluster.nodes().awaitLeader();
        long term = term(leader);
        // The leader last: while its peers are healthy, it would hand over.
        for (int node = leader + 1; node <= leader + 3; node++) {
            cluster.infect(node % 3, Sickness.SLOW_DISK);
        }

        cluster.awaitCheckIns(leader, 4);

        assertThat(term(leader)).isEqualTo(term);
        for (int node = 0; node < 3; node++) {
            assertThat(cluster.page(node, "/readyz")).startsWith("200");
        }
    }

    @Test
    @Order(2)
    void leaderWithAHungDiskIsReplacedAndSendsItsClientsAway() throws Exception {
        int sick = cluster.nodes().awaitLeader();

        cluster.infect(sick, Sickness.HUNG_DISK);

        awaitLeaderOtherThan(sick);
        awaitStalled(sick, "disk");
    }

    @Test
    @Order(3)
    void primaryKeepsItsLeaseWhenTheApplyThreadOfItsNodeBlocks() throws Exception {
        int sick = cluster.nodes().awaitLeader();
        cluster.nodes().settings("orders", 500, 60_000);
        try (Coordinator client =
                Coordinator.connect(cluster.nodes().api(sick), cluster.nodes().api((sick + 1) % 3))) {
            Membership member = client.join(Member.of("orders", "a"), new GrantListener(epoch -> {}));
            await().atMost(SickCluster.PATIENCE).until(member::isPrimary);

            cluster.infect(sick, Sickness.BLOCKED_APPLY_THREAD);

            awaitLeaderOtherThan(sick);
            awaitStalled(sick, "apply");
            assertThat(cluster.page(sick, "/metrics")).contains("coordinator_node_stalled 1");
            await().atMost(SickCluster.PATIENCE)
                    .untilAsserted(() ->
                            assertThat(cluster.page((sick + 1) % 3, "/metrics")).contains("coordinator_sessions 1"));
            assertThat(member.isPrimary()).isTrue();
        }
    }

    @Test
    @Order(4)
    void leaderWithABlockedOutputServesAndCanStopItself() throws Exception {
        int sick = cluster.nodes().awaitLeader();
        cluster.infect(sick, Sickness.BLOCKED_OUTPUT);
        cluster.awaitCheckIns(sick, 20);

        cluster.infect(sick, Sickness.BLOCKED_RAFT_LOCK);

        awaitLeaderOtherThan(sick);
        ServerProcess process = cluster.nodes().process(sick);
        await().atMost(SickCluster.PATIENCE).until(() -> !process.isAlive());
        assertThat(process.exitStatus()).isEqualTo(70);
    }

    private long term(int node) {
        return await().atMost(SickCluster.PATIENCE)
                .until(() -> cluster.nodes().status(node), Optional::isPresent)
                .orElseThrow()
                .getTerm();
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

    private void awaitStalled(int node, String cause) {
        await().atMost(SickCluster.PATIENCE).untilAsserted(() -> {
            assertThat(cluster.probe(node).lastFailure()).contains("NODE_STALLED");
            assertThat(cluster.page(node, "/readyz")).startsWith("503").contains("makes no progress");
            assertThat(cluster.nodes().process(node).output()).contains("event=stalled cause=" + cause);
            assertThat(cluster.nodes().status(node).toString()).contains("makes no progress");
        });
    }
}
