package dev.coordinator.server.metrics;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Metrics of changes to pools and leases, counted by the leader. */
public final class LeaseMetrics {

    private static final double[] UPPER_BOUNDS_SECONDS = {0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60, 120, 300, 600, 3600};
    private static final double[] UPPER_BOUNDS_RATIO = {0.05, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9, 1};

    /** Changes that alerts refer to. */
    private static final Map<ChangeKind, Set<ChangeCause>> ALERT_CHANGES = Map.of(
            ChangeKind.DUAL_CLAIM, Set.of(ChangeCause.NONE),
            ChangeKind.DUPLICATE_ID, Set.of(ChangeCause.NONE),
            ChangeKind.GRANTED,
                    Set.of(
                            ChangeCause.FIRST,
                            ChangeCause.EXPIRED,
                            ChangeCause.PROCESS_DIED,
                            ChangeCause.WORK_FAILED,
                            ChangeCause.UNSAFE_NOW),
            ChangeKind.VACATED,
                    Set.of(
                            ChangeCause.EXPIRED,
                            ChangeCause.PROCESS_DIED,
                            ChangeCause.WORK_FAILED,
                            ChangeCause.UNSAFE_NOW));

    private final Counter changes;
    private final DistributionDataPoint withoutPrimary;
    private final DistributionDataPoint renewals;

    LeaseMetrics(MetricFactory metrics) {
        changes = metrics.counter(
                "coordinator_pool_changes_total",
                "Changes to pools while this node led, by kind and cause. A failover has the kind granted, and"
                        + " the cause that ended the previous lease.",
                "kind",
                "cause");
        // A series that starts with its first event has no increase for an alert to detect.
        ALERT_CHANGES.forEach((kind, causes) -> causes.forEach(cause -> counter(kind, cause)));
        withoutPrimary = metrics.histogram(
                        "coordinator_time_without_primary_seconds",
                        "How long pools had no primary before a lease was granted, except for their first lease.",
                        Unit.SECONDS,
                        UPPER_BOUNDS_SECONDS)
                .labelValues();
        renewals = metrics.histogram(
                        "coordinator_renewal_remaining_ratio",
                        "Fraction of the lease duration that remained when a primary renewed: 1 all of it, 0 none.",
                        Unit.RATIO,
                        UPPER_BOUNDS_RATIO)
                .labelValues();
    }

    /** Records the renewal of a lease with this much time left. */
    public void recordRenewal(long leftMillis, long ttlMillis) {
        renewals.observe((double) leftMillis / ttlMillis);
    }

    /** Counts changes to pools. */
    public void recordChanges(List<Change> decided) {
        for (Change change : decided) {
            counter(change.kind(), change.cause()).inc();
            if (change.kind() == ChangeKind.GRANTED && change.cause() != ChangeCause.FIRST) {
                withoutPrimary.observe(Unit.millisToSeconds(change.vacantForMillis()));
            }
        }
    }

    private CounterDataPoint counter(ChangeKind kind, ChangeCause cause) {
        return changes.labelValues(CheckInMetrics.label(kind), CheckInMetrics.label(cause));
    }
}
