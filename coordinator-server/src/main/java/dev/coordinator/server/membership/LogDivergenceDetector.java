package dev.coordinator.server.membership;

import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.membership.VoterConfiguration.VoterView;
import dev.coordinator.server.replication.LogChecksumHistory;
import dev.coordinator.server.replication.LogChecksumHistory.LogChecksum;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detector of diverged logs: compares the log that this node has applied with those of the others, by checksums at
 * equal entries.
 *
 * <p>A node stops itself if a majority of the voters agrees on another log. So a single bad node, even the leader,
 * stops only itself, and two nodes that differ continue until a third one decides between them.
 *
 * <p>Nodes that started from snapshots of an older release have checksums with different first entries. They adopt the
 * first entry that most of them have, on a tie the oldest; what they applied before can't be compared. They do so only
 * while all others respond and none of them contradicts another. Otherwise a node would side with one of them, and
 * could stop a node that is right. Thread-safe.
 */
final class LogDivergenceDetector {

    private static final Logger LOG = LoggerFactory.getLogger(LogDivergenceDetector.class);

    private final LogChecksumHistory own;
    private final Consumer<String> onDiverged;
    private final Map<NodeId, LogChecksum> reported = new HashMap<>();
    private final Set<NodeId> answering = new HashSet<>();
    private final Map<NodeId, Long> differences = new TreeMap<>();
    private long version;
    private boolean isDiverged;

    /** @param onDiverged called once, with the reason, if this node must stop */
    LogDivergenceDetector(LogChecksumHistory own, Consumer<String> onDiverged) {
        this.own = own;
        this.onDiverged = onDiverged;
    }

    /** Records that the node did not respond. */
    synchronized void recordNoResponse(NodeId node) {
        recordReport(node, Optional.empty());
        answering.remove(node);
    }

    /** @param applied empty: the node does not report it */
    synchronized void recordReport(NodeId node, Optional<LogChecksum> applied) {
        answering.add(node);
        applied.filter(checksum -> checksum.index() > 0)
                .ifPresentOrElse(checksum -> reported.put(node, checksum), () -> {
                    reported.remove(node);
                    differences.remove(node);
                });
    }

    /** By node, whether it has applied another log than this one; without nodes that could not be compared. */
    synchronized Map<NodeId, Boolean> divergedNodes() {
        return differences.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, difference -> difference.getValue() != 0));
    }

    /** Compares the reported checksums that this node's log has reached; to be called periodically. */
    synchronized void tick(Roster roster) {
        reported.keySet().retainAll(roster.members().keySet());
        differences.keySet().retainAll(roster.members().keySet());
        List<NodeId> voters = roster.members().values().stream()
                .filter(clusterMember -> clusterMember.state() != MemberState.JOINING)
                .map(ClusterMember::id)
                .toList();
        adoptCommonOrigin(voters);
        if (version != own.version()) {
            version = own.version();
            differences.clear();
        }
        reported.forEach((node, checksum) ->
                own.difference(checksum).ifPresent(difference -> recordDifference(node, checksum.index(), difference)));
        Map<Long, List<NodeId>> others = voters.stream()
                .filter(node -> differences.getOrDefault(node, 0L) != 0)
                .collect(Collectors.groupingBy(node -> differences.getOrDefault(node, 0L)));
        others.values().stream()
                .filter(agreeing -> agreeing.size() >= VoterView.quorum(voters.size()))
                .findFirst()
                .ifPresent(this::reportDivergence);
    }

    private void adoptCommonOrigin(List<NodeId> voters) {
        if (voters.stream().filter(answering::contains).count() < voters.size() - 1) {
            return;
        }
        LogChecksum latest = own.latest();
        Map<Long, Long> origins = Stream.concat(
                        Stream.of(latest).filter(checksum -> checksum.index() > 0),
                        voters.stream().flatMap(node -> Optional.ofNullable(reported.get(node)).stream()))
                .collect(Collectors.groupingBy(LogChecksum::origin, TreeMap::new, Collectors.counting()));
        Optional<Long> common = origins.entrySet().stream()
                .reduce((one, later) -> later.getValue() > one.getValue() ? later : one)
                .map(Map.Entry::getKey)
                .filter(origin -> origin != latest.origin());
        common.map(origin -> reported.values().stream()
                        .filter(checksum -> checksum.origin() == origin)
                        .toList())
                .filter(own::isSameLog)
                .flatMap(same -> same.stream().filter(own::adopt).findFirst())
                .ifPresent(taken -> LOG.info("event=log-checksum-taken-over checksum={}", taken));
    }

    private void recordDifference(NodeId node, long index, long difference) {
        boolean isKnown = Optional.ofNullable(differences.put(node, difference))
                .filter(before -> before != 0)
                .isPresent();
        if (difference != 0 && !isKnown) {
            LOG.error("event=log-contradicted node={} index={}", node, index);
        }
    }

    private void reportDivergence(List<NodeId> others) {
        if (!isDiverged) {
            isDiverged = true;
            onDiverged.accept("this node has applied other log entries than the majority ("
                    + others.stream().map(NodeId::value).collect(Collectors.joining(", "))
                    + "): a disk was reset to an older state or has lost writes");
        }
    }
}
