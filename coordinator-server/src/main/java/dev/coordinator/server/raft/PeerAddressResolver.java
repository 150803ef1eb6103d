package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.cluster.StorageId;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Resolver from JRaft's peer ids to nodes and their addresses.
 *
 * <p>A peer id holds the node's name and the number of its data directory, where JRaft expects a host and a port. So
 * the log contains no addresses, and a node can move. A node with a new data directory is another voter. A message
 * sent to a wrong address does not match the peer there and is rejected.
 */
final class PeerAddressResolver {

    private final RosterHolder rosterHolder;
    private volatile EncodedRoster lastEncoded = new EncodedRoster(Roster.NONE);

    PeerAddressResolver(RosterHolder rosterHolder) {
        this.rosterHolder = rosterHolder;
    }

    static PeerId peerId(NodeId node, StorageId storageId) {
        return new PeerId(node.value(), storageId.number());
    }

    static PeerId peerId(ClusterMember clusterMember) {
        return peerId(clusterMember.id(), clusterMember.storageId());
    }

    static Optional<NodeId> nodeIdOf(PeerId peer) {
        return peer.isEmpty() ? Optional.empty() : Optional.of(new NodeId(peer.getIp()));
    }

    static StorageId storageIdOf(PeerId peer) {
        return new StorageId(peer.getPort());
    }

    static Map<NodeId, StorageId> storageIdsOf(List<PeerId> peers) {
        Map<NodeId, StorageId> storageIds = new HashMap<>();
        peers.forEach(peer -> nodeIdOf(peer).ifPresent(name -> storageIds.put(name, storageIdOf(peer))));
        return storageIds;
    }

    Optional<Endpoint> endpointOf(NodeId node) {
        return rosterHolder.current().member(node).map(PeerAddressResolver::endpoint);
    }

    /** Address of the peer with this id. */
    Optional<Endpoint> endpointOf(Endpoint peer) {
        return rosterHolder
                .current()
                .member(new NodeId(peer.getIp()))
                .filter(clusterMember -> clusterMember.storageId().number() == peer.getPort())
                .map(PeerAddressResolver::endpoint);
    }

    /** The member with this peer id; empty if the roster has none with that name and data directory. */
    Optional<ClusterMember> member(PeerId peer) {
        return nodeIdOf(peer)
                .flatMap(name -> rosterHolder.current().member(name))
                .filter(clusterMember -> clusterMember.storageId().equals(storageIdOf(peer)));
    }

    List<Endpoint> endpointsExcept(NodeId self) {
        return rosterHolder.current().members().values().stream()
                .filter(clusterMember -> !clusterMember.id().equals(self))
                .map(PeerAddressResolver::endpoint)
                .toList();
    }

    /** The other nodes, without those that join or leave. */
    List<ClusterMember> votersExcept(NodeId self) {
        return rosterHolder.current().members().values().stream()
                .filter(clusterMember ->
                        !clusterMember.id().equals(self) && clusterMember.state() == ClusterMember.MemberState.MEMBER)
                .toList();
    }

    /** Whether this node has not received a roster from any log yet. */
    boolean hasNoRoster() {
        return rosterHolder.version() == 0;
    }

    /** The replicated roster, encoded for a node that can't have read the log yet; empty if there is none. */
    byte[] encodedRoster() {
        Roster roster = rosterHolder.replicated();
        EncodedRoster known = lastEncoded;
        if (!known.roster.equals(roster)) {
            known = new EncodedRoster(roster);
            lastEncoded = known;
        }
        return known.bytes;
    }

    /** Every request for a node's info carries the roster, which rarely changes. */
    private static final class EncodedRoster {
        private final Roster roster;
        private final byte[] bytes;

        EncodedRoster(Roster roster) {
            this.roster = roster;
            this.bytes = roster.isWritten() ? RosterFile.encode(roster).getBytes(StandardCharsets.UTF_8) : new byte[0];
        }
    }

    /** Host names and addresses of the nodes, as certificates have them. */
    List<String> hosts() {
        return rosterHolder.current().members().values().stream()
                .map(clusterMember -> clusterMember.raft().certificateName())
                .toList();
    }

    /** All known nodes, in the same order on every node. */
    List<PeerId> peerIds() {
        return rosterHolder.current().members().values().stream()
                .map(PeerAddressResolver::peerId)
                .toList();
    }

    /** Initial voters of a new cluster. */
    static Configuration initialConfiguration(Collection<NodeId> nodes) {
        Configuration all = new Configuration();
        nodes.forEach(node -> all.addPeer(peerId(node, StorageId.FIRST)));
        return all;
    }

    private static Endpoint endpoint(ClusterMember clusterMember) {
        return endpoint(clusterMember.raft());
    }

    static Endpoint endpoint(HostPort address) {
        return new Endpoint(address.host(), address.port());
    }
}
