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
 * <p><em>Growth</em> must fit into the budget, of which a caller gets nine tenths of what the others have left. When an
 * instance departs, its pool <em>keeps its room</em> for a while, so its return or its replacement needs none. The
 * <em>work</em> of a pool may use a reserve above the budget, which callers share by the same formula: its checkpoints, its
 * reports, and instances with which it <em>regains</em> its former size. The <em>decisions</em> of operators have room of
 * their own above that.
 *
 * <p>The reserve also admits a replacement that comes early or late, or is up to twice as large. When the state is a
 * tenth above the budget, evictions are refused, and other operations no longer record who requested them. In a full
 * cluster, an instance remembers only its last two replaced processes. An older one can join again, unless it was
 * evicted or holds the lease.
 */
public final class BudgetRules {
    /** Field that a refusal names. */
    public static final String FIELD = "state_bytes";

    public static final String REMEDY = "delete pools that are no longer needed, or raise -Xmx on all nodes";

    private static final String FOR_CALLER = "for this caller";
    private static final String FROM_RESERVE = "from the reserve for this caller";
    private static final String FOR_DECISIONS = "for cordons and evictions";

    /** Lets an address, a counter or a checkpoint become some characters longer in a full cluster. */
    private static final long TOLERANCE_BYTES = 64;

    /** Longer than a deployment, the eviction of a pod or a usual outage of a network takes. */
    static final long KEEP_ROOM_MILLIS = 15 * 60_000;

    private final Pools pools;
    private final StateLedger ledger;

    BudgetRules(Pools pools, StateLedger ledger) {
        this.pools = pools;
        this.ledger = ledger;
    }

    /** Returns why the cluster has no room for a new pool that needs these bytes beside itself; empty if it has. */
    Optional<Refusal> refusalOfNewPool(PoolName name, int account, long bytes) {
        return refusalOfGrowth(ledger.chargedBytesOf(account), StateSize.ofNewPool(name) + bytes);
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
        return regains
                ? refusalOfReserve(pool, account, bytes)
                : refusalOfGrowth(heldWith(pool, account), beyondKeptRoom(pool, bytes));
    }

    private Optional<Refusal> refusalOfGrowth(long heldBytes, long bytes) {
        return refusalAbove(FOR_CALLER, ledger.growthLimit(heldBytes), heldBytes, bytes);
    }

    /** Returns why not even the reserve has room for these bytes; empty if it has. */
    Optional<Refusal> refusalOfReserve(Pool pool, int account, long bytes) {
        long beyondKept = beyondKeptRoom(pool, bytes);
        return servesWork()
                ? refusalOfWork(pool, account, beyondKept)
                : refusalOfCommonReserve(pool, account, beyondKept);
    }

    /** Whether checkpoints and reports count as work. Up to version 6 of the rules, they are growth. */
    boolean servesWork() {
        return budget().isSet() && ledger.usesRules(RulesVersion.V7);
    }

    /**
     * Returns why neither the budget nor the reserve has room for the work of a pool; empty if one has. The other callers
     * together count like one, so they always leave a part of the reserve. The ceiling limits the sum.
     */
    Optional<Refusal> refusalOfWork(Pool pool, int account, long bytes) {
        int own = pool.share().account();
        long booked = account == own || account == PoolShare.NO_ACCOUNT
                ? ledger.borrowedBytesOf(own)
                : ledger.borrowedBytesOf(account) + pool.share().borrowedBytes();
        long held = heldWith(pool, account);
        // What a pool has borrowed stays booked until its size changes, although the budget may have room for it by
        // now.
        long borrowed = Math.min(booked, Math.max(0, held - ledger.growthLimit(held)));
        long reserve = budget().reserveBytes();
        long share = StateBudget.shareOf(
                reserve, Math.min(ledger.borrowedBytes() - booked, StateBudget.shareOf(reserve, 0)));
        long belowCeiling = Math.max(0, budget().ceilingBytes() - ledger.takenBytes());
        return refusalOfGrowth(held, bytes)
                .flatMap(full -> refusalAbove(FROM_RESERVE, Math.min(share, borrowed + belowCeiling), borrowed, bytes));
    }

    /** Notes that an instance is about to store a larger report. That must not make the replacement of another look like growth. */
    void noteLargerReport(Pool pool, long bytes) {
        long peak = pool.share().peakBytes();
        pool.setShare(pool.share()
                .withPeak(Math.max(peak, Math.min(peak, pool.countedSize().livingBytes()) + bytes)));
    }

    /** Notes that its checkpoints change their size. That takes no room from its instances. */
    void noteCheckpoints(Pool pool, long bytes) {
        if (bytes != 0 && servesWork()) {
            pool.setShare(pool.share().resizedBy(bytes));
        }
    }

    /** The rule of version 6, by which one caller can use up the reserve. */
    private Optional<Refusal> refusalOfCommonReserve(Pool pool, int account, long bytes) {
        long heldBytes = heldWith(pool, account);
        long decisionsInOwnRoom = Math.min(ledger.decisionBytes(), budget().bytes() / 10);
        long takenByOthers = ledger.takenBytes() - decisionsInOwnRoom - heldBytes;
        long leftByOthers = Math.max(0, budget().reserveLimitBytes() - takenByOthers);
        return refusalAbove(FOR_CALLER, Math.min(leftByOthers, budget().reserveLimitOfCallerBytes()), heldBytes, bytes);
    }

