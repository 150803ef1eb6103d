package dev.coordinator.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.Registrar;
import dev.coordinator.system.harness.TestNode;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Time until the console shows its list of 100,000 pools, in a browser with an empty cache. */
@Tag("console")
final class ConsoleFigures {

    private static final int POOLS = 100_000;
    private static final int LOADS = 5;

    /** Notes the start of the scripts, the first frame with data, and the first with the result of the pass over all pools. */
    private static final String STOPWATCH = """
            window.times = {};
            const note = (name) => {
              if (!(name in times)) {
                times[name] = 0;
                requestAnimationFrame(() => setTimeout(() => { times[name] = Math.round(performance.now()); }));
              }
            };
            addEventListener('DOMContentLoaded', () => { times.scripts = Math.round(performance.now()); });
            new MutationObserver(() => {
              if (document.querySelector('#pools tbody tr, .overview .totals')) note('data');
              if (document.querySelector('#summary, .overview .totals')?.textContent.includes('100,000 pools')) note('complete');
            }).observe(document, { subtree: true, childList: true, characterData: true });
            """;

    @Test
    void firstPaintTakesLessThanASecond(@TempDir Path folder) throws Exception {
        try (Browser browser = Browser.open(folder);
                TestNode node = ClusterSpec.nodes(1).withJavaOptions("-Xmx1g").startOne(folder)) {
            register(node);
            for (String page : List.of("/#/", "/#/pools")) {
                long[] data = new long[LOADS];
                for (int load = 0; load < LOADS; load++) {
                    browser.devtools("Network.clearBrowserCache", "{}");
                    browser.goWith(STOPWATCH, node.url() + page);
                    browser.awaitThat("times.data && times.complete");
                    data[load] = browser.run("return times.data").getAsLong();
                    System.out.println("FIGURE console.100000-pools.ms " + page + " " + browser.run("return times"));
                }
                assertThat(browser.log()).isEmpty();
                Arrays.sort(data);
                assertThat(data[LOADS / 2])
                        .as("median time until %s shows data, in ms", page)
                        .isLessThan(1_000);
            }
        }
    }

    private static void register(TestNode node) throws InterruptedException {
        ManagedChannel channel = Grpc.newChannelBuilder(node.api(), InsecureChannelCredentials.create())
                .build();
        try {
            CountDownLatch done = new CountDownLatch(2 * POOLS);
            AtomicInteger failed = new AtomicInteger();
            // A session serves at most 100,000 instances.
            Registrar first = new Registrar(channel, done, failed);
            Registrar second = new Registrar(channel, done, failed);
            for (int pool = 0; pool < POOLS; pool++) {
                first.register("shard-" + pool, "a");
                second.register("shard-" + pool, "b");
            }
            assertThat(done.await(2, TimeUnit.MINUTES)).isTrue();
            assertThat(failed).hasValue(0);
            first.end();
            second.end();
        } finally {
            channel.shutdownNow();
        }
    }
}
