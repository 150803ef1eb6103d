package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.dns.Dig;
import dev.coordinator.system.harness.DevNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** DNS of a complete node. */
final class DnsIT {

    private static final String INSTANCE = "/v1/pools/billing/instances/";

    @Test
    void nameFollowsThePrimary(@TempDir Path folder) throws Exception {
        try (DevNode node = DevNode.start(folder)) {
            await().atMost(Duration.ofSeconds(30)).until(node::isReady);
            node.send("POST", INSTANCE + "a:checkIn", "{\"address\": \"10.0.0.7:80\"}");
            assertThat(primary(node)).isEqualTo("10.0.0.7");

            node.send("POST", INSTANCE + "a:leave", "{}");
            node.send("POST", INSTANCE + "b:checkIn", "{\"address\": \"10.0.0.8:80\"}");
            assertThat(primary(node)).isEqualTo("10.0.0.8");
        }
    }

    private static Object primary(DevNode node) throws Exception {
        return Dig.resolve(node.dnsPort(), "billing.primary.coordinator.internal", "A")
                .get();
    }
}
