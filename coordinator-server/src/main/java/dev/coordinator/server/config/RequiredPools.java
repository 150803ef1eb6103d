package dev.coordinator.server.config;

import dev.coordinator.lease.PoolName;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pools that should always have a primary, by patterns for their names. Any other pool may be idle or missing.
 *
 * @param patterns in the order of the configuration
 */
public record RequiredPools(List<Glob> patterns) {

    public static final RequiredPools NONE = new RequiredPools(List.of());

    /** Each pattern is a time series, and is compared with every pool at each scrape. */
    static final int MAX_PATTERNS = 100;

    private static final String NO_PATTERN = "none";

    public RequiredPools {
        patterns = List.copyOf(patterns);
    }

    /** Reads patterns that are separated by commas, or {@code none}. Empty if {@code text} is anything else. */
    public static Optional<RequiredPools> parse(String text) {
        if (text.equals(NO_PATTERN)) {
            return Optional.of(NONE);
        }
        List<String> texts =
                Stream.of(text.strip().split(",")).map(String::strip).distinct().toList();
        return !texts.isEmpty()
                        && texts.size() <= MAX_PATTERNS
                        && texts.stream().allMatch(RequiredPools::isPattern)
                ? Optional.of(new RequiredPools(texts.stream().map(Glob::parse).toList()))
                : Optional.empty();
    }

    private static boolean isPattern(String text) {
        try {
            var _ = new PoolName(text.replace('*', 'x'));
            return true;
        } catch (IllegalArgumentException matchesNoPool) {
            return false;
        }
    }

    public boolean contains(String pool) {
        return Glob.anyMatches(patterns, pool);
    }

    /** In the format of {@link #parse}. */
    String text() {
        return patterns.isEmpty()
                ? NO_PATTERN
                : patterns.stream().map(Glob::toString).collect(Collectors.joining(","));
    }
}
