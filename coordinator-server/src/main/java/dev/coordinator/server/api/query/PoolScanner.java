package dev.coordinator.server.api.query;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.time.Time;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Scanner that visits all pools for requests that count or sort them. Thread-safe. */
public final class PoolScanner extends PagedScanner<PoolScanner.PoolVisitor, PoolScanner.ScannedPool> {

    private static final int POOLS_PER_PAGE = 500;
    private static final int INSTANCES_PER_PAGE = 5_000;

    public PoolScanner(StateReader reader, Time time) {
        super(reader, time);
    }

    /** Collector of a result. It is called by one thread at a time, and must need little memory for many pools. */
    public interface PoolVisitor {

        /** Whether it looks at instances, which costs more. */
        default boolean needsInstances() {
            return true;
        }

        /** Visits a pool. The instances may be missing unless it needs them. */
        void visit(PoolView pool, List<InstanceView> instances);
    }

    public record ScannedPool(PoolView view, List<InstanceView> instances) {}

    public static List<InstanceView> instances(LeaseStateMachine machine, PoolName pool) {
        return machine.instances(pool, Optional.empty(), ClusterLimits.FIXED.instancesPerPool())
                .orElse(List.of());
    }

    @Override
    protected ScannedPage<ScannedPool> page(
            LeaseStateMachine machine, Optional<PoolName> after, List<PoolVisitor> visitors) {
        return pageOf(read(machine, after, visitors.stream().anyMatch(PoolVisitor::needsInstances)));
    }

    /** Reads the next pools; none after the last one. */
    static List<ScannedPool> read(LeaseStateMachine machine, Optional<PoolName> after, boolean withInstances) {
        List<ScannedPool> page = new ArrayList<>();
        int room = INSTANCES_PER_PAGE;
        for (PoolView view : machine.list("", after, POOLS_PER_PAGE)) {
            List<InstanceView> instances = withInstances ? instances(machine, view.name()) : List.of();
            page.add(new ScannedPool(view, instances));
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
        visitor.visit(pool.view(), pool.instances());
    }
}
