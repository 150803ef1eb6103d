package dev.coordinator.client;

import com.google.protobuf.Timestamp;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Directive;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Validator of responses. Values out of range never grant a lease, and never make a client check in without pause. */
final class ResponseValidator {

    private static final long MAX_LEASE_MILLIS = Duration.ofDays(1).toMillis();
    private static final long MAX_INTERVAL_MILLIS = Duration.ofHours(2).toMillis();

    private static final long END_OF_TIME_SECONDS =
            Instant.parse("9999-12-31T00:00:00Z").getEpochSecond();

    private ResponseValidator() {}

    static Duration leaseDuration(CheckInResponse response) {
        long millis = response.getLeaseValidMs();
        return millis < 0 || millis > MAX_LEASE_MILLIS ? Duration.ZERO : Duration.ofMillis(millis);
    }

    static Duration checkInDelay(CheckInResponse response) {
        long millis = response.getNextCheckInMs();
        long requested = millis < 0 ? MAX_INTERVAL_MILLIS : millis;
        return Duration.ofMillis(Math.clamp(requested, BackoffPolicy.MIN_SPACING.toMillis(), MAX_INTERVAL_MILLIS));
    }

    static boolean requestsStepDown(CheckInResponse response) {
        return response.getRole() == Role.ROLE_DRAINING || response.getDirective() == Directive.DIRECTIVE_STEP_DOWN;
    }

    static Successor successor(CheckInResponse response) {
        return new Successor(
                response.getSupersededBy().getIncarnation(),
                response.getSupersededBy().getAddress());
    }

    /**
     * Maps a role that holds the lease to {@code STANDBY}, because the local lease alone decides whether this instance
     * is primary.
     */
    static MemberStatus status(CheckInResponse response) {
        MemberRole role = switch (response.getRole()) {
            case ROLE_UNELECTABLE -> MemberRole.UNELECTABLE;
            case ROLE_SUPERSEDED -> MemberRole.SUPERSEDED;
            case ROLE_PRIMARY, ROLE_DRAINING, ROLE_STANDBY -> MemberRole.STANDBY;
            case ROLE_UNSPECIFIED, UNRECOGNIZED -> MemberRole.UNKNOWN;
        };
        return new MemberStatus(
                role,
                reason(response.getReason()),
                response.hasPrimary() ? primary(response.getPrimary()) : Optional.empty(),
                response.getNextInLineList(),
                response.getPaused(),
                Optional.empty());
    }

    private static String reason(RoleReason reason) {
        String prefix = "ROLE_REASON_";
        boolean isKnown = reason != RoleReason.ROLE_REASON_UNSPECIFIED && reason != RoleReason.UNRECOGNIZED;
        return isKnown ? reason.name().substring(prefix.length()) : "";
    }

    private static Optional<KnownPrimary> primary(Primary primary) {
        if (!Epoch.isValid(primary.getEpoch())) {
            return Optional.empty();
        }
        return Optional.of(new KnownPrimary(
                primary.getInstanceId(),
                new Epoch(primary.getEpoch()),
                since(primary),
                primary.getAddress(),
                primary.getLabelsMap(),
                primary.getConfirmed()));
    }

    /** Returns 1970 for an invalid time, which is good enough: it is only displayed. */
    private static Instant since(Primary primary) {
        Timestamp since = primary.getSince();
        boolean valid = since.getSeconds() >= 0 && since.getSeconds() < END_OF_TIME_SECONDS;
        return valid ? Instant.ofEpochSecond(since.getSeconds(), since.getNanos()) : Instant.EPOCH;
    }
}
