package dev.coordinator.system.hostile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Sends HTTP requests with bodies that never end, as long as allowed, on many connections. */
public final class UnfinishedBodies implements HostileClient {

    private static final int CONNECTIONS = 400;
    private static final int PIECES = 50;

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        String begin = String.join(
                "\r\n",
                "POST /v1/pools/p/instances/a:checkIn HTTP/1.1",
                "Host: localhost",
                "Content-Type: application/json",
                "Content-Length: 1000000",
                "",
                "");
        try (ConnectionGroup sending =
                new ConnectionGroup(CONNECTIONS, targetNode.http(), begin.getBytes(StandardCharsets.US_ASCII))) {
            byte[] piece = new byte[16_000];
            for (int i = 0; i < PIECES; i++) {
                sending.send(piece);
            }
        }
    }
}
