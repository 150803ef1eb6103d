package dev.coordinator.common.text;

/**
 * Figure by which a node and {@code coordctl doctor} judge a disk.
 *
 * @param statistic its name for people
 */
public record TypicalLatency(String statistic, long micros) {

    /** With fewer writes the 99th percentile is the longest write, and a single one means little. */
    private static final int MIN_WRITES_FOR_P99 = 100;

    public static TypicalLatency of(long writes, long medianMicros, long p99Micros) {
        return writes >= MIN_WRITES_FOR_P99
                ? new TypicalLatency("p99", p99Micros)
                : new TypicalLatency("median", medianMicros);
    }
}
