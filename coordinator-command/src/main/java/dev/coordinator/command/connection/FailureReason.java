package dev.coordinator.command.connection;

/**
 * Why a node has not answered a request.
 *
 * @param kind for decisions, such as the choice of a remedy
 * @param text for people, such as "connection refused"
 */
public record FailureReason(ReasonKind kind, String text) {

    /** The failures that need different remedies. */
    public enum ReasonKind {
        /** No process listens at the address. */
        REFUSED,
        UNKNOWN_HOST,
        /** The address belongs to another protocol, or to another node. */
        WRONG_ADDRESS,
        /** The node's own certificate has expired. */
        CERTIFICATE_EXPIRED,
        /** TLS has failed for another cause, or the node may require it. */
        TLS,
        /** The node doesn't accept the caller's credentials. */
        DENIED,
        /** The node accepts no token, because it waits to be added to its cluster. */
        NOT_ADDED,
        OTHER
    }
}
