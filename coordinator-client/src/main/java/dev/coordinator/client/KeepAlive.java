package dev.coordinator.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Thread that keeps the process alive while a membership has scheduled jobs. Thread-safe. */
final class KeepAlive {

    private int holds;
    private boolean hasEnded;
    private CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

    /** Keeps the process alive until the result is closed, or until {@link #end}. */
    synchronized Registration hold() {
        if (holds++ == 0 && !hasEnded) {
            released = new CompletableFuture<>();
            Thread.ofPlatform().name("coordinator-jobs").daemon(false).start(released::join);
        }
        AtomicBoolean isClosed = new AtomicBoolean();
        return () -> {
            if (!isClosed.getAndSet(true)) {
                release();
            }
        };
    }

    private synchronized void release() {
        if (--holds == 0) {
            released.complete(null);
        }
    }

    synchronized void end() {
        hasEnded = true;
        released.complete(null);
    }
}
