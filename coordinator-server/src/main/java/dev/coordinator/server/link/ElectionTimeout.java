package dev.coordinator.server.link;

import com.google.common.collect.Comparators;
import java.time.Duration;

/**
 * Election timeout of one node: how long the leader may be silent, and how long a leader waits for a majority. Unless the
 * operator has set it, it follows the slowest link of the node. Thread-safe.
 *
 * <p>TCP sends a lost packet again after a round trip and 200 ms, and doubles that time if it is lost again. Two losses
 * in a row and a third one in the other direction delay the response to a heartbeat until six round trips and 920 ms after
 * the previous heartbeat. With 2 % loss that happens every few minutes, and must not cause an election.
 *
 * <p>Nodes need not agree on the timeout. Heartbeats keep the interval that the {@linkplain #base base} gives them, and no
 * read or lease relies on the time for which a node leads.
 */
public final class ElectionTimeout {

    public static final Duration DEFAULT = Duration.ofMillis(600);

    /** A busy machine may need some milliseconds to respond, which must not slow down a failover on one network. */
    static final Duration DISTANT = Duration.ofMillis(40);

    /** A link near the limit must not change the timeout with each measurement. */
    private static final Duration NEAR_AGAIN = Duration.ofMillis(30);

    /** On a machine that is short of CPU, slow and fast responses alternate. The timeout must suit the slow ones. */
    private static final Duration SHORTEN_AFTER = Duration.ofSeconds(10);

    /** Leaves room for a drained node's delay and a second round within the 20 s of guarantee 10. */
    private static final Duration MAX = Duration.ofSeconds(4);

    private static final Duration RETRANSMISSIONS = Duration.ofSeconds(1);
    private static final int ROUND_TRIPS = 6;
    private static final long STEP_MILLIS = 100;

    private final Duration base;
    private final boolean isFixed;
    private volatile Duration current;
    private long neededAtNanos;

    private ElectionTimeout(Duration base, boolean isFixed) {
        this.base = base;
        this.isFixed = isFixed;
        this.current = base;
    }

    public static ElectionTimeout fixed(Duration timeout) {
        return new ElectionTimeout(timeout, true);
    }

    public static ElectionTimeout followingLinks(Duration base) {
        return new ElectionTimeout(base, false);
    }

    /** The timeout with which a link of this round trip may lose packets; zero if any timeout will do. */
    public static Duration neededFor(Duration roundTrip) {
        return roundTrip.compareTo(DISTANT) < 0 ? Duration.ZERO : forDistantLink(roundTrip);
    }

    private static Duration forDistantLink(Duration roundTrip) {
        long millis = RETRANSMISSIONS.plus(roundTrip.multipliedBy(ROUND_TRIPS)).toMillis();
        return Comparators.min(MAX, Duration.ofMillis(Math.round((double) millis / STEP_MILLIS) * STEP_MILLIS));
    }

    /**
     * Whether a leader stays leader over this link while no packet is lost. The time counts from the sending of one
     * heartbeat until the response to the next.
     */
    static boolean suffices(Duration timeout, Duration roundTrip) {
        return roundTrip.multipliedBy(5).compareTo(timeout.multipliedBy(2)) < 0;
    }

    /** The timeout on one network. Heartbeats, checks of the leader and the limits for slow work derive from it. */
    public Duration base() {
        return base;
    }

    public Duration current() {
        return current;
    }

    /** How much the links add to the base; zero on one network. */
    public Duration extension() {
        return current.minus(base);
    }

    public boolean isFixed() {
        return isFixed;
    }

    /** Adapts to the round trip of the slowest link, and returns whether the timeout has changed. */
    public synchronized boolean follow(Duration roundTrip, long nowNanos) {
        boolean isDistant = roundTrip.compareTo(extension().isZero() ? DISTANT : NEAR_AGAIN) >= 0;
        Duration wanted = isDistant && !isFixed ? Comparators.max(base, forDistantLink(roundTrip)) : base;
        if (wanted.compareTo(current) < 0 && nowNanos - neededAtNanos < SHORTEN_AFTER.toNanos()) {
            return false;
        }
        neededAtNanos = nowNanos;
        boolean isJitter = !wanted.equals(base) && wanted.minus(current).abs().toMillis() <= STEP_MILLIS;
        if (wanted.equals(current) || isJitter) {
            return false;
        }
        current = wanted;
        return true;
    }
}
