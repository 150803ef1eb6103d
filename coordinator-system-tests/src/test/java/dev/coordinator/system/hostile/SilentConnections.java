package dev.coordinator.system.hostile;

import java.io.IOException;

/** Opens many idle connections to every port. */
public final class SilentConnections implements HostileClient {

    private static final int CONNECTIONS = 200;

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        try (ConnectionGroup grpc = new ConnectionGroup(CONNECTIONS, targetNode.grpc(), new byte[0]);
                ConnectionGroup http = new ConnectionGroup(CONNECTIONS, targetNode.http(), new byte[0]);
                ConnectionGroup raft = new ConnectionGroup(CONNECTIONS, targetNode.raft(), new byte[0])) {
            raft.send(new byte[0]);
            http.send(new byte[0]);
            grpc.send(new byte[0]);
        }
    }
}
