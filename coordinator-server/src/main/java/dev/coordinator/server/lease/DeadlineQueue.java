package dev.coordinator.server.lease;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Queue of pools, ordered by their next deadline.
 *
 * <p>An entry is never later than the deadline of its pool, but may be earlier: a renewal extends deadlines and does
 * not update the queue. When an early entry is reached, the pool is checked and scheduled again. This never affects
 * results: checking a pool before its deadline has no effect, and pools with passed deadlines are processed in order of
 * name.
 */
final class DeadlineQueue {

    /** Number of outdated entries that are always tolerated, regardless of the number of pools. */
    private static final int MAX_OLD_PLACES = 16;

    private final PriorityQueue<PoolDeadline> entries = new PriorityQueue<>();
    private int filed;

    /** Schedules {@code pool} for {@code due} or earlier. */
    void schedule(Pool pool, ClusterTime due) {
        PoolDeadline before = pool.deadlineEntry();
        if (before == null ? !due.equals(ClusterTime.NEVER) : before.when.isAfter(due)) {
            filed += before == null ? 1 : 0;
            PoolDeadline entry = new PoolDeadline(due, pool);
            pool.setDeadlineEntry(entry);
            entries.add(entry);
            removeStaleEntries();
        }
    }

    /**
     * An outdated entry keeps its pool in memory until its time, which may be weeks because of the retention of
     * instances.
     */
    private void removeStaleEntries() {
        if (entries.size() > 2 * filed + MAX_OLD_PLACES) {
            entries.removeIf(entry -> !isCurrent(entry));
        }
    }

    /** Number of entries, including outdated ones. */
    int size() {
        return entries.size();
    }

    void remove(Pool pool) {
        filed -= pool.deadlineEntry() == null ? 0 : 1;
        pool.setDeadlineEntry(null);
    }

    /** Removes and returns the pools scheduled until {@code now}, in order of name. */
    List<Pool> pollDue(ClusterTime now) {
        List<Pool> due = new ArrayList<>();
        PoolDeadline first = entries.peek();
        while (first != null && !first.when.isAfter(now)) {
            entries.remove();
            if (isCurrent(first)) {
                remove(first.pool);
                due.add(first.pool);
            }
            first = entries.peek();
        }
        due.sort(Comparator.comparing(Pool::name));
        return due;
    }

    /** Time of the first entry; {@link ClusterTime#NEVER} if there is none. */
    ClusterTime next() {
        PoolDeadline first = entries.peek();
        while (first != null && !isCurrent(first)) {
            entries.remove();
            first = entries.peek();
        }
        return first == null ? ClusterTime.NEVER : first.when;
    }

    private static boolean isCurrent(PoolDeadline entry) {
        return entry.pool.deadlineEntry() == entry;
    }

    /** Scheduled check of a pool. The pool refers to its current entry. */
    static final class PoolDeadline implements Comparable<PoolDeadline> {
        private final ClusterTime when;
        private final Pool pool;

        PoolDeadline(ClusterTime when, Pool pool) {
            this.when = when;
            this.pool = pool;
        }

        @Override
        public int compareTo(PoolDeadline other) {
            return when.compareTo(other.when);
        }
    }
}
