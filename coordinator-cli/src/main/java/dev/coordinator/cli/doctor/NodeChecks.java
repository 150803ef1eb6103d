package dev.coordinator.cli.doctor;

import dev.coordinator.cli.cluster.LinkTable;
import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.cluster.QuorumStatus;
import dev.coordinator.command.ConnectionAdvice;
import dev.coordinator.command.OldNode;
import dev.coordinator.command.connection.FailureReason.ReasonKind;
import dev.coordinator.command.text.Formats;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that compare the status of several nodes, or at two times. No single node can report these findings. */
final class NodeChecks {

    private static final String LOGS = "on its machine run: journalctl -u coordinator-server -n 100";

    private NodeChecks() {}

    static Stream<Finding> reachability(InspectionData data) {
        List<NodeView> silent =
                data.later().stream().filter(node -> node.status().isEmpty()).toList();
        LinkTable links = new LinkTable(data.later());
        Stream<Finding> unreachable = silent.stream().map(node -> unreachable(node, links));
        if (data.quorum().responding() == 0) {
            return Stream.concat(Stream.of(noResponse(silent, data.endpointsSource())), unreachable);
        }
        if (silent.stream().allMatch(NodeView::isUnknownEndpoint)) {
            String nodes = Formats.count(data.respondingMembers().count(), "node");
            return Stream.concat(unreachable, Stream.of(Finding.ok(Finding.CLUSTER, "all nodes respond: " + nodes)));
        }
        return unreachable;
    }

    private static Finding noResponse(List<NodeView> silent, String endpointsSource) {
        if (!silent.isEmpty() && silent.stream().allMatch(node -> node.hasFailed(ReasonKind.DENIED))) {
            return Finding.problem(
                    Finding.CLUSTER,
                    "the nodes refuse these credentials, so nothing was checked; the endpoints are from "
                            + endpointsSource,
                    remedy(ReasonKind.DENIED));
        }
        String advice = ConnectionAdvice.of(endpointsSource)
                .map(first -> first + "; otherwise ")
                .orElse("");
        return Finding.problem(
                Finding.CLUSTER,
                "no node responds; the endpoints are from " + endpointsSource,
                advice + "check the endpoints (coordctl --endpoints HOST:PORT,... doctor), or start the nodes");
    }

    private static Finding unreachable(NodeView node, LinkTable links) {
        if (node.isUnknownEndpoint()) {
            return Finding.warning(
                    node.name(),
                    "is not the address of a node, and does not respond: " + node.error(),
                    "if it belonged to a former node, remove it from the endpoints of coordctl and of the clients");
        }
        String what = (node.hasFailed(ReasonKind.DENIED) ? "refuses the request" : "does not respond")
                + (node.nodeId().isEmpty() ? "" : " at " + node.apiAddress()) + ": " + node.error();
        List<String> reaching = links.reaching(node);
        ReasonKind kind = node.failure().orElseThrow().kind();
        if (reaching.isEmpty() || isAboutCredentials(kind)) {
            return Finding.problem(node.name(), what, remedy(kind));
        }
        return Finding.problem(
                node.name(),
                what + "; but it runs, and responds to " + String.join(", ", reaching),
                "check routes and firewalls between this machine and that address");
    }

    /** Such a failure shows that the network works. */
    private static boolean isAboutCredentials(ReasonKind kind) {
        return kind == ReasonKind.CERTIFICATE_EXPIRED
                || kind == ReasonKind.TLS
                || kind == ReasonKind.DENIED
                || kind == ReasonKind.NOT_ADDED;
    }

