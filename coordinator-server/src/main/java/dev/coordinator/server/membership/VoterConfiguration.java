package dev.coordinator.server.membership;

import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.StorageId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The voters of the Raft group, which the leader can change; package {@code raft} implements it. Every callback is
 * called once, on any thread, and must not block.
 */
public interface VoterConfiguration {

    /** Reads the voters; empty if this node does not lead, or the voters are changing. */
    void readStableVoters(Consumer<Optional<VoterView>> callback);

    /**
     * Brings a node up to date, and then makes it a voter. Until then the quorum does not include it.
     *
     * @param done receives the error, or empty; after an error the node may or may not be a voter
     */
    void addVoter(ClusterMember clusterMember, Consumer<Optional<String>> done);

    /** Removes a voter; {@code done} as in {@link #addVoter}. */
    void removeVoter(ClusterMember clusterMember, Consumer<Optional<String>> done);

    /**
     * Starts the transfer of leadership to a voter.
     *
     * @return the reason if it can't start; otherwise empty
     */
    Optional<String> transferLeadership(ClusterMember to);

    /** Requests the info of the node on a raft port; empty if no node of this cluster responds in time. */
    void requestNodeInfo(HostPort raft, Consumer<Optional<NodeInfo>> callback);

    /**
     * The voters by JRaft's configuration, and which of them the leader reaches.
     *
     * @param storageIds data directory number of each voter, by node
     * @param reachable the reachable voters, the leader itself included
     */
    public record VoterView(Map<NodeId, StorageId> storageIds, Set<NodeId> reachable) {

        public VoterView {
            storageIds = Map.copyOf(storageIds);
            reachable = Set.copyOf(reachable);
        }

        int size() {
            return storageIds.size();
        }

        boolean contains(ClusterMember clusterMember) {
            return clusterMember.storageId().equals(storageIds.get(clusterMember.id()));
        }

        /** Whether the reachable voters are a quorum after a reachable node is added. */
        boolean hasQuorumAfterAdding() {
            return reachable.size() + 1 >= quorum(size() + 1);
        }

        /** Whether the reachable voters are a quorum after this one is removed. */
        boolean hasQuorumAfterRemoving(NodeId node) {
            return reachableWithout(node) >= quorum(size() - 1);
        }

        /** Whether the reachable voters are a quorum while this one, still a voter, is unreachable. */
        boolean hasQuorumWithout(NodeId node) {
            return reachableWithout(node) >= quorum(size());
        }

        /** Reachable voters that may lead, except for {@code self}, ordered by id. */
        List<ClusterMember> candidatesExcept(NodeId self, Roster roster) {
            return roster.members().values().stream()
                    .filter(clusterMember -> clusterMember.state() == MemberState.MEMBER
                            && contains(clusterMember)
                            && reachable.contains(clusterMember.id())
                            && !clusterMember.id().equals(self))
                    .toList();
        }

        /** For a message: "2 of 3 voters are reachable (not: n3)". */
        String describe() {
            Map<NodeId, StorageId> unreachable = new TreeMap<>(storageIds);
            reachable.forEach(unreachable::remove);
            String text = reachable.size() + " of " + size() + " voters are reachable";
            return unreachable.isEmpty() ? text : text + " (not: " + String.join(", ", names(unreachable)) + ")";
        }

        private static Iterable<String> names(Map<NodeId, StorageId> nodes) {
            return nodes.keySet().stream().map(NodeId::value).toList();
        }

        private long reachableWithout(NodeId node) {
            return reachable.stream().filter(other -> !other.equals(node)).count();
        }

        static int quorum(int voters) {
            return voters / 2 + 1;
        }
    }
}
