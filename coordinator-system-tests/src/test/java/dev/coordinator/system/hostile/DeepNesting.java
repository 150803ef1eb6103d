package dev.coordinator.system.hostile;

import java.io.IOException;

/** Sends JSON nested as deeply as the size limit allows. */
public final class DeepNesting implements HostileClient {

    private static final int REQUESTS = 5;

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        String body = "{\"info\":" + "{\"a\":".repeat(150_000);
        String request = "POST /v1/pools/p/instances/a:checkIn HTTP/1.1\r\nHost: localhost\r\n"
                + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        for (int i = 0; i < REQUESTS; i++) {
            try (RawSocket socket = RawSocket.reading(targetNode.http())) {
                socket.send(request);
            }
        }
    }
}
