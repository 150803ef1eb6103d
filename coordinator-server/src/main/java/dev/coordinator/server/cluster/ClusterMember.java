package dev.coordinator.server.cluster;

/**
 * Node of the cluster.
 *
 * @param storageId id of its data directory: a node with the same name and another directory is another voter
 * @param api address for clients
 * @param raft address for the other nodes
 */
public record ClusterMember(NodeId id, StorageId storageId, HostPort api, HostPort raft, MemberState state) {

    public ClusterMember withState(MemberState other) {
        return new ClusterMember(id, storageId, api, raft, other);
    }

    public boolean isAt(HostPort otherApi, HostPort otherRaft) {
        return api.equals(otherApi) && raft.equals(otherRaft);
    }

    public ClusterMember withAddresses(HostPort newApi, HostPort newRaft) {
        return new ClusterMember(id, storageId, newApi, newRaft, state);
    }

    /** State of a node in the cluster. The order is part of the log format: append only. */
    public enum MemberState {
        /** Full member, which votes. */
        MEMBER,
        /** The node was added and receives the log. It votes when it has caught up. */
        JOINING,
        /** The node was removed, and votes until the others have committed that. */
        LEAVING
    }
}