    private static String remedy(ReasonKind kind) {
        return switch (kind) {
            case REFUSED -> "on its machine run: systemctl status coordinator-server";
            case UNKNOWN_HOST -> "correct the name in --endpoints, the profile or the node's cluster.nodes";
            case WRONG_ADDRESS -> "use the node's api address, as in cluster.nodes of its configuration";
            // The node can't be asked how it was installed.
            case CERTIFICATE_EXPIRED ->
                "coordctl setup DIR --renew, and on each node's machine: sudo coordinator-server install"
                        + " NODE.node; for other clusters, see \"Rotate\" in docs/operate/tls.md";
            case TLS ->
                "check --ca, --cert and --key; on the node's machine run: openssl x509 -text on its certificate";
            case DENIED -> "check the connection file, the token, or --cert and --key; see docs/operate/access.md";
            case NOT_ADDED ->
                "add it with `coordctl cluster add`, or with `coordctl cluster replace` if it has lost its data";
            case OTHER -> "check the machine and the firewall; on the machine run: systemctl status coordinator-server";
        };
    }

    /** A node that responds only once points to an unstable network or process. */
    static Stream<Finding> stability(InspectionData data) {
        Stream<Finding> restarts = data.respondingNodes()
                .filter(status -> data.earlierStatus(status)
                        .filter(before -> status.getUptimeMs() < before.getUptimeMs())
                        .isPresent())
                .map(status -> Finding.problem(status.getNodeId(), "was restarted during this check", LOGS));
        Stream<Finding> losses = data.later().stream()
                .filter(node -> node.status().isEmpty() && !node.nodeId().isEmpty())
                .filter(node -> data.earlier().stream()
                        .anyMatch(before -> before.nodeId().equals(node.nodeId())
                                && before.status().isPresent()))
                .map(node -> Finding.warning(node.name(), "stopped responding during this check", LOGS));
        return Stream.concat(restarts, losses);
    }

    static Stream<Finding> oneCluster(InspectionData data) {
        List<String> clusters = data.quorum().clusters();
        if (clusters.size() < 2) {
            return Stream.empty();
        }
        Map<String, String> members = nodesBy(data.respondingNodes(), StatusResponse::getClusterId);
        String details = members.entrySet().stream()
                .map(cluster -> cluster.getKey() + " (" + cluster.getValue() + ")")
                .collect(Collectors.joining("; "));
        return Stream.of(Finding.problem(
                Finding.CLUSTER,
                "nodes of different clusters respond: " + details,
                "use the endpoints of one cluster only: coordctl --endpoints HOST:PORT,... doctor"));
    }

    static Stream<Finding> quorum(InspectionData data) {
        QuorumStatus quorum = data.quorum();
        if (quorum.responding() == 0 || quorum.clusters().size() > 1) {
            return Stream.empty();
        }
        if (!quorum.hasQuorum()) {
            return Stream.of(Finding.problem(
                    Finding.CLUSTER,
                    "no quorum confirmed: too few voters report one leader. Without it, no lease is granted or renewed, and"
                            + " primaries stop when their leases end",
                    quorumRemedy(data)));
        }
        int spare = quorum.followers() - (quorum.voters() / 2 + 1);
        if (spare == 0) {
            return Stream.of(
                    quorum.voters() == 1
                            ? Finding.warning(
                                    Finding.CLUSTER,
                                    "the cluster has only one voter: if it fails, everything stops",
                                    "run three or five nodes")
                            : Finding.problem(
                                    Finding.CLUSTER,
                                    "one more lost node means no quorum: " + quorum.followers() + " of "
                                            + quorum.voters() + " voters follow " + quorum.leader(),
                                    "repair the nodes listed here before any maintenance"));
        }
        Optional<Finding> problem = quorumProblem(data.later());
        boolean hasCriticalNodes = data.leader()
                .filter(leader -> leader.getCriticalNodeIdsCount() > 0)
                .isPresent();
        // A node follows the leader even if its responses are lost. Only the leader sees that, but a new leader
        // reports the same until the first responses arrive.
        if (problem.isPresent()
                && (hasCriticalNodes || quorumProblem(data.earlier()).isPresent())) {
            return problem.stream();
        }
        int tolerated = data.respondingMembers()
                .mapToInt(status -> status.getCriticalNodeIdsCount() - 1)
                .filter(losses -> losses >= 0)
                .reduce(spare, Math::min);
        return Stream.of(Finding.ok(
                Finding.CLUSTER,
                quorum.leader() + " is the leader in term " + quorum.term() + "; the cluster tolerates "
                        + Formats.count(tolerated, "more lost node")));
    }

