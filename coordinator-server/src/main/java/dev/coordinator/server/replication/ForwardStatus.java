package dev.coordinator.server.replication;

/** Whether the leader accepted a forwarded batch. */
enum ForwardStatus {
    /** Each of its commands will be completed or fail. */
    ACCEPTED,
    /** This node is not the leader. */
    NOT_LEADING,
    /** The queue is full. */
    OVERLOADED
}
