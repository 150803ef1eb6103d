package dev.coordinator.recipes;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Place at which a thread stands still until the test resumes it. Like a frozen thread, it ignores interrupts. */
final class Pause {

    static final Duration PATIENCE = Duration.ofMinutes(1);

    private final CompletableFuture<Boolean> reached = new CompletableFuture<>();
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();

    void reach() {
        reached.complete(true);
        resumed.orTimeout(2 * PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }

    void awaitReached() {
        await().atMost(PATIENCE).until(reached::isDone);
    }

    void resume() {
        resumed.complete(true);
    }
}