    /** The problem that the leader reports about its quorum. */
    private static Optional<Finding> quorumProblem(List<NodeView> nodes) {
        return nodes.stream()
                .flatMap(NodeView::findings)
                .filter(finding -> finding.getCheck().equals("quorum")
                        && finding.getNodeId().isEmpty())
                .filter(finding -> finding.getSeverity() == Severity.SEVERITY_PROBLEM)
                .map(finding -> Finding.problem(
                        Finding.CLUSTER,
                        finding.getText(),
                        "check that the nodes reach each other's raft addresses in both directions"))
                .findFirst();
    }

    /** Advises a recovery only if the voters that respond with their data are too few for a quorum. */
    private static String quorumRemedy(InspectionData data) {
        List<NodeView> voters =
                data.later().stream().filter(NodeView::countsForQuorum).toList();
        String silent = voters.stream()
                .filter(node -> node.status().isEmpty())
                .map(NodeView::name)
                .collect(Collectors.joining(", "));
        long intact = voters.stream()
                .filter(node -> node.status().isPresent() && !node.hasLostData())
                .count();
        if (silent.isEmpty() || intact > voters.size() / 2) {
            return (silent.isEmpty() ? "" : "start " + silent + ", and ")
                    + "check that the nodes reach each other's raft addresses; on each run: journalctl -u"
                    + " coordinator-server -n 100";
        }
        return "check the connection from here, or start " + silent
                + "; if a majority is permanently lost, run on each remaining node:"
                + " coordinator-server recover --config FILE --look";
    }

    static Stream<Finding> leaderAgreement(InspectionData data) {
        QuorumStatus quorum = data.quorum();
        if (!quorum.hasQuorum()) {
            return Stream.empty();
        }
        return data.respondingMembers()
                .filter(status -> status.getRole() != NodeRole.NODE_ROLE_FAILED)
                .filter(status -> !status.getLeaderId().equals(quorum.leader()))
                .map(status -> Finding.warning(
                        status.getNodeId(),
                        (status.getLeaderId().isEmpty() ? "has no leader" : "follows " + status.getLeaderId())
                                + ", but the majority follows " + quorum.leader(),
                        "check that it reaches the raft addresses of the other nodes; " + LOGS));
    }

    /**
     * Nodes whose states have diverged. A node that disagrees with a majority stops itself, so these don't know a
     * majority yet.
     */
    static Stream<Finding> divergedLogs(InspectionData data) {
        return data.respondingMembers()
                .flatMap(status -> status.getNodesList().stream()
                        .filter(Node::getContradicted)
                        .map(other -> Stream.of(status.getNodeId(), other.getNodeId())
                                .sorted()
                                .collect(Collectors.joining(" and "))))
                .distinct()
                .sorted()
                .map(both -> Finding.problem(
                        Finding.CLUSTER,
                        both
                                + " have applied different log entries and report different primaries: a disk was"
                                + " restored to an older state or has lost writes",
                        "start the other nodes; the node with the wrong state then stops itself and must be"
                                + " replaced"));
    }

    static Stream<Finding> elections(InspectionData data) {
        long before = term(data.earlier());
        long after = term(data.later());
        return before == 0 || after <= before
                ? Stream.empty()
                : Stream.of(Finding.warning(
                        Finding.CLUSTER,
                        "the term rose from " + before + " to " + after + " in " + rough(data)
                                + ": there were elections",
                        "coordctl doctor --observe 30s; if it continues, check for overloaded disks or machines"));
    }

    private static long term(List<NodeView> nodes) {
        return nodes.stream()
                .flatMap(node -> node.status().stream())
                .mapToLong(StatusResponse::getTerm)
                .max()
                .orElse(0);
    }

