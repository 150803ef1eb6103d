package dev.coordinator.cli.bench;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Limit of the instances of a site that connect at the same time. Real instances have a processor each. These share a
 * few, and without a limit their own handshakes would make all of them time out. Thread-safe.
 */
final class ConnectTurns {

    /** Enough to keep the processors busy while the nodes respond. */
    static final int USUAL = 128;

    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private final int max;
    private int connecting;

    ConnectTurns(int max) {
        this.max = max;
    }

    /** Runs {@code begin}, which must not block, when it is its turn. Each turn must be ended. */
    synchronized void await(Runnable begin) {
        if (connecting < max) {
            connecting++;
            begin.run();
        } else {
            waiting.add(begin);
        }
    }

    synchronized void end() {
        Runnable next = waiting.poll();
        if (next == null) {
            connecting--;
        } else {
            next.run();
        }
    }

    /** Forgets those that wait. */
    synchronized void clear() {
        waiting.clear();
    }
}
