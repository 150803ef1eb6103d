package dev.coordinator.server.watch;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Order in which subscriptions send their initial states. Used only by the thread of the hub.
 *
 * <p>That thread has one turn in its queue at a time, so a change waits for one turn, however many watches begin. States
 * of a single page get every second turn, so they don't wait for large ones.
 */
final class InitialStateTurns {

    /** Number of pools that a subscription sends in one turn. */
    static final int POOLS_PER_TURN = 32;

    /** Large states pause while this many pages are being read. Other queries of the node wait behind these pages. */
    static final int MAX_READS = 4;

    private final Executor thread;
    private final SequencedSet<Subscription> small = new LinkedHashSet<>();
    private final SequencedSet<Subscription> large = new LinkedHashSet<>();
    private final Set<Subscription> reading = new HashSet<>();
    private boolean isScheduled;
    private boolean wasSmall;

    InitialStateTurns(Executor thread) {
        this.thread = thread;
    }

    /** Gives a subscription turns until {@link Subscription#takeTurn} needs no further one. */
    void request(Subscription subscription, boolean hasSinglePage) {
        (hasSinglePage ? small : large).add(subscription);
        schedule();
    }

    /** Not for a first page. That waits for a quorum, and a watch must learn soon that there is none. */
    void readBegan(Subscription subscription) {
        reading.add(subscription);
    }

    /** The page has arrived, or the subscription has ended. */
    void readEnded(Subscription subscription) {
        reading.remove(subscription);
        schedule();
    }

    private boolean hasLargeTurn() {
        return !large.isEmpty() && reading.size() < MAX_READS;
    }

    private void schedule() {
        if (!isScheduled && (!small.isEmpty() || hasLargeTurn())) {
            isScheduled = true;
            thread.execute(this::giveTurn);
        }
    }

    /** Only turns begin reads, so the one that was scheduled is still possible. */
    private void giveTurn() {
        wasSmall = !small.isEmpty() && !(wasSmall && hasLargeTurn());
        SequencedSet<Subscription> queue = wasSmall ? small : large;
        Subscription first = queue.getFirst();
        boolean needsMore = false;
        try {
            needsMore = first.takeTurn();
        } finally {
            if (!needsMore) {
                queue.remove(first);
            }
            isScheduled = false;
            schedule();
        }
    }
}
