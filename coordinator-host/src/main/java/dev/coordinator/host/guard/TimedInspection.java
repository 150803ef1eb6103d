package dev.coordinator.host.guard;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;

/**
 * Repeated {@link CommandInspection} of one program, which delays no start for long. A script may name a file on a dead
 * server, and every access to that hangs. For one thread.
 */
final class TimedInspection {

    static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Time time;
    private CountDownLatch done = new CountDownLatch(0);
    private volatile boolean latestResult;

    TimedInspection(Time time) {
        this.time = time;
    }

    /** Returns the result of the inspection, or the latest one if it takes too long or an earlier one still hangs. */
    boolean resultOf(BooleanSupplier inspection) {
        if (done.getCount() == 0) {
            CountDownLatch thisDone = new CountDownLatch(1);
            done = thisDone;
            Thread.ofPlatform().daemon().name("inspection").start(() -> {
                try {
                    latestResult = inspection.getAsBoolean();
                } finally {
                    thisDone.countDown();
                }
            });
            time.awaitUninterruptibly(TIMEOUT, thisDone::await);
        }
        return latestResult;
    }
}
