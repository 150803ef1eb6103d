package dev.coordinator.server.raft;

import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.tls.ListenerTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Configuration of a node's part in the Raft group.
 *
 * @param clusterId 1 to 64 characters of {@code [A-Za-z0-9_-]}; part of the name of the Raft group, so that reused
 *     addresses can't mix two clusters
 * @param self this node
 * @param directory its data directory, see {@link DataDirectory}
 * @param bind the address to listen on, exactly this one
 * @param members the nodes of a new cluster with the addresses of their raft ports, this node included; the first
 *     configuration of an empty log, ignored for any other log and for a node that joins
 * @param tls between nodes; empty: plaintext, and any client that reaches the port can write the log
 * @param electionTimeout 100 ms to 1 min; a follower waits this long, and up to as long again
 * @param snapshotInterval at least 1 s; a snapshot is taken this often if entries were applied
 * @param snapshotEntries at least 1; a snapshot is also taken after this many entries
 * @param followsLinks whether slow links extend the election timeout
 */
public record RaftNodeConfig(
        String clusterId,
        NodeId self,
        Path directory,
        HostPort bind,
        Map<NodeId, HostPort> members,
        Optional<ListenerTls> tls,
        Duration electionTimeout,
        Duration snapshotInterval,
        long snapshotEntries,
        NodePlacement placement,
        boolean followsLinks) {

    private static final Pattern CLUSTER_ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final Duration MIN_ELECTION = Duration.ofMillis(100);
    private static final Duration MAX_ELECTION = Duration.ofMinutes(1);
    private static final Duration MIN_SNAPSHOT = Duration.ofSeconds(1);
    private static final Duration MAX_SNAPSHOT = Duration.ofDays(7);

    public RaftNodeConfig {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
        requireClusterId(clusterId);
        require(members.containsKey(self), "node " + self + " is not among the members " + members.keySet());
        require(
                new HashSet<>(members.values()).size() == members.size(),
                "two members have the same raft address: " + members);
        requireBetween("the election timeout", electionTimeout, MIN_ELECTION, MAX_ELECTION);
        requireBetween("the snapshot interval", snapshotInterval, MIN_SNAPSHOT, MAX_SNAPSHOT);
        require(snapshotEntries >= 1, "snapshots are taken after at least 1 entry, not " + snapshotEntries);
    }

    static void requireClusterId(String clusterId) {
        require(
                CLUSTER_ID.matcher(clusterId).matches(),
                "a cluster id has 1 to 64 characters of [A-Za-z0-9_-], not \"" + clusterId + "\"");
    }

    /**
     * Name of the Raft group. The prefix is needed because a group name must start with a letter, and a cluster id
     * need not.
     */
    String group() {
        return "coordinator-" + clusterId;
    }

    private static void requireBetween(String what, Duration value, Duration min, Duration max) {
        require(
                value.compareTo(min) >= 0 && value.compareTo(max) <= 0,
                what + " is " + min + " to " + max + ", not " + value);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
