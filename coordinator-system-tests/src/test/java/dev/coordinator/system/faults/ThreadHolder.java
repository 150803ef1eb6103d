package dev.coordinator.system.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Holds up each thread of a node that enters certain methods. The node's other threads continue. */
final class ThreadHolder implements AutoCloseable {

    private final Debugger debugger;
    private final Duration delay;
    private final int freeCalls;
    private final AtomicInteger calls = new AtomicInteger();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    private ThreadHolder(Debugger debugger, Duration delay, int freeCalls) {
        this.debugger = debugger;
        this.delay = delay;
        this.freeCalls = freeCalls;
    }

    /**
     * @param delay of each call; until {@link #close} at most
     * @param freeCalls how many of the first calls aren't held up
     * @param methods each as {@code class#method}
     */
    static ThreadHolder start(Debugger debugger, Duration delay, int freeCalls, String... methods) throws IOException {
        ThreadHolder holder = new ThreadHolder(debugger, delay, freeCalls);
        debugger.add(holder, List.of(methods));
        return holder;
    }

    /** Called for a thread that has entered one of the methods. The result completes when it may continue. */
    CompletableFuture<?> hold() {
        if (calls.incrementAndGet() <= freeCalls) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> due = new CompletableFuture<>();
        try {
            var _ = timer.schedule(() -> due.complete(null), delay.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException isClosed) {
            return closed;
        }
        return CompletableFuture.anyOf(due, closed);
    }

    /** Number of calls that were held up. */
    int calls() {
        return Math.max(0, calls.get() - freeCalls);
    }

    /** Releases all threads. Blocks while the node is frozen. */
    @Override
    public void close() {
        timer.shutdownNow();
        debugger.remove(this);
        closed.complete(null);
    }
}
