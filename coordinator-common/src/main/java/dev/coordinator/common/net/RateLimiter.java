package dev.coordinator.common.net;

import dev.coordinator.time.Time;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Rate limiter with a token bucket for each caller: some actions at once, then a number per second.
 *
 * <p>Remembers {@value #MAX_CALLERS} callers and forgets the one that was idle longest first. Thread-safe.
 */
public final class RateLimiter {

    /** Failures of one caller that {@link #ofFailures} allows at once. */
    public static final int MAX_FAILURES = 20;

    private static final int MAX_CALLERS = 10_000;
    private static final int WHOLE_PERCENT = 100;

    private final int burst;
    private final long tokenNanos;
    private final Time time;

    /** When the bucket of each caller is full again. */
    private final Map<String, Long> fullAtNanos = new LinkedHashMap<>(16, 0.75f, true) {

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > MAX_CALLERS;
        }
    };

    /**
     * Creates a limiter whose buckets are full.
     *
     * @param burst size of each bucket
     */
    public RateLimiter(int perSecond, int burst, Time time) {
        this.burst = burst;
        this.tokenNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
        this.time = time;
    }

    /** For repeated failures, such as failed authentications: {@value #MAX_FAILURES} at once, then one a second. */
    public static RateLimiter ofFailures(Time time) {
        return new RateLimiter(1, MAX_FAILURES, time);
    }

    /** For log lines that clients can cause: one a second, so that they can't fill the disk. */
    public static RateLimiter ofLogLines(Time time) {
        return new RateLimiter(1, 1, time);
    }

    /** Takes a token that all callers share; false if there is none. */
    public boolean tryAcquire() {
        return tryAcquire("");
    }

    /** Takes a token; false if there is none. */
    public boolean tryAcquire(String caller) {
        return acquire(caller, WHOLE_PERCENT) == 0;
    }

    /**
     * Takes a token, or takes none and returns how long to wait for one.
     *
     * @param sharePercent part of the tokens that such an action may use, so that less important ones are rejected
     *     sooner
     * @return in nanoseconds; 0: a token was taken
     */
    public synchronized long acquire(String caller, int sharePercent) {
        long now = time.nanoTime();
        long missing = missingNanos(caller, now);
        long allowed = Math.max(0, (long) burst * sharePercent * tokenNanos / WHOLE_PERCENT - tokenNanos);
        if (missing > allowed) {
            return missing - allowed;
        }
        fullAtNanos.put(caller, now + missing + tokenNanos);
        return 0;
    }

    /** Whether {@link #tryAcquire(String)} would return false. */
    public synchronized boolean isExhausted(String caller) {
        return missingNanos(caller, time.nanoTime()) > (burst - 1) * tokenNanos;
    }

    /** Returns the time until the bucket is full. */
    private long missingNanos(String caller, long now) {
        Long fullAt = fullAtNanos.get(caller);
        return fullAt == null ? 0 : Math.max(0, fullAt - now);
    }
}
