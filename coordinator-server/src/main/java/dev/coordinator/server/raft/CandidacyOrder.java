package dev.coordinator.server.raft;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.link.ElectionTimeout;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Order in which the survivors of a leader stand for election. Pure.
 *
 * <p>A witness lets the others go first, because it would have to hand over. Over slow links the other nodes take turns
 * too: two that stand within half a round trip split the vote, and the next round needs seconds. On one network the
 * nodes' random timers are enough.
 */
final class CandidacyOrder {

    /** If only the last node has all entries, it must not wait for long. */
    private static final int LAST_TURN = 2;

    private CandidacyOrder() {}

    /**
     * How long a node waits after it has lost the leader.
     *
     * @param others the other voters
     * @param witnesses those that are known, this node included
     */
    static Duration delay(
            NodeId self,
            List<NodeId> others,
            Optional<NodeId> lostLeader,
            Set<NodeId> witnesses,
            ElectionTimeout timeout) {
        boolean isWitness = witnesses.contains(self);
        List<NodeId> rivals = others.stream()
                .filter(node -> !lostLeader.equals(Optional.of(node)))
                .toList();
        if (timeout.extension().isZero()) {
            // Each of the others checks once per timeout, and its first request may be denied as too early.
            return isWitness && !witnesses.containsAll(rivals) ? timeout.base().multipliedBy(2) : Duration.ZERO;
        }
        long before = rivals.stream()
                .filter(node -> witnesses.contains(node) == isWitness ? node.compareTo(self) < 0 : isWitness)
                .count();
        Duration turn = timeout.base().plus(timeout.extension().dividedBy(2));
        return turn.multipliedBy(Math.min(LAST_TURN, before));
    }
}
