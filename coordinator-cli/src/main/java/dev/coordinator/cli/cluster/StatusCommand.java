package dev.coordinator.cli.cluster;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ErrorReporter;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.FailedAttempt;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.StatusResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import picocli.CommandLine.Command;

@Command(
        name = "status",
        description = "Show whether the cluster has a leader, and the status of every node.",
        footer = {
            "",
            "  coordctl status",
            "  coordctl --endpoints n1:7400,n2:7400,n3:7400 status -o wide",
            "",
            "If nodes name their sites, or a link between them is broken, it also shows the links.",
            "'coordctl cluster status' shows more details and warnings.",
            "",
            "Exit status: 0 if a majority of the voters follows one leader, 4 if not, 1 if nodes of different",
            "clusters respond.",
        })
public final class StatusCommand extends CliCommand {

    @Override
    public Integer call() {
        return report(context, (clusterStatus, _) -> lines(clusterStatus.nodes()));
    }

    private List<String> lines(List<NodeView> nodes) {
        List<String> lines = new ArrayList<>(NodeTable.of(nodes, context.wide()).lines(context.layout()));
        LinkTable links = new LinkTable(nodes);
        if (links.isNotable()) {
            lines.add("");
            lines.addAll(links.table().lines(context.layout()));
        }
        pendingUpgrade(nodes).ifPresent(text -> {
            lines.add("");
            lines.addAll(context.layout().lines(SanitizedText.of("Note: " + text + ".")));
        });
        return lines;
    }

    /** As the leader sees it. If that has the older release, as another node does. */
    private static Optional<String> pendingUpgrade(List<NodeView> nodes) {
        return nodes.stream()
                .flatMap(node -> node.status().stream())
                .filter(StatusResponse::hasUpgrade)
                .max(Comparator.comparing(status -> status.getRole() == NodeRole.NODE_ROLE_LEADER))
                .map(status -> status.getUpgrade().getText());
    }

    /**
     * Prints whether there is a quorum, and returns the exit status; shared by both status commands.
     *
     * @param table makes the lines below the summary, for output as text
     */
    static int report(CommandContext context, BiFunction<ClusterStatus, QuorumStatus, List<String>> table) {
        ClusterStatus clusterStatus =
                context.withCluster(cluster -> ClusterStatus.collect(cluster).proveQuorum(cluster, cluster.timeout()));
        List<NodeView> nodes = clusterStatus.nodes();
        QuorumStatus quorum = QuorumStatus.of(nodes);
        if (quorum.responding() == 0 && !context.json()) {
            return reportNoStatus(context, clusterStatus.failures()).code();
        }
        context.printResult(() -> ClusterStatus.json(quorum, nodes), () -> {
            context.printWrapped(quorum.summary());
            context.print(table.apply(clusterStatus, quorum));
        });
        if (quorum.hasQuorum()) {
            return ExitStatus.OK.code();
        }
        return (quorum.clusters().size() > 1 ? ExitStatus.FAILED : ExitStatus.UNAVAILABLE).code();
    }

    /** Reports why no node has sent its status. A node that denies the request is running: the caller must change. */
    private static ExitStatus reportNoStatus(CommandContext context, List<FailedAttempt> failures) {
        FailedAttempt denied = failures.stream()
                .filter(FailedAttempt::isDenied)
                .findFirst()
                .orElseThrow(() -> new ClusterUnavailableException(failures));
        new ErrorReporter(context).report(denied.failure());
        failures.stream()
                .filter(attempt -> !attempt.isDenied())
                .forEach(attempt -> context.printError(attempt.endpoint() + ": " + attempt.description() + "."));
        return ExitStatus.UNAVAILABLE;
    }
}
