package dev.coordinator.cli.bench;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/** Recorder for latencies and failures. Not thread-safe. */
final class LatencyRecorder {

    private static final long MAX_NANOS = Duration.ofHours(2).toNanos();
    private static final int DIGITS = 3;
    private static final int MAX_KINDS_OF_FAILURE = 20;
    private static final String OTHER = "others";

    private final Histogram latencies = new Histogram(MAX_NANOS, DIGITS);
    private final Map<String, Long> failures = new TreeMap<>();

    private long responses;

    void recordResponse(long nanos) {
        responses++;
        recordWait(nanos);
    }

    /** Records a wait without a response; it counts among the latencies. */
    void recordWait(long nanos) {
        latencies.recordValue(Math.clamp(nanos, 0, MAX_NANOS));
    }

    void failed(String why, long times) {
        boolean room = failures.size() < MAX_KINDS_OF_FAILURE || failures.containsKey(why);
        failures.merge(room ? why : OTHER, times, Long::sum);
    }

    void add(LatencyRecorder other) {
        responses += other.responses;
        latencies.add(other.latencies);
        other.failures.forEach(this::failed);
    }

    long responses() {
        return responses;
    }

    /** In nanoseconds; 0 without responses. */
    long percentile(double percent) {
        return latencies.getTotalCount() == 0 ? 0 : latencies.getValueAtPercentile(percent);
    }

    /** In nanoseconds. */
    long longest() {
        return latencies.getMaxValue();
    }

    /** Number of failures by reason. */
    Map<String, Long> failures() {
        return Map.copyOf(failures);
    }

    long failed() {
        return failures.values().stream().mapToLong(Long::longValue).sum();
    }
}
