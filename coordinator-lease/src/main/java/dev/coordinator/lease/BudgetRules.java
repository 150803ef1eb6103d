package dev.coordinator.lease;

import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.CommandResult.Violation;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Rules of the {@link StateBudget}: which requests may enlarge the state, and what the cluster forgets to stay below its
 * ceiling. Until the cluster has a budget, they allow everything and change nothing.
 *
 * <p>A request finds room in one of two ways. <em>Growth</em> must fit into the budget, of which a caller gets nine
 * tenths of what the others have left. A pool that only <em>regains</em> its former size, as when an instance replaces
 * a dead one, may also use a reserve above the budget.
 */
public final class BudgetRules {
    /** Field that a refusal names. */
    public static final String FIELD = "state_bytes";

    public static final String REMEDY = "delete pools that are no longer needed, or raise -Xmx on all nodes";

    /** Lets an address, a counter or a checkpoint become some characters longer in a full cluster. */
    private static final long TOLERANCE_BYTES = 64;

    private final Pools pools;
    private final StateLedger ledger;

    BudgetRules(Pools pools, StateLedger ledger) {
        this.pools = pools;
        this.ledger = ledger;
    }

    /** Returns why the cluster has no room for a new pool that needs these bytes beside itself; empty if it has. */
    Optional<Refusal> refusalOfNewPool(PoolName name, int account, long bytes) {
        return refusalOfGrowth(ledger.neededBytesOf(account), StateSize.ofNewPool(name) + bytes);
    }

    /**
     * Returns why the cluster has no room for a new instance in this pool; empty if it has. A dead instance counts as
     * live until its TTL has passed, so one that is overdue already makes way for its replacement.
     */
    Optional<Refusal> refusalOfNewInstance(Pool pool, Command.CheckIn checkIn, ClusterTime now) {
        long overdueBytes = 0;
        for (Instance instance : pool.instances()) {
            if (instance.isLive() && !instance.isFresh(now)) {
                overdueBytes = Math.max(overdueBytes, StateSize.of(instance));
            }
        }
        return refusal(pool, checkIn.account(), StateSize.ofNewInstance(checkIn), overdueBytes);
    }

    /** Returns why the cluster has no room for more bytes of an instance or of checkpoints; empty if it has. */
    Optional<Refusal> refusalOfMore(Pool pool, int account, long bytes) {
        return refusal(pool, account, bytes, 0);
    }

    /** A replacement may be twice as large as the gap that it fills, because a new release may have more labels. */
    private Optional<Refusal> refusal(Pool pool, int account, long bytes, long overdueBytes) {
        long livingBytes = pool.countedSize().livingBytes() - overdueBytes;
        boolean regains = livingBytes + bytes / 2 <= pool.share().peakBytes() + TOLERANCE_BYTES;
        return regains ? refusalOfReserve(pool, account, bytes) : refusalOfGrowth(heldWith(pool, account), bytes);
    }

    private Optional<Refusal> refusalOfGrowth(long heldBytes, long bytes) {
        return refusalAbove(growthLimit(heldBytes), heldBytes, bytes);
    }

    /** Needed bytes to which a caller that holds these may grow. */
    private long growthLimit(long heldBytes) {
        long leftByOthers = Math.max(0, budget().bytes() - (ledger.neededBytes() - heldBytes));
        return leftByOthers - leftByOthers / 10;
    }

    /** Returns why not even the reserve has room for these bytes; empty if it has. */
    Optional<Refusal> refusalOfReserve(Pool pool, int account, long bytes) {
        long heldBytes = heldWith(pool, account);
        long leftByOthers = Math.max(0, budget().reserveLimitBytes() - (ledger.neededBytes() - heldBytes));
        return refusalAbove(Math.min(leftByOthers, budget().reserveLimitOfCallerBytes()), heldBytes, bytes);
    }

