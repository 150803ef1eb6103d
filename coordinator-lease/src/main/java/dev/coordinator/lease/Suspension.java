package dev.coordinator.lease;

/**
 * Pause of a pool, in which there are no automatic moves, or cordon of an instance, which must not be primary.
 *
 * @param until exclusive; {@link ClusterTime#NEVER}: until an operator ends it
 */
public record Suspension(ClusterTime until, long sinceWallMillis, Requester requester) {}
