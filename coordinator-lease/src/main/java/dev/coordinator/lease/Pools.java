package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.LeaseStateMachine.IncrementalSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** All pools, in order of name, with the queue of their deadlines. */
final class Pools {

    /** More than the second after which the leader appends an entry in any case. */
    private static final long EXACT_AHEAD_MILLIS = 2_000;

    private final TreeMap<String, Pool> byName = new TreeMap<>();

    /** Names that contain a dot, each written backwards, so that names with the same end are neighbours. */
    private final TreeSet<String> dottedBackwards = new TreeSet<>();

    private final DeadlineQueue due = new DeadlineQueue();
    private final StateLedger ledger = new StateLedger(() -> policy().stateBudget());
    private final BudgetRules budgetRules = new BudgetRules(this, ledger);
    private final ClusterLimits clusterLimits;
    private final ClusterTime quietUntil;
    private final List<IncrementalSnapshot> snapshots = new ArrayList<>(0);
    private long checkpointBytes;
    private ClusterPolicy policy = ClusterPolicy.NONE;
    private Optional<LackOfJobRoom> lackOfJobRoom = Optional.empty();

    /** Creates an empty set. Pools that are created before {@code quietUntil} grant no lease until then. */
    Pools(ClusterLimits clusterLimits, ClusterTime quietUntil) {
        this.clusterLimits = clusterLimits;
        this.quietUntil = quietUntil;
    }

    /**
     * Creates a pool. After a recovery it is quiet first, because a lease of a lost pool of this name may still be
     * valid.
     */
    Pool create(ApplyContext context, PoolName name, int account) {
        LeaseState leaseState = quietUntil.isAfter(context.now())
                ? new LeaseState.Quiet(quietUntil, Trigger.of(ChangeCause.FIRST))
                : LeaseState.Vacant.first(context.now());
        Pool pool = new Pool(name, leaseState);
        pool.setStatedLease(policy.ttlCap().initialLease());
        add(pool);
        budgetRules.charge(pool, account);
        recordChange(context, pool, ChangeKind.POOL_CREATED);
        return pool;
    }

    void restore(Pool pool, ClusterTime now) {
        add(pool);
        countCheckpoints(pool);
        ledger.add(pool);
        schedule(pool, now);
    }

    /** Gives a pool that was just deleted the checkpoints and the lease of a new one. */
    void resetDeleted(Pool pool) {
        setCheckpoints(pool, PoolCheckpoints.NONE);
        pool.setStatedLease(policy.ttlCap().initialLease());
    }

    void setCheckpoints(Pool pool, PoolCheckpoints checkpoints) {
        checkpointBytes -= PoolCheckpoints.storedBytes(pool.checkpoints().values());
        pool.setCheckpoints(checkpoints);
        countCheckpoints(pool);
    }

    private void countCheckpoints(Pool pool) {
        checkpointBytes += PoolCheckpoints.storedBytes(pool.checkpoints().values());
    }

    /** Size of all checkpoints, as it counts towards the limit of the cluster. */
    long checkpointBytes() {
        return checkpointBytes;
    }

    void note(LackOfJobRoom lack) {
        lackOfJobRoom = Optional.of(lack);
    }

    /** The latest one. */
    Optional<LackOfJobRoom> lackOfJobRoom() {
        return lackOfJobRoom;
    }

    private void add(Pool pool) {
        String name = pool.name().value();
        byName.put(name, pool);
        pool.setPreferredSite(policy.preferredSiteOf(name));
        if (name.contains(".")) {
            dottedBackwards.add(backwards(name));
        }
    }

    boolean hasPoolBelow(PoolName parent) {
        String end = backwards("." + parent.value());
        String next = dottedBackwards.ceiling(end);
        return next != null && next.startsWith(end);
    }

    private static String backwards(String name) {
        return new StringBuilder(name).reverse().toString();
    }

    /** Processes all pools whose deadline has passed. */
    void applyDue(ApplyContext context) {
        due.pollDue(context.now()).forEach(pool -> applyDue(context, pool));
    }

    /** Applies the effects of time to a pool; no effect if no deadline has passed. */
    void applyDue(ApplyContext context, Pool pool) {
        beforeChange(pool);
        new LeaseTransitions(context, pool).applyDue();
        new SwitchoverSchedule(context, pool).runIfDue();
        reschedule(context, pool);
    }

    /**
     * Removes or reschedules a pool, and counts its size. Must be called when it may have an earlier deadline than
     * before, or be empty.
     */
    void reschedule(ApplyContext context, Pool pool) {
        budgetRules.updateKeptRoom(pool, context.now());
        pool.removeForgottenInstances(context);
        if (pool.isRemovable()) {
            byName.remove(pool.name().value());
            dottedBackwards.remove(backwards(pool.name().value()));
            due.remove(pool);
            ledger.remove(pool);
            recordChange(context, pool, ChangeKind.POOL_REMOVED);
        } else {
            new LeaseTransitions(context, pool).startFailbackIfDue();
            schedule(pool, context.now());
            ledger.recount(pool);
        }
    }

