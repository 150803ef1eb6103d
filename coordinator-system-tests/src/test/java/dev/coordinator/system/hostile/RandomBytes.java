package dev.coordinator.system.hostile;

import java.io.IOException;
import java.util.Random;

/** Sends random bytes to every port: TLS, HTTP/2 and HTTP/1.1. */
public final class RandomBytes implements HostileClient {

    private static final int ROUNDS = 20;
    private static final int BYTES = 20_000;

    private final Random random = new Random(4711);

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            byte[] noise = new byte[BYTES];
            random.nextBytes(noise);
            for (int port : new int[] {targetNode.grpc(), targetNode.http(), targetNode.raft()}) {
                try (RawSocket socket = RawSocket.reading(port)) {
                    socket.send(noise);
                }
            }
        }
    }
}
