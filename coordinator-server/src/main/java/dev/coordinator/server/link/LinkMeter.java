package dev.coordinator.server.link;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.link.LinkState.VotingAbility;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Optional;

/**
 * Meter of the link to one other node. Thread-safe. Times are those of {@link System#nanoTime}.
 *
 * <p>A lost packet, a handshake or a busy machine only ever make a request slower. So the round trip is the shortest of
 * the latest ones.
 *
 * <p>A node sends a request to the Raft address of each other node every two seconds.
 */
public final class LinkMeter {

    /** One request may time out on a link that loses packets. Two in a row take this long. */
    static final Duration UNREACHABLE_AFTER = Duration.ofSeconds(5);

    public static final int SAMPLES = 3;

    private final NodeId to;
    private final Deque<Duration> samples = new ArrayDeque<>();
    private Optional<NodePlacement> placement = Optional.empty();
    private VotingAbility ability = VotingAbility.ABLE;
    private boolean hasFailed;
    private long respondedNanos;
    private long steadySinceNanos;

    /** @param nowNanos when the first request was sent */
    public LinkMeter(NodeId to, long nowNanos) {
        this.to = to;
        this.respondedNanos = nowNanos;
    }

    /**
     * Records a response.
     *
     * @param isPrompt whether both nodes work without delay. Otherwise a long round trip says nothing about the link
     * @return whether the link may have become slower, which further requests should confirm at once
     */
    public synchronized boolean recordResponse(
            NodePlacement reported, Duration roundTrip, boolean isPrompt, long nowNanos) {
        if (!isReachable(nowNanos)) {
            steadySinceNanos = nowNanos;
        }
        placement = Optional.of(reported);
        hasFailed = false;
        respondedNanos = nowNanos;
        if (!isPrompt
                && roundTrip().filter(known -> roundTrip.compareTo(known) > 0).isPresent()) {
            return false;
        }
        if (!isPrompt && samples.isEmpty() && roundTrip.compareTo(ElectionTimeout.DISTANT) >= 0) {
            return false;
        }
        if (samples.size() == SAMPLES) {
            samples.removeFirst();
        }
        samples.addLast(roundTrip);
        boolean hasDoubled = roundTrip.compareTo(Collections.min(samples).multipliedBy(2)) > 0;
        return roundTrip.compareTo(ElectionTimeout.DISTANT) >= 0 && (hasDoubled || samples.size() < SAMPLES);
    }

    public synchronized void recordAbility(VotingAbility reported) {
        ability = reported;
    }

    public synchronized void recordFailure() {
        hasFailed = true;
    }

    /** Empty until enough requests confirm it. */
    public synchronized Optional<Duration> confirmedRoundTrip() {
        return samples.size() < SAMPLES ? Optional.empty() : roundTrip();
    }

    public synchronized LinkState state(long nowNanos) {
        boolean reachable = isReachable(nowNanos);
        return new LinkState(
                to,
                reachable,
                // The first request includes the handshake.
                samples.size() < SAMPLES
                        ? roundTrip().filter(first -> first.compareTo(ElectionTimeout.DISTANT) < 0)
                        : roundTrip(),
                Duration.ofNanos(Math.max(0, nowNanos - respondedNanos)),
                Duration.ofNanos(reachable ? Math.max(0, respondedNanos - steadySinceNanos) : 0),
                placement,
                ability);
    }

    private Optional<Duration> roundTrip() {
        return samples.stream().min(Duration::compareTo);
    }

    private boolean isReachable(long nowNanos) {
        return placement.isPresent() && (!hasFailed || nowNanos - respondedNanos < UNREACHABLE_AFTER.toNanos());
    }
}
