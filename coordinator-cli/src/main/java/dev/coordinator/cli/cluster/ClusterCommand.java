package dev.coordinator.cli.cluster;

import com.google.protobuf.util.Timestamps;
import dev.coordinator.cli.command.CliCommand;
import dev.coordinator.cli.command.CliCommand.CommandGroup;
import dev.coordinator.cli.connection.ClusterClient;
import dev.coordinator.cli.connection.ClusterClient.CallResult;
import dev.coordinator.cli.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.cli.text.Formats;
import dev.coordinator.cli.text.HumanDuration;
import dev.coordinator.cli.text.Style;
import dev.coordinator.cli.text.Table;
import dev.coordinator.cli.text.Table.Cell;
import dev.coordinator.cli.text.Table.Columns;
import dev.coordinator.client.Endpoint;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.ListNodeChangesRequest;
import dev.coordinator.v1.ListNodeChangesResponse;
import dev.coordinator.v1.ListenerCertificate;
import dev.coordinator.v1.NodeChange;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "cluster",
        description = "Show and change the nodes of the cluster.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "  coordctl cluster status",
            "  coordctl cluster history",
            "  coordctl cluster add n4 --api 10.0.0.4:7400 --raft 10.0.0.4:7401",
            "  coordctl cluster replace n2 n4 --api 10.0.0.4:7400 --raft 10.0.0.4:7401",
            "  coordctl cluster drain n3",
        })
public final class ClusterCommand extends CommandGroup {

    @Command(
            name = "status",
            description = {
                "Show warnings and the status of every node.",
                "",
                "Per node: log position, lag behind the leader, clock, disk space and latency, and",
                "sessions. With TLS also the certificates that the nodes present.",
            },
            footer = {
                "",
                "  coordctl cluster status",
                "",
                "'coordctl status' is the short form.",
                "",
                "Exit status: 0 if a majority of the voters follows one leader, 4 if not, 1 if nodes",
                "of different clusters respond. Warnings don't change it.",
            })
    public static final class ClusterStatusCommand extends CliCommand {

        @Override
        public Integer call() {
            return StatusCommand.report(context, this::lines);
        }

        private List<String> lines(ClusterStatus clusterStatus, QuorumStatus quorum) {
            long now = System.currentTimeMillis();
            List<String> lines = new ArrayList<>();
            ClusterWarnings.of(clusterStatus, quorum, now)
                    .forEach(warning -> lines.addAll(warning.lines(context.layout())));
            if (!lines.isEmpty()) {
                lines.add("");
            }
            lines.addAll(NodeTable.health(clusterStatus, context.wide()).lines(context.layout()));
            Table certificates = certificates(clusterStatus, now);
            if (!certificates.isEmpty()) {
                lines.add("");
                lines.addAll(certificates.lines(context.layout()));
            }
            return lines;
        }

        /** The certificates that the nodes' listeners present. */
        private static Table certificates(ClusterStatus clusterStatus, long nowMillis) {
            record NodeCertificate(String node, ListenerCertificate certificate) {}
            return new Columns<NodeCertificate>()
                    .add("NODE", NodeCertificate::node)
                    .add("LISTENER", each -> each.certificate().getListener())
                    .add("SUBJECT", each -> each.certificate().getSubject())
                    .add("NAMES", each -> String.join(" ", each.certificate().getSubjectAltNamesList()))
                    .add("EXPIRES", each -> expiry(each.certificate().getNotAfterMs() - nowMillis))
                    .add("LOADED", each -> loaded(each.certificate(), nowMillis))
                    .of(clusterStatus.nodes().stream()
                            .flatMap(node -> node.status().stream())
                            .flatMap(status -> status.getCertificatesList().stream()
                                    .map(certificate -> new NodeCertificate(status.getNodeId(), certificate)))
                            .toList());
        }

        private static Cell expiry(long leftMillis) {
            if (leftMillis <= 0) {
                return new Cell("expired", Style.BAD);
            }
            boolean isSoon = leftMillis < ClusterWarnings.EXPIRY_WARNING.toMillis();
            return new Cell(HumanDuration.rough(leftMillis), isSoon ? Style.WARNING : Style.PLAIN);
        }

        private static Cell loaded(ListenerCertificate certificate, long nowMillis) {
            return certificate.getReloadFailedMs() > 0
                    ? new Cell("reload failed", Style.BAD)
                    : Cell.of(HumanDuration.rough(Math.max(0, nowMillis - certificate.getLoadedMs())) + " ago");
        }
    }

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
    public static final class NodeHistoryCommand extends CliCommand {

        @Override
        public Integer call() {
            ListNodeChangesResponse newest = context.withCluster(cluster -> newest(cluster));
            context.printResult(newest, () -> {
                if (newest.getChangesCount() == 0) {
                    context.printNotice("No node was added, removed or moved since the cluster was created.");
                } else {
                    context.print(table(newest.getChangesList(), context.wide(), context.zone())
                            .lines(context.layout()));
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
}
