package dev.coordinator.client;

/** Role of an instance in its pool. */
public enum MemberRole {
    /** The cluster hasn't responded yet. */
    UNKNOWN,
    /** The instance holds the lease. */
    PRIMARY,
    /** The instance still holds the lease, but was asked to stop. */
    DRAINING,
    /** The instance is live and may become primary. */
    STANDBY,
    /** The instance is live and must not become primary. */
    UNELECTABLE,
    /** Another process has taken this instance id, or an operator has evicted this one. This role is final. */
    SUPERSEDED,
    /** The membership is closed. This role is final. */
    CLOSED
}
