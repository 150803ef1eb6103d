package dev.coordinator.server.raft;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.server.cluster.AddressChanges;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * File {@code addresses} in the data directory, with the {@link AddressChanges} that the log doesn't contain yet.
 *
 * <p>The file is text, one node per line, with a checksum in the last line.
 */
public final class AddressChangeFile {

    private static final Logger LOG = LoggerFactory.getLogger(AddressChangeFile.class);
    private static final int FIELDS = 5;

    private final Path file;

    AddressChangeFile(Path rosterFile) {
        this.file = rosterFile.resolveSibling("addresses");
    }

    /** Decision about the addresses of a stopped node. */
    @FunctionalInterface
    public interface AddressDecision {
        /** Decides by the roster that the node has stored, which is {@link Roster#NONE} if it has none. */
        AddressChanges decide(Roster known) throws IOException, InterruptedException;
    }

    /**
     * Replaces the changes of a stopped node, and returns them.
     *
     * @throws IOException if the node runs, or its data directory is refused
     */
    public static AddressChanges replace(RaftNodeConfig settings, AddressDecision decision)
            throws IOException, InterruptedException {
        try (DataDirectory directory =
                DataDirectory.open(settings.directory(), settings.clusterId(), settings.self())) {
            Path roster = directory.roster();
            Optional<Roster> known =
                    Files.exists(roster) ? RosterFile.parse(Files.readString(roster)) : Optional.empty();
            AddressChanges changes = decision.decide(known.orElse(Roster.NONE));
            new AddressChangeFile(roster).write(changes);
            return changes;
        }
    }

    /** No changes if the file is missing or damaged: the operator can repeat the command that wrote it. */
    AddressChanges read() throws IOException {
        if (!Files.exists(file)) {
            return AddressChanges.NONE;
        }
        Optional<AddressChanges> read = DurableFiles.readText(file).flatMap(AddressChangeFile::parse);
        if (read.isEmpty()) {
            LOG.warn("event=roster-file-damaged file={} then=\"the previous addresses are used\"", file);
        }
        return read.orElse(AddressChanges.NONE);
    }

    void write(AddressChanges changes) throws IOException {
        if (changes.changes().isEmpty()) {
            Files.deleteIfExists(file);
            DurableFiles.syncParent(file);
        } else {
            DurableFiles.writeText(
                    file,
                    changes.changes().stream()
                            .map(each -> "%s %s %s %s %s\n"
                                    .formatted(each.node(), each.oldApi(), each.oldRaft(), each.api(), each.raft()))
                            .collect(Collectors.joining()));
        }
    }

    private static Optional<AddressChanges> parse(String lines) {
        try {
            return Optional.of(new AddressChanges(lines.lines()
                    .map(line -> List.of(line.split(" ", FIELDS)))
                    .map(fields -> new AddressChanges.AddressChange(
                            new NodeId(fields.get(0)),
                            HostPort.parseVerbatim(fields.get(1)),
                            HostPort.parseVerbatim(fields.get(2)),
                            HostPort.parseVerbatim(fields.get(3)),
                            HostPort.parseVerbatim(fields.get(4))))
                    .toList()));
        } catch (IllegalArgumentException | IndexOutOfBoundsException unknownFormat) {
            return Optional.empty();
        }
    }
}
