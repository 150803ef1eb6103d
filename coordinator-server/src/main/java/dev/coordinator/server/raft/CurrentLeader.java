package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The current leader, as the apply thread last reported it. Can be read without the lock of the JRaft node, which
 * elections hold.
 */
final class CurrentLeader {

    private static final long POLL_MILLIS = 20;

    /** Much longer than an election, and than the time between two heartbeats. */
    private static final long LONG_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long STABLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private volatile Optional<PeerId> leader = Optional.empty();
    private volatile long lastContactNanos = System.nanoTime();
    private volatile long changedNanos = lastContactNanos;
    private volatile Runnable knownListener = () -> {};

    /** Calls {@code listener} on the apply thread whenever a leader becomes known. To be called once. */
    void onKnown(Runnable listener) {
        knownListener = listener;
    }

    Optional<PeerId> current() {
        return leader;
    }

    /** Records a message from another node that leads. */
    void recordContact() {
        lastContactNanos = System.nanoTime();
    }

    /**
     * Whether this node has neither led nor received a message from a leader for a long time. {@link #current} may
     * still name a leader then, for example if this node was frozen.
     */
    boolean isSilentForLong() {
        return System.nanoTime() - lastContactNanos >= LONG_SILENCE_NANOS;
    }

    /** Whether there has been no message from a leader, and no change of leader, for this long. */
    boolean isSilentFor(Duration time) {
        return System.nanoTime() - lastContactNanos >= time.toNanos();
    }

    /** Whether the leader has been the same for a minute. */
    boolean isStable() {
        return leader.isPresent() && System.nanoTime() - changedNanos >= STABLE_NANOS;
    }

    void set(Optional<PeerId> now) {
        synchronized (this) {
            leader = now;
            lastContactNanos = System.nanoTime();
            changedNanos = lastContactNanos;
            notifyAll();
        }
        if (now.isPresent()) {
            knownListener.run();
        }
    }

    /**
     * Waits until another node than {@code self} leads.
     *
     * @return whether that happened within {@code atMost} and before {@code shouldAbort} was true
     */
    synchronized boolean awaitOtherThan(PeerId self, Duration atMost, BooleanSupplier shouldAbort)
            throws InterruptedException {
        long end = System.nanoTime() + atMost.toNanos();
        while (leader.filter(other -> !other.equals(self)).isEmpty()) {
            if (System.nanoTime() - end >= 0 || shouldAbort.getAsBoolean()) {
                return false;
            }
            wait(POLL_MILLIS);
        }
        return true;
    }
}
