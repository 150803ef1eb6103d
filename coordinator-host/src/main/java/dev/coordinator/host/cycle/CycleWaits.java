package dev.coordinator.host.cycle;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.function.Supplier;

/** Retries and pauses of the adapter. An interrupt doesn't end them. */
final class CycleWaits {

    /** Longer than an election of a leader, and shorter than the timeouts of usual HTTP clients. */
    static final Duration RETRY_FOR = Duration.ofSeconds(4);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private CycleWaits() {}

    /**
     * Repeats an attempt after transient failures. A program doesn't repeat a request, and its next one may come too
     * late for its lease.
     *
     * @param arrivedNanos when the program's request arrived
     */
    static <T> T retry(Time time, long arrivedNanos, Supplier<T> attempt) {
        while (true) {
            try {
                return attempt.get();
            } catch (CycleException failure) {
                if (!failure.isTransient() || time.since(arrivedNanos).compareTo(RETRY_FOR) >= 0) {
                    throw failure;
                }
                sleep(time, RETRY_PAUSE);
            }
        }
    }

    static void sleep(Time time, Duration pause) {
        long startNanos = time.nanoTime();
        try {
            time.sleep(pause);
        } catch (InterruptedException _) {
            sleep(time, pause.minus(time.since(startNanos)));
            Thread.currentThread().interrupt();
        }
    }
}
