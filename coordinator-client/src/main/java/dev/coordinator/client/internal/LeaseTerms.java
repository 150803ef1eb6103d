package dev.coordinator.client.internal;

import dev.coordinator.client.Membership;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import java.time.Duration;
import java.util.Optional;

/**
 * What the latest response to a primary has said about its lease, beside the end. It is published together with that end. So
 * if you read it before {@link Membership#lease}, the lease is at least as new.
 *
 * @param length how long a renewal lasts: the TTL without the safety margin
 * @param handoverLimit during a handover, the time after which the cluster stops waiting for this instance
 */
public record LeaseTerms(Optional<Duration> length, Optional<Duration> handoverLimit) {

    public static final LeaseTerms UNKNOWN = new LeaseTerms(Optional.empty(), Optional.empty());

    /** Implemented by the memberships of the client library. */
    public interface TermsProvider {
        LeaseTerms leaseTerms();
    }

    /** Those of an application's own implementation are unknown. */
    public static LeaseTerms of(Membership membership) {
        return membership instanceof TermsProvider provider ? provider.leaseTerms() : UNKNOWN;
    }

    /** Takes a response and its lease. For a primary that must stop, that may be only the rest of a lease. */
    public LeaseTerms updatedBy(CheckInResponse response, Duration valid) {
        if (response.getRole() == Role.ROLE_PRIMARY) {
            return new LeaseTerms(Optional.of(valid), Optional.empty());
        }
        boolean isHandover = response.getReason() == RoleReason.ROLE_REASON_HANDOVER;
        return new LeaseTerms(
                length, isHandover ? Optional.of(Duration.ofMillis(response.getStepDownWithinMs())) : Optional.empty());
    }
}
