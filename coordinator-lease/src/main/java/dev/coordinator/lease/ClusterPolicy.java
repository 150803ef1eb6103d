package dev.coordinator.lease;

import java.util.List;
import java.util.Optional;

/**
 * What applies to many pools at once, including pools that don't exist yet. Immutable.
 *
 * @param sitePreferences in order of prefix
 * @param originWallMillis when version 7 of the rules began; 0: it has not. A cluster that was created again may have the id
 *     of a lost one, and in time also higher counters. Only this tells their backups apart
 * @param predecessorEnd latest time at which a lost cluster may have renewed a lease; empty if there was none, or if an
 *     operator has skipped the wait for it. Since version 10 of the rules
 */
public record ClusterPolicy(
        List<SitePreference> sitePreferences,
        TtlCap ttlCap,
        StateBudget stateBudget,
        long originWallMillis,
        Optional<ClusterTime> predecessorEnd) {

    /** Policy of a new cluster. */
    public static final ClusterPolicy NONE =
            new ClusterPolicy(List.of(), TtlCap.NONE, StateBudget.NONE, 0, Optional.empty());

    /** Result of a change while the cluster uses older rules. */
    static final CommandResult NOT_FINALIZED = CommandResult.Rejected.of(
            CommandResult.RejectionReason.UPGRADE_NOT_FINALIZED,
            "rules_version",
            "a preferred site and a TTL cap need version 5 of the lease rules: upgrade all nodes, then run"
                    + " `coordctl cluster finalize-upgrade`",
            "");

    public ClusterPolicy {
        sitePreferences = List.copyOf(sitePreferences);
    }

    /** Site of the preference with the longest prefix of this name, which sorts last. */
    public Optional<String> preferredSiteOf(String poolName) {
        for (SitePreference preference : sitePreferences.reversed()) {
            if (poolName.startsWith(preference.prefix())) {
                return Optional.of(preference.site());
            }
        }
        return Optional.empty();
    }

    ClusterPolicy with(List<SitePreference> newSitePreferences) {
        return new ClusterPolicy(newSitePreferences, ttlCap, stateBudget, originWallMillis, predecessorEnd);
    }

    ClusterPolicy with(TtlCap newTtlCap) {
        return new ClusterPolicy(sitePreferences, newTtlCap, stateBudget, originWallMillis, predecessorEnd);
    }

    ClusterPolicy with(StateBudget newBudget) {
        return new ClusterPolicy(sitePreferences, ttlCap, newBudget, originWallMillis, predecessorEnd);
    }

    ClusterPolicy withOrigin(long wallMillis) {
        return new ClusterPolicy(sitePreferences, ttlCap, stateBudget, wallMillis, predecessorEnd);
    }

    ClusterPolicy withPredecessorEnd(Optional<ClusterTime> end) {
        return new ClusterPolicy(sitePreferences, ttlCap, stateBudget, originWallMillis, end);
    }
}
