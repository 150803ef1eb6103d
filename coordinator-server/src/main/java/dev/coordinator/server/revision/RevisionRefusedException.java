package dev.coordinator.server.revision;

/** Thrown if a node doesn't install a revision. Nothing has changed. The message is for the operator. */
public final class RevisionRefusedException extends Exception {

    private final boolean isAboutTheNode;

    private RevisionRefusedException(String message, boolean isAboutTheNode) {
        super(message);
        this.isAboutTheNode = isAboutTheNode;
    }

    /** No node should install this revision. */
    static RevisionRefusedException ofRevision(String message) {
        return new RevisionRefusedException(message, false);
    }

    /** This node installs no revision. */
    static RevisionRefusedException ofNode(String message) {
        return new RevisionRefusedException(message, true);
    }

    /** Whether the reason lies in this node's files, so that other nodes may accept the same revision. */
    public boolean isAboutTheNode() {
        return isAboutTheNode;
    }
}
