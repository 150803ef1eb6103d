package dev.coordinator.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.console.ConsoleStopwatch.PageTimes;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.CpuQuota;
import dev.coordinator.system.harness.MeasuredRelease;
import dev.coordinator.system.harness.Registrar;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Time until the console shows many pools and their events, in a browser with an empty cache. */
@Tag("console")
final class ConsoleFigures {

    private static final int POOLS = Integer.getInteger("console.pools", 20_000);
    private static final int LOADS = 5;
    private static final int ONE_CORE = 100;

    @ParameterizedTest
    @MethodSource("dev.coordinator.system.harness.MeasuredRelease#available")
    void firstPaintTakesLessThanASecond(MeasuredRelease release, @TempDir Path folder) throws Exception {
        try (CpuQuota quota = new CpuQuota(ONE_CORE);
                ConsoleStopwatch browser = new ConsoleStopwatch(folder);
                TestNode node = ClusterSpec.nodes(1)
                        .ofRelease(release.checkout())
                        .withJavaOptions("-Xmx1g")
                        .startOne(folder)) {
            quota.limit(List.of(node.process().handle()));
            System.out.println("FIGURE console: " + release + " release, " + POOLS + " pools, " + quota);
            Registrar.registerPairs(
                    node,
                    IntStream.range(0, POOLS).mapToObj(pool -> "shard-" + pool).toList(),
                    Duration.ZERO);
            long events = medianMillis(browser, node, "/#/events");
            long overview = medianMillis(browser, node, "/#/");
            long pools = medianMillis(browser, node, "/#/pools");
            printCheckInsDuringScans(node);

            // No instance checks in again, so every pool gets an outage when its lease has ended.
            await().atMost(Duration.ofMinutes(4))
                    .pollInterval(Duration.ofSeconds(5))
                    .until(() -> node.rest()
                            .send("GET", "/v1/events", "")
                            .toString()
                            .contains(POOLS + " pools still without"));
            long outages = medianMillis(browser, node, "/#/events?cause=silent");

            assertThat(browser.log()).isEmpty();
            assertThat(List.of(events, overview, pools, outages))
                    .as("median times until the pages show data, in ms")
                    .allMatch(millis -> millis < 1_000);
        }
    }

    private static long medianMillis(ConsoleStopwatch browser, TestNode node, String page) throws Exception {
        long[] data = new long[LOADS];
        Duration cpuBefore = cpuTime(node);
        for (int load = 0; load < LOADS; load++) {
            PageTimes times = browser.load(node.url() + page, POOLS);
            data[load] = times.data();
            System.out.println("FIGURE console.ms " + page + " " + times);
        }
        Arrays.sort(data);
        System.out.printf(
                "FIGURE console %s: median %d ms, %d ms of the node's CPU time per load%n",
                page, data[LOADS / 2], cpuTime(node).minus(cpuBefore).toMillis() / LOADS);
        return data[LOADS / 2];
    }

    private static Duration cpuTime(TestNode node) {
        return node.process().handle().info().totalCpuDuration().orElseThrow();
    }

    /** Times of a request for all events, and of check-ins while such requests follow each other. */
    private static void printCheckInsDuringScans(TestNode node) throws Exception {
        FutureTask<Void> scans = new FutureTask<>(() -> {
            for (int scan = 0; scan < 10; scan++) {
                long start = System.nanoTime();
                node.rest().send("GET", "/v1/events", "");
                System.out.println("FIGURE events.request.ms " + (System.nanoTime() - start) / 1_000_000);
            }
            return null;
        });
        new Thread(scans).start();
        LongSummaryStatistics millis = new LongSummaryStatistics();
        while (!scans.isDone()) {
            long start = System.nanoTime();
            node.rest().send("POST", "/v1/pools/shard-0/instances/probe:checkIn", "{\"electable\": false}");
            millis.accept((System.nanoTime() - start) / 1_000_000);
        }
        scans.get();
        System.out.println("FIGURE events.check-ins-meanwhile.ms " + millis);
    }
}
