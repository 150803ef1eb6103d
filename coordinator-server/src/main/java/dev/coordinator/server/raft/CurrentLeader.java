package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The current leader, as the apply thread last reported it. Can be read without the lock of the JRaft node, which
 * elections hold.
 */
final class CurrentLeader {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** Much longer than an election, and than the time between two heartbeats. */
    private static final long LONG_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long STABLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Time time;

    private volatile Optional<TermLeader> leader = Optional.empty();
    private volatile Optional<PeerId> latest = Optional.empty();
    private volatile long lastContactNanos;
    private volatile long changedNanos;
    private volatile Runnable knownListener = () -> {};
    private volatile Runnable changeListener = () -> {};

    /** A leader with the term in which it leads. */
    record TermLeader(PeerId peer, long term) {}

    CurrentLeader(Time time) {
        this.time = time;
        this.lastContactNanos = time.nanoTime();
        this.changedNanos = lastContactNanos;
    }

    /** Calls {@code listener} on the apply thread whenever a leader becomes known. To be called once. */
    void onKnown(Runnable listener) {
        knownListener = listener;
    }

    /** Calls {@code listener} on the apply thread whenever a leader becomes known or is lost. To be called once. */
    void onChange(Runnable listener) {
        changeListener = listener;
    }

    Optional<PeerId> current() {
        return leader.map(TermLeader::peer);
    }

    Optional<TermLeader> withTerm() {
        return leader;
    }

    /** The current leader, or else the last one. */
    Optional<PeerId> latest() {
        return latest;
    }

    /** Records a message from another node that leads. */
    void recordContact() {
        lastContactNanos = time.nanoTime();
    }

    /**
     * Whether this node has neither led nor received a message from a leader for a long time. {@link #current} may
     * still name a leader then, for example if this node was frozen.
     */
    boolean isSilentForLong() {
        return time.nanoTime() - lastContactNanos >= LONG_SILENCE_NANOS;
    }

    /** Time since the last message from a leader, or since the last change of leader. */
    Duration silence() {
        return time.since(lastContactNanos);
    }

    /** Whether the leader has been the same for a minute. */
    boolean isStable() {
        return leader.isPresent() && time.nanoTime() - changedNanos >= STABLE_NANOS;
    }

    void set(PeerId peer, long term) {
        change(Optional.of(new TermLeader(peer, term)));
    }

    void clear() {
        change(Optional.empty());
    }

    private void change(Optional<TermLeader> now) {
        synchronized (this) {
            leader = now;
            latest = now.isPresent() ? now.map(TermLeader::peer) : latest;
            lastContactNanos = time.nanoTime();
            changedNanos = lastContactNanos;
            notifyAll();
        }
        changeListener.run();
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
        long end = time.nanoTime() + atMost.toNanos();
        while (current().filter(other -> !other.equals(self)).isEmpty()) {
            if (time.nanoTime() - end >= 0 || shouldAbort.getAsBoolean()) {
                return false;
            }
            time.waitOn(this, POLL_INTERVAL);
        }
        return true;
    }
}
