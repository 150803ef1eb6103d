package dev.coordinator.server.raft;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Whether the other nodes can connect to this one while it leads.
 *
 * <p>Raft needs only the connections that the leader opens. But followers forward check-ins on connections of their own.
 * So a leader behind a firewall, or at an address that the others don't know, remains leader while no follower serves.
 * Each node has one such connection to it, and uses that regularly. So this counts the connections that are in use.
 */
final class LeaderReachability {

    private final Time time;

    /** By remote address, the time of the last request. */
    private final Map<String, Long> lastRequests = new ConcurrentHashMap<>();

    private volatile Optional<Duration> longestPause = Optional.empty();
    private volatile boolean isFailing;
    private volatile boolean hasFailedAsLeader;
    private long followedAtNanos;

    LeaderReachability(Time time) {
        this.time = time;
        this.followedAtNanos = time.nanoTime();
    }

    /** Sets how long a node that can reach this one pauses between requests at most. Until then, all count as reaching it. */
    void expectRequestsEvery(Duration pause) {
        longestPause = Optional.of(pause);
    }

    void recordRequest(String remoteAddress) {
        lastRequests.put(remoteAddress, time.nanoTime());
    }

    /**
     * Returns whether this node has led for the longest pause, and too few nodes for a majority have reached it in that
     * time. To be called regularly, by one thread.
     */
    boolean check(boolean isLeading, int otherVoters) {
        Optional<Duration> pause = longestPause;
        if (!isLeading || pause.isEmpty()) {
            followedAtNanos = time.nanoTime();
        }
        if (pause.isEmpty()) {
            return false;
        }
        lastRequests.values().removeIf(at -> time.since(at).compareTo(pause.get()) > 0);
        boolean isReached = 2 * (lastRequests.size() + 1) > otherVoters + 1;
        if (isReached) {
            hasFailedAsLeader = false;
        }
        isFailing = !isReached && time.since(followedAtNanos).compareTo(pause.get()) > 0;
        return isFailing;
    }

    /** Records that this node hands over because it is stalled, for whatever cause. */
    void recordHandOver() {
        if (isFailing) {
            hasFailedAsLeader = true;
        }
    }

    /**
     * Whether this node has handed over because it was unreachable, and no majority has reached it since. An outage of the
     * whole network or a pause of this node doesn't have that effect, because it ends the leadership first.
     */
    boolean hasFailedAsLeader() {
        return hasFailedAsLeader;
    }
}
