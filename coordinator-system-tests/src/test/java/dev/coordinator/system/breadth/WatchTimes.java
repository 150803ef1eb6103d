package dev.coordinator.system.breadth;

import static dev.coordinator.system.breadth.BreadthTable.count;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.RateLimiter;
import dev.coordinator.system.breadth.ApiConnection.WatchMessages;
import dev.coordinator.system.breadth.BreadthTable.Row;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.Registrar;
import dev.coordinator.system.harness.TestNode;
import dev.coordinator.v1.WatchResponse.MessageCase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** Watches of one node with 25,000 pools, and what many watches that begin mean for other callers. */
record WatchTimes(BreadthTable table, DrawnInputs inputs) {

    private static final int SMALL = 100;
    private static final int LARGE = 25_000;
    private static final int SMALL_WATCHES = 5;
    private static final int ROUNDS_PER_SECOND = 20;
    private static final int CROWD = 400;
    private static final Duration CROWDED_TIME = Duration.ofSeconds(6);
    private static final Duration LEASE_TTL = Duration.ofMinutes(10);

    void measure(Path folder) throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(folder, ClusterSpec.nodes(1))) {
            TestNode node = cluster.nodes().node(0);
            Registrar.registerPairs(node, inputs.pools("pools/small", SMALL), LEASE_TTL);
            Registrar.registerPairs(node, inputs.pools("pools/large", LARGE - SMALL), LEASE_TTL);
            List<ApiInterface> interfaces = ApiInterface.allOf(cluster, node);
            for (ApiInterface via : interfaces) {
                for (int round = 0; round < SMALL_WATCHES; round++) {
                    timeFirstState(via, "pools/small/", SMALL);
                }
                timeFirstState(via, "pools/", LARGE);
            }
            for (ApiInterface via : interfaces) {
                timeOthersBesideCrowd(via);
            }
        }
    }

    private void timeFirstState(ApiInterface via, String prefix, int pools) throws Exception {
        try (ApiConnection connection = via.connect()) {
            assertThat(table.row("first state of a watch", via.name(), count(pools, "pool"))
                            .time(() -> countPools(connection.watch(prefix))))
                    .isEqualTo(pools);
        }
    }

    private static int countPools(WatchMessages messages) throws IOException {
        int pools = 0;
        MessageCase message = messages.next();
        for (; message == MessageCase.POOL; message = messages.next()) {
            pools++;
        }
        assertThat(message).isEqualTo(MessageCase.SYNCED);
        return pools;
    }

    private void timeOthersBesideCrowd(ApiInterface via) throws Exception {
        String size = CROWD + " watches of " + count(LARGE, "pool") + " begin";
        Row checkIns = table.row("first check-in", via.name(), size);
        Row beginnings = table.row("first state of an empty watch", via.name(), size);
        Row changes = table.row("a change at that watch", via.name(), size);
        String prefix = "probe/" + inputs.letters(12);
        try (ApiConnection instance = via.connect();
                WatchCrowd crowd = new WatchCrowd()) {
            new TimedPrimary(instance, prefix + "/connects", Map.of()).checkIn(new Row());
            crowd.begin(via, CROWD, "pools/");
            Concurrently.run(List.of(
                    rounds(round -> new TimedPrimary(instance, prefix + "/" + round, Map.of()).checkIn(checkIns)),
                    rounds(round -> timeSmallWatch(via, prefix + "/watched-" + round + "-", beginnings, changes))));
            crowd.requireServed();
        }
    }

    private interface Round {
        void run(int number) throws Exception;
    }

    private static Callable<Void> rounds(Round round) {
        return () -> {
            RateLimiter pace = RateLimiter.create(ROUNDS_PER_SECOND);
            long start = System.nanoTime();
            for (int number = 0; System.nanoTime() - start < CROWDED_TIME.toNanos(); number++) {
                pace.acquire();
                round.run(number);
            }
            return null;
        };
    }

    /** The time of the change begins with the check-in that causes it. */
    private static void timeSmallWatch(ApiInterface via, String prefix, Row beginnings, Row changes) throws Exception {
        try (ApiConnection watcher = via.connect();
                ApiConnection instance = via.connect()) {
            WatchMessages messages = beginnings.time(() -> {
                WatchMessages begun = watcher.watch(prefix);
                assertThat(countPools(begun)).isZero();
                return begun;
            });
            MessageCase first = changes.time(() -> {
                new TimedPrimary(instance, prefix + "pool", Map.of()).checkIn(new Row());
                return messages.next();
            });
            assertThat(first).isEqualTo(MessageCase.CHANGE);
        }
    }
}
