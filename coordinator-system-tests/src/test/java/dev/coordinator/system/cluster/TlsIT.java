package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.ListenerCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS in a cluster of three real server processes, with a real client. */
final class TlsIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private NodeCluster nodes;

    @BeforeEach
    void start() throws Exception {
        nodes = ClusterSpec.nodes(3).withTls(new TestAuthority("An authority")).start(folder);
    }

    @AfterEach
    void stop() throws Exception {
        nodes.stop();
    }

    @Test
    void primaryKeepsItsLeaseThroughACertificateRotationAndALeaderCrash() throws Exception {
        try (Coordinator client = Coordinator.to(Endpoint.parseAll(nodes.endpoints()))
                        .tls(nodes.tls())
                        .connect();
                Membership membership = client.join(Member.of("pool", "instance"))) {
            await().atMost(PATIENCE).until(membership::isPrimary);
            OptionalLong epoch = membership.fencingToken();

            for (int node = 0; node < 3; node++) {
                long before = loaded(node);
                nodes.renew(node);
                int rotated = node;
                await().atMost(PATIENCE).until(() -> loaded(rotated) > before);
            }
            int leader = nodes.awaitLeader();
            assertNativeTlsFromTheDataDirectory(leader);
            nodes.kill(leader);
            nodes.awaitLeader();

            assertThat(membership.isPrimary()).isTrue();
            assertThat(membership.fencingToken()).isEqualTo(epoch);
        }
    }

    /** The temporary folder may be mounted noexec. */
    private void assertNativeTlsFromTheDataDirectory(int node) throws IOException {
        Path maps = Path.of("/proc", Long.toString(nodes.process(node).handle().pid()), "maps");
        if (Files.exists(maps)) {
            assertThat(nodes.process(node).output())
                    .containsOnlyOnce("event=tls-provider listener=api provider=BoringSSL");
            assertThat(Files.readAllLines(maps))
                    .filteredOn(mapping -> mapping.contains("netty"))
                    .filteredOn(mapping -> mapping.contains(".so"))
                    .anyMatch(mapping -> mapping.contains("tcnative"))
                    .allMatch(mapping -> mapping.contains(folder.toString()));
        }
    }

    /** When the older of a node's two certificates was loaded; it has one for each listener. */
    private long loaded(int node) {
        List<ListenerCertificate> certificates = nodes.node(node).awaitStatus().getCertificatesList();
        assertThat(certificates).extracting(ListenerCertificate::getListener).containsExactly("api", "raft");
        return certificates.stream()
                .mapToLong(ListenerCertificate::getLoadedMs)
                .min()
                .orElseThrow();
    }
}
