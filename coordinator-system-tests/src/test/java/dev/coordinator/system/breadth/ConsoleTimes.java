package dev.coordinator.system.breadth;

import static dev.coordinator.system.breadth.BreadthTable.count;

import dev.coordinator.system.console.ConsoleStopwatch;
import dev.coordinator.system.console.ConsoleStopwatch.PageTimes;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.Registrar;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Pages of the console in a browser with an empty cache, with one node. Each pool has two instances. */
record ConsoleTimes(BreadthTable table, DrawnInputs inputs) {

    private static final int SMALL = 100;
    private static final int LARGE = 25_000;
    private static final int LOADS = 3;
    private static final Duration LEASE_TTL = Duration.ofMinutes(10);

    void measure(Path folder) throws Exception {
        try (ConsoleStopwatch stopwatch = new ConsoleStopwatch(folder);
                TestNode node = ClusterSpec.nodes(1).startOne(folder)) {
            Registrar.registerPairs(node, inputs.pools("small", SMALL), LEASE_TTL);
            measure(stopwatch, node, SMALL);
            Registrar.registerPairs(node, inputs.pools("large", LARGE - SMALL), LEASE_TTL);
            measure(stopwatch, node, LARGE);
        }
    }

    private void measure(ConsoleStopwatch stopwatch, TestNode node, int pools) throws Exception {
        for (String page : List.of("", "pools", "events")) {
            String name = page.isEmpty() ? "overview" : page;
            // Each pool has got its TTL and its first primary.
            int total = page.equals("events") ? 2 * pools : pools;
            for (int load = 0; load < LOADS; load++) {
                PageTimes times = stopwatch.load(node.url() + "/#/" + page, total);
                table.row(name + ", first data", "console", count(pools, "pool"))
                        .add(Duration.ofMillis(times.data()));
                table.row(name + ", complete", "console", count(pools, "pool"))
                        .add(Duration.ofMillis(times.complete()));
            }
        }
    }
}
