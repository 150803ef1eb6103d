package dev.coordinator.server.raft;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.server.cluster.AddressChanges;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.cluster.StorageId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * File in the data directory with the last known addresses of the other nodes.
 *
 * <p>After a restart the log provides them only once there is a leader, and to find one the node must first reach the
 * others. The list in the configuration may be as old as the cluster. This file does not determine who votes, so if it
 * is damaged or lost, the node just uses the configuration again.
 *
 * <p>The file is text, one node per line, with a checksum in the last line.
 */
final class RosterFile {

    private static final Logger LOG = LoggerFactory.getLogger(RosterFile.class);
    private static final String VERSION = "version=";

    private final Path file;
    private final RosterHolder rosterHolder;
    private final AddressChangeFile addressChanges;
    private Roster saved = Roster.NONE;

    RosterFile(Path file, RosterHolder rosterHolder) {
        this.file = file;
        this.addressChanges = new AddressChangeFile(file);
        this.rosterHolder = rosterHolder;
    }

    /** Loads the file into the {@link RosterHolder}. */
    void load() {
        try {
            if (Files.exists(file)) {
                Optional<Roster> read = parse(Files.readString(file));
                if (read.isEmpty()) {
                    LOG.warn("event=roster-file-damaged file={} then=\"the list in the configuration is used\"", file);
                }
                saved = read.orElse(Roster.NONE);
                rosterHolder.setRemembered(saved);
                rosterHolder.setAddressChanges(addressChanges.read());
                forgetAddressChangesOfSavedRoster();
            }
        } catch (IOException unreadable) {
            LOG.warn("event=roster-file-unreadable file={} why=\"{}\"", file, unreadable.toString());
        }
    }

    /** Accepts a roster from another node if it is newer than this node's own. To be called by one thread only. */
    void receive(byte[] text) {
        Optional<Roster> read = parse(new String(text, StandardCharsets.UTF_8))
                .filter(roster -> roster.version() > rosterHolder.version());
        if (read.isPresent()) {
            rosterHolder.setRemembered(read.get());
            write(read.get());
        }
    }

    /** Stores the replicated roster if it is newer than the file. To be called periodically, by one thread. */
    void saveIfNewer() {
        Roster roster = rosterHolder.replicated();
        if (roster.version() > saved.version()) {
            write(roster);
        }
    }

    private void write(Roster roster) {
        try {
            DurableFiles.writeAtomically(file, encode(roster).getBytes(StandardCharsets.UTF_8));
            saved = roster;
            forgetAddressChangesOfSavedRoster();
        } catch (IOException refused) {
            LOG.warn("event=roster-file-not-written file={} why=\"{}\"", file, refused.toString());
        }
    }

    /** Otherwise they would apply again if a node returned to its old addresses. */
    private void forgetAddressChangesOfSavedRoster() throws IOException {
        AddressChanges pending = rosterHolder.addressChanges().pendingIn(saved);
        if (!pending.equals(rosterHolder.addressChanges())) {
            rosterHolder.setAddressChanges(pending);
            addressChanges.write(pending);
        }
    }

    static String encode(Roster roster) {
        StringBuilder lines =
                new StringBuilder(VERSION).append(roster.version()).append('\n');
        roster.members()
                .values()
                .forEach(clusterMember -> lines.append(String.join(
                                " ",
                                clusterMember.id().value(),
                                clusterMember.storageId().toString(),
                                clusterMember.state().name(),
                                clusterMember.api().toString(),
                                clusterMember.raft().toString()))
                        .append('\n'));
        return DurableFiles.withChecksum(lines.toString());
    }

    /** Empty if the text is damaged. */
    static Optional<Roster> parse(String text) {
        return DurableFiles.verify(text).flatMap(lines -> roster(lines.lines().toList()));
    }

    private static Optional<Roster> roster(List<String> lines) {
        try {
            List<ClusterMember> clusterMembers = new ArrayList<>();
            lines.stream().skip(1).forEach(line -> clusterMembers.add(member(line)));
            return Optional.of(new Roster(Long.parseLong(lines.get(0).substring(VERSION.length())), clusterMembers));
        } catch (IllegalArgumentException | IndexOutOfBoundsException unknownFormat) {
            return Optional.empty();
        }
    }

    private static ClusterMember member(String line) {
        List<String> fields = List.of(line.split(" ", -1));
        return new ClusterMember(
                new NodeId(fields.get(0)),
                new StorageId(Integer.parseInt(fields.get(1))),
                HostPort.parseVerbatim(fields.get(3)),
                HostPort.parseVerbatim(fields.get(4)),
                MemberState.valueOf(fields.get(2)));
    }
}
