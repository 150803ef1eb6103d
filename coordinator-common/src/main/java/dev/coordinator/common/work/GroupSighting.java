package dev.coordinator.common.work;

import java.time.Duration;

/**
 * State of a primary's group at one moment.
 *
 * @param reason why it doesn't run; may be empty
 * @param allowedTime how long its host lets the start take in all; zero if that is unknown
 */
public record GroupSighting(SightedState state, String reason, Duration allowedTime) {

    public GroupSighting(SightedState state, String reason) {
        this(state, reason, Duration.ZERO);
    }

    /** How far the group is. */
    public enum SightedState {
        /** The instance is a program or a client. */
        NOT_REPORTED,
        STARTING,
        PART_DOWN,
        RUNNING,
        LEASE_LOST
    }
}
