package dev.coordinator.lease;

/**
 * Site in which an operator wants the primaries of some pools.
 *
 * @param prefix of the names of the pools; empty: all pools
 * @param site value of the label {@link #LABEL}; never empty
 * @param sinceWallMillis for display
 */
public record SitePreference(String prefix, String site, Requester requester, long sinceWallMillis) {

    /** Label with which an instance names its site. */
    public static final String LABEL = "site";

    /** Maximum number of preferences in a cluster. */
    public static final int MAX_PER_CLUSTER = 100;
}
