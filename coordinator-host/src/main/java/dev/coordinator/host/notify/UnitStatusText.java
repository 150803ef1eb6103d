package dev.coordinator.host.notify;

import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import dev.coordinator.command.text.SanitizedText;

/** The role of an instance, as {@code systemctl status} shows it. */
public final class UnitStatusText {

    public static final String BEFORE_JOIN = "Waiting to join the pool";

    private static final String WITHOUT_RESPONSE = "Waiting for the cluster";
    private static final String FAILING = " (check-ins fail)";
    private static final String EPOCH = ", epoch ";

    private UnitStatusText() {}

    public static boolean showsOutage(String status) {
        return status.startsWith(WITHOUT_RESPONSE) || status.contains(FAILING);
    }

    public static boolean showsLease(String status) {
        return status.contains(EPOCH);
    }

    public static String of(Membership membership) {
        MemberStatus status = membership.status();
        String epoch = membership.lease().map(lease -> EPOCH + lease.epoch()).orElse("");
        String otherPrimary = status.primary()
                .filter(primary ->
                        !primary.instanceId().equals(membership.member().instanceId()))
                .map(primary -> "; " + SanitizedText.of(primary.instanceId()) + " is primary")
                .orElse("");
        String role = switch (status.role()) {
            case UNKNOWN -> WITHOUT_RESPONSE;
            case PRIMARY -> "Primary" + epoch;
            case DRAINING -> "Handing over" + epoch;
            case STANDBY -> "Standby" + otherPrimary;
            case UNELECTABLE -> "Unelectable" + otherPrimary;
            case SUPERSEDED, CLOSED -> "Stopping";
        };
        return status.failure().isPresent() ? role + FAILING : role;
    }
}