    /** Cordons keep departed instances beside their replacements, so even kept room must end at the ceiling. */
    private long beyondKeptRoom(Pool pool, long bytes) {
        return ledger.takenBytes() <= budget().ceilingBytes()
                ? bytes - pool.countedSize().vacantBytes()
                : bytes;
    }

    /**
     * Returns why the cluster has no room for an operation; empty if it has. Only an eviction can be refused, because each
     * adds an incarnation that the cluster must remember.
     */
    Optional<Refusal> refusalOfOperation(Pool pool, Operation operation) {
        return operation instanceof Operation.Evict evict
                ? pool.instance(evict.instance())
                        .filter(instance -> !instance.isEvicted())
                        .flatMap(instance -> refusalOfDecision(StateSize.ofNewEviction(instance)))
                : Optional.empty();
    }

    boolean hasRoomFor(Requester requester) {
        return refusalOfDecision(StateSize.of(requester)).isEmpty();
    }

    Optional<Refusal> refusalOfDecision(long bytes) {
        long takenByPools = ledger.takenBytes() - ledger.decisionBytes();
        return refusalAbove(
                FOR_DECISIONS,
                Math.max(0, budget().decisionLimitBytes() - takenByPools),
                ledger.decisionBytes(),
                bytes);
    }

    private Optional<Refusal> refusalAbove(String purpose, long limitBytes, long heldBytes, long bytes) {
        return !budget().isSet() || bytes <= 0 || heldBytes + bytes <= limitBytes
                ? Optional.empty()
                : Optional.of(new Refusal(purpose, limitBytes, heldBytes + bytes, budget().bytes()));
    }

    /** Needed bytes of a caller once this pool counts towards it. */
    private long heldWith(Pool pool, int account) {
        int own = pool.share().account();
        return account == own || account == PoolShare.NO_ACCOUNT
                ? ledger.chargedBytesOf(own)
                : ledger.chargedBytesOf(account) + pool.countedSize().chargedBytes();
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
        if (ledger.isWithinLimit(pool.share().account())) {
            pool.setShare(pool.share().withPeak(livingBytes));
        }
    }

    /** Lets a pool keep the room of the instances that have departed since it was counted, until its time has passed. */
    void updateKeptRoom(Pool pool, ClusterTime now) {
        if (!budget().isSet()) {
            return;
        }
        if (!pool.share().deadline().isAfter(now)) {
            pool.setShare(pool.share().withoutKeptRoom());
        }
        long livingBefore = pool.countedSize().livingBytes();
        if (pool.share().peakBytes() > 0 && PoolSize.livingBytesOf(pool) < livingBefore) {
            pool.setShare(pool.share().keepingRoom(livingBefore, now.plusMillis(KEEP_ROOM_MILLIS)));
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
        pools.setPolicy(pools.policy().with(budget().changedTo(bytes, sizeToKeep())));
    }

    /** Counts the state by other rules. If it is larger by these, it keeps all that it has, as under a new budget. */
    void setRules(RulesVersion rules) {
        long before = ledger.takenBytes();
        ledger.setRules(rules, pools.all());
        long added = ledger.takenBytes() - before;
        if (budget().isSet() && added > 0) {
            pools.setPolicy(pools.policy().with(new StateBudget(budget().bytes(), budget().excessBytes() + added)));
        }
    }

    /** The instance that has departed last may be about to be replaced. */
    private static long newestDepartedBytes(Pool pool) {
        return pool.instances().stream()
                .filter(instance -> !instance.isLive())
                .max(Comparator.comparing(Instance::lastCheckIn))
                .map(StateSize::of)
                .orElse(0L);
    }

    /** Forgets what the cluster doesn't need, until the state is below its ceiling. */
    void enforceCeiling(ApplyContext context) {
        if (!budget().isSet()) {
            return;
        }
        while (ledger.totalBytes() > budget().ceilingBytes()
                && ledger.nextToForget().isPresent()) {
            ForgettingOrder order = ledger.nextToForget().orElseThrow();
            Pool pool = order.nextPool();
            pools.beforeChange(pool);
            if (order.isDepartedNext()) {
                pool.forget(context, pool.oldestDeparted().orElseThrow());
                pools.reschedule(context, pool);
            } else {
                pool.forgetSomePast();
                ledger.recount(pool);
            }
        }
        if (budget().excessBytes() > 0) {
            pools.setPolicy(pools.policy().with(budget().shrunkTo(sizeToKeep())));
        }
    }

    /** The room that pools keep may be more than the departed instances that the state still has. */
    private long sizeToKeep() {
        return Math.max(ledger.totalBytes(), ledger.takenBytes());
    }

    private StateBudget budget() {
        return pools.policy().stateBudget();
    }

    /**
     * Refusal of a request for lack of room.
     *
     * @param purpose what the limit is for
     * @param bytes what would be needed for that purpose
     */
    record Refusal(String purpose, long limitBytes, long bytes, long budgetBytes) {
        CommandResult toRejection() {
            return new CommandResult.Rejected(
                    RejectionReason.LIMIT_REACHED, List.of(new Violation(FIELD, limit(), Long.toString(bytes))));
        }

        /** For a check-in that is applied without the part that doesn't fit. */
        String message() {
            return "the cluster is full: " + limit() + ", not " + bytes + "; " + REMEDY;
        }

        private String limit() {
            return "at most " + limitBytes + " bytes of state " + purpose + ", of the cluster's budget of "
                    + budgetBytes;
        }
    }
}
