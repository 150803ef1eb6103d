package dev.coordinator.system.hostile;

import java.io.IOException;

/** Begins as many long gRPC messages as allowed, and completes none. */
public final class UnfinishedMessages implements HostileClient {

    private static final int STREAMS = 1_800;
    private static final int LENGTH = 1_000_000;
    private static final int PIECES = 4;
    private static final int STREAMS_A_WINDOW = 3;
    private static final byte[] PIECE = new byte[16_000];

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        try (RawHttp2 connection = RawHttp2.to(targetNode.grpc())) {
            boolean isOpen = true;
            for (int i = 0; i < STREAMS && isOpen; i++) {
                int stream = connection.nextStream();
                connection.call(stream, "coordinator.v1.LeaseService/CheckIn");
                connection.message(stream, 0, LENGTH);
                for (int piece = 0; piece < PIECES; piece++) {
                    connection.frame(RawHttp2.DATA, 0, stream, PIECE);
                }
                isOpen = i % STREAMS_A_WINDOW != 0 || connection.isRead();
            }
        }
    }
}
