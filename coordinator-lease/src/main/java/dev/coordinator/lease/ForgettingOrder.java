package dev.coordinator.lease;

import java.util.Comparator;
import java.util.TreeSet;

/** What the cluster may forget of one caller's pools, in the order in which it does. */
final class ForgettingOrder {

    static final Comparator<ForgettingOrder> LARGEST_FIRST =
            Comparator.<ForgettingOrder>comparingLong(order -> -order.bytes()).thenComparingInt(order -> order.account);

    private static final Comparator<Pool> OLDEST_DEPARTURE_FIRST = Comparator.<Pool>comparingLong(
                    pool -> pool.countedSize().oldestDepartureMillis())
            .thenComparing(Pool::name);
    private static final Comparator<Pool> LARGEST_PAST_FIRST = Comparator.<Pool>comparingLong(
                    pool -> -pool.countedSize().pastBytes())
            .thenComparing(Pool::name);

    private final int account;
    private final TreeSet<Pool> withDeparted = new TreeSet<>(OLDEST_DEPARTURE_FIRST);
    private final TreeSet<Pool> withPast = new TreeSet<>(LARGEST_PAST_FIRST);
    private long departedBytes;
    private long pastBytes;

    ForgettingOrder(int account) {
        this.account = account;
    }

    /** Gives the pool its new size, on which its place depends. */
    void resize(Pool pool, PoolSize size) {
        PoolSize before = pool.countedSize();
        boolean movesInDeparted = size.oldestDepartureMillis() != before.oldestDepartureMillis();
        boolean movesInPast = size.pastBytes() != before.pastBytes();
        if (movesInDeparted) {
            withDeparted.remove(pool);
        }
        if (movesInPast) {
            withPast.remove(pool);
        }
        pool.setCountedSize(size);
        if (movesInDeparted && size.departedBytes() > 0) {
            withDeparted.add(pool);
        }
        if (movesInPast && size.pastBytes() > 0) {
            withPast.add(pool);
        }
        departedBytes += size.departedBytes() - before.departedBytes();
        pastBytes += size.pastBytes() - before.pastBytes();
    }

    long bytes() {
        return departedBytes + pastBytes;
    }

    /** Departed instances and the past of pools compete for the same room, and the one that has more of it gives way. */
    boolean isDepartedNext() {
        return departedBytes >= pastBytes;
    }

    Pool nextPool() {
        return isDepartedNext() ? withDeparted.first() : withPast.first();
    }
}
