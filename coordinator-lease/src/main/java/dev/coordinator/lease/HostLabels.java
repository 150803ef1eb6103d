package dev.coordinator.lease;

/** Labels by which {@code coordctl} describes its host; see {@code docs/reference/pools.md}. */
final class HostLabels {

    /** The latest epoch in which the host's group has run. Only the host of a group has it. */
    static final String STARTED_EPOCH = "coordinator/started-epoch";

    /** Marks an instance that should run until it is uninstalled. Only for reports. */
    static final String INSTALLED = "coordinator/installed";

    private HostLabels() {}

    /** Whether the instance has a group, and has not reported that it runs in this epoch. */
    static boolean isYetToStart(Instance instance, LeaseEpoch epoch) {
        String started = instance.attributes().labels().get(STARTED_EPOCH);
        return started != null && !started.equals(Long.toString(epoch.number()));
    }
}
