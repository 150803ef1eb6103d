package dev.coordinator.server.cluster;

import dev.coordinator.lease.Requester;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * New addresses that an operator gave a stopped node, until the log contains them.
 *
 * <p>They change where messages are sent, never who votes: a voter is a node id and a data directory, and any other
 * receiver rejects its messages. A change applies only while the roster has the node at its old addresses. So it can't
 * undo a later move.
 */
public record AddressChanges(List<AddressChange> changes) {

    public static final AddressChanges NONE = new AddressChanges(List.of());

    private static final Requester REQUESTER = new Requester("coordinator-server readdress", "");

    /** Old and new addresses of one node. */
    public record AddressChange(NodeId node, HostPort oldApi, HostPort oldRaft, HostPort api, HostPort raft) {

        private Optional<ClusterMember> movedIn(Roster roster) {
            return roster.member(node)
                    .filter(member -> member.isAt(oldApi, oldRaft))
                    .map(member -> member.withAddresses(api, raft));
        }
    }

    public AddressChanges {
        changes = List.copyOf(changes);
    }

    /**
     * The changes that give the nodes of {@code known} their addresses in {@code wanted}. No node joins or leaves.
     *
     * @throws IllegalArgumentException if two nodes would share an address
     */
    public static AddressChanges between(Roster known, Roster wanted) {
        AddressChanges between = new AddressChanges(known.members().values().stream()
                .flatMap(old -> wanted.member(old.id()).stream()
                        .filter(next -> !old.isAt(next.api(), next.raft()))
                        .map(next -> new AddressChange(old.id(), old.api(), old.raft(), next.api(), next.raft())))
                .toList());
        var _ = replace(known, between.moved(known), known.version());
        return between;
    }

    /** The changes that {@code roster} doesn't contain yet. */
    public AddressChanges pendingIn(Roster roster) {
        return new AddressChanges(changes.stream()
                .filter(change -> change.movedIn(roster).isPresent())
                .toList());
    }

    /** The roster with the new addresses, in the same version; unchanged if another node has taken one of them. */
    public Roster applyTo(Roster roster) {
        return changes.isEmpty()
                ? roster
                : replaceIfValid(roster, moved(roster), roster.version()).orElse(roster);
    }

    /** The update that writes the next change to the log; empty if there is none. Nodes that swap addresses move at once. */
    public Optional<RosterUpdate> nextUpdate(Roster roster) {
        List<ClusterMember> moved = moved(roster);
        return Stream.concat(moved.stream().map(List::of), Stream.of(moved).filter(all -> !all.isEmpty()))
                .flatMap(step -> replaceIfValid(roster, step, roster.version() + 1).stream()
                        .map(next -> new RosterUpdate(
                                next, Optional.of(new NodeChange(NodeChange.Kind.MOVED, step.getFirst(), REQUESTER)))))
                .findFirst();
    }

    private List<ClusterMember> moved(Roster roster) {
        return changes.stream()
                .flatMap(change -> change.movedIn(roster).stream())
                .toList();
    }

    private static Optional<Roster> replaceIfValid(Roster roster, List<ClusterMember> moved, long version) {
        try {
            return Optional.of(replace(roster, moved, version));
        } catch (IllegalArgumentException sharedAddress) {
            return Optional.empty();
        }
    }

    private static Roster replace(Roster roster, List<ClusterMember> moved, long version) {
        Map<NodeId, ClusterMember> members = new TreeMap<>(roster.members());
        moved.forEach(member -> members.put(member.id(), member));
        return new Roster(version, members.values());
    }
}
