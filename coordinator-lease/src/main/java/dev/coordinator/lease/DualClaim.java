package dev.coordinator.lease;

import java.util.Optional;

/**
 * Claim of an epoch that was not granted to the instance: two instances may act as primary.
 *
 * @param claimant incarnation and address that claimed the epoch
 * @param epoch as claimed; may never have been granted
 * @param holder the instance that held the lease at that moment
 */
public record DualClaim(
        InstanceId instance, IncarnationInfo claimant, long epoch, Optional<InstanceId> holder, long wallMillis) {}
