package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.node.DevCommand.TemporaryFolder;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that loses all its data and creates its cluster again, as a container does. */
@Tag("operations")
final class AutomaticBootstrapIT {

    @Test
    void noEpochIsRepeatedAndNoLeaseIsGrantedAtOnce(@TempDir Path folder) throws Exception {
        try (TestNode node = ClusterSpec.nodes(1).startOne(folder)) {
            assertThat(epoch(node)).as("an operator has created the cluster").isEqualTo(1);

            long second = epochAfterLoss(node);

            assertThat(second).isGreaterThan(1);
            assertThat(epochAfterLoss(node)).isGreaterThan(second);
        }
    }

    private static long epochAfterLoss(TestNode node) throws Exception {
        node.kill();
        new TemporaryFolder(node.data()).delete();
        CommandRun run = CommandRun.of("bootstrap", "--if-needed", "--wait", "--config=" + node.configuration());
        assertThat(run.status()).as(run.output()).isZero();
        node.start();
        assertThat(checkIn(node).get("reason").getAsString()).isEqualTo("ROLE_REASON_QUIET");
        assertThat(node.rest().read("/v1/pools/orders").toString())
                .contains("because the cluster is new", "coordctl failover orders --unsafe-now");
        node.rest().send("POST", "/v1/pools/orders:failOver", "{\"unsafeNow\": true}");
        return epoch(node);
    }

    private static long epoch(TestNode node) throws Exception {
        return checkIn(node).get("epoch").getAsLong();
    }

    private static JsonObject checkIn(TestNode node) throws Exception {
        return node.rest().send("POST", "/v1/pools/orders/instances/a:checkIn", "{}");
    }
}
