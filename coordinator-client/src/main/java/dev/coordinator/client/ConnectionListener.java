package dev.coordinator.client;

/** Listener for events of a connection, called on the event loop. */
interface ConnectionListener {

    /** A response arrived, so the connection works. */
    void responseReceived(CheckInConnection connection);

    /** The connection can't be used any more. */
    void connectionFailed(CheckInConnection connection, FailureKind failureKind, String reason);

    void tlsFailed(String problem);

    /** The node requests an instance to check in now. */
    void nudgeReceived(String pool, String instanceId);
}
