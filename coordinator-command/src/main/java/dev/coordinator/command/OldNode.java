package dev.coordinator.command;

import dev.coordinator.v1.StatusResponse;
import io.grpc.Status;

/**
 * Refusal of a node that is too old for this coordctl, for commands that would otherwise print or do something wrong.
 * Commands that an upgrade needs, such as {@code status} and {@code backup save}, accept every node.
 */
public final class OldNode {

    /** The oldest release that this coordctl works with. */
    public static final String OLDEST_RELEASE = "2.0.0";

    /** What is wrong with such a node, and what the operator must do. It follows the subject of a sentence. */
    public static final String REFUSAL = "runs a release before " + OLDEST_RELEASE + ". Upgrade it to " + OLDEST_RELEASE
            + " first, with the coordctl of that release";

    /** The newest version of the lease rules that {@link #OLDEST_RELEASE} supports. */
    private static final int OLDEST_RULES_VERSION = 10;

    private OldNode() {}

    /** The active rules don't count: a supported node runs older ones until its upgrade is finalized. */
    public static boolean isTooOld(StatusResponse status) {
        return status.getNewestRulesVersion() < OLDEST_RULES_VERSION;
    }

    /** Whether the rules of {@link #OLDEST_RELEASE} are active, and the node supports no later ones. */
    public static boolean hasOnlyOldestRules(StatusResponse status) {
        return status.getRulesVersion() == OLDEST_RULES_VERSION
                && status.getNewestRulesVersion() == OLDEST_RULES_VERSION;
    }

    /** Throws the refusal if this is the status of a node that is too old. */
    public static void refuse(StatusResponse status) {
        if (isTooOld(status)) {
            throw Status.FAILED_PRECONDITION
                    .withDescription("The node " + REFUSAL + ".")
                    .asRuntimeException();
        }
    }
}
