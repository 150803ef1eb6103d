package dev.coordinator.cli.backup;

import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Style;
import dev.coordinator.v1.BackupHeader;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

@Command(
        name = "restore",
        description = {
            "Show how to start a new cluster from a backup, after verifying the file.",
            "Prints the commands to run on each node of the new cluster. It changes nothing itself.",
        },
        footer = {
            "",
            "  coordctl backup restore /backups/orders-monday.backup",
        })
public final class BackupRestoreCommand extends BackupFileCommand {

    private static final String COMMAND = "     ";

    @Override
    List<String> lines(VerifiedBackup backup) {
        return instructions(backup.header()).stream()
                .map(SanitizedText::of)
                .flatMap(this::wrapped)
                .toList();
    }

    /** Wraps text, but not commands, which are to be copied. */
    private Stream<String> wrapped(String line) {
        if (line.startsWith(COMMAND)) {
            return Stream.of(line);
        }
        int indent = line.matches("\\d\\. .*") ? "1. ".length() : 0;
        return context.layout().hanging(line.substring(0, indent), line.substring(indent), Style.PLAIN).stream();
    }

    private List<String> instructions(BackupHeader header) {
        return List.of(
                file + " is valid.",
                "It contains " + VerifiedBackup.summary(header) + ", saved "
                        + Formats.timestamp(header.getSavedTime(), context.zone()) + ". Later changes are lost.",
                "",
                "If the cluster was installed with `coordctl setup`, run this on its folder. It prints the steps:",
                COMMAND + "coordctl setup DIR --restore " + file,
                "",
                "For a cluster that you have configured yourself:",
                "1. Stop every node of cluster " + header.getClusterId()
                        + ", and make sure that none is started again.",
                "2. Create the id of the new cluster, once. It is valid for this file and for 24h:",
                COMMAND + "coordinator-server new-cluster-id --restore " + file,
                "3. In the configuration of every new node, set cluster.id to this id, cluster.nodes to the"
                        + " new nodes, and node.data_dir to an empty directory.",
                "4. Run on every node, with a copy of the same file:",
                COMMAND + "coordinator-server restore --config NODE.yaml " + file,
                "5. When all nodes are restored, start each one:",
                COMMAND + "coordinator-server --config NODE.yaml",
                "",
                "The new cluster grants no leases for 3h, or for the cap of the TTL if the backup has one: instances"
                        + " may hold leases that are not in the backup. To end this wait for a pool whose old primary is certainly dead:",
                COMMAND + "coordctl failover POOL --unsafe-now");
    }
}
