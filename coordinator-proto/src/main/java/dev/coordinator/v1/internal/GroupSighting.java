package dev.coordinator.v1.internal;

/**
 * State of a primary's group at one moment.
 *
 * @param reason why it doesn't run; may be empty
 */
public record GroupSighting(SightedState state, String reason) {

    /** How far the group is. */
    public enum SightedState {
        /** The instance is a program or a client, or is of a release before 1.4.0. */
        NOT_REPORTED,
        STARTING,
        PART_DOWN,
        RUNNING,
        LEASE_LOST
    }
}
