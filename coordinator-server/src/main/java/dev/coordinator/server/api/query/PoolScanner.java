package dev.coordinator.server.api.query;

import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.Liveness;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.time.Time;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Scanner that visits all pools for requests that count or sort them. Thread-safe. */
final class PoolScanner extends PagedScanner<PoolScanner.PoolVisitor, PoolScanner.ScannedPool> {

    private static final int POOLS_PER_PAGE = 500;
    private static final int INSTANCES_PER_PAGE = 5_000;

    PoolScanner(StateReader reader, Time time) {
        super(reader, time);
    }

    /** Collector of a result. It is called by one thread at a time, and must need little memory for many pools. */
    interface PoolVisitor {

        /** Whether it looks at instances, which costs more. */
        boolean needsInstances();

        /** Visits a pool. The instances may be missing unless it needs them. */
        void visit(PoolView pool, List<InstanceView> instances);

        /** Whether it must tell crashed instances from silent ones, which costs more for pools that have lost any. */
        default boolean needsCrashes() {
            return false;
        }

        /** Receives the instances of the pool that is visited next whose process has died, if it needs them. */
        default void crashed(Set<InstanceId> instances) {}
    }

    record ScannedPool(PoolView view, List<InstanceView> instances, Set<InstanceId> crashed) {}

    static List<InstanceView> instances(LeaseStateMachine machine, PoolName pool) {
        return machine.instances(pool, Optional.empty(), ClusterLimits.FIXED.instancesPerPool())
                .orElse(List.of());
    }

    @Override
    protected ScannedPage<ScannedPool> page(
            LeaseStateMachine machine, Optional<PoolName> after, List<PoolVisitor> visitors) {
        List<ScannedPool> page = read(machine, after, visitors.stream().anyMatch(PoolVisitor::needsInstances));
        if (visitors.stream().anyMatch(PoolVisitor::needsCrashes)) {
            page.replaceAll(pool -> withCrashes(machine, pool));
        }
        return pageOf(page);
    }

    private static ScannedPool withCrashes(LeaseStateMachine machine, ScannedPool pool) {
        if (pool.instances().stream().allMatch(instance -> instance.live() || instance.left())) {
            return pool;
        }
        Set<InstanceId> crashed =
                machine.snapshotOf(pool.view().name()).orElseThrow().pools().get(0).instances().stream()
                        .filter(instance -> instance.liveness() == Liveness.DIED)
                        .map(InstanceSnapshot::id)
                        .collect(Collectors.toSet());
        return new ScannedPool(pool.view(), pool.instances(), crashed);
    }

    /** Reads the next pools; none after the last one. */
    static List<ScannedPool> read(LeaseStateMachine machine, Optional<PoolName> after, boolean withInstances) {
        List<ScannedPool> page = new ArrayList<>();
        int room = INSTANCES_PER_PAGE;
        for (PoolView view : machine.list("", after, POOLS_PER_PAGE)) {
            List<InstanceView> instances = withInstances ? instances(machine, view.name()) : List.of();
            page.add(new ScannedPool(view, instances, Set.of()));
            room -= instances.size();
            if (room <= 0) {
                break;
            }
        }
        return page;
    }

    @Override
    protected PoolName nameOf(ScannedPool pool) {
        return pool.view().name();
    }

    @Override
    protected void visit(PoolVisitor visitor, ScannedPool pool) {
        visitor.crashed(pool.crashed());
        visitor.visit(pool.view(), pool.instances());
    }
}