    private Optional<Refusal> refusalAbove(long limitBytes, long heldBytes, long bytes) {
        return !budget().isSet() || bytes <= 0 || heldBytes + bytes <= limitBytes
                ? Optional.empty()
                : Optional.of(new Refusal(limitBytes, heldBytes + bytes, budget().bytes()));
    }

    /** Needed bytes of a caller once this pool counts towards it. */
    private long heldWith(Pool pool, int account) {
        int own = pool.share().account();
        return account == own || account == PoolShare.NO_ACCOUNT
                ? ledger.neededBytesOf(own)
                : ledger.neededBytesOf(account) + pool.countedSize().neededBytes();
    }

    /** Lets a pool count towards the caller that has made it larger. */
    void charge(Pool pool, int account) {
        if (budget().isSet()
                && account != PoolShare.NO_ACCOUNT
                && account != pool.share().account()) {
            ledger.transfer(pool, account);
        }
    }

    /** Remembers the size to which a pool has grown. What it has got from the reserve doesn't count. */
    void notePeak(Pool pool) {
        long livingBytes = pool.countedSize().livingBytes();
        if (!budget().isSet() || livingBytes <= pool.share().peakBytes()) {
            return;
        }
        long heldBytes = ledger.neededBytesOf(pool.share().account());
        if (heldBytes <= growthLimit(heldBytes)) {
            pool.setShare(pool.share().withPeak(livingBytes));
        }
    }

    /** Sets the budget. The first one takes each pool with the size that it has. */
    void setBudget(long bytes) {
        if (!budget().isSet()) {
            for (Pool pool : pools.all()) {
                pools.beforeChange(pool);
                pool.setShare(pool.share().withPeak(pool.countedSize().livingBytes() + newestDepartedBytes(pool)));
            }
        }
        pools.setPolicy(pools.policy().with(budget().changedTo(bytes, ledger.totalBytes())));
    }

    /** The instance that has departed last may be about to be replaced. */
    private static long newestDepartedBytes(Pool pool) {
        return pool.instances().stream()
                .filter(instance -> !instance.isLive())
                .max(Comparator.comparing(Instance::lastCheckIn))
                .map(StateSize::of)
                .orElse(0L);
    }

    /**
     * Forgets what the cluster doesn't need, until the state is below its ceiling. Departed instances and the past of
     * pools compete for the same room, and the one that has more of it gives way. So neither displaces all of the other.
     */
    void enforceCeiling(ApplyContext context) {
        if (!budget().isSet()) {
            return;
        }
        while (ledger.totalBytes() > budget().ceilingBytes() && ledger.totalBytes() > ledger.neededBytes()) {
            if (ledger.departedBytes() >= ledger.pastBytes()) {
                Pool pool = ledger.poolWithOldestDeparture().orElseThrow();
                pools.beforeChange(pool);
                pool.forget(context, pool.oldestDeparted().orElseThrow());
                pools.reschedule(context, pool);
            } else {
                Pool pool = ledger.poolWithLargestPast().orElseThrow();
                pools.beforeChange(pool);
                pool.forgetSomePast();
                ledger.recount(pool);
            }
        }
        if (budget().excessBytes() > 0) {
            pools.setPolicy(pools.policy().with(budget().shrunkTo(ledger.totalBytes())));
        }
    }

    private StateBudget budget() {
        return pools.policy().stateBudget();
    }

    /**
     * Refusal of a request for lack of room.
     *
     * @param limitBytes what the caller may hold
     * @param bytes what it would hold
     */
    record Refusal(long limitBytes, long bytes, long budgetBytes) {
        CommandResult toRejection() {
            return new CommandResult.Rejected(
                    RejectionReason.LIMIT_REACHED, List.of(new Violation(FIELD, limit(), Long.toString(bytes))));
        }

        /** For a check-in that is applied without the part that doesn't fit. */
        String message() {
            return "the cluster is full: " + limit() + ", not " + bytes + "; " + REMEDY;
        }

        private String limit() {
            return "at most " + limitBytes + " bytes of state for this caller, of the cluster's budget of "
                    + budgetBytes;
        }
    }
}
