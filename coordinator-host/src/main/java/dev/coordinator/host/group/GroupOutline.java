package dev.coordinator.host.group;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What the state machine knows about its group from the beginning.
 *
 * @param members their subjects, in the order of their start
 * @param timeToPass how long the liveness check lets a start take; empty without such a check
 */
record GroupOutline(
        String subject,
        List<String> members,
        boolean hasContainers,
        boolean hasProject,
        Optional<Duration> timeToPass) {}
