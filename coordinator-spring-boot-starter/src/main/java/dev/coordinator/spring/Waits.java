package dev.coordinator.spring;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/** Waits of one application. No interrupt ends them, because a return may release the lease. Thread-safe. */
final class Waits {

    /** The client doesn't report that a lease has ended while it waits for a stop, so conditions are read this often. */
    static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final Time time;

    Waits(Time time) {
        this.time = time;
    }

    /** Waits for the future while the condition holds. */
    void await(Future<?> future, BooleanSupplier condition) {
        if (future instanceof CompletionStage<?> stage) {
            var _ = stage.whenComplete((_, _) -> signal());
        }
        awaitWhile(() -> !future.isDone() && condition.getAsBoolean());
    }

    /** Returns whether the condition has ended within the limit. */
    boolean awaitWhile(Duration limit, BooleanSupplier condition) {
        long begin = time.nanoTime();
        awaitWhile(() -> condition.getAsBoolean() && time.since(begin).compareTo(limit) < 0);
        return !condition.getAsBoolean();
    }

    synchronized void awaitWhile(BooleanSupplier condition) {
        boolean wasInterrupted = false;
        while (condition.getAsBoolean()) {
            try {
                time.waitOn(this, CHECK_INTERVAL);
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Lets the waiting threads read their conditions now. */
    synchronized void signal() {
        notifyAll();
    }
}
