package dev.coordinator.cli.cluster;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.Table.Cell;
import dev.coordinator.command.text.Table.Columns;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.ListenerCertificate;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "status",
        description = {
            "Show warnings and the status of every node.",
            "",
            "Per node: log position, lag behind the leader, clock, disk space and latency, and",
            "sessions. Then the round trips between the nodes, and with TLS their certificates.",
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
public final class ClusterStatusCommand extends CliCommand {

    @Override
    public Integer call() {
        return StatusCommand.report(context, this::lines);
    }

    private List<String> lines(ClusterStatus clusterStatus, QuorumStatus quorum) {
        long now = context.time().millis();
        List<String> lines = new ArrayList<>();
        ClusterWarnings.of(clusterStatus, quorum, now)
                .forEach(warning -> lines.addAll(warning.lines(context.layout())));
        if (!lines.isEmpty()) {
            lines.add("");
        }
        lines.addAll(NodeTable.health(clusterStatus, context.wide()).lines(context.layout()));
        for (Table table : List.of(new LinkTable(clusterStatus.nodes()).table(), certificates(clusterStatus, now))) {
            if (!table.isEmpty()) {
                lines.add("");
                lines.addAll(table.lines(context.layout()));
            }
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
                .add("EXPIRES", each -> expiry(each.certificate(), nowMillis))
                .add("LOADED", each -> loaded(each.certificate(), nowMillis))
                .of(clusterStatus.responses().stream()
                        .flatMap(status -> status.getCertificatesList().stream()
                                .map(certificate -> new NodeCertificate(status.getNodeId(), certificate)))
                        .toList());
    }

    private static Cell expiry(ListenerCertificate certificate, long nowMillis) {
        long leftMillis = CertificateExpiry.endMillis(certificate) - nowMillis;
        if (leftMillis <= 0) {
            return new Cell("expired", Style.BAD);
        }
        boolean isSoon = CertificateExpiry.isDue(certificate, nowMillis);
        return new Cell(DurationText.rough(leftMillis), isSoon ? Style.WARNING : Style.PLAIN);
    }

    private static Cell loaded(ListenerCertificate certificate, long nowMillis) {
        return certificate.getReloadFailedMs() > 0
                ? new Cell("reload failed", Style.BAD)
                : Cell.of(DurationText.rough(Math.max(0, nowMillis - certificate.getLoadedMs())) + " ago");
    }
}
