package dev.coordinator.lease;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Ledger of the sizes of all pools: their sums, the part of each caller, and the order in which pools give up what they
 * don't need. It follows from the pools, so snapshots don't contain it.
 */
final class StateLedger {

    private final Supplier<StateBudget> budget;
    private final TreeMap<Integer, Long> chargedByAccount = new TreeMap<>();
    private final Map<Integer, Long> borrowedByAccount = new HashMap<>();
    private final Map<Integer, ForgettingOrder> orderByAccount = new HashMap<>();
    private final TreeSet<ForgettingOrder> orders = new TreeSet<>(ForgettingOrder.LARGEST_FIRST);
    private RulesVersion rules = RulesVersion.V1;
    private long chargedBytes;
    private long decisionBytes;
    private long borrowedBytes;
    private long totalBytes;

    StateLedger(Supplier<StateBudget> budget) {
        this.budget = budget;
    }

    /** Counts all pools again, by other rules. */
    void setRules(RulesVersion newRules, Collection<Pool> pools) {
        pools.forEach(this::remove);
        rules = newRules;
        pools.forEach(this::add);
    }

    boolean usesRules(RulesVersion version) {
        return rules.isAtLeast(version);
    }

    /** Counts a pool as it is, with what it has borrowed. */
    void add(Pool pool) {
        replaceSize(pool, sizeOf(pool));
        addBorrowed(pool, pool.share().borrowedBytes());
    }

    void remove(Pool pool) {
        replaceSize(pool, PoolSize.NONE);
        addBorrowed(pool, -pool.share().borrowedBytes());
    }

    /**
     * Counts a pool again. Must be called after each change of its size. What it gains beyond the limit of its caller is
     * borrowed from the reserve, and is the first that it returns.
     */
    void recount(Pool pool) {
        PoolSize size = sizeOf(pool);
        long gained = size.chargedBytes() - pool.countedSize().chargedBytes();
        replaceSize(pool, size);
        if (gained != 0 && usesRules(RulesVersion.V7) && budget.get().isSet()) {
            long before = pool.share().borrowedBytes();
            long borrowed = isWithinLimit(pool.share().account()) ? 0 : Math.max(0, before + gained);
            pool.setShare(pool.share().withBorrowed(borrowed));
            addBorrowed(pool, borrowed - before);
        }
    }

    private PoolSize sizeOf(Pool pool) {
        return PoolSize.of(pool, rules);
    }

    private void replaceSize(Pool pool, PoolSize size) {
        PoolSize before = pool.countedSize();
        if (size.equals(before)) {
            pool.setCountedSize(before);
            return;
        }
        reorder(pool, size);
        totalBytes += size.totalBytes() - before.totalBytes();
        decisionBytes += size.decisionBytes() - before.decisionBytes();
        chargedBytes += size.chargedBytes() - before.chargedBytes();
        addToAccount(chargedByAccount, pool, size.chargedBytes() - before.chargedBytes());
    }

    /** Up to version 6 of the rules, all callers share one order. */
    private void reorder(Pool pool, PoolSize size) {
        int account = usesRules(RulesVersion.V7) ? pool.share().account() : PoolShare.NO_ACCOUNT;
        ForgettingOrder order = orderByAccount.computeIfAbsent(account, ForgettingOrder::new);
        orders.remove(order);
        order.resize(pool, size);
        if (order.bytes() > 0) {
            orders.add(order);
        } else {
            orderByAccount.remove(account);
        }
    }

    /** Lets a pool count towards another caller. */
    void transfer(Pool pool, int account) {
        PoolSize size = pool.countedSize();
        remove(pool);
        pool.setShare(pool.share().withAccount(account));
        replaceSize(pool, size);
        addBorrowed(pool, pool.share().borrowedBytes());
    }

    private void addBorrowed(Pool pool, long bytes) {
        borrowedBytes += bytes;
        addToAccount(borrowedByAccount, pool, bytes);
    }

    private static void addToAccount(Map<Integer, Long> sums, Pool pool, long bytes) {
        if (bytes != 0 && sums.merge(pool.share().account(), bytes, Long::sum) == 0) {
            sums.remove(pool.share().account());
        }
    }

    long chargedBytesOf(int account) {
        return chargedByAccount.getOrDefault(account, 0L);
    }

    long borrowedBytesOf(int account) {
        return borrowedByAccount.getOrDefault(account, 0L);
    }

    /** Bytes to which a caller that holds these may grow. */
    long growthLimit(long heldBytes) {
        return StateBudget.shareOf(budget.get().bytes(), takenBytes() - heldBytes);
    }

    boolean isWithinLimit(int account) {
        return chargedBytesOf(account) <= growthLimit(chargedBytesOf(account));
    }

    /** The part of the budget that is taken: all that the cluster must not forget, and the room that pools keep. */
    long takenBytes() {
        return chargedBytes + decisionBytes;
    }

    long decisionBytes() {
        return decisionBytes;
    }

    long borrowedBytes() {
        return borrowedBytes;
    }

    long totalBytes() {
        return totalBytes;
    }

    /** That of the caller with the most to forget; empty if nothing can be forgotten. */
    Optional<ForgettingOrder> nextToForget() {
        return orders.isEmpty() ? Optional.empty() : Optional.of(orders.first());
    }

    StateUsage usage() {
        int largest = chargedByAccount.isEmpty()
                ? PoolShare.NO_ACCOUNT
                : Collections.max(chargedByAccount.entrySet(), Map.Entry.comparingByValue())
                        .getKey();
        return new StateUsage(totalBytes, takenBytes(), budget.get(), largest, chargedBytesOf(largest), rules);
    }
}
