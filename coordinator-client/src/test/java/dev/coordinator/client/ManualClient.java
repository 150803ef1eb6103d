package dev.coordinator.client;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.internal.EventLoop;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;

/**
 * Factory of one client whose time a test controls. Short pauses, such as the back-off before a retry, pass at once.
 * Longer timers, such as the timeout of a request and the end of a lease, wait for {@link #advance}. The client tries
 * its endpoints in the given order.
 */
public final class ManualClient {

    /** Less than the timeout of the first request, and than the time between a primary's readings of the clock. */
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(900);

    private final ManualTime time = new ManualTime();
    private final EventLoop loop = new ClientEventLoop(time);

    public Coordinator connect(Endpoint... endpoints) {
        return connect(Coordinator.to(List.of(endpoints)));
    }

    Coordinator connect(CoordinatorBuilder builder) {
        return new Coordinator(builder.time(time), ClientSites.NONE, new PauseSkippingLoop(), new NoRandom());
    }

    /** Like {@link Coordinator#standalone}. */
    Coordinator standalone() {
        return connect(CoordinatorBuilder.standalone(1));
    }

    ManualTime time() {
        return time;
    }

    /** Lets time pass between two steps of the client, and waits until it has handled the timers that are due. */
    void advance(Duration duration) {
        onLoop(() -> time.advance(duration));
        onLoop(() -> {});
    }

    /** Lets time pass in small steps until the condition holds. Only for a standalone client, which awaits no response. */
    void advanceUntil(BooleanSupplier condition) {
        Awaitility.await().pollInSameThread().pollInterval(Duration.ZERO).until(() -> {
            advance(Duration.ofMillis(10));
            return condition.getAsBoolean();
        });
    }

    private void onLoop(Runnable job) {
        assertThat(CompletableFuture.runAsync(job, loop)).succeedsWithin(PATIENCE);
    }

    private final class PauseSkippingLoop implements EventLoop {

        @Override
        public Future<?> schedule(Duration delay, Runnable job) {
            long start = time.nanoTime();
            Future<?> timer = loop.schedule(delay, job);
            if (delay.compareTo(LONGEST_PAUSE) <= 0) {
                loop.execute(() -> {
                    Duration left = delay.minus(time.since(start));
                    if (!timer.isDone() && !left.isNegative()) {
                        time.advance(left);
                    }
                });
            }
            return timer;
        }

        @Override
        public void execute(Runnable job) {
            loop.execute(job);
        }

        @Override
        public void shutdown() {
            loop.shutdown();
        }

        @Override
        public void await(CompletableFuture<?> completed, Duration timeout)
                throws InterruptedException, ExecutionException, TimeoutException {
            loop.await(completed, timeout);
        }
    }

    /** Leaves a shuffled list as it is, and gives each random pause its mean length. */
    private static final class NoRandom extends Random {

        @Override
        public int nextInt(int bound) {
            return bound - 1;
        }

        @Override
        public double nextDouble() {
            return 0.5;
        }
    }
}
