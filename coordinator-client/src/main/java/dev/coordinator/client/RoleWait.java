package dev.coordinator.client;

import com.google.common.collect.Comparators;
import dev.coordinator.client.LeaseClock.ClockDeadline;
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
    private volatile Optional<ClockDeadline> deadline = Optional.empty();

    RoleWait(LeaseClock clock, EventLoop eventLoop) {
        this.clock = clock;
        this.eventLoop = eventLoop;
    }

    void begin(LeaseTime now) {
        deadline = Optional.of(now.after(LIMIT));
    }

    boolean isDue(LeaseTime now) {
        return deadline.filter(now::isPast).isPresent();
    }

    void end() {
        ended.complete(null);
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    /** Returns early if the thread is interrupted, and keeps that status. */
    void await() {
        awaitUnless(new CompletableFuture<>());
    }

    /** Also returns when the future has completed. That doesn't end the wait of other threads. */
    void awaitUnless(CompletableFuture<?> pointless) {
        if (hasEnded()) {
            return;
        }
        try {
            Duration left =
                    deadline.map(end -> clock.read().remainingUntil(end)).orElse(LIMIT);
            eventLoop.awaitInJob(CompletableFuture.anyOf(ended, pointless), Comparators.max(left, Duration.ZERO));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | UncheckedIOException e) {
            end();
        }
    }
}
