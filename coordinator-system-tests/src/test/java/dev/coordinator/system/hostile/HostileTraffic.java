package dev.coordinator.system.hostile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.system.harness.SteadyLoad;
import dev.coordinator.system.harness.TestNode;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of hostile traffic beside a thousand check-ins a second, each of which must be answered, and primaries
 * that must keep their leases. Prints the latencies; asserts only what is guaranteed.
 */
@Tag("hostile")
final class HostileTraffic {

    private static final int MINUTES = Integer.getInteger("hostile.minutes", 10);
    private static final int ROUND_SECONDS = 30;
    private static final int SECONDS_OF_EACH = 10;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int POOLS = 20;
    private static final double MAX_GROWTH = 1.25;

    @TempDir
    Path folder;

    private TestNode node;
    private ManagedChannel channel;
    private SteadyLoad undisturbed;

    @BeforeEach
    void start() throws Exception {
        node = TargetNode.start(folder, "-Xms256m -Xmx256m -XX:+AlwaysPreTouch");
        channel = Grpc.newChannelBuilder(node.api(), InsecureChannelCredentials.create())
                .build();
        SteadyLoad.run(channel, ROUND_SECONDS);
        undisturbed = SteadyLoad.run(channel, 2 * ROUND_SECONDS);
        print("nothing", undisturbed);
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        node.close();
    }

    /** All kinds of hostile traffic, mixed. */
    @Test
    void latencyOfOtherClientsWithMixedHostileTraffic() throws Exception {
        try (HostileProcess harmless = hostile(List.of())) {
            await().atMost(PATIENCE).until(() -> harmless.done() > 0);
            print("a program that only computes", SteadyLoad.run(channel, 2 * ROUND_SECONDS));
        }
        AtomicInteger lost = new AtomicInteger();
        try (Coordinator client = Coordinator.connect(node.api())) {
            List<Membership> members = IntStream.range(0, POOLS)
                    .mapToObj(pool -> client.join(Member.of("orders-" + pool, "a"), new Loss(lost)))
                    .toList();
            await().atMost(PATIENCE).until(() -> members.stream().allMatch(Membership::isPrimary));
            try (HostileProcess hostile = hostile(HostileClients.ALL)) {
                await().atMost(PATIENCE.multipliedBy(5)).until(() -> hostile.done() >= HostileClients.ALL.size());
                double before = node.rest().residentMebibytes();
                SteadyLoad disturbed = SteadyLoad.run(channel, MINUTES * 60);
                print(hostile.done() + " abuses", disturbed);
                assertThat(node.rest().residentMebibytes()).isLessThan(before * MAX_GROWTH);
            }
            assertThat(lost).hasValue(0);
            assertThat(members).allMatch(Membership::isPrimary);
        }
    }

    /** One kind after the other, to compare their effects. */
    @Test
    void latencyOfOtherClientsWithEachKind() throws Exception {
        for (HostileClient hostileClient : HostileClients.ALL) {
            try (HostileProcess hostile = hostile(List.of(hostileClient))) {
                await().atMost(PATIENCE).until(() -> hostile.done() > 0);
                SteadyLoad disturbed = SteadyLoad.run(channel, SECONDS_OF_EACH);
                print(hostile.done() + " times " + hostileClient.label(), disturbed);
            }
        }
    }

    private HostileProcess hostile(List<HostileClient> hostileClients) throws Exception {
        return HostileProcess.start(folder.resolve("hostile.log"), TargetNode.of(node), hostileClients);
    }

    private void print(String beside, SteadyLoad load) throws Exception {
        System.out.printf(
                "HOSTILE beside %s: %s, p99 %.1f times that of the undisturbed; resident %.0f MiB%n",
                beside,
                load,
                load.percentile(99) / undisturbed.percentile(99),
                node.rest().residentMebibytes());
    }

    private record Loss(AtomicInteger count) implements PrimaryListener {
        @Override
        public void onPrimary(Epoch epoch) {}

        @Override
        public void onStandby(StandbyReason reason) {
            count.incrementAndGet();
        }
    }
}
