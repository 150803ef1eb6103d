package dev.coordinator.server.raft;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Nodes that have asked for a pre-vote, and may now be writing their own vote to a slow disk. Thread-safe.
 *
 * <p>Such a node is silent until its write ends. In a cluster of five, the three other survivors are a quorum without
 * it, so a second one would stand for the same term, and the vote would often split. So this node counts its own
 * pre-votes only when each rival has responded to it. With fast disks, a rival does that as soon as the other nodes.
 */
final class RivalCandidates {

    private record SilentRival(long term, long endNanos) {}

    private record Waiting(long term, CompletableFuture<Boolean> mayCount) {}

    private final Duration electionTimeout;
    private final Time time;
    private final Map<String, SilentRival> rivals = new HashMap<>();
    private final List<Waiting> waiting = new ArrayList<>();

    RivalCandidates(Duration electionTimeout, Time time) {
        this.electionTimeout = electionTimeout;
        this.time = time;
    }

    /** A node that keeps asking, but never responds, counts only once per term. It could otherwise stop elections. */
    synchronized void recordRequest(String node, long term) {
        SilentRival known = rivals.get(node);
        if (known == null || known.term() != term) {
            rivals.put(
                    node,
                    new SilentRival(
                            term, time.nanoTime() + electionTimeout.toNanos() * CandidacyRule.TIMEOUTS_PER_RIVAL));
        }
    }

    /**
     * Records the response of a node to this node's pre-vote.
     *
     * @return whether the response may be counted; false if a rival stays silent for an election timeout
     */
    CompletableFuture<Boolean> recordResponse(String node, long term) {
        CompletableFuture<Boolean> mayCount = new CompletableFuture<>();
        List<Waiting> ready;
        synchronized (this) {
            rivals.remove(node);
            waiting.removeIf(each -> each.mayCount().isDone());
            waiting.add(new Waiting(term, mayCount));
            ready = waiting.stream()
                    .filter(each -> !hasSilentRival(each.term()))
                    .toList();
        }
        ready.forEach(each -> each.mayCount().complete(true));
        if (!mayCount.isDone()) {
            var _ = time.schedule(electionTimeout, () -> mayCount.complete(false));
        }
        return mayCount;
    }

    private boolean hasSilentRival(long term) {
        long now = time.nanoTime();
        return rivals.values().stream().anyMatch(rival -> rival.term() == term && now - rival.endNanos() < 0);
    }
}
