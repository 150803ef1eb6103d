package dev.coordinator.gateway.http;

import io.netty.util.concurrent.EventExecutor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Queue of the events that the watches of one event loop have yet to send. The loop sends a few at a time, and serves its
 * other requests in between. In the loop's own queue, a check-in would wait for the events of all watches.
 *
 * <p>Thread-safe. Its size is bounded, because each watch has only a few unsent events.
 */
final class WatchEventQueue {

    /** Printing a pool as JSON needs some tenths of a millisecond. */
    static final int TURN = 16;

    private final EventExecutor loop;
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean hasTurn = new AtomicBoolean();

    WatchEventQueue(EventExecutor loop) {
        this.loop = loop;
    }

    /** Runs a task in the event loop, after those that were added before. */
    void add(Runnable event) {
        events.add(event);
        if (claimTurn()) {
            loop.execute(this::takeTurn);
        }
    }

    private boolean claimTurn() {
        return !events.isEmpty() && !loop.isShuttingDown() && hasTurn.compareAndSet(false, true);
    }

    private void takeTurn() {
        try {
            for (int sent = 0; sent < TURN && !events.isEmpty(); sent++) {
                events.remove().run();
            }
        } finally {
            hasTurn.set(false);
            if (claimTurn()) {
                // The loop reads its sockets before it takes a scheduled task, but logs only the failure of a plain
                // one.
                Future<?> unused = loop.schedule(() -> loop.execute(this::takeTurn), 0, TimeUnit.NANOSECONDS);
            }
        }
    }
}