    private static void recordChange(ApplyContext context, Pool pool, ChangeKind kind) {
        pool.recordChange(context, kind, Trigger.NONE, Optional.empty(), Optional.empty(), 0);
    }

    private void schedule(Pool pool, ClusterTime now) {
        due.schedule(pool, pool.nextDeadline(now));
    }

    /**
     * Moves the first entries of the queue if renewals have extended their deadlines. Otherwise the leader would commit
     * an empty log entry for each. Only entries of the near future are checked, so each pool once in a lease.
     */
    void postponeEarlyEntries(ClusterTime now) {
        ClusterTime horizon = now.plusMillis(EXACT_AHEAD_MILLIS);
        while (!due.next().isAfter(horizon)) {
            Pool pool = due.firstPool();
            ClusterTime deadline = pool.nextDeadline(now);
            if (!deadline.isAfter(due.next())) {
                return;
            }
            due.remove(pool);
            due.schedule(pool, deadline);
        }
    }

    ClusterTime nextDeadline() {
        return due.next();
    }

    ClusterTime quietUntil() {
        return quietUntil;
    }

    /** Finds a pool, which the caller may change. */
    Optional<Pool> find(PoolName name) {
        Optional<Pool> pool = Optional.ofNullable(byName.get(name.value()));
        if (pool.isPresent()) {
            beforeChange(pool.get());
        }
        return pool;
    }

    /** Must be called before a change of a pool that {@link #find} did not return. */
    void beforeChange(Pool pool) {
        for (IncrementalSnapshot snapshot : snapshots) {
            snapshot.beforeChange(pool);
        }
    }

    IncrementalSnapshot beginSnapshot(StateSnapshot frame, Function<PoolSnapshot, byte[]> encoder) {
        return new IncrementalSnapshot(frame, byName.values(), encoder, snapshots);
    }

    /** Pools in order of name, starting with {@code prefix} or after {@code last}, whichever is later. */
    NavigableMap<String, Pool> from(String prefix, Optional<PoolName> last) {
        return last.filter(name -> name.value().compareTo(prefix) >= 0)
                .map(name -> byName.tailMap(name.value(), false))
                .orElseGet(() -> byName.tailMap(prefix, true));
    }

    /** Pools whose names start with {@code prefix}, in order of name. The list is a copy. */
    List<Pool> withPrefix(String prefix) {
        return List.copyOf(byName.subMap(prefix, prefix + Character.MAX_VALUE).values());
    }

    boolean usesRules(RulesVersion version) {
        return ledger.usesRules(version);
    }

    ClusterPolicy policy() {
        return policy;
    }

    /** Applies to pools that are added later. The caller updates the existing ones. */
    void setPolicy(ClusterPolicy newPolicy) {
        policy = newPolicy;
    }

    Collection<Pool> all() {
        return byName.values();
    }

    int size() {
        return byName.size();
    }

    StateLedger ledger() {
        return ledger;
    }

    BudgetRules budgetRules() {
        return budgetRules;
    }

    ClusterLimits limits() {
        return clusterLimits;
    }

    /**
     * Queue of pools, ordered by their next deadline.
     *
     * <p>An entry is never later than the deadline of its pool, but may be earlier: a renewal extends deadlines and does
     * not update the queue. When an early entry is reached, the pool is checked and scheduled again. This never affects
     * results: checking a pool before its deadline has no effect, and pools with passed deadlines are processed in order of
     * name.
     */
    static final class DeadlineQueue {

        /** Number of outdated entries that are always tolerated, regardless of the number of pools. */
        private static final int MAX_STALE_ENTRIES = 16;

        private final PriorityQueue<PoolDeadline> entries = new PriorityQueue<>();
        private int scheduledPools;

        /** Schedules {@code pool} for {@code due} or earlier. */
        void schedule(Pool pool, ClusterTime due) {
            PoolDeadline before = pool.deadlineEntry();
            if (before == null ? !due.equals(ClusterTime.NEVER) : before.when.isAfter(due)) {
                scheduledPools += before == null ? 1 : 0;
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
            if (entries.size() > 2 * scheduledPools + MAX_STALE_ENTRIES) {
                entries.removeIf(entry -> !isCurrent(entry));
            }
        }

        /** Number of entries, including outdated ones. */
        int size() {
            return entries.size();
        }

        void remove(Pool pool) {
            scheduledPools -= pool.deadlineEntry() == null ? 0 : 1;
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

        /** Pool of the entry whose time {@link #next} has just returned. */
        Pool firstPool() {
            return entries.element().pool;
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
}
