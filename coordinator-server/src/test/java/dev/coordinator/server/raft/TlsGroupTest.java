package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.tls.CertificateRoles;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.server.tls.TlsFiles;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.testing.FullTier;
import dev.coordinator.time.Time;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Raft group of three nodes that authenticate each other by certificates. */
@FullTier("runs Raft nodes, with JRaft's timers")
final class TlsGroupTest {

    @TempDir
    Path folder;

    private final TestAuthority authority = new TestAuthority("An authority");
    private final Map<NodeId, ListenerTls> listeners = new HashMap<>();
    private TestGroup group;

    @BeforeEach
    void threeNodesWithCertificates() throws Exception {
        authority.writeTo(folder, "ca.crt");
        group = TestGroup.of(folder, 1_000, "a", "b", "c");
        for (NodeId node : group.members()) {
            authority.node(node.value()).writeTo(folder, node.value());
            listeners.put(node, open(node.value()));
            group.enableTls(node, listeners.get(node));
        }
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void nodesElectAndCommitThroughoutARotation() throws Exception {
        for (NodeId node : group.members()) {
            group.start(node);
        }
        List<String> before = group.appendMany("before-", 20);
        NodeId leader = group.awaitLeader();

        for (NodeId node : group.members()) {
            authority.node(node.value()).writeTo(folder, node.value());
        }
        listeners.values().forEach(ListenerTls::tick);
        listeners.values().forEach(ListenerTls::tick);
        NodeId restarted = group.someFollower();
        group.stop(restarted);
        group.start(restarted);

        List<String> after = group.appendMany("after-", 20);
        group.awaitEverywhere(Stream.concat(before.stream(), after.stream()).toList());
        assertThat(group.awaitLeader())
                .as("no connection of the leader was closed")
                .isEqualTo(leader);
    }

    @Test
    void nodeOfAnotherAuthorityIsNotPartOfTheGroup() throws Exception {
        NodeId foreign = new NodeId("c");
        TestAuthority otherAuthority = new TestAuthority("An authority");
        otherAuthority.writeTo(folder, "ca.crt");
        otherAuthority.node("c").writeTo(folder, "c");
        group.enableTls(foreign, open("c"));
        for (NodeId node : group.members()) {
            group.start(node);
        }

        await().until(() -> Stream.of("a", "b")
                .anyMatch(node -> group.stateMachine(new NodeId(node)).leading().isPresent()));

        assertThat(group.node(foreign).status().leader()).isEmpty();
        assertThat(group.stateMachine(foreign).entries()).isEmpty();
    }

    private ListenerTls open(String name) throws Exception {
        return ListenerTls.open(
                new TlsFiles(
                        "raft",
                        new ConfiguredFile("raft.tls.certificate", folder.resolve(name + ".crt")),
                        new ConfiguredFile("raft.tls.key", folder.resolve(name + ".key")),
                        Optional.of(new ConfiguredFile("raft.tls.ca", folder.resolve("ca.crt"))),
                        ClientAuth.REQUIRED,
                        Optional.of(CertificateRoles.RAFT_PEER)),
                Optional.empty(),
                Time.system());
    }
}
