package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a real node derives from a lease that an application has stated. */
final class ShortLeaseIT {

    @Test
    void onlyAShortLeaseIsRenewedEarly(@TempDir Path folder) throws Exception {
        NodeCluster nodes = ClusterSpec.nodes(1).start(folder);
        try {
            assertThat(checkIn(nodes, "usual", 5_000).getNextCheckInMs()).isBetween(1_125L, 1_375L);
            assertThat(checkIn(nodes, "short", 3_000).getNextCheckInMs()).isBetween(270L, 330L);
        } finally {
            nodes.stop();
        }
    }

    private static CheckInResponse checkIn(NodeCluster nodes, String pool, long ttlMillis) {
        return LeaseServiceGrpc.newBlockingStub(nodes.channel(0))
                .checkIn(CheckInRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId("a")
                        .setLeaseTtlMs(ttlMillis)
                        .build());
    }
}
