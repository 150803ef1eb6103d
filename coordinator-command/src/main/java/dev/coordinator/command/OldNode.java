package dev.coordinator.command;

import dev.coordinator.v1.StatusResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * Refusal of a node that is too old for this coordctl, for commands that would otherwise print or do something wrong.
 * Commands that an upgrade needs, such as {@code status} and {@code backup save}, accept every node.
 */
public final class OldNode {

    /** The oldest release that this coordctl works with. */
    public static final String OLDEST_RELEASE = "1.6.0";

    /** What the operator must do. */
    public static final String REMEDY = "Upgrade it to " + OLDEST_RELEASE + " first, with the coordctl of that release";

    /** The newest version of the lease rules that {@link #OLDEST_RELEASE} supports. */
    private static final int OLDEST_RULES_VERSION = 9;

    private OldNode() {}

    /** Returns the failure for a response that lacks what every supported node sends. */
    public static StatusRuntimeException refusal() {
        return Status.FAILED_PRECONDITION
                .withDescription("The node runs a release before " + OLDEST_RELEASE + ". " + REMEDY + ".")
                .asRuntimeException();
    }

    /** Whether this is the status of a node of {@link #OLDEST_RELEASE}. */
    public static boolean runsOldestRelease(StatusResponse status) {
        return status.getNewestRulesVersion() == OLDEST_RULES_VERSION;
    }

    /** Throws the {@link #refusal} if this is the status of an old node. A cluster may still use older lease rules. */
    public static void refuse(StatusResponse status) {
        if (status.getNewestRulesVersion() < OLDEST_RULES_VERSION) {
            throw refusal();
        }
    }
}
