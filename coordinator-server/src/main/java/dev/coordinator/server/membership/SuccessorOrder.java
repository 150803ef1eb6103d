package dev.coordinator.server.membership;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.cluster.NodePlacement;
import java.util.Comparator;
import java.util.Optional;

/** Order in which a leader chooses its successor among the nodes that are fit, the best first. Pure. */
final class SuccessorOrder {

    /** For a successor that is needed at once. If it is outside the preferred site, it hands over in its turn. */
    static final Optional<SiteName> ANY_SITE = Optional.empty();

    static final Comparator<NodeInfo> LONGEST_LOG =
            Comparator.comparingLong(NodeInfo::lastLogIndex).reversed();

    private SuccessorOrder() {}

    /** How well a node that is not drained suits as the leader, the best first. */
    enum LeaderRank {
        PREFERRED,
        ORDINARY,
        WITNESS;

        static LeaderRank of(NodePlacement placement, Optional<SiteName> preferred) {
            if (placement.witness()) {
                return WITNESS;
            }
            return preferred.isPresent() && preferred.equals(placement.site()) ? PREFERRED : ORDINARY;
        }
    }

    /** By rank, and then by name. */
    static Comparator<NodeInfo> of(Optional<SiteName> preferred) {
        return of(preferred, Comparator.comparing(NodeInfo::node));
    }

    /** By rank, then by what the caller knows about the nodes, and then by name. */
    static Comparator<NodeInfo> of(Optional<SiteName> preferred, Comparator<NodeInfo> withinRank) {
        return Comparator.comparing((NodeInfo node) -> LeaderRank.of(node.placement(), preferred))
                .thenComparing(withinRank)
                .thenComparing(NodeInfo::node);
    }
}
