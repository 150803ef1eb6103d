package dev.coordinator.host.group;

import dev.coordinator.host.service.StartLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a host knows about its group without running a command.
 *
 * @param members in the order of their start
 * @param startLimits by the latest inspection
 * @param wallClock only for messages
 */
record GroupFacts(
        PoolFacts pool,
        boolean isGateOpen,
        List<MemberFacts> members,
        StartLimits startLimits,
        List<HostHandicap> handicaps,
        Instant wallClock) {

    /** The holder of the lease, by the latest check-in. */
    enum LeaseOwner {
        THIS_HOST,
        ANOTHER_HOST,
        NO_HOST,
        /** This host has no lease, and its check-ins fail. */
        UNKNOWN
    }

    /**
     * @param primary its id, for messages
     * @param lease the time that is left of this host's lease
     * @param hasSuccessor whether another host is electable
     * @param hasReport whether the cluster has received the latest report. Then the other values are at least as new as that
     */
    record PoolFacts(LeaseOwner owner, String primary, Duration lease, boolean hasSuccessor, boolean hasReport) {}

    /**
     * @param isAlive whether it has a process, or needs none
     * @param processes changes whenever one of its processes ends; empty if that can't be told
     */
    record MemberFacts(boolean hasProcess, boolean isAlive, Optional<String> processes) {}

    /** Reason why another host would serve better, if there is one. */
    record HostHandicap(HandicapKind kind, String text) {}

    enum HandicapKind {
        /** A floating address can't be on its device. */
        LINK,
        /** The health check has failed, but less often than it may. */
        CHECK_IN_DOUBT,
        CHECK_FAILED
    }
}
