package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.dns.Dig;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** DNS of a complete node. */
final class DnsIT {

    private static final String INSTANCE = "/v1/pools/billing/instances/";

    @Test
    void nameFollowsThePrimary(@TempDir Path folder) throws Exception {
        try (TestNode node = ClusterSpec.embedded("dev-node").startOne(folder)) {
            node.rest().send("POST", INSTANCE + "a:checkIn", "{\"address\": \"10.0.0.7:80\"}");
            assertThat(primary(node)).isEqualTo("10.0.0.7");

            node.rest().send("POST", INSTANCE + "a:leave", "{}");
            node.rest().send("POST", INSTANCE + "b:checkIn", "{\"address\": \"10.0.0.8:80\"}");
            assertThat(primary(node)).isEqualTo("10.0.0.8");
        }
    }

    private static Object primary(TestNode node) throws Exception {
        return Dig.resolve(node.addresses().dnsPort(), "billing.primary.coordinator.internal", "A")
                .get();
    }
}
