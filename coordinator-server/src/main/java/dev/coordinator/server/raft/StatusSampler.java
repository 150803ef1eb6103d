package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.State;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Pace;
import dev.coordinator.server.membership.ProgressRule;
import dev.coordinator.time.Time;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Samples periodically the status that JRaft only provides under the lock of its node.
 *
 * <p>That lock is held during elections, and while term and vote are synced to a disk that may hang; callers that read
 * the status must not wait for either.
 */
final class StatusSampler {

    private final ScheduledExecutorService executor;
    private final Node node;
    private final Pace pace;
    private final ApplyBacklog backlog = new ApplyBacklog();
    private boolean isResting;
    private volatile Sample latest = new Sample(0, 0, Optional.empty());

    StatusSampler(Node node, Pace pace, Time time) {
        this.pace = pace;
        this.node = node;
        this.executor = time.newScheduler(NonRejectingExecutors.threadFactory("raft-status"));
    }

    void start() {
        executor.execute(this::sample);
        pace.every(executor, ProgressRule.RESTING_PERIOD, this::sample);
    }

    /** The thread that samples. It is held up as long as the lock of the JRaft node is. */
    Executor executor() {
        return executor;
    }

    ApplyBacklog backlog() {
        return backlog;
    }

    Sample latest() {
        return latest;
    }

    /** A failed or stopping node has no status; then the last sample remains. */
    private void sample() {
        try {
            latest = new Sample(node.getLastCommittedIndex(), node.getLastLogIndex(), reachableVoters());
            backlog.observe(latest.committedIndex(), node.getLastAppliedLogIndex(), isResting);
            if (backlog.isBehind()) {
                pace.alert();
            }
            isResting = pace.isResting();
        } catch (IllegalStateException inactive) {
            return;
        }
    }

    private Optional<Set<NodeId>> reachableVoters() {
        if (node.getNodeState() != State.STATE_LEADER) {
            return Optional.empty();
        }
        Set<NodeId> reachable = new TreeSet<>();
        node.listAlivePeers().forEach(peer -> PeerAddressResolver.nodeIdOf(peer).ifPresent(reachable::add));
        return Optional.of(reachable);
    }

    void close() {
        executor.shutdown();
    }

    /** @param reachableVoters the voters that the leader reaches; empty on a node that does not lead */
    record Sample(long committedIndex, long lastLogIndex, Optional<Set<NodeId>> reachableVoters) {}
}
