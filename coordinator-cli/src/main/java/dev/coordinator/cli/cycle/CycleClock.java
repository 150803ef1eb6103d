package dev.coordinator.cli.cycle;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Time of the adapter. Tests replace it. */
interface CycleClock {

    /** Longer than an election of a leader, and shorter than the timeouts of usual HTTP clients. */
    long RETRY_FOR_MILLIS = 4_000;

    long RETRY_PAUSE_MILLIS = 100;

    CycleClock SYSTEM = new CycleClock() {
        private final long origin = System.nanoTime();

        @Override
        public long millis() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - origin);
        }

        @Override
        public Instant wall() {
            return Instant.ofEpochMilli(System.currentTimeMillis());
        }

        @Override
        public void sleep(long millis) {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(millis));
        }
    };

    /** Monotonic, and never negative. */
    long millis();

    Instant wall();

    void sleep(long millis);

    /**
     * Repeats an attempt after transient failures. A program doesn't repeat a request, and its next one may come too
     * late for its lease.
     *
     * @param arrivedMillis when the program's request arrived
     */
    default <T> T retry(long arrivedMillis, Supplier<T> attempt) {
        while (true) {
            try {
                return attempt.get();
            } catch (CycleException failure) {
                if (!failure.isTransient() || millis() - arrivedMillis >= RETRY_FOR_MILLIS) {
                    throw failure;
                }
                sleep(RETRY_PAUSE_MILLIS);
            }
        }
    }
}
