package dev.coordinator.client.internal;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Queue of the calls of one guarded job that a wait at the start has delayed. They keep their distance, so that the delay
 * doesn't make them overlap. Only the Spring starter uses it. Thread-safe.
 */
public final class LateCalls {

    /** Late calls give up this part of their distance. So they catch up even if one of them never returns. */
    private static final int CATCH_UP_DIVISOR = 100;

    private static final Duration UNKNOWN = Duration.ofDays(1);

    /** Those that have not returned, the oldest first. */
    private final Set<LateCall> calls = new LinkedHashSet<>();
    /** Arrival of the latest call that has begun sooner than it was due. */
    private long referenceNanos;
    /** How late that call has begun. */
    private Duration lateness = UNKNOWN;

    /** Whether a call that arrives now is late too. */
    public synchronized boolean delays(long nowNanos) {
        return !calls.isEmpty() && latenessAt(nowNanos).compareTo(Duration.ZERO) > 0;
    }

    public synchronized LateCall add(long nowNanos) {
        if (lateness.equals(UNKNOWN)) {
            referenceNanos = nowNanos;
        }
        LateCall call = new LateCall(nowNanos);
        calls.add(call);
        return call;
    }

    private Duration latenessAt(long arrivalNanos) {
        return lateness.minusNanos((arrivalNanos - referenceNanos) / CATCH_UP_DIVISOR);
    }

    /** Place of a call in the queue. Close it when the call has returned or is skipped. */
    public final class LateCall implements AutoCloseable {

        private final long arrivalNanos;

        private LateCall(long arrivalNanos) {
            this.arrivalNanos = arrivalNanos;
        }

        public boolean isOldest() {
            synchronized (LateCalls.this) {
                return calls.iterator().next().equals(this);
            }
        }

        /** Call it when jobs may begin. The oldest call begins at once, and the others follow at their distance from it. */
        public Duration remainingWait(long nowNanos) {
            synchronized (LateCalls.this) {
                Duration waited = Duration.ofNanos(nowNanos - arrivalNanos);
                Duration remaining = latenessAt(arrivalNanos).minus(waited);
                if (remaining.isNegative()) {
                    return Duration.ZERO;
                }
                if (!isOldest()) {
                    return remaining;
                }
                referenceNanos = arrivalNanos;
                lateness = waited;
                return Duration.ZERO;
            }
        }

        @Override
        public void close() {
            synchronized (LateCalls.this) {
                calls.remove(this);
            }
        }
    }
}
