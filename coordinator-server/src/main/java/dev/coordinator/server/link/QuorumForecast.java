package dev.coordinator.server.link;

import com.google.common.collect.Sets;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.link.LinkState.VotingAbility;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Forecast of whether the cluster keeps a leader when some nodes are lost. Pure.
 *
 * <p>That is certain in two cases: the leader remains and reaches a majority, or a majority reach each other. It is not
 * enough that one node reaches a majority: one of these may have a longer log, and deny its vote.
 *
 * <p>No direction of a needed link may be down; one that is unknown counts as the other does. A node knows only the
 * links that the nodes it reaches have reported. So a leader that is cut off from some nodes may forecast no quorum,
 * while another node finds one.
 *
 * @param survivors the voters that run with their data and are not lost
 * @param roundTrip if the quorum is kept, the longest round trip that a commit needs with the best leader
 */
public record QuorumForecast(QuorumOutlook outlook, List<NodeId> survivors, Optional<Duration> roundTrip) {

    /** Whether the survivors have a leader. */
    public enum QuorumOutlook {
        KEPT,
        /** It depends on their logs, on a stalled node, or on links or sites that are unknown. */
        UNCERTAIN,
        LOST
    }

    /** Forecast for the loss of all nodes in a site. A node that names no site may or may not be among them. */
    public static QuorumForecast without(SiteName site, LinkMatrix links, Optional<NodeId> leader) {
        List<NodeId> survivors = links.voters().stream()
                .filter(node -> links.runs(node)
                        && links.siteOf(node).filter(site::isSamePlace).isEmpty())
                .filter(node -> links.abilityOf(node) != VotingAbility.DATA_LOST)
                .toList();
        List<NodeId> elsewhere = survivors.stream()
                .filter(node -> links.siteOf(node).isPresent() && links.abilityOf(node) == VotingAbility.ABLE)
                .toList();
        boolean isKept = leader.filter(elsewhere::contains)
                        .filter(node -> links.reachesMajority(node, elsewhere))
                        .isPresent()
                || hasConnectedMajority(elsewhere, links.majority(), links::works);
        if (isKept) {
            return new QuorumForecast(QuorumOutlook.KEPT, elsewhere, commitRoundTrip(elsewhere, links));
        }
        boolean mayElect = survivors.stream()
                .anyMatch(node -> survivors.stream()
                                .filter(other -> other.equals(node) || mayAsk(node, other, links))
                                .count()
                        >= links.majority());
        return new QuorumForecast(mayElect ? QuorumOutlook.UNCERTAIN : QuorumOutlook.LOST, survivors, Optional.empty());
    }

    private static boolean mayAsk(NodeId from, NodeId to, LinkMatrix links) {
        return !links.isTooSlow(from, to)
                && links.link(from, to)
                        .or(() -> links.link(to, from))
                        .map(LinkState::reachable)
                        .orElse(true);
    }

    private static Optional<Duration> commitRoundTrip(List<NodeId> nodes, LinkMatrix links) {
        return nodes.stream()
                .flatMap(leader -> nodes.stream()
                        .filter(other -> !other.equals(leader) && links.works(leader, other))
                        .flatMap(other -> links.roundTrip(leader, other).stream())
                        .sorted()
                        .skip(Math.max(0, links.majority() - 2))
                        .limit(1))
                .min(Comparator.naturalOrder());
    }

    /**
     * The fewest voters after whose loss no majority would reach each other, because links are broken or too slow. Empty if
     * the links don't lower the number of nodes that may be lost.
     */
    public static Optional<Set<NodeId>> weakestPoint(LinkMatrix links) {
        BiPredicate<NodeId, NodeId> works = (one, other) ->
                !links.isBroken(one, other) && !links.isBroken(other, one) && !links.isTooSlow(one, other);
        List<NodeId> running = links.ableVoters();
        if (allPairs(running, works)) {
            return Optional.empty();
        }
        for (int lost = 1; lost <= running.size() - links.majority(); lost++) {
            for (Set<NodeId> gone : Sets.combinations(new LinkedHashSet<>(running), lost)) {
                List<NodeId> rest =
                        running.stream().filter(node -> !gone.contains(node)).toList();
                if (!hasConnectedMajority(rest, links.majority(), works)) {
                    return Optional.of(gone);
                }
            }
        }
        return Optional.empty();
    }

    private static boolean hasConnectedMajority(List<NodeId> nodes, int majority, BiPredicate<NodeId, NodeId> works) {
        return grows(List.of(), nodes, majority, works);
    }

    /** Whether some of the candidates make the group, whose nodes reach each other, a majority. */
    private static boolean grows(
            List<NodeId> group, List<NodeId> candidates, int majority, BiPredicate<NodeId, NodeId> works) {
        if (group.size() >= majority) {
            return true;
        }
        for (int at = 0; group.size() + candidates.size() - at >= majority; at++) {
            NodeId next = candidates.get(at);
            List<NodeId> connected = candidates.subList(at + 1, candidates.size()).stream()
                    .filter(other -> works.test(next, other))
                    .toList();
            if (grows(Stream.concat(group.stream(), Stream.of(next)).toList(), connected, majority, works)) {
                return true;
            }
        }
        return false;
    }

    private static boolean allPairs(List<NodeId> nodes, BiPredicate<NodeId, NodeId> works) {
        return grows(List.of(), nodes, nodes.size(), works);
    }
}
