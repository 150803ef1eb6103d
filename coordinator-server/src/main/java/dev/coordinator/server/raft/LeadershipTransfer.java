package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.membership.LeaderCandidates;
import dev.coordinator.server.membership.VoterConfiguration;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfer of leadership before this node stops, so that the others need not wait for an election timeout. */
record LeadershipTransfer(
        Node node,
        PeerId self,
        CurrentLeader currentLeader,
        PeerAddressResolver peerAddressResolver,
        VoterConfiguration voterConfiguration,
        Time time) {

    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(20);

    /** How long of that to wait at most for the other nodes' drain status. */
    private static final Duration QUERY_TIMEOUT = Duration.ofMillis(500);

    /**
     * Tries each reachable node until this one no longer leads: the most up-to-date first, and nodes that are being
     * drained last.
     */
    void run() throws InterruptedException {
        long end = time.nanoTime() + TIMEOUT.toNanos();
        List<PeerId> candidates = rank(reachableMembers());
        for (PeerId candidate : candidates) {
            if (transferTo(candidate, end)) {
                currentLeader
                        .current()
                        .ifPresent(next -> LOG.info("event=leadership-transferred to={}", next.getEndpoint()));
                return;
            }
        }
        if (!candidates.isEmpty()) {
            LOG.warn("event=leadership-not-transferred then=\"the others elect one after their election timeout\"");
        }
    }

    /** Empty if this node does not lead, or reaches no other. */
    private List<ClusterMember> reachableMembers() {
        try {
            return node.listAlivePeers().stream()
                    .filter(peer -> !peer.equals(self))
                    .flatMap(peer -> peerAddressResolver.member(peer).stream())
                    .toList();
        } catch (IllegalStateException notLeader) {
            return List.of();
        }
    }

    /** Processes the responses on this thread until all have arrived or the time is over. */
    private List<PeerId> rank(List<ClusterMember> candidates) throws InterruptedException {
        long end = time.nanoTime() + QUERY_TIMEOUT.toNanos();
        AtomicBoolean complete = new AtomicBoolean();
        BlockingQueue<Runnable> responses = new LinkedBlockingQueue<>();
        LeaderCandidates leaderCandidates = new LeaderCandidates(candidates, all -> complete.set(true));
        leaderCandidates.query(voterConfiguration, responses::add);
        while (!complete.get()) {
            Optional<Runnable> response = time.poll(responses, Duration.ofNanos(end - time.nanoTime()));
            response.ifPresent(Runnable::run);
            if (response.isEmpty()) {
                break;
            }
        }
        return leaderCandidates.inPreferredOrder().stream()
                .map(PeerAddressResolver::peerId)
                .toList();
    }

    /** JRaft reports EBUSY while a leader has not committed its first entry; this passes. */
    private boolean transferTo(PeerId candidate, long end) throws InterruptedException {
        long left = end - time.nanoTime();
        while (isLeader() && left > 0) {
            Status asked = node.transferLeadershipTo(candidate);
            if (asked.isOk()) {
                return currentLeader.awaitOtherThan(self, Duration.ofNanos(left), this::isLeader);
            }
            if (asked.getRaftError() != RaftError.EBUSY) {
                return false;
            }
            if (currentLeader.awaitOtherThan(self, RETRY_PAUSE, () -> false)) {
                return true;
            }
            left = end - time.nanoTime();
        }
        return false;
    }

    private boolean isLeader() {
        return node.getNodeState() == State.STATE_LEADER;
    }
}
