package dev.coordinator.lease;

/**
 * Order of an operator that ended an incarnation of an instance.
 *
 * @param incarnation the evicted incarnation, which is never accepted again. For a bare client the eviction ends with its
 *     lease; later check-ins count as another incarnation
 * @param at in cluster time; the eviction is remembered for the retention time from then on
 * @param wallMillis time by the leader's wall clock, for display
 */
public record Eviction(IncarnationId incarnation, ClusterTime at, long wallMillis, Requester requester) {}
