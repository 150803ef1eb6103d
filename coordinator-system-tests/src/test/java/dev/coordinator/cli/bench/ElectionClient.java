package dev.coordinator.cli.bench;

import java.util.concurrent.CompletableFuture;

/** One instance in {@link ElectionFigures}, with a connection of its own to one node. Its constructor is its start. */
interface ElectionClient extends AutoCloseable {

    /** Completes with {@link System#nanoTime} when the instance may begin its work. */
    CompletableFuture<Long> elected();

    /** Whether the cluster knows it as a candidate. */
    boolean hasJoined();

    /** Shuts down in order, and so gives the role up. */
    @Override
    void close();
}
