package dev.coordinator.server.api.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.api.TestNode;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.InstancesOfPool;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ListedPoolTest {

    @Test
    void smallPoolsComeWithTheirInstancesOnRequest() throws IOException {
        try (TestNode node = TestNode.start()) {
            for (int i = 0; i < 33; i++) {
                node.leases().checkIn(TestNode.checkIn("large", "i" + i, 1, 1).build());
            }
            node.leases().checkIn(TestNode.checkIn("small", "a", 1, 1).build());

            ListPoolsResponse listed = node.pools()
                    .listPools(
                            ListPoolsRequest.newBuilder().setWithInstances(true).build());

            assertThat(listed.getPoolsCount()).isEqualTo(2);
            assertThat(listed.getInstancesList())
                    .extracting(InstancesOfPool::getPool)
                    .containsExactly("small");
            assertThat(listed.getInstances(0).getInstancesList())
                    .extracting(Instance::getInstanceId)
                    .containsExactly("a");
            assertThat(node.pools()
                            .listPools(ListPoolsRequest.getDefaultInstance())
                            .getInstancesList())
                    .isEmpty();
        }
    }
}
