package dev.coordinator.lease;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Ledger of the sizes of all pools: their sums, the part of each caller, and the order in which pools give up what they
 * don't need. It follows from the pools, so snapshots don't contain it.
 */
final class StateLedger {
    private static final Comparator<Pool> OLDEST_DEPARTURE_FIRST = Comparator.<Pool>comparingLong(
                    pool -> pool.countedSize().oldestDepartureMillis())
            .thenComparing(Pool::name);
    private static final Comparator<Pool> LARGEST_PAST_FIRST = Comparator.<Pool>comparingLong(
                    pool -> -pool.countedSize().pastBytes())
            .thenComparing(Pool::name);

    private final TreeSet<Pool> withDeparted = new TreeSet<>(OLDEST_DEPARTURE_FIRST);
    private final TreeSet<Pool> withPast = new TreeSet<>(LARGEST_PAST_FIRST);
    private final Map<Integer, Long> chargedByAccount = new HashMap<>();
    private long neededBytes;
    private long decisionBytes;
    private long vacantBytes;
    private long departedBytes;
    private long pastBytes;

    /** Counts a pool again. Must be called after each change of its size. */
    void recount(Pool pool) {
        replaceSize(pool, PoolSize.of(pool));
    }

    void remove(Pool pool) {
        replaceSize(pool, PoolSize.NONE);
    }

    private void replaceSize(Pool pool, PoolSize size) {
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
        neededBytes += size.neededBytes() - before.neededBytes();
        decisionBytes += size.decisionBytes() - before.decisionBytes();
        vacantBytes += size.vacantBytes() - before.vacantBytes();
        departedBytes += size.departedBytes() - before.departedBytes();
        pastBytes += size.pastBytes() - before.pastBytes();
        addToAccount(pool.share().account(), size.chargedBytes() - before.chargedBytes());
    }

    /** Lets a pool count towards another caller. */
    void transfer(Pool pool, int account) {
        addToAccount(pool.share().account(), -pool.countedSize().chargedBytes());
        pool.setShare(pool.share().withAccount(account));
        addToAccount(account, pool.countedSize().chargedBytes());
    }

    private void addToAccount(int account, long bytes) {
        if (bytes != 0 && chargedByAccount.merge(account, bytes, Long::sum) == 0) {
            chargedByAccount.remove(account);
        }
    }

    long chargedBytesOf(int account) {
        return chargedByAccount.getOrDefault(account, 0L);
    }

    /** The part of the budget that is taken: all that the cluster must not forget, and the room that pools keep. */
    long takenBytes() {
        return neededBytes + decisionBytes + vacantBytes;
    }

    long decisionBytes() {
        return decisionBytes;
    }

    long departedBytes() {
        return departedBytes;
    }

    long pastBytes() {
        return pastBytes;
    }

    long totalBytes() {
        return neededBytes + decisionBytes + departedBytes + pastBytes;
    }

    Optional<Pool> poolWithOldestDeparture() {
        return withDeparted.isEmpty() ? Optional.empty() : Optional.of(withDeparted.first());
    }

    Optional<Pool> poolWithLargestPast() {
        return withPast.isEmpty() ? Optional.empty() : Optional.of(withPast.first());
    }
}
