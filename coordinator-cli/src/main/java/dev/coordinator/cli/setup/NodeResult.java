package dev.coordinator.cli.setup;

import dev.coordinator.v1.PushRevisionResponse;

/**
 * The result of a push for one node.
 *
 * @param response the default instance if the node has not accepted the revision
 * @param error empty if it has accepted the revision
 */
record NodeResult(PushedNode node, PushVerdict verdict, PushRevisionResponse response, String error) {

    /**
     * A node as a push addresses it.
     *
     * @param address for clients
     * @param isInFolder whether the folder has it at this address, and so has its key and certificate
     */
    record PushedNode(String name, String address, boolean isInFolder) {}

    /** What a node has responded. */
    enum PushVerdict {
        CONFIRMED,
        /** It would accept the revision, but was not asked to install it. */
        UNCHANGED,
        /** It doesn't respond. */
        MISSING,
        /** It works on another push for longer than this one can wait. */
        BUSY,
        /** It takes no revisions. */
        UNABLE,
        /** No node should get this revision. */
        REFUSED,
        /** It has not accepted the revision, but only the folder has it, and not the cluster. */
        NO_MEMBER
    }

    static NodeResult failed(PushedNode node, PushVerdict verdict, String error) {
        return new NodeResult(node, verdict, PushRevisionResponse.getDefaultInstance(), error);
    }

    NodeResult as(PushVerdict other) {
        return new NodeResult(node, other, response, error);
    }

    /** Whether the revision has anything that the node lacked. */
    boolean hasNews(int revision) {
        return (verdict == PushVerdict.CONFIRMED || verdict == PushVerdict.UNCHANGED)
                && (response.getChangesCount() > 0 || response.getPreviousRevision() != revision);
    }

    boolean lacksCertificate() {
        return response.getChangesCertificate();
    }

    /** Whether the node would get more than new dates in its certificate. */
    boolean changesMoreThanDates() {
        return response.getChangesKeyOrNames()
                || response.getNeedsAllNodes()
                || response.getChangesCount() > (lacksCertificate() ? 1 : 0);
    }

    /** @param isCheck whether no node was meant to install the revision */
    String text(boolean isCheck) {
        String changes = response.getChangesCount() == 0
                ? "no caller or certificate changes"
                : String.join(", ", response.getChangesList());
        String outside = node.isInFolder() ? "" : ". This folder lacks the node, so it can't renew its certificate";
        return switch (verdict) {
            case CONFIRMED -> "confirmed: " + changes + outside;
            case UNCHANGED -> isCheck ? "would accept it: " + changes + outside : "not changed";
            case MISSING, BUSY, UNABLE -> "NOT confirmed: " + error;
            case REFUSED -> "refused: " + error;
            case NO_MEMBER -> "not a node of the cluster: " + error;
        };
    }
}
