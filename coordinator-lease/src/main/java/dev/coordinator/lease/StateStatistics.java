package dev.coordinator.lease;

import dev.coordinator.lease.ReportedJobs.ProblemKind;
import dev.coordinator.lease.ReportedJobs.ReportedProblem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Number of pools and instances by state, added up page by page. Not thread-safe. */
public final class StateStatistics {

    /** State of a pool's lease. */
    public enum PoolState {
        /** Waits for the minimum number of candidates. */
        BOOTSTRAPPING,
        /** No instance holds the lease or is designated. */
        VACANT,
        /** An instance is designated and has yet to check in. */
        DESIGNATED,
        /** An instance holds the lease. */
        HELD,
        /** The holder is asked to stop. */
        DRAINING,
        /** No lease is granted yet after a recovery. */
        QUIET,
        /** Deleted, while its last lease may still be valid. */
        DELETED
    }

    /** State of an instance in its pool. */
    public enum InstanceState {
        /** Holds the lease. */
        PRIMARY,
        /** Holds the lease and is asked to stop. */
        DRAINING,
        /** Live and eligible. */
        STANDBY,
        /** Live and not eligible. */
        UNELECTABLE,
        /** Has not checked in for the lease TTL. */
        LOST,
        /** Has left or was evicted. */
        LEFT
    }

    private final Map<PoolState, Integer> pools = new EnumMap<>(PoolState.class);
    private final Map<InstanceState, Integer> instances = new EnumMap<>(InstanceState.class);
    private int paused;
    private final List<PoolStatistics> first = new ArrayList<>();
    private final int max;
    private int all;
    private int withoutSuccessor;
    private int idle;
    private int withoutPrimary;
    private int unableToStart;
    private int failing;
    private final Map<ProblemKind, Integer> hostProblems = new EnumMap<>(ProblemKind.class);
    private final BiConsumer<PoolName, Boolean> observer;

    /** @param observer receives the name of each pool that is added, and whether it has a primary */
    public StateStatistics(int max, BiConsumer<PoolName, Boolean> observer) {
        this.observer = observer;
        this.max = max;
        for (PoolState state : PoolState.values()) {
            pools.put(state, 0);
        }
        for (InstanceState state : InstanceState.values()) {
            instances.put(state, 0);
        }
        for (ProblemKind kind : ProblemKind.values()) {
            hostProblems.put(kind, 0);
        }
    }

    /** Number of pools by state; contains all states. */
    public Map<PoolState, Integer> pools() {
        return Collections.unmodifiableMap(pools);
    }

    /** Number of instances by state; contains all states. */
    public Map<InstanceState, Integer> instances() {
        return Collections.unmodifiableMap(instances);
    }

    public int pausedPools() {
        return paused;
    }

    /** Number of pools that have a primary and no other eligible instance. */
    public int poolsWithoutSuccessor() {
        return withoutSuccessor;
    }

    /** Number of pools that all instances have left in order. */
    public int idlePools() {
        return idle;
    }

    /** Number of pools that are vacant or wait for their designated instance, and are not idle. */
    public int poolsWithoutPrimary() {
        return withoutPrimary;
    }

    /** Number of pools in which {@linkplain JobsView#noInstanceCanStart no instance can start} the program. */
    public int poolsUnableToStart() {
        return unableToStart;
    }

    /** Number of pools whose terms {@linkplain FailedTerms#keepsFailing keep failing}. */
    public int failingPools() {
        return failing;
    }

    /** Number of instances that report a problem of their host, by its kind; contains all kinds. */
    public Map<ProblemKind, Integer> hostProblems() {
        return Collections.unmodifiableMap(hostProblems);
    }

    /** Figures of the first pools, in the order in which they were added. */
    public List<PoolStatistics> firstPools() {
        return Collections.unmodifiableList(first);
    }

    public int poolCount() {
        return all;
    }

    void add(Pool pool, ClusterTime now) {
        PoolState state = state(pool.leaseState());
        pools.merge(state, 1, Integer::sum);
        if (pool.isIdle()) {
            idle++;
        } else if (state == PoolState.VACANT || state == PoolState.DESIGNATED) {
            withoutPrimary++;
        }
        observer.accept(pool.name(), pool.held().isPresent());
        paused += pool.pause().isPresent() ? 1 : 0;
        failing += pool.keepsFailing(now) ? 1 : 0;
        int candidates = 0;
        for (Instance instance : pool.instances()) {
            instances.merge(state(pool, instance), 1, Integer::sum);
            candidates += instance.isEligible() && !pool.isPrimary(instance.id()) ? 1 : 0;
        }
        withoutSuccessor += pool.held().isPresent() && candidates == 0 ? 1 : 0;
        if (!pool.jobState().reporters().isEmpty()) {
            addHostProblems(pool);
        }
        all++;
        if (first.size() < max) {
            first.add(new PoolStatistics(
                    pool.name(),
                    pool.held().map(held -> held.grant().epoch().number()).orElse(0L),
                    candidates,
                    pool.pause().isPresent()));
        }
    }

    private void addHostProblems(Pool pool) {
        unableToStart += JobsView.noInstanceCanStart(pool) ? 1 : 0;
        JobsView.reportsOf(pool).stream()
                .flatMap(report ->
                        report.standingProblems().map(ReportedProblem::kind).distinct())
                .forEach(kind -> hostProblems.merge(kind, 1, Integer::sum));
    }

    /** Returns the kind of a lease state. */
    public static PoolState state(LeaseState leaseState) {
        return switch (leaseState) {
            case LeaseState.Held _ -> PoolState.HELD;
            case LeaseState.Draining _ -> PoolState.DRAINING;
            case LeaseState.Designated _ -> PoolState.DESIGNATED;
            case LeaseState.Vacant _ -> PoolState.VACANT;
            case LeaseState.Bootstrapping _ -> PoolState.BOOTSTRAPPING;
            case LeaseState.Quiet _ -> PoolState.QUIET;
            case LeaseState.Deleted _ -> PoolState.DELETED;
        };
    }

    private static InstanceState state(Pool pool, Instance instance) {
        if (pool.isHeldBy(instance)) {
            return pool.leaseState() instanceof LeaseState.Draining ? InstanceState.DRAINING : InstanceState.PRIMARY;
        }
        if (instance.hasLeft()) {
            return InstanceState.LEFT;
        }
        if (!instance.isLive()) {
            return InstanceState.LOST;
        }
        return instance.isEligible() ? InstanceState.STANDBY : InstanceState.UNELECTABLE;
    }

    /**
     * Figures of one pool.
     *
     * @param epoch of its primary; 0 without a primary
     * @param candidates number of eligible instances, without the primary
     */
    public record PoolStatistics(PoolName name, long epoch, int candidates, boolean isPaused) {}
}
