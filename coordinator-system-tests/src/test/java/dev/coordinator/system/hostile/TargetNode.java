package dev.coordinator.system.hostile;

import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeAddresses;
import dev.coordinator.system.harness.TestNode;
import java.io.IOException;
import java.nio.file.Path;

/** Ports of a test node on loopback. */
public record TargetNode(int grpc, int http, int raft) {

    /** Starts a node whose raft port uses TLS; its other ports are plaintext. */
    static TestNode start(Path folder, String javaOptions) throws IOException, InterruptedException {
        return ClusterSpec.nodes(1)
                .withRaftTls(new TestAuthority("The authority of one node"))
                .withJavaOptions(javaOptions)
                .startOne(folder);
    }

    static TargetNode of(TestNode node) {
        NodeAddresses addresses = node.addresses();
        return new TargetNode(addresses.apiPort(), addresses.httpPort(), addresses.raftPort());
    }
}
