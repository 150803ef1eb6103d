package dev.coordinator.server.metrics;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.Optional;

/** Metrics of this node's disk: writes to its log, and snapshots of its state. */
public final class StorageMetrics {

    private static final double[] UPPER_BOUNDS_SECONDS = {0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60, 300};

    private final DistributionDataPoint writes;
    private final DistributionDataPoint taking;
    private final CounterDataPoint taken;
    private final CounterDataPoint failed;
    private final CounterDataPoint damaged;
    private volatile Optional<LatestSnapshot> latest = Optional.empty();

    StorageMetrics(MetricFactory metrics) {
        writes = metrics.histogram(
                        "coordinator_log_write_seconds",
                        "Duration of writes to this node's log, sync to disk included.",
                        Unit.SECONDS,
                        CommandBatchMetrics.UPPER_BOUNDS_SECONDS)
                .labelValues();
        taking = metrics.histogram(
                        "coordinator_snapshot_duration_seconds",
                        "Duration of writing a snapshot, sync to disk included.",
                        Unit.SECONDS,
                        UPPER_BOUNDS_SECONDS)
                .labelValues();
        Counter snapshots =
                metrics.counter("coordinator_snapshots_total", "Attempts to write a snapshot, by result.", "result");
        taken = snapshots.labelValues("taken");
        failed = snapshots.labelValues("failed");
        damaged = metrics.counter(
                        "coordinator_snapshots_damaged_total",
                        "Damaged snapshots that this node did not send, or did not accept from the leader.")
                .labelValues();
        metrics.optionalGauge(
                "coordinator_snapshot_bytes",
                "Size of the latest snapshot on the disk.",
                () -> latest.map(LatestSnapshot::bytes));
        metrics.optionalGauge(
                "coordinator_snapshot_index",
                "The last log entry that the latest snapshot covers; a restart replays the entries after it.",
                () -> latest.map(LatestSnapshot::index));
        metrics.optionalGauge(
                "coordinator_snapshot_timestamp_seconds",
                "Time at which the latest snapshot was written, by this machine's clock.",
                () -> latest.map(each -> Unit.millisToSeconds(each.writtenAtMillis())));
    }

    /** Records a write to the log. */
    public void recordWrite(long nanos) {
        writes.observe(Unit.nanosToSeconds(nanos));
    }

    /** Records a successful snapshot. */
    public void recordSnapshot(long nanos) {
        taken.inc();
        taking.observe(Unit.nanosToSeconds(nanos));
    }

    /** Counts a failed snapshot. */
    public void recordFailedSnapshot() {
        failed.inc();
    }

    /** Counts a damaged snapshot. */
    public void recordDamagedSnapshot() {
        damaged.inc();
    }

    /** Sets the latest snapshot on the disk. */
    public void setLatestSnapshot(long index, long bytes, long writtenAtMillis) {
        latest = Optional.of(new LatestSnapshot(index, bytes, writtenAtMillis));
    }

    private record LatestSnapshot(long index, long bytes, long writtenAtMillis) {}
}
