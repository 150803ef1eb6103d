package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.State;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.time.Time;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Samples ten times a second the status that JRaft only provides under the lock of its node.
 *
 * <p>That lock is held during elections, and while term and vote are synced to a disk that may hang; callers that read
 * the status must not wait for either.
 */
final class StatusSampler {

    private static final long PERIOD_MILLIS = 100;

    private final ScheduledExecutorService executor;
    private final Node node;
    private final VerifyingStorageFactory storage;
    private final ApplyBacklog backlog = new ApplyBacklog();
    private volatile Sample latest = new Sample(0, 0, 0, Optional.empty());

    StatusSampler(Node node, VerifyingStorageFactory storage, Time time) {
        this.node = node;
        this.storage = storage;
        this.executor = time.newScheduler(NonRejectingExecutors.threadFactory("raft-status"));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Runs until the executor is shut down.
    void start() {
        executor.scheduleWithFixedDelay(this::sample, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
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
            latest =
                    new Sample(storage.term(), node.getLastCommittedIndex(), node.getLastLogIndex(), reachableVoters());
            backlog.observe(latest.committedIndex(), node.getLastAppliedLogIndex());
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
    record Sample(long term, long committedIndex, long lastLogIndex, Optional<Set<NodeId>> reachableVoters) {}
}
