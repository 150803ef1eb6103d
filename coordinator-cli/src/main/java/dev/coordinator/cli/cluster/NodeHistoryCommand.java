package dev.coordinator.cli.cluster;

import com.google.protobuf.util.Timestamps;
import dev.coordinator.client.Endpoint;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.connection.CallResult;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.Table.Cell;
import dev.coordinator.command.text.Table.Columns;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.ListNodeChangesRequest;
import dev.coordinator.v1.ListNodeChangesResponse;
import dev.coordinator.v1.NodeChange;
import java.time.ZoneId;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "history",
        description = {
            "Show who added, removed and moved nodes, and when; oldest first.",
            "",
            "Shows the last 64 changes and when each was completed, from the node with the newest",
            "list. Works without a quorum too.",
        },
        footer = {
            "",
            "  coordctl cluster history",
            "  coordctl cluster history -o wide",
            "",
            "Drains and leadership transfers are not included, because they don't change the list",
            "of nodes. They are in the log of the node that handled them.",
        })
public final class NodeHistoryCommand extends CliCommand {

    @Override
    public Integer call() {
        ListNodeChangesResponse newest = context.withCluster(NodeHistoryCommand::newest);
        context.printResult(newest, () -> {
            if (newest.getChangesCount() == 0) {
                context.printNotice("No node was added, removed or moved since the cluster was created.");
            } else {
                context.print(table(newest.getChangesList(), context.wide(), context.zone()));
            }
        });
        return 0;
    }

    private static ListNodeChangesResponse newest(ClusterClient cluster) {
        Collection<Endpoint> nodes = ClusterStatus.collect(cluster)
                .requireResponse()
                .endpointsByNode()
                .values();
        Collection<CallResult<ListNodeChangesResponse>> results = cluster.callEach(
                        nodes,
                        ClusterServiceGrpc.getListNodeChangesMethod(),
                        ListNodeChangesRequest.getDefaultInstance(),
                        cluster.timeout())
                .values();
        return results.stream()
                .flatMap(result -> result.response().stream())
                .max(Comparator.comparingLong(ListNodeChangesResponse::getRosterVersion))
                .orElseThrow(() -> new ClusterUnavailableException(results.stream()
                        .flatMap(result -> result.failure().stream())
                        .toList()));
    }

    private static Table table(List<NodeChange> changes, boolean wide, ZoneId zone) {
        return new Columns<NodeChange>()
                .add("TIME", change -> Formats.timestamp(Timestamps.fromMillis(change.getWallTimeMs()), zone))
                .add("NODE", change -> change.getNode().getNodeId())
                .add("WHAT", NodeHistoryCommand::kind)
                .add("BY", NodeChange::getRequestedBy)
                .add("COMMENT", NodeChange::getComment)
                .addIf(wide, "API", change -> change.getNode().getApiAddress())
                .addIf(wide, "RAFT", change -> change.getNode().getRaftAddress())
                .addIf(wide, "ROSTER", NodeChange::getRosterVersion)
                .of(changes);
    }

    private static Cell kind(NodeChange change) {
        return switch (change.getKind()) {
            case NODE_CHANGE_KIND_ADDED -> new Cell("added", Style.WARNING);
            case NODE_CHANGE_KIND_JOINED -> new Cell("joined", Style.GOOD);
            case NODE_CHANGE_KIND_MOVED -> Cell.of("moved");
            case NODE_CHANGE_KIND_REMOVED -> new Cell("removed", Style.WARNING);
            case NODE_CHANGE_KIND_LEFT -> Cell.of("left");
            default -> Cell.of("unknown change (newer than this coordctl)");
        };
    }
}
