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

    /** Estimate of the TTL, in leases. A client knows only the lease, which is the TTL without the safety margin. */
    private static final double LEASES_PER_TTL = 1.5;

    /** Skipped since the last response. A skip doesn't read the clock, and gets the time of the next response. */
    private final Set<String> recent = ConcurrentHashMap.newKeySet();

    private final Map<String, Long> latestSkipNanos = new TreeMap<>();
    /** When a response last named another instance as the primary. */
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

    /** Returns the jobs whose latest skipped run may be lost, and forgets all jobs. */
    List<String> takePossiblyLost(Duration lease) {
        List<String> jobs = latestSkipNanos.entrySet().stream()
                .filter(skip -> !hadLivePrimaryAt(skip.getValue(), lease))
                .map(Map.Entry::getKey)
                .toList();
        latestSkipNanos.clear();
        return jobs;
    }

    /**
     * The cluster still names a primary for one TTL after its death. So only a response that is more than a TTL later than
     * the skip shows that a primary has lived to make the run.
     */
    private boolean hadLivePrimaryAt(long skipNanos, Duration lease) {
        return primarySeenNanos.isPresent()
                && primarySeenNanos.getAsLong() - skipNanos > lease.toNanos() * LEASES_PER_TTL;
    }
}
