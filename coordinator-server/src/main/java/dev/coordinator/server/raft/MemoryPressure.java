package dev.coordinator.server.raft;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Detector of a heap that is too full to work in. Java reports no error as long as each collection frees a little. For
 * a single thread.
 */
final class MemoryPressure {

    /** On a starved machine collections are slow too, but the heap isn't full. */
    private static final double FULL = 0.85;

    /** Share of the time from which collecting is the node's main work. */
    private static final double THRASHING = 0.5;

    private static final double SMOOTHING_NANOS = 5e8;

    private final LongSupplier pausedMillis;
    private final DoubleSupplier fullness;
    private long lastPausedMillis;
    private double share;

    /**
     * @param pausedMillis total time for which collections have stopped the process
     * @param fullness of the part of the heap with the old objects, from 0 to 1
     */
    MemoryPressure(LongSupplier pausedMillis, DoubleSupplier fullness) {
        this.pausedMillis = pausedMillis;
        this.fullness = fullness;
        lastPausedMillis = pausedMillis.getAsLong();
    }

    static MemoryPressure ofThisProcess() {
        // Those with these names report work that runs beside the application.
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().matches(".*(Cycles|Concurrent).*"))
                .toList();
        // The pools for new objects, which are full before every collection, support no threshold.
        List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
                .toList();
        return new MemoryPressure(
                () -> collectors.stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                        .sum(),
                () -> pools.stream()
                        .map(MemoryPoolMXBean::getUsage)
                        .mapToDouble(usage -> (double) usage.getUsed() / usage.getMax())
                        .max()
                        .orElse(0));
    }

    /** Returns how much of the time since the last call was spent collecting in a full heap. */
    long sample(long elapsedNanos) {
        long paused = pausedMillis.getAsLong();
        long collecting = paused > lastPausedMillis && fullness.getAsDouble() >= FULL
                ? Math.min(elapsedNanos, TimeUnit.MILLISECONDS.toNanos(paused - lastPausedMillis))
                : 0;
        lastPausedMillis = paused;
        share += (collecting - share * elapsedNanos) / Math.max(SMOOTHING_NANOS, (double) elapsedNanos);
        return collecting;
    }

    boolean isThrashing() {
        return share >= THRASHING;
    }
}
