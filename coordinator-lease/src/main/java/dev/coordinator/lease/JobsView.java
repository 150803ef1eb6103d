package dev.coordinator.lease;

import java.util.List;

/**
 * Read-only view of what the instances of a pool have reported about their scheduled jobs.
 *
 * @param reports of the instances that have not left, in order of id
 * @param heldForMillis remaining time in which the primary starts no run, in cluster time; 0 for no hold
 * @param changes those of the history that tell of runs that have gone wrong, oldest first
 */
public record JobsView(List<InstanceReport> reports, long heldForMillis, List<Change> changes) {

    public static final JobsView NONE = new JobsView(List.of(), 0, List.of());

    /** The report of an instance. It holds the lease if the incarnation that has reported is the primary. */
    public record InstanceReport(InstanceId instance, boolean live, boolean holdsLease, ReportedJobs report) {}

    static JobsView of(Pool pool, ClusterTime now) {
        PoolJobState state = pool.jobState();
        List<Change> events = pool.jobEvents();
        if (state.reporters().isEmpty() && events.isEmpty()) {
            return NONE;
        }
        return new JobsView(
                state.reporters().stream()
                        .flatMap(reporter -> pool
                                .instance(reporter.instance())
                                .filter(instance -> !instance.hasLeft())
                                .map(instance -> new InstanceReport(
                                        instance.id(),
                                        instance.isLive(),
                                        pool.epochHeldBy(instance.id(), reporter.incarnation())
                                                .isPresent(),
                                        reporter.report()))
                                .stream())
                        .toList(),
                state.ordersAt(now).holdForMillis(),
                events);
    }
}
