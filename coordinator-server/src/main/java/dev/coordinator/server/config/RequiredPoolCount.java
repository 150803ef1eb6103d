package dev.coordinator.server.config;

import dev.coordinator.lease.PoolName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Count of the required pools that have no primary, added up pool by pool. Not thread-safe. */
public final class RequiredPoolCount {

    private final List<Glob> patterns;

    /** Only patterns that a pool has matched. */
    private final Map<Glob, Integer> withoutPrimary = new HashMap<>();

    public RequiredPoolCount(RequiredPools required) {
        this.patterns = required.patterns();
    }

    public void add(PoolName pool, boolean hasPrimary) {
        for (Glob pattern : patterns) {
            if (pattern.matches(pool.value())) {
                withoutPrimary.merge(pattern, hasPrimary ? 0 : 1, Integer::sum);
            }
        }
    }

    /** By pattern. A pattern that matches no pool counts as one pool without a primary. */
    public Map<String, Integer> byPattern() {
        return patterns.stream()
                .collect(Collectors.toMap(Glob::toString, pattern -> withoutPrimary.getOrDefault(pattern, 1)));
    }
}
