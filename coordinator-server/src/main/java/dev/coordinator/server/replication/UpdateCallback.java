package dev.coordinator.server.replication;

import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;

/**
 * Callback for an update of the roster or of the signing keys. Exactly one method is called, once, on any thread; none
 * may block or throw.
 */
public interface UpdateCallback {

    /** For updates without a waiting caller. */
    UpdateCallback IGNORED = new UpdateCallback() {
        @Override
        public void applied(boolean inForce) {}

        @Override
        public void failed(CommandFailure commandFailure) {}
    };

    /**
     * The update was committed by a quorum and applied here.
     *
     * @param inForce false for a roster that had no effect, because another change came first
     */
    void applied(boolean inForce);

    /** The update was not appended, or its outcome is unknown. */
    void failed(CommandFailure commandFailure);
}
