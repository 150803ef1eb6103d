package dev.coordinator.server.link;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.link.LinkState.VotingAbility;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Links between all nodes at one moment, as far as one node knows them: its own, and those that the nodes it reaches have
 * reported. A link has a direction, because a firewall may block only the connections that one side opens.
 *
 * @param self the node that knows this
 * @param placement of that node
 * @param members in order of id
 * @param reports by the node from which the links lead; none for nodes that are unreachable
 */
public record LinkMatrix(
        NodeId self, NodePlacement placement, List<ClusterMember> members, Map<NodeId, LinkReport> reports) {

    /** All nodes have asked a node that has been back for this long, and have reported the result. */
    private static final Duration SETTLED = Duration.ofSeconds(7);

    /** All nodes get their last response from a node that stops within this time. */
    private static final Duration SAME_MOMENT = Duration.ofSeconds(4);

    public LinkMatrix {
        members = List.copyOf(members);
        reports = Map.copyOf(reports);
    }

    public List<NodeId> nodes() {
        return members.stream().map(ClusterMember::id).toList();
    }

    public List<NodeId> voters() {
        return members.stream()
                .filter(member -> member.state() != ClusterMember.MemberState.JOINING)
                .map(ClusterMember::id)
                .toList();
    }

    public int majority() {
        return voters().size() / 2 + 1;
    }

    public Optional<LinkReport> reportOf(NodeId node) {
        return Optional.ofNullable(reports.get(node));
    }

    /** Empty if it is unknown. */
    public Optional<LinkState> link(NodeId from, NodeId to) {
        LinkReport report = reports.get(from);
        for (LinkState link : report == null ? List.<LinkState>of() : report.links()) {
            if (link.to().equals(to)) {
                return Optional.of(link);
            }
        }
        return Optional.empty();
    }

    private Stream<LinkState> linksTo(NodeId node) {
        return members.stream().flatMap(from -> link(from.id(), node).stream());
    }

    private Stream<LinkState> bothWays(NodeId one, NodeId other) {
        return Stream.concat(link(one, other).stream(), link(other, one).stream());
    }

    /** By the latest response of the node to any other one; empty if none has had a response. */
    public Optional<NodePlacement> placementOf(NodeId node) {
        return node.equals(self)
                ? Optional.of(placement)
                : linksTo(node)
                        .filter(link -> link.placement().isPresent())
                        .min((one, other) -> one.silent().compareTo(other.silent()))
                        .flatMap(LinkState::placement);
    }

    public Optional<SiteName> siteOf(NodeId node) {
        return placementOf(node).flatMap(NodePlacement::site);
    }

    /** Whether any node names its site. */
    public boolean hasSites() {
        return members.stream().anyMatch(member -> siteOf(member.id()).isPresent());
    }

    /** Whether the node is known to run: some node reaches it. */
    public boolean runs(NodeId node) {
        return node.equals(self) || linksTo(node).anyMatch(LinkState::reachable);
    }

    /** The worst that any node which reaches this one has found. */
    public VotingAbility abilityOf(NodeId node) {
        return linksTo(node)
                .filter(LinkState::reachable)
                .map(LinkState::ability)
                .max(Comparator.naturalOrder())
                .orElse(VotingAbility.ABLE);
    }

    /** The voters that run and can certainly vote. */
    public List<NodeId> ableVoters() {
        return voters().stream()
                .filter(node -> runs(node) && abilityOf(node) == VotingAbility.ABLE)
                .toList();
    }

    /** The voters that no node at hand has reached since its own start. Any of them may be in a further site. */
    public List<NodeId> votersOfUnknownSite() {
        return voters().stream().filter(node -> placementOf(node).isEmpty()).toList();
    }

    /** Whether one node has not reached the other for some time, although that one has responded to others since. */
    public boolean isBroken(NodeId from, NodeId to) {
        Optional<LinkState> down = link(from, to).filter(link -> !link.reachable());
        if (down.isEmpty()) {
            return false;
        }
        Stream<LinkState> signsOfLife = to.equals(self) ? link(self, from).stream() : linksTo(to);
        return signsOfLife.anyMatch(sign -> sign.steady().compareTo(SETTLED) >= 0
                && sign.silent().plus(SAME_MOMENT).compareTo(down.get().silent()) < 0);
    }

    /** Whether anything is known about the two nodes' link, in either direction. */
    boolean isKnown(NodeId one, NodeId other) {
        return bothWays(one, other).findAny().isPresent();
    }

    /** Whether the two nodes reach each other. A direction that is unknown counts as the other one does. */
    boolean isConnected(NodeId one, NodeId other) {
        return isKnown(one, other) && bothWays(one, other).allMatch(LinkState::reachable);
    }

    /** The longer of the two nodes' measurements. */
    public Optional<Duration> roundTrip(NodeId one, NodeId other) {
        return bothWays(one, other).flatMap(link -> link.roundTrip().stream()).max(Duration::compareTo);
    }

    /** Whether the operator has set a timeout on one of the nodes with which no leader lasts over their link. */
    public boolean isTooSlow(NodeId one, NodeId other) {
        Duration roundTrip = roundTrip(one, other).orElse(Duration.ZERO);
        return Stream.of(one, other)
                .flatMap(node -> reportOf(node).stream())
                .anyMatch(report ->
                        report.isTimeoutFixed() && !ElectionTimeout.suffices(report.electionTimeout(), roundTrip));
    }

    /** Whether one of the two nodes can lead the other. */
    public boolean works(NodeId one, NodeId other) {
        return isConnected(one, other) && !isTooSlow(one, other);
    }

    /** Whether this node and those of the given ones with which its link works are a majority. */
    public boolean reachesMajority(NodeId node, List<NodeId> among) {
        return among.stream()
                        .filter(other -> other.equals(node) || works(node, other))
                        .count()
                >= majority();
    }
}
