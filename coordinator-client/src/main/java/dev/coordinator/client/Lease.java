package dev.coordinator.client;

import java.time.Duration;

/**
 * Lease of a primary, as {@link Membership#lease()} found it.
 *
 * @param epoch the epoch of the lease, whose number is the fencing token
 * @param remaining how long the lease is certain to last from the time of that call, even without a renewal; above zero
 */
public record Lease(Epoch epoch, Duration remaining) {}
