package dev.coordinator.server.cluster;

import java.util.Optional;

/**
 * Proposed roster, with the change that leads to it.
 *
 * @param change empty for the first roster of a new cluster
 */
public record RosterUpdate(Roster roster, Optional<NodeChange> change) {

    public static RosterUpdate first(Roster seed) {
        return new RosterUpdate(seed, Optional.empty());
    }

    /**
     * Applies a change to the current roster.
     *
     * @throws IllegalArgumentException if the result is not a valid roster
     */
    public static RosterUpdate after(Roster present, NodeChange change) {
        Roster next = change.kind() == NodeChange.Kind.LEFT
                ? present.without(change.member().id())
                : present.with(change.member());
        return new RosterUpdate(next, Optional.of(change));
    }
}
