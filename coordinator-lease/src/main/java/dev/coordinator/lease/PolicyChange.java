package dev.coordinator.lease;

/** Change of the {@link ClusterPolicy} that an operator requests. */
public sealed interface PolicyChange {

    /**
     * Prefers a site for all pools whose names start with the prefix. Replaces the preferences for longer prefixes.
     * Moves no primary.
     */
    record PreferSite(String prefix, String site) implements PolicyChange {

        public PreferSite {
            if (site.isEmpty()) {
                throw new IllegalArgumentException("a preferred site must have a name");
            }
        }
    }

    /** Removes the preferences for this prefix and for longer ones. */
    record ClearSitePreferences(String prefix) implements PolicyChange {}

    /** Sets or lowers the {@link TtlCap}. Since version 10 of the rules, it also raises it. */
    record CapTtl(long millis) implements PolicyChange {}

    /**
     * Lets a restore rely on a cap. Must be sent only after the result of {@link CapTtl} has arrived, so that its place
     * in a log proves that the cap was committed.
     */
    record ConfirmTtlCap(long millis) implements PolicyChange {}

    /**
     * Prepares a new cluster for the case that it replaces one that has lost all its data. Epochs, handles and nonces
     * continue at the wall clock in microseconds, and the {@link PredecessorRules} apply. Since version 10 of the rules.
     */
    record AssumePredecessor() implements PolicyChange {}

    /** Only the first half of {@link AssumePredecessor}: no pool waits. Since version 11 of the rules. */
    record CountFromClock() implements PolicyChange {}

    /** Sets the {@link StateBudget}. The leader derives it from the heaps of the nodes. Since version 6 of the rules. */
    record SetStateBudget(long bytes) implements PolicyChange {}
}
