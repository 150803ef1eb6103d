package dev.coordinator.client;

import static com.google.common.collect.Comparators.max;
import static com.google.common.collect.Comparators.min;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Back-off policy: how long to wait for a response, how long before a retry, and how to spread the requests of many
 * clients.
 */
record BackoffPolicy(Duration maxAttemptTimeout, RandomGenerator random) {

    /** Minimum distance between requests, after a burst of {@link #MAX_BURST}. */
    static final Duration MIN_SPACING = Duration.ofMillis(50);

    static final int MAX_BURST = 4;

    private static final Duration MIN_TIMEOUT = Duration.ofMillis(250);
    private static final Duration MIN_HOLDER_TIMEOUT = Duration.ofMillis(100);
    private static final Duration MAX_BACK_OFF = Duration.ofSeconds(5);
    private static final Duration MAX_HOLDER_BACK_OFF = Duration.ofSeconds(1);
    private static final Duration MAX_HINT = Duration.ofSeconds(30);
    private static final int MAX_TIMEOUT_FACTOR = 4;
    private static final int START_ATTEMPTS = 21;

    /**
     * Returns a third of the interval, and more after failures. Otherwise a cluster that responds slowly would never
     * get through, because some requests void the responses to those before them.
     */
    Duration attemptTimeout(int failures, Duration interval) {
        Duration first = max(MIN_TIMEOUT, interval.dividedBy(3));
        return min(maxAttemptTimeout, first.multipliedBy(Math.min(MAX_TIMEOUT_FACTOR, 1 + failures / 2)));
    }

    /** Returns a timeout that allows several attempts in what is left of the lease. */
    Duration holderAttemptTimeout(int failures, Duration interval, Duration leaseLeft) {
        Duration share = max(MIN_HOLDER_TIMEOUT, leaseLeft.dividedBy(4));
        return min(share, attemptTimeout(failures, interval));
    }

    Duration backOff(int failures) {
        return randomized(ceiling(failures, MAX_BACK_OFF));
    }

    /** Stays below a second at first, so that the wait for the role doesn't miss a node that starts in time. */
    Duration startBackOff(int failures) {
        return backOff(failures <= START_ATTEMPTS ? Math.min(failures, 4) : failures);
    }

    Duration holderBackOff(int failures, Duration leaseLeft) {
        return randomized(min(leaseLeft.dividedBy(8), ceiling(failures, MAX_HOLDER_BACK_OFF)));
    }

    /**
     * Returns the delay that the node requested plus some back-off, so that not all clients return at the same time.
     */
    Duration retryDelay(Duration retryAfter, Duration backOff) {
        return min(MAX_HINT, retryAfter).plus(backOff);
    }

    /** Returns a random time in the first third of the interval. */
    Duration jitter(Duration interval) {
        return fraction(min(MAX_BACK_OFF, interval.dividedBy(3)), 0);
    }

    /**
     * Returns the pause of a primary whose node has failed. With {@link #standbySpread}, it keeps the clients of that
     * node from connecting at the same time.
     */
    Duration holderSpread(Duration interval, Duration leaseLeft) {
        return fraction(min(spreadUnit(interval), leaseLeft.dividedBy(8)), 0);
    }

    /** Returns the pause of a standby whose node has failed: after the primaries, within a third of the interval. */
    Duration standbySpread(Duration interval) {
        return fraction(spreadUnit(interval).multipliedBy(5), 0.2);
    }

    private static Duration spreadUnit(Duration interval) {
        return min(Duration.ofSeconds(1), interval.dividedBy(15));
    }

    private static Duration ceiling(int failures, Duration longest) {
        return min(longest, MIN_SPACING.multipliedBy(1L << Math.min(failures, 10)));
    }

    private Duration randomized(Duration ceiling) {
        return max(MIN_SPACING.dividedBy(2), fraction(ceiling, 0.5));
    }

    private Duration fraction(Duration of, double from) {
        return Duration.ofNanos((long) (of.toNanos() * (from + random.nextDouble() * (1 - from))));
    }
}
