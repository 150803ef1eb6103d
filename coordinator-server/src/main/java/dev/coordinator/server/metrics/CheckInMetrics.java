package dev.coordinator.server.metrics;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import dev.coordinator.lease.CheckpointResult;
import dev.coordinator.lease.Role;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;

/** Metrics of the check-ins that this node received from instances, whichever node led. */
public final class CheckInMetrics {

    private final Map<Role, CounterDataPoint> answered;
    private final Map<Unanswered, CounterDataPoint> unanswered;
    private final Map<CheckpointResult.WriteOutcome, CounterDataPoint> writes;
    private final DistributionDataPoint duration;

    CheckInMetrics(MetricFactory metrics) {
        Counter outcomes = metrics.counter(
                "coordinator_check_ins_total",
                "Check-ins received from instances, by the role in the response or the reason for the failure.",
                "outcome");
        answered = series(outcomes, Role.class);
        unanswered = series(outcomes, Unanswered.class);
        Counter writeOutcomes = metrics.counter(
                "coordinator_checkpoint_writes_total",
                "Writes of checkpoints received from instances, by outcome. All but confirmed were rejected.",
                "outcome");
        writes = series(writeOutcomes, CheckpointResult.WriteOutcome.class);
        duration = metrics.histogram(
                        "coordinator_check_in_duration_seconds",
                        "Time from the receipt of a check-in to its result. Excludes on-time renewals, which wait to share a commit.",
                        Unit.SECONDS,
                        CommandBatchMetrics.UPPER_BOUNDS_SECONDS)
                .labelValues();
    }

    /** Why a check-in failed. */
    public enum Unanswered {
        /** It was rejected: stale, or from another incarnation. */
        REFUSED,
        /** There is no known leader. */
        NO_LEADER,
        /** The command queue was full. */
        OVERLOADED,
        /** This node makes no progress. */
        NODE_STALLED,
        /** It may or may not have been applied. */
        OUTCOME_UNKNOWN
    }

    /** Counts a successful check-in, without its duration. */
    public void recordAnswered(Role role) {
        requireNonNull(answered.get(role)).inc();
    }

    /** Counts a successful check-in and records the time since its receipt. */
    public void recordAnswered(Role role, long nanos) {
        recordAnswered(role);
        duration.observe(Unit.nanosToSeconds(nanos));
    }

    /** Counts the write of checkpoints in a check-in. */
    public void recordCheckpointWrite(CheckpointResult.WriteOutcome outcome) {
        requireNonNull(writes.get(outcome)).inc();
    }

    /** Counts a failed check-in. */
    public void recordUnanswered(Unanswered reason) {
        requireNonNull(unanswered.get(reason)).inc();
    }

    private static <E extends Enum<E>> Map<E, CounterDataPoint> series(Counter counter, Class<E> outcomes) {
        return Maps.immutableEnumMap(Maps.toMap(EnumSet.allOf(outcomes), each -> counter.labelValues(label(each))));
    }

    static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
