package dev.coordinator.system.hostile;

import java.io.IOException;

/** Announces a gRPC message of two gigabytes. */
public final class HugeMessage implements HostileClient {

    private static final int PIECES = 100;

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        try (RawHttp2 connection = RawHttp2.to(targetNode.grpc())) {
            connection.call(1, "coordinator.v1.LeaseService/CheckIn");
            boolean isOpen = connection.message(1, 0, Integer.MAX_VALUE);
            for (int i = 0; i < PIECES && isOpen; i++) {
                isOpen = connection.frame(RawHttp2.DATA, 0, 1, new byte[16_000]);
            }
        }
    }
}
