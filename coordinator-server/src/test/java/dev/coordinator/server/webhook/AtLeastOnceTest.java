package dev.coordinator.server.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.webhook.WebhookTransport.DeliveryResult;
import dev.coordinator.testing.SearchDepth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * At-least-once delivery in random histories: despite failures and changes of leader, every event arrives, in order
 * for each pool.
 */
@Tag("search")
final class AtLeastOnceTest {

    private static final int SEEDS = SearchDepth.times(20);
    private static final int STEPS = 400;
    private static final int MAX_IN_FLIGHT = 3;

    @Test
    void everyEventArrivesInTheOrderOfItsPool() {
        int changes = 0;
        int failures = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            Run run = new Run(new Random(seed));
            run.run();
            assertThat(run.arrived).as("seed %d", seed).containsAll(run.decided);
            run.firstArrivals.forEach(
                    (pool, entries) -> assertThat(entries).as("%s", pool).isSorted());
            changes += run.leaders;
            failures += run.failures;
        }
        assertThat(changes).isGreaterThan(SEEDS);
        assertThat(failures).isGreaterThan(SEEDS * 10);
    }

    private static final class Run {
        private final Random random;
        private final DispatcherFixture dispatcherFixture = DispatcherFixture.leading(MAX_IN_FLIGHT);
        private final Set<String> decided = new HashSet<>();
        private final Set<String> arrived = new HashSet<>();
        private final Map<String, List<Long>> firstArrivals = new HashMap<>();
        private int leaders;
        private int failures;
        private int former;

        Run(Random random) {
            this.random = random;
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                step();
                assertThat(dispatcherFixture.inFlight.size() - former).isLessThanOrEqualTo(MAX_IN_FLIGHT);
            }
            for (int i = 0;
                    i < STEPS * 10
                            && dispatcherFixture.webhookDispatcher.status().queued() > 0;
                    i++) {
                respond(200);
                dispatcherFixture.advance(Duration.ofSeconds(5));
            }
        }

        private void step() {
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> decide();
                case 3, 4, 5, 6 -> respond(random.nextInt(3) == 0 ? 503 : 200);
                case 7 -> dispatcherFixture.report();
                case 8 -> {
                    if (random.nextInt(6) == 0) {
                        leaders++;
                        dispatcherFixture.webhookDispatcher.stop();
                        former = dispatcherFixture.inFlight.size();
                        dispatcherFixture.webhookDispatcher = dispatcherFixture.another();
                        dispatcherFixture.lead();
                    }
                }
                default -> dispatcherFixture.advance(Duration.ofMillis(random.nextInt(2_000)));
            }
        }

        private void decide() {
            String pool = "p" + random.nextInt(4);
            dispatcherFixture.decide(pool);
            decided.add(pool + "@" + dispatcherFixture.lastIndex() + "-0");
        }

        private void respond(int status) {
            if (!dispatcherFixture.inFlight.isEmpty()) {
                int chosen = random.nextInt(dispatcherFixture.inFlight.size());
                former -= chosen < former ? 1 : 0;
                DispatcherFixture.Sent sent = dispatcherFixture.inFlight.remove(chosen);
                failures += status == 200 ? 0 : 1;
                if (status == 200 && arrived.add(sent.body())) {
                    String body = sent.body();
                    int at = body.indexOf('@');
                    firstArrivals
                            .computeIfAbsent(body.substring(0, at), pool -> new ArrayList<>())
                            .add(Long.parseLong(body.substring(at + 1, body.indexOf('-'))));
                }
                sent.callback().accept(DeliveryResult.ofStatus(status, Duration.ZERO));
            }
        }
    }
}
