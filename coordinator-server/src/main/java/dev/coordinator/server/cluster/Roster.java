package dev.coordinator.server.cluster;

import dev.coordinator.server.cluster.ClusterMember.MemberState;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Replicated list of the nodes of the cluster.
 *
 * @param version rises by 1 with every change; 0 before the first roster was written to the log
 * @param members in order of id, at most {@value #MAX_MEMBERS}
 */
public record Roster(long version, SortedMap<NodeId, ClusterMember> members) {

    /**
     * Maximum number of nodes. More would add latency, because every commit waits for more disks, and little safety.
     */
    public static final int MAX_MEMBERS = 9;

    /** Empty roster, before the log contains one. */
    public static final Roster NONE = new Roster(0, List.of());

    public Roster(long version, Collection<ClusterMember> clusterMembers) {
        this(version, byId(clusterMembers));
    }

    public Roster {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        require(version >= 0, "a version is not negative: " + version);
        require(
                members.size() <= MAX_MEMBERS,
                "a cluster has at most " + MAX_MEMBERS + " nodes, not " + members.size());
        Set<HostPort> raft = new HashSet<>();
        Set<HostPort> api = new HashSet<>();
        members.values().forEach(clusterMember -> {
            require(raft.add(clusterMember.raft()), "two nodes share the raft address " + clusterMember.raft());
            require(api.add(clusterMember.api()), "two nodes share the api address " + clusterMember.api());
        });
        require(
                members.values().stream()
                                .filter(clusterMember -> clusterMember.state() != MemberState.MEMBER)
                                .count()
                        <= 1,
                "one node joins or leaves at a time");
    }

    private static SortedMap<NodeId, ClusterMember> byId(Collection<ClusterMember> clusterMembers) {
        SortedMap<NodeId, ClusterMember> sorted = new TreeMap<>();
        clusterMembers.forEach(clusterMember -> require(
                sorted.put(clusterMember.id(), clusterMember) == null,
                "node " + clusterMember.id() + " is named more than once"));
        return sorted;
    }

    /** Whether the log contains it. */
    public boolean isWritten() {
        return version > 0;
    }

    public Optional<ClusterMember> member(NodeId id) {
        return Optional.ofNullable(members.get(id));
    }

    /** Node that is joining or leaving, if any. */
    public Optional<ClusterMember> memberInTransition() {
        return members.values().stream()
                .filter(clusterMember -> clusterMember.state() != MemberState.MEMBER)
                .findFirst();
    }

    /**
     * Returns the next roster, in which this node is added or replaced.
     *
     * @throws IllegalArgumentException if the result is not a valid roster
     */
    public Roster with(ClusterMember clusterMember) {
        Map<NodeId, ClusterMember> next = new TreeMap<>(members);
        next.put(clusterMember.id(), clusterMember);
        return new Roster(version + 1, next.values());
    }

    /** Returns the next roster, without this node. */
    public Roster without(NodeId id) {
        Map<NodeId, ClusterMember> next = new TreeMap<>(members);
        next.remove(id);
        return new Roster(version + 1, next.values());
    }

    /** Returns {@code next} if it directly follows this roster, and otherwise this one. */
    public Roster orNext(Roster next) {
        return next.version == version + 1 ? next : this;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
