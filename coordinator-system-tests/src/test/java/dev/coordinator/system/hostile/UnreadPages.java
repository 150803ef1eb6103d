package dev.coordinator.system.hostile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Requests HTTP pages on many connections, and reads none of them. */
public final class UnreadPages implements HostileClient {

    private static final int CONNECTIONS = 100;
    private static final int PAGES = 50;

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        byte[] request = "GET /openapi.json HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        try (ConnectionGroup asking = new ConnectionGroup(CONNECTIONS, targetNode.http(), request)) {
            for (int i = 0; i < PAGES; i++) {
                asking.send(request);
            }
        }
    }
}
