package dev.coordinator.lease;

import java.util.Map;
import java.util.Optional;

/** Labels by which {@code coordctl} describes its host; see {@code docs/reference/pools.md}. */
final class HostLabels {

    /** The latest epoch in which the host's group has run. Only the host of a group has it. */
    static final String STARTED_EPOCH = "coordinator/started-epoch";

    /** Marks an instance that should run until it is uninstalled. Only for reports. */
    static final String INSTALLED = "coordinator/installed";

    private static final String PASSED_EPOCH = "coordinator/passed-epoch";
    private static final String FAILURE = "coordinator/failure";
    private static final String PART_DOWN = "coordinator/part-down";
    private static final String STILL_STARTING = "coordinator/still-starting";

    /** A host of release 1.5.0 reports a slow start as a part that is down, with these words. */
    private static final String WORDS_OF_A_SLOW_START = "is still starting";

    private HostLabels() {}

    /** Why the program of an instance has failed, if it is about to leave for that reason. */
    static Optional<String> failureOf(Instance instance) {
        return Optional.ofNullable(instance.attributes().labels().get(FAILURE));
    }

    /**
     * Whether the instance has a group, or a program with a liveness check, that is still starting in this epoch. A group
     * that runs without one of its parts has started, because a side container may never become healthy.
     */
    static boolean isYetToStart(Instance instance, LeaseEpoch epoch) {
        Map<String, String> labels = instance.attributes().labels();
        String started = labels.getOrDefault(STARTED_EPOCH, labels.get(PASSED_EPOCH));
        if (started == null || started.equals(Long.toString(epoch.number()))) {
            return false;
        }
        String partDown = labels.getOrDefault(PART_DOWN, "");
        return partDown.isEmpty() || labels.containsKey(STILL_STARTING) || partDown.contains(WORDS_OF_A_SLOW_START);
    }
}
