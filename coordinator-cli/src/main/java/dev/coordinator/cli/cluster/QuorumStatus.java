package dev.coordinator.cli.cluster;

import dev.coordinator.v1.NodeLink;
import dev.coordinator.v1.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Whether the cluster has a leader with a quorum, as derived from the status of all nodes.
 *
 * <p>A node that reports to be the leader may have lost leadership without knowing it. So there is a leader with a
 * quorum only if more than half of all known voters report the same leader in the same term, or if a read that
 * needs a quorum has succeeded. The second case is for a machine that reaches only some of the nodes.
 *
 * @param leader the leader that most nodes in the highest term report; empty if none does
 * @param followers number of voters that report this leader, or are known to follow it
 * @param responding number of nodes that responded
 * @param outside number of these that are not part of the cluster
 * @param voters number of known voters
 * @param nodes number of known nodes
 * @param clusters ids of the clusters that the nodes belong to; more than one means that the endpoints are wrong
 */
public record QuorumStatus(
        String leader,
        long term,
        int followers,
        int responding,
        int outside,
        int voters,
        int nodes,
        List<String> clusters) {

    /** Of the cluster and the node in the configuration of the Linux packages. */
    private static final String TRIAL_ID = "local";

    public static QuorumStatus of(List<NodeView> nodes) {
        long term = nodes.stream()
                .filter(node -> !node.leader().isEmpty())
                .flatMap(node -> node.status().stream())
                .mapToLong(StatusResponse::getTerm)
                .max()
                .orElse(0);
        Map<String, Long> votes = nodes.stream()
                .filter(NodeView::countsForQuorum)
                .filter(node -> !node.leader().isEmpty())
                .filter(node -> node.status().map(StatusResponse::getTerm).equals(Optional.of(term)))
                .collect(Collectors.groupingBy(NodeView::leader, Collectors.counting()));
        Map.Entry<String, Long> max =
                votes.entrySet().stream().max(Map.Entry.comparingByValue()).orElse(Map.entry("", 0L));
        int followers = Math.toIntExact(max.getValue());
        if (nodes.stream().anyMatch(node -> node.provesQuorum() && node.leader().equals(max.getKey()))) {
            followers = Math.max(
                    followers + silentFollowers(nodes, max.getKey()), count(nodes, NodeView::countsForQuorum) / 2 + 1);
        }
        return new QuorumStatus(
                max.getKey(),
                term,
                followers,
                count(nodes, node -> node.status().isPresent()),
                count(nodes, NodeView::isOutsideCluster),
                count(nodes, NodeView::countsForQuorum),
                count(nodes, node -> node.kind() == NodeView.AddressKind.NODE),
                nodes.stream()
                        .flatMap(node -> node.status().stream())
                        .map(StatusResponse::getClusterId)
                        .distinct()
                        .sorted()
                        .toList());
    }

    /** The voters that don't respond to this machine, but lead or respond to the leader. */
    private static int silentFollowers(List<NodeView> nodes, String leader) {
        LinkTable links = new LinkTable(nodes);
        return count(
                nodes,
                node -> node.countsForQuorum()
                        && node.status().isEmpty()
                        && (node.nodeId().equals(leader)
                                || links.link(leader, node.nodeId())
                                        .filter(NodeLink::getUp)
                                        .isPresent()));
    }

    private static int count(List<NodeView> nodes, Predicate<NodeView> which) {
        return Math.toIntExact(nodes.stream().filter(which).count());
    }

    boolean isOneCluster() {
        return clusters.size() == 1;
    }

    public boolean hasQuorum() {
        return isOneCluster() && followers > voters / 2;
    }

    /** Why not even a stale read is possible; empty if it is. */
    public Optional<String> unreadableReason() {
        return isOneCluster()
                ? Optional.empty()
                : Optional.of(responding == 0 ? "no node responds" : "nodes of different clusters respond");
    }

    public String summary() {
        int members = nodes - outside;
        String answered = (responding - outside) + " of " + members
                + (members == 1 ? " node responds" : " nodes respond")
                + (outside == 0 ? "" : ", and " + outside + " outside the cluster");
        if (!isOneCluster()) {
            return "Nodes of different clusters respond: " + String.join(", ", clusters) + ". Check the endpoints.";
        }
        String cluster = "Cluster " + clusters.getFirst() + ": ";
        if (hasQuorum()) {
            boolean isTrial = nodes == 1 && clusters.getFirst().equals(TRIAL_ID) && leader.equals(TRIAL_ID);
            return cluster + leader + " is the leader in term " + term + "; " + answered + "."
                    + (isTrial ? " This is the trial node of the package. For another cluster, use --connection." : "");
        }
        return cluster + (leader.isEmpty() ? "there is no leader" : "no quorum confirmed for leader " + leader) + "; "
                + answered + ".";
    }
}
