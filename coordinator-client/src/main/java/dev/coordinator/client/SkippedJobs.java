package dev.coordinator.client;

import dev.coordinator.client.LeaseClock.LeaseTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Wrapped jobs that this instance has skipped since its last grant. A wrapped call has no due time, so a run that no
 * instance has made can only be reported. Any thread may call {@link #add}; the rest belongs to the event loop.
 */
final class SkippedJobs {

    private static final int MAX_JOBS = 100;

    /** Skipped since the last response. A call doesn't read the clock, so it has the time of the next one. */
    private final Set<String> recent = ConcurrentHashMap.newKeySet();

    private final Map<String, Long> latestSkipNanos = new TreeMap<>();
    private OptionalLong primarySeenNanos = OptionalLong.empty();

    /** @param job its name, or that of its class */
    void add(String job) {
        if (!recent.contains(job) && recent.size() < MAX_JOBS) {
            recent.add(job);
        }
    }

    void responseReceived(LeaseTime now, boolean namesOtherPrimary) {
        for (String job : List.copyOf(recent)) {
            recent.remove(job);
            String name = job.replaceFirst("(.*)\\$\\$Lambda.*", "a lambda in $1");
            if (latestSkipNanos.size() < MAX_JOBS || latestSkipNanos.containsKey(name)) {
                latestSkipNanos.put(name, now.earliestNanos());
            }
        }
        if (namesOtherPrimary) {
            primarySeenNanos = OptionalLong.of(now.earliestNanos());
        }
    }

    /**
     * Returns the jobs that no primary may have run, and forgets all. The cluster names a dead primary for one more TTL,
     * which is the lease and its safety margin.
     */
    List<String> takeUnattended(Duration lease) {
        long doubtNanos = lease.toNanos() * 3 / 2;
        List<String> jobs = latestSkipNanos.entrySet().stream()
                .filter(skip ->
                        primarySeenNanos.isEmpty() || primarySeenNanos.getAsLong() - skip.getValue() <= doubtNanos)
                .map(Map.Entry::getKey)
                .toList();
        latestSkipNanos.clear();
        return jobs;
    }
}
