package dev.coordinator.system.faults;

import java.util.Set;

/** States in which a cluster serves, and in which a failure finds it in the liveness mode. {@link Situation} makes them. */
enum StandingState {
    /** All nodes are up to date. */
    HEALTHY,
    /** The subject is drained. */
    DRAINED,
    /** The subject lacks entries that the leader must read from its disk. */
    LAGGING,
    /** The subject is fetching the leader's snapshot. */
    RECEIVING_SNAPSHOT,
    /** The subject was added, and is catching up to become a voter. */
    JOINING,
    /** The subject has become a voter while another node was away, which therefore doesn't know it. */
    JOINED,
    /** The subject is being removed: the leader appends the entry after which it is no voter. */
    LEAVING,
    /** The leader has asked the subject to take over. */
    TRANSFER,
    /** Each sync of each node takes a second. */
    SLOW_DISKS,
    /** The subject starts while the victims fail, so it has never been in contact with a leader. */
    RESTARTED,
    /** The first step of an upgrade: only the subject has the tested release. */
    ONE_UPGRADED,
    /** The last step of an upgrade: only the subject has the earlier release. */
    ONE_NOT_UPGRADED;

    boolean changesVoters() {
        return Set.of(JOINING, JOINED, LEAVING).contains(this);
    }

    /** Whether the leader is in the middle of something with the subject. */
    boolean occupiesLeader() {
        return Set.of(RECEIVING_SNAPSHOT, JOINING, LEAVING, TRANSFER).contains(this);
    }

    /** Whether there is a subject, and it receives the leader's newest entries. */
    boolean hasUpToDateSubject() {
        return !Set.of(HEALTHY, SLOW_DISKS, JOINING).contains(this) && !hasLaggingVoter();
    }

    boolean hasLaggingVoter() {
        return this == LAGGING || this == RECEIVING_SNAPSHOT;
    }

    boolean needsEarlierRelease() {
        return this == ONE_UPGRADED || this == ONE_NOT_UPGRADED;
    }
}
