package dev.coordinator.system.hostile;

import java.io.IOException;

/** Requests as many long gRPC responses as allowed, with a flow-control window that lets none be sent. */
public final class UnreadResponses implements HostileClient {

    private static final int CALLS = 5_000;

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        try (RawHttp2 connection = RawHttp2.nonReading(targetNode.grpc())) {
            boolean isOpen = true;
            for (int i = 0; i < CALLS && isOpen; i++) {
                int stream = connection.nextStream();
                connection.call(stream, "coordinator.v1.PoolService/ListPools");
                isOpen = connection.message(stream, RawHttp2.END_STREAM, 0);
            }
        }
    }
}
