package dev.coordinator.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.replication.LogChecksumHistory;
import dev.coordinator.server.replication.LogChecksumHistory.LogChecksum;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Comparison of log checksums on a node that started from a snapshot of an older release, with two nodes that have
 * checksums.
 */
final class LogDivergenceDetectorTest {

    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final Optional<LogChecksum> ONE = Optional.of(new LogChecksum(0, 3, 1));
    private static final Optional<LogChecksum> OTHER = Optional.of(new LogChecksum(0, 3, 2));

    private final Roster roster = new Roster(1, List.of(member(new NodeId("a")), member(B), member(C)));
    private final LogChecksumHistory own = new LogChecksumHistory();
    private final LogDivergenceDetector comparison = new LogDivergenceDetector(own, why -> {});

    @Test
    void checksumIsNotAdoptedWhileTheOthersContradictEachOther() {
        own.reset(new LogChecksum(3, 3, 0));
        comparison.recordReport(B, ONE);
        comparison.recordReport(C, OTHER);
        comparison.tick(roster);
        assertThat(own.latest().origin()).isEqualTo(3);

        comparison.recordNoResponse(C);
        comparison.tick(roster);
        assertThat(own.latest().origin()).as("one of them doesn't respond").isEqualTo(3);

        comparison.recordReport(C, ONE);
        comparison.tick(roster);
        assertThat(own.latest()).isEqualTo(ONE.get());
    }

    private static ClusterMember member(NodeId node) {
        return new ClusterMember(
                node,
                StorageId.FIRST,
                new HostPort(node.value(), 7400),
                new HostPort(node.value(), 7401),
                MemberState.MEMBER);
    }
}
