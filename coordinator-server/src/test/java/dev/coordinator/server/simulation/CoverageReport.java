package dev.coordinator.server.simulation;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** How often each {@link CoverageItem} was seen. */
final class CoverageReport {

    private final Map<CoverageItem, Count> counts = new EnumMap<>(CoverageItem.class);

    private static final class Count {
        private long times;
    }

    void count(CoverageItem coverageItem) {
        count(coverageItem, 1);
    }

    void count(CoverageItem coverageItem, long times) {
        counts.computeIfAbsent(coverageItem, each -> new Count()).times += times;
    }

    long of(CoverageItem coverageItem) {
        Count count = counts.get(coverageItem);
        return count == null ? 0 : count.times;
    }

    void add(CoverageReport other) {
        other.counts.forEach((coverageItem, count) -> count(coverageItem, count.times));
    }

    /** Items seen less often than that. */
    List<CoverageItem> below(long min) {
        List<CoverageItem> rare = new ArrayList<>();
        for (CoverageItem coverageItem : CoverageItem.values()) {
            if (of(coverageItem) < min) {
                rare.add(coverageItem);
            }
        }
        return rare;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (CoverageItem coverageItem : CoverageItem.values()) {
            text.append(String.format("%,15d  %s%n", of(coverageItem), coverageItem.description()));
        }
        return text.toString();
    }
}
