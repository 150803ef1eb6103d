package dev.coordinator.server.webhook;

import dev.coordinator.server.outbox.Outbox.WebhookName;
import dev.coordinator.server.webhook.WebhookTransport.DeliveryResult;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Circuit breaker for one receiver. After a failure it pauses requests, for longer and longer, and then allows one at a
 * time until one succeeds. For one thread.
 */
final class CircuitBreaker {

    private static final Logger LOG = LoggerFactory.getLogger(CircuitBreaker.class);

    private final WebhookName webhook;
    private final String host;
    private final Backoff backoff;
    private int streak;
    private long failedAt;
    private long pausedUntil;
    private boolean gone;

    CircuitBreaker(WebhookName webhook, String host, Backoff backoff) {
        this.webhook = webhook;
        this.host = host;
        this.backoff = backoff;
    }

    boolean isFailing() {
        return streak > 0;
    }

    /** Whether the receiver wants no more events. */
    boolean isGone() {
        return gone;
    }

    /** How long to wait before the next request; 0 if it can be sent at {@code now}. */
    long remainingPause(long now) {
        return Math.max(0, pausedUntil - now);
    }

    /** The receiver accepted or rejected a message, so it works. */
    void recordResponse() {
        if (streak > 0) {
            LOG.info("event=webhook-recovered webhook={} host={} failures={}", webhook, host, streak);
        }
        streak = 0;
        pausedUntil = 0;
    }

    /** An attempt that began at {@code sentAt} failed. Several that were in flight together count once. */
    void recordFailure(long sentAt, long now, DeliveryResult result) {
        if (streak == 0) {
            LOG.warn("event=webhook-failing webhook={} host={} why=\"{}\"", webhook, host, result.why());
        }
        if (streak == 0 || sentAt > failedAt) {
            streak++;
            failedAt = now;
        }
        pausedUntil = Math.max(pausedUntil, now + backoff.delayNanos(streak, result.retryDelay()));
    }

    /** The receiver wants no more events. */
    void markGone() {
        LOG.warn("event=webhook-gone webhook={} host={}", webhook, host);
        gone = true;
    }

    /** Returns to the initial state. */
    void reset() {
        streak = 0;
        pausedUntil = 0;
        gone = false;
    }

    /**
     * Exponential backoff with jitter: the delay doubles with each failure up to a minute, and half of it is random.
     */
    record Backoff(RandomGenerator random) {

        static final long INITIAL_NANOS = TimeUnit.SECONDS.toNanos(1);
        static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(1);

        /** Maximum delay that a receiver can request. */
        static final long MAX_RETRY_AFTER_NANOS = TimeUnit.MINUTES.toNanos(5);

        private static final int MAX_DOUBLINGS = 6;

        /**
         * @param failures number of failures in a row, at least 1
         * @param asked minimum delay that the receiver requested
         */
        long delayNanos(int failures, Duration asked) {
            long whole = Math.min(MAX_NANOS, INITIAL_NANOS << Math.min(failures - 1, MAX_DOUBLINGS));
            long drawn = whole / 2 + random.nextLong(whole / 2 + 1);
            return Math.max(drawn, Math.min(MAX_RETRY_AFTER_NANOS, asked.toNanos()));
        }
    }
}
