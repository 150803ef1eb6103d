package dev.coordinator.server.cluster;

import java.util.ArrayList;
import java.util.List;

/**
 * Replicated state of the nodes: the current roster and its history.
 *
 * @param history the last changes, oldest first, at most {@value #MAX_CHANGES}
 */
public record RosterHistory(Roster roster, List<RecordedChange> history) {

    /** Maximum number of changes in the history. */
    public static final int MAX_CHANGES = 64;

    /** State before the first roster. */
    public static final RosterHistory NONE = of(Roster.NONE);

    public RosterHistory {
        history = List.copyOf(history);
        if (history.size() > MAX_CHANGES) {
            throw new IllegalArgumentException(
                    "the history of the nodes must have at most " + MAX_CHANGES + " changes, not " + history.size());
        }
    }

    public static RosterHistory of(Roster roster) {
        return new RosterHistory(roster, List.of());
    }

    /**
     * Applies an update from the log. It has an effect only if its roster directly follows the current one.
     *
     * @param wallMillis wall clock of the log entry
     */
    public RosterHistory after(RosterUpdate next, long wallMillis) {
        Roster replaced = roster.orNext(next.roster());
        if (replaced.version() == roster.version()) {
            return this;
        }
        List<RecordedChange> longer = new ArrayList<>(history);
        next.change().ifPresent(change -> longer.add(new RecordedChange(replaced.version(), wallMillis, change)));
        return new RosterHistory(replaced, longer.subList(Math.max(0, longer.size() - MAX_CHANGES), longer.size()));
    }

    /**
     * Applied change of the nodes.
     *
     * @param version version of the resulting roster
     * @param wallMillis time by the leader's wall clock, in milliseconds since 1970; for display
     */
    public record RecordedChange(long version, long wallMillis, NodeChange change) {}
}
