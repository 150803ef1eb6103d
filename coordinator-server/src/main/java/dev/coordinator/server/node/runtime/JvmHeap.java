package dev.coordinator.server.node.runtime;

import dev.coordinator.server.api.cluster.ClusterContext.LocalNode.HeapSpace;
import dev.coordinator.server.api.text.MemoryFindings;
import dev.coordinator.time.Time;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Heap of this process.
 *
 * <p>The present use includes garbage, so this reports what the latest collections have left. But the default collector
 * empties its old generation only when that is full, which may be days ago. So if a finding depends on that figure, this
 * class asks for a collection. Each pauses the node, so it does that rarely.
 */
final class JvmHeap {
    /** Read once, because some collectors report a maximum that varies, and the budget of the state must not. */
    static final long MAX_BYTES = Runtime.getRuntime().maxMemory();

    static final Duration MIN_COLLECTION_INTERVAL = Duration.ofMinutes(10);

    private static final List<MemoryPoolMXBean> POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();

    /** Of the serial and the parallel collector. The others collect old objects long before the heap is full. */
    private static final List<String> RARELY_COLLECTED_POOLS = List.of("Tenured Gen", "PS Old Gen");

    private final Supplier<HeapSample> samples;
    private final Runnable collector;
    private final Time time;
    private long collectedNanos;

    JvmHeap(Time time) {
        this(JvmHeap::sample, System::gc, time);
    }

    JvmHeap(Supplier<HeapSample> samples, Runnable collector, Time time) {
        this.samples = samples;
        this.collector = collector;
        this.time = time;
        this.collectedNanos = time.nanoTime() - MIN_COLLECTION_INTERVAL.toNanos();
    }

    synchronized HeapSpace read() {
        HeapSample sample = samples.get();
        if (sample.mayMislead() && time.nanoTime() - collectedNanos >= MIN_COLLECTION_INTERVAL.toNanos()) {
            collectedNanos = time.nanoTime();
            collector.run();
            sample = samples.get();
        }
        return new HeapSpace(sample.retainedBytes(), sample.maxBytes());
    }

    private static HeapSample sample() {
        long retained = 0;
        long old = 0;
        for (MemoryPoolMXBean pool : POOLS) {
            MemoryUsage afterCollection = pool.getCollectionUsage();
            retained += afterCollection == null ? 0 : afterCollection.getUsed();
            old += RARELY_COLLECTED_POOLS.contains(pool.getName())
                    ? pool.getUsage().getUsed()
                    : 0;
        }
        return new HeapSample(retained, old, MAX_BYTES);
    }

    /**
     * @param retainedBytes what the latest collections have left
     * @param oldBytes present use of an old generation that is collected only when it is full; 0: there is none
     */
    record HeapSample(long retainedBytes, long oldBytes, long maxBytes) {
        /** Whether a finding may be outdated, or a problem may be missing. */
        boolean mayMislead() {
            boolean hasFinding = 100 * retainedBytes >= MemoryFindings.HEAP_WARNING_PERCENT * maxBytes;
            return oldBytes > 0 && (hasFinding || 100 * oldBytes >= MemoryFindings.HEAP_PROBLEM_PERCENT * maxBytes);
        }
    }
}
