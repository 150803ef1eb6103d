package dev.coordinator.cli.bench;

import java.util.concurrent.CompletableFuture;

/**
 * One instance in {@link ElectionFigures}, with a connection of its own to one node. Its constructor is its start. Times are
 * those of {@link System#nanoTime}.
 */
interface ElectionClient {

    /** When its start began. */
    long startNanos();

    /** Completes with the time at which the instance may begin its work. */
    CompletableFuture<Long> elected();

    /** Whether the cluster knows this standby as a candidate. */
    boolean hasJoined();

    /** Shuts down in order, and so gives the role up. Returns when the shutdown began. */
    long shutDown();
}
