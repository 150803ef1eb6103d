package dev.coordinator.server.raft;

import static dev.coordinator.server.raft.PeerAddressResolver.storageIdsOf;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.membership.VoterConfiguration;
import dev.coordinator.server.membership.VoterConfiguration.VoterView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** JRaft's voter configuration, changed by one voter at a time. */
record JRaftVoterConfiguration(Node node, PeerId self, RaftPeerTransport peers) implements VoterConfiguration {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /**
     * JRaft reports only by rejecting a change whether its configuration is stable. So this requests one without
     * effect: to remove this node from the learners, of which there are none.
     */
    @Override
    public void readStableVoters(Consumer<Optional<VoterView>> callback) {
        execute(
                done -> node.removeLearners(List.of(self), done),
                refused -> callback.accept(refused.isPresent() ? Optional.empty() : currentVoters()));
    }

    private Optional<VoterView> currentVoters() {
        try {
            return Optional.of(new VoterView(
                    storageIdsOf(node.listPeers()),
                    storageIdsOf(node.listAlivePeers()).keySet()));
        } catch (IllegalStateException notLeader) {
            return Optional.empty();
        }
    }

    /**
     * Adds the voter directly: JRaft brings it up to date first, and does not count it until then. Not as a learner
     * before, because JRaft continues to count a promoted learner as a learner until the leader changes.
     */
    @Override
    public void addVoter(ClusterMember clusterMember, Consumer<Optional<String>> done) {
        execute(closure -> node.addPeer(PeerAddressResolver.peerId(clusterMember), closure), done);
    }

    @Override
    public void removeVoter(ClusterMember clusterMember, Consumer<Optional<String>> done) {
        execute(closure -> node.removePeer(PeerAddressResolver.peerId(clusterMember), closure), done);
    }

    @Override
    public Optional<String> transferLeadership(ClusterMember to) {
        try {
            Status asked = node.transferLeadershipTo(PeerAddressResolver.peerId(to));
            return asked.isOk() ? Optional.empty() : Optional.of(String.valueOf(asked.getErrorMsg()));
        } catch (RuntimeException stopping) {
            return Optional.of(String.valueOf(stopping.getMessage()));
        }
    }

    @Override
    public void requestNodeInfo(HostPort raft, Consumer<Optional<NodeInfo>> callback) {
        peers.requestNodeInfo(raft, TIMEOUT, callback);
    }

    /** JRaft throws if it considers the request invalid, for example because another leader has already done it. */
    private static void execute(Consumer<Closure> request, Consumer<Optional<String>> done) {
        try {
            request.accept(status ->
                    done.accept(status.isOk() ? Optional.empty() : Optional.of(String.valueOf(status.getErrorMsg()))));
        } catch (RuntimeException invalidRequest) {
            done.accept(Optional.of(String.valueOf(invalidRequest.getMessage())));
        }
    }
}