    /** Nodes with different lists count majorities of different sets. */
    static Stream<Finding> membership(InspectionData data) {
        Map<String, String> lists =
                nodesBy(data.respondingMembers().filter(status -> !status.getWaitingToBeAdded()), NodeChecks::list);
        if (lists.size() < 2 || data.quorum().clusters().size() > 1) {
            return Stream.empty();
        }
        String details = lists.entrySet().stream()
                .map(list -> list.getValue() + (list.getValue().contains(",") ? " list " : " lists ") + list.getKey())
                .collect(Collectors.joining("; "));
        return Stream.of(Finding.warning(
                Finding.CLUSTER,
                "the nodes have different lists of nodes and addresses: " + details,
                "if a change is running or a node was just started, run this again; a node that keeps an old list"
                        + " doesn't receive data from the leader: coordctl cluster status"));
    }

    private static String list(StatusResponse status) {
        return status.getNodesList().stream()
                .map(node -> node.getNodeId() + " (" + node.getApiAddress() + ", " + node.getRaftAddress() + ")")
                .collect(Collectors.joining(" "));
    }

    /** Neither this command nor the nodes of its release work with such a node. */
    static Stream<Finding> tooOldReleases(InspectionData data) {
        return data.respondingNodes()
                .filter(OldNode::isTooOld)
                .map(status -> Finding.problem(
                        status.getNodeId(),
                        "runs a release before " + OldNode.OLDEST_RELEASE + ", which doesn't work with "
                                + data.version(),
                        "upgrade to " + OldNode.OLDEST_RELEASE + " first, on all nodes and one release at a time"));
    }

    static Stream<Finding> versions(InspectionData data) {
        Map<String, String> nodes = nodesBy(data.respondingNodes(), StatusResponse::getVersion);
        if (nodes.size() > 1) {
            String details = nodes.entrySet().stream()
                    .map(version -> version.getKey() + " (" + version.getValue() + ")")
                    .collect(Collectors.joining(", "));
            return Stream.of(Finding.warning(
                    Finding.CLUSTER,
                    "the nodes run different versions: " + details,
                    "finish the upgrade, one node at a time"));
        }
        return nodes.keySet().stream()
                .map(version -> version.equals(data.version())
                        ? Finding.ok(Finding.CLUSTER, "all nodes run " + version)
                        : Finding.warning(
                                Finding.CLUSTER,
                                "the nodes run " + version + ", coordctl is " + data.version(),
                                "use the coordctl that has the nodes' version"));
    }

    /**
     * A node lags if it has not applied the entries that were committed at the earlier status, however few they are.
     */
    static Stream<Finding> lag(InspectionData data) {
        long committed = data.earlier().stream()
                .flatMap(node -> node.status().stream())
                .mapToLong(StatusResponse::getCommittedIndex)
                .max()
                .orElse(0);
        if (data.quorum().clusters().size() != 1 || data.leader().isEmpty()) {
            return Stream.empty();
        }
        List<Finding> late = data.later().stream()
                .filter(NodeView::countsForQuorum)
                .flatMap(node -> node.status().stream())
                .filter(status -> status.getAppliedIndex() < committed)
                .map(status -> Finding.warning(
                        status.getNodeId(),
                        "has applied log entry " + status.getAppliedIndex() + "; " + committed + " was committed "
                                + rough(data) + " earlier",
                        "run coordctl status -o wide repeatedly; if APPLIED doesn't change, check its disk and log"))
                .toList();
        return late.isEmpty()
                ? Stream.of(Finding.ok(
                        Finding.CLUSTER, "every node has applied what was committed " + rough(data) + " earlier"))
                : late.stream();
    }

    /** Ids of the nodes, grouped by a value that they report. */
    private static Map<String, String> nodesBy(
            Stream<StatusResponse> statuses, Function<StatusResponse, String> value) {
        return statuses.collect(Collectors.groupingBy(
                value, TreeMap::new, Collectors.mapping(StatusResponse::getNodeId, Collectors.joining(", "))));
    }

    private static String rough(InspectionData data) {
        return DurationText.rough(data.elapsed().toMillis());
    }
}
