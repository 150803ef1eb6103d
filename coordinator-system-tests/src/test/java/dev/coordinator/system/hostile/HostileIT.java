package dev.coordinator.system.hostile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node with little memory under every kind of hostile traffic, while well-behaved clients keep their leases. */
@Tag("alone")
@Tag("stress")
final class HostileIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String SMALL = "-Xmx96m -XX:MaxDirectMemorySize=96m";

    /**
     * Limit for heap, buffers, the JVM and the log's storage; without limits in the node, hostile traffic would exceed
     * it.
     */
    private static final double MAX_MEBIBYTES = 2 * 96 + 256;

    @TempDir
    Path folder;

    @Test
    void nodeSurvivesHostileTrafficAndPrimariesKeepTheirLeases() throws Exception {
        AtomicInteger lost = new AtomicInteger();
        try (TestNode node = TargetNode.start(folder, SMALL);
                Coordinator client = Coordinator.connect(node.api())) {
            Membership member = client.join(Member.of("orders", "a"), new PrimaryListener() {
                @Override
                public void onPrimary(Epoch epoch) {}

                @Override
                public void onStandby(StandbyReason reason) {
                    lost.incrementAndGet();
                }
            });
            await().atMost(PATIENCE).until(member::isPrimary);

            for (HostileClient hostileClient : HostileClients.ALL) {
                hostileClient.commit(TargetNode.of(node));

                assertThat(node.isAlive()).as(hostileClient.label()).isTrue();
                assertThat(node.rest().residentMebibytes())
                        .as(hostileClient.label())
                        .isLessThan(MAX_MEBIBYTES);
            }

            assertThat(member.isPrimary()).isTrue();
            assertThat(lost).hasValue(0);
            // A client gives up on a node that pauses, perhaps before the limit is reached.
            await().atMost(PATIENCE).pollDelay(Duration.ZERO).until(() -> {
                boolean isReached = node.rest().metric("coordinator_limit_reached_total{limit=\"held_bytes\"}") > 0;
                if (!isReached) {
                    new UnfinishedMessages().commit(TargetNode.of(node));
                }
                return isReached;
            });
            assertThat(node.output()).doesNotContain("OutOfMemoryError");
        }
    }
}
