package dev.coordinator.gateway.http;

import io.netty.util.concurrent.EventExecutor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Queue of the events that the watches of one event loop have yet to send. The loop sends a few at a time, and serves its
 * other requests in between. In the loop's own queue, a check-in would wait for the events of all watches. The watches
 * take turns too, so a change doesn't wait for the first states of all others.
 *
 * <p>Thread-safe. Its size is bounded, because each watch has only a few unsent events.
 */
final class WatchEventQueue {

    /** Printing a pool as JSON needs some tenths of a millisecond. */
    static final int TURN = 16;

    private final EventExecutor loop;
    private final Queue<Lane> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean hasTurn = new AtomicBoolean();

    WatchEventQueue(EventExecutor loop) {
        this.loop = loop;
    }

    Lane newLane() {
        return new Lane();
    }

    /** The events of one watch. It is among the waiting ones once, for as long as it has any. */
    final class Lane {

        private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
        private final AtomicInteger unsent = new AtomicInteger();

        /** Runs a task in the event loop, after those that were added to this lane before. */
        void add(Runnable event) {
            events.add(event);
            if (unsent.getAndIncrement() == 0) {
                waiting.add(this);
            }
            if (claimTurn()) {
                loop.execute(WatchEventQueue.this::takeTurn);
            }
        }

        private void sendOne() {
            try {
                events.remove().run();
            } finally {
                if (unsent.decrementAndGet() > 0) {
                    waiting.add(this);
                }
            }
        }
    }

    private boolean claimTurn() {
        return !waiting.isEmpty() && !loop.isShuttingDown() && hasTurn.compareAndSet(false, true);
    }

    private void takeTurn() {
        try {
            for (int sent = 0; sent < TURN && !waiting.isEmpty(); sent++) {
                waiting.remove().sendOne();
            }
        } finally {
            hasTurn.set(false);
            if (claimTurn()) {
                // The loop reads its sockets before it takes a scheduled task, but logs only the failure of a plain
                // one.
                var _ = loop.schedule(() -> loop.execute(this::takeTurn), 0, TimeUnit.NANOSECONDS);
            }
        }
    }
}
