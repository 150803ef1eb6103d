package dev.coordinator.server.cluster;

import java.util.Optional;

/**
 * Holder of the newest roster that this node knows. Until the log has delivered one after the start, this is the roster
 * stored before the restart, or for a new cluster the list of nodes in the configuration. Thread-safe; never blocks.
 */
public final class RosterHolder {

    private final Roster seed;
    private volatile Roster remembered = Roster.NONE;
    private volatile RosterHistory replicated = RosterHistory.NONE;
    private volatile AddressChanges addressChanges = AddressChanges.NONE;
    private volatile Runnable rosterListener = () -> {};

    /** @param seed the nodes in the configuration, as the first roster */
    public RosterHolder(Roster seed) {
        this.seed = seed;
    }

    /** Sets the roster that was stored before this process started. */
    public void setRemembered(Roster roster) {
        remembered = roster;
    }

    /** Sets the addresses that the operator changed while this node was stopped. */
    public void setAddressChanges(AddressChanges changes) {
        addressChanges = changes;
    }

    /** The addresses that the operator changed, until this node has stored a roster with them. */
    public AddressChanges addressChanges() {
        return addressChanges;
    }

    /** Sets the roster from the log or from a snapshot. */
    public void replicated(RosterHistory rosterHistory) {
        Roster before = replicated.roster();
        replicated = rosterHistory;
        if (!rosterHistory.roster().equals(before)) {
            rosterListener.run();
        }
    }

    /**
     * Sets the listener for new rosters from the log. It is called on the thread that applies the log, and must not
     * block.
     */
    public void setListener(Runnable listener) {
        rosterListener = listener;
    }

    /** Last roster from the log since the start; {@link Roster#NONE} if there was none yet. */
    public Roster replicated() {
        return replicated.roster();
    }

    /** Last roster from the log since the start, with its history. */
    public RosterHistory history() {
        return replicated;
    }

    /** Version of the newest roster from the log, including the stored one; 0 if there was none yet. */
    public long version() {
        return Math.max(replicated.roster().version(), remembered.version());
    }

    /** Nodes in the configuration, as the first roster of a cluster. */
    public Roster seed() {
        return seed;
    }

    /** The node as its configuration has it, if the cluster knows it at other addresses. */
    public Optional<ClusterMember> configuredElsewhere(NodeId node) {
        return seed.member(node)
                .filter(configured -> current()
                        .member(node)
                        .filter(known -> !known.isAt(configured.api(), configured.raft()))
                        .isPresent());
    }

    /** Newest known roster, with the {@link #addressChanges}. Does not go back while older log entries are replayed. */
    public Roster current() {
        Roster logged = replicated.roster();
        Roster known = logged.version() >= remembered.version() ? logged : remembered;
        return known.isWritten() ? addressChanges.applyTo(known) : seed;
    }
}
