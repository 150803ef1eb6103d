package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.FirstTier;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The main job, with three real nodes, TLS and the Java client: a grant, a killed leader, and two failovers. It asserts
 * what happens and in which order, but never how soon, so that it passes on any machine.
 */
@FirstTier
final class OnePrimaryIT {

    /** No lease of this length ends during the test. */
    private static final Duration LONG_LEASE = Duration.ofMinutes(10);

    @TempDir
    Path folder;

    private NodeCluster nodes;

    @BeforeEach
    void start() throws Exception {
        nodes = ClusterSpec.nodes(3).withTls(new TestAuthority("An authority")).launch(folder);
        nodes.awaitLeader();
    }

    @AfterEach
    void stop() {
        nodes.stop();
    }

    @Test
    void aPrimaryOutlivesTheLeaderAndIsReplacedWhenItLeavesOrFallsSilent() throws Exception {
        nodes.settings("billing", 1_000, LONG_LEASE.toMillis());
        try (Coordinator client = Coordinator.to(Endpoint.parseAll(nodes.endpoints()))
                .tls(nodes.tls())
                .connect()) {
            Membership first = client.join(Member.of("billing", "a"));
            long epoch = awaitEpoch(first);
            Membership second = client.join(Member.of("billing", "b"));
            await("the standby's registration").until(second::isRegistered);
            assertThat(second.isPrimary()).isFalse();

            nodes.kill(nodes.awaitLeader());
            nodes.awaitLeader();
            assertThat(primaryOf("billing")).isEqualTo("a in epoch " + epoch);
            assertThat(first.fencingToken()).hasValue(epoch);
            assertThat(second.isPrimary()).isFalse();

            first.close();
            long nextEpoch = awaitEpoch(second);
            assertThat(nextEpoch).isGreaterThan(epoch);
            assertThat(first.isPrimary()).isFalse();
            assertThat(primaryOf("billing")).isEqualTo("b in epoch " + nextEpoch);
        }

        nodes.settings("reports", 200, 1_000);
        CheckInResponse silent = awaitGrant("reports", "silent");
        assertThat(awaitGrant("reports", "heir").getEpoch()).isGreaterThan(silent.getEpoch());
    }

    private static long awaitEpoch(Membership member) {
        return await("a lease")
                .until(member::fencingToken, OptionalLong::isPresent)
                .orElseThrow();
    }

    private CheckInResponse awaitGrant(String pool, String instance) {
        CheckInRequest request = CheckInRequest.newBuilder()
                .setPool(pool)
                .setInstanceId(instance)
                .build();
        return await("a grant to " + instance)
                .until(
                        () -> LeaseServiceGrpc.newBlockingStub(nodes.anyAlive().channel())
                                .checkIn(request),
                        response -> response.getRole() == Role.ROLE_PRIMARY);
    }

    private String primaryOf(String pool) {
        var primary = PoolServiceGrpc.newBlockingStub(nodes.anyAlive().channel())
                .getPool(GetPoolRequest.newBuilder().setPool(pool).build())
                .getPool()
                .getPrimary();
        return primary.getInstanceId() + " in epoch " + primary.getEpoch();
    }
}
