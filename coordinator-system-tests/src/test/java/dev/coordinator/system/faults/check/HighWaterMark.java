package dev.coordinator.system.faults.check;

import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** Highest value that was observed before a given time. */
final class HighWaterMark {

    private final NavigableMap<Long, Long> byTime = new TreeMap<>();

    <T> HighWaterMark(Collection<T> observations, ToLongFunction<T> time, ToLongFunction<T> value) {
        observations.forEach(each -> byTime.merge(time.applyAsLong(each), value.applyAsLong(each), Math::max));
        long highest = 0;
        for (Map.Entry<Long, Long> entry : byTime.entrySet()) {
            highest = Math.max(highest, entry.getValue());
            entry.setValue(highest);
        }
    }

    /** Returns 0 if there was none. */
    long before(long time) {
        Map.Entry<Long, Long> entry = byTime.lowerEntry(time);
        return entry == null ? 0 : entry.getValue();
    }
}
