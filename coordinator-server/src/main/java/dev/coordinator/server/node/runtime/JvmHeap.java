package dev.coordinator.server.node.runtime;

import dev.coordinator.server.api.cluster.ClusterContext.LocalNode.HeapSpace;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;

/** Heap of this process. */
final class JvmHeap {
    /** Read once, because some collectors report a maximum that varies, and the budget of the state must not. */
    static final long MAX_BYTES = Runtime.getRuntime().maxMemory();

    private static final List<MemoryPoolMXBean> POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();

    private JvmHeap() {}

    /** The present use includes garbage, so this reports what the latest collections have left. */
    static HeapSpace read() {
        long retained = 0;
        for (MemoryPoolMXBean pool : POOLS) {
            MemoryUsage afterCollection = pool.getCollectionUsage();
            retained += afterCollection == null ? 0 : afterCollection.getUsed();
        }
        return new HeapSpace(retained, MAX_BYTES);
    }
}
