package dev.coordinator.server.auth;

/**
 * Permission that a call, or one message of a stream, requires.
 *
 * @param pool as the caller sent it, not validated yet; empty: no single pool
 * @param instance as the caller sent it; empty: none
 */
public record RequiredPermission(Permission permission, Scope scope, String pool, String instance) {

    /** What a grant must cover. */
    public enum Scope {
        INSTANCE,
        POOL,
        /** At least one pool; the response then shows only the pools that the caller may read. */
        ANY_POOL,
        /** All pools, by the pattern {@code *}. Required for what concerns the whole cluster. */
        ALL_POOLS
    }

    public static RequiredPermission checkIn(String pool, String instance) {
        return new RequiredPermission(Permission.CHECK_IN, Scope.INSTANCE, pool, instance);
    }

    public static RequiredPermission ofPool(Permission permission, String pool) {
        return new RequiredPermission(permission, Scope.POOL, pool, "");
    }

    public static RequiredPermission ofAnyPool(Permission permission) {
        return new RequiredPermission(permission, Scope.ANY_POOL, "", "");
    }

    public static RequiredPermission ofAllPools(Permission permission) {
        return new RequiredPermission(permission, Scope.ALL_POOLS, "", "");
    }
}
