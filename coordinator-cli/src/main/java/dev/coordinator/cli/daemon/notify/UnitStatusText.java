package dev.coordinator.cli.daemon.notify;

import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;

/** The role of an instance, as {@code systemctl status} shows it. */
public final class UnitStatusText {

    public static final String BEFORE_JOIN = "Waiting to join the pool";

    private UnitStatusText() {}

    public static String of(Membership membership) {
        MemberStatus status = membership.status();
        String epoch =
                membership.lease().map(lease -> ", epoch " + lease.epoch()).orElse("");
        String otherPrimary = status.primary()
                .filter(primary ->
                        !primary.instanceId().equals(membership.member().instanceId()))
                .map(primary -> "; " + SanitizedText.of(primary.instanceId()) + " is primary")
                .orElse("");
        String role = switch (status.role()) {
            case UNKNOWN -> "Waiting for the cluster";
            case PRIMARY -> "Primary" + epoch;
            case DRAINING -> "Handing over" + epoch;
            case STANDBY -> "Standby" + otherPrimary;
            case UNELECTABLE -> "Unelectable" + otherPrimary;
            case SUPERSEDED, CLOSED -> "Stopping";
        };
        return status.failure().isPresent() ? role + " (check-ins fail)" : role;
    }
}
