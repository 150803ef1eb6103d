package dev.coordinator.client;

import dev.coordinator.client.LeaseClock.LeaseTime;
import dev.coordinator.client.internal.EventLoop;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Time at the start of a membership in which threads may wait for its role. Thread-safe. */
final class RoleWait {

    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final LeaseClock clock;
    private final EventLoop eventLoop;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile Optional<LeaseTime> start = Optional.empty();

    RoleWait(LeaseClock clock, EventLoop eventLoop) {
        this.clock = clock;
        this.eventLoop = eventLoop;
    }

    void begin(LeaseTime now) {
        start = Optional.of(now);
    }

    boolean isDue(LeaseTime now) {
        return start.filter(begin -> now.isPast(begin.after(LIMIT))).isPresent();
    }

    void end() {
        ended.complete(null);
    }

    /** Returns early if the thread is interrupted, and keeps that status. */
    void await() {
        if (ended.isDone()) {
            return;
        }
        try {
            Duration left = start.map(begin -> clock.read().remainingUntil(begin.after(LIMIT)))
                    .orElse(LIMIT);
            eventLoop.awaitInJob(ended, left);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | UncheckedIOException e) {
            end();
        }
    }
}
