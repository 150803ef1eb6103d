package dev.coordinator.client;

/** Reason why a connection can't be used any more. */
enum FailureKind {
    /** The node can't be reached, or has closed the connection. */
    UNREACHABLE,
    /** The node doesn't support streams. */
    STREAMS_UNSUPPORTED,
    /** The stream was rejected or aborted for any other reason. */
    ABORTED
}
