package dev.coordinator.server.metrics;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.StateStatistics;
import dev.coordinator.lease.StateStatistics.PoolStatistics;
import dev.coordinator.lease.StateUsage;
import dev.coordinator.server.metrics.MetricFactory.Point;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Metrics of the replicated state as this node has applied it. Every node reports all pools and instances. */
public final class StateMetrics {

    /** Users' alerts on coordinator_job_findings expect these kinds and no others. */
    private static final List<String> COUNTED_JOB_FINDINGS =
            List.of("overdue", "interrupted", "missed", "failed", "unreadable");

    private final Gauge pools;
    private final Gauge instances;
    private final Gauge paused;
    private final Gauge withoutSuccessor;
    private final Gauge unableToStart;
    private final Gauge failing;
    private final Gauge hostProblems;
    private final Gauge idle;
    private final Gauge withoutPrimary;
    private final Gauge requiredWithoutPrimary;
    private final Gauge clusterTime;
    private final Gauge checkpointBytes;
    private final Gauge checkpointLimitBytes;
    private final Gauge stateBytes;
    private final Gauge neededBytes;
    private final Gauge budgetBytes;
    private final Gauge heapRetainedRatio;
    private final Gauge jobFindings;
    private final PoolMetrics pool;
    private volatile JobFindingCount jobs = new JobFindingCount();

    StateMetrics(MetricFactory metrics) {
        pools = metrics.settableGauge(
                "coordinator_pools", "Pools, by the state of their lease. Every node reports all pools.", "state");
        instances = metrics.settableGauge(
                "coordinator_instances",
                "Instances, by their role or state in their pool. Every node reports all instances.",
                "state");
        paused = metrics.settableGauge("coordinator_pools_paused", "Pools whose automatic moves are suspended.");
        withoutSuccessor = metrics.settableGauge(
                "coordinator_pools_without_successor", "Pools with a primary that no other instance can replace.");
        unableToStart = metrics.settableGauge(
                "coordinator_pools_unable_to_start",
                "Pools whose latest primary has failed to start its program, while no other instance is known to be able to.");
        failing = metrics.settableGauge(
                "coordinator_pools_failing",
                "Pools in which three terms in a row have failed, and no work has lasted since.");
        hostProblems = metrics.settableGauge(
                "coordinator_host_problems",
                "Instances that report a problem of their host: start_failed, start_doubted, process_survives, daemon_stays,"
                        + " start_refused, term_failed, part_down, guard_stand_in, ran_on_standby, line_rejected or file_unreadable.",
                "kind");
        idle = metrics.settableGauge("coordinator_pools_idle", "Pools that all their instances have left in order.");
        withoutPrimary = metrics.settableGauge(
                "coordinator_pools_without_primary", "Pools that are vacant or designated, and not idle.");
        requiredWithoutPrimary = metrics.settableGauge(
                "coordinator_required_pools_without_primary",
                "Pools without a primary that match that pattern of pools.required; 1 if no pool matches it.",
                "pattern");
        clusterTime = Gauge.builder()
                .name("coordinator_cluster_time_seconds")
                .help("Cluster time, by which leases expire. Advances in real time while any lease is held.")
                .unit(Unit.SECONDS)
                .register(metrics.registry());
        jobFindings = metrics.settableGauge(
                "coordinator_job_findings",
                "Scheduled jobs that need attention: overdue, interrupted, missed, failed or unreadable.",
                "kind");
        // Prometheus itself uses the label "job".
        metrics.register(
                "coordinator_job_needs_attention",
                "1 while that scheduled job has a finding of that kind. At most " + JobFindingCount.MAX_SERIES
                        + " series.",
                List.of("pool", "job_name", "kind"),
                () -> jobs.series().stream());
        metrics.gauge(
                "coordinator_job_findings_left_out",
                "Findings about jobs that have no series in coordinator_job_needs_attention, because of its limit.",
                () -> jobs.leftOut());
        checkpointBytes = metrics.settableGauge(
                "coordinator_checkpoint_bytes",
                "Size of the checkpoints of all pools, as it counts towards the limit of the cluster.");
        checkpointLimitBytes =
                metrics.settableGauge("coordinator_checkpoint_limit_bytes", "Limit of coordinator_checkpoint_bytes.");
        stateBytes = metrics.settableGauge(
                "coordinator_state_bytes", "Size of the replicated state, as the heap that it is estimated to need.");
        neededBytes = metrics.settableGauge(
                "coordinator_state_needed_bytes",
                "The part of coordinator_state_bytes that the cluster can't forget: no departed instances and no histories.");
        budgetBytes = metrics.settableGauge(
                "coordinator_state_budget_bytes",
                "Limit of coordinator_state_needed_bytes, which follows the smallest heap; 0 until the upgrade is finalized.");
        heapRetainedRatio = metrics.settableGauge(
                "coordinator_heap_retained_ratio",
                "Part of this node's maximum heap that garbage collection has left in use, from 0 to 1.");
        pool = new PoolMetrics(metrics);
    }

    /**
     * Sets the gauges.
     *
     * @param stateStatistics counts of all pools; those that it lists individually get series of their own
     * @param time cluster time of the counts
     */
    public void update(StateStatistics stateStatistics, ClusterTime time) {
        clusterTime.set(Unit.millisToSeconds(time.millis()));
        pool.update(
                stateStatistics.firstPools(),
                stateStatistics.firstPools().isEmpty()
                        ? 0
                        : stateStatistics.poolCount()
                                - stateStatistics.firstPools().size());
        stateStatistics
                .pools()
                .forEach((state, count) ->
                        pools.labelValues(CheckInMetrics.label(state)).set(count));
        stateStatistics
                .instances()
                .forEach((state, count) ->
                        instances.labelValues(CheckInMetrics.label(state)).set(count));
        paused.set(stateStatistics.pausedPools());
        withoutSuccessor.set(stateStatistics.poolsWithoutSuccessor());
        failing.set(stateStatistics.failingPools());
        unableToStart.set(stateStatistics.poolsUnableToStart());
        stateStatistics
                .hostProblems()
                .forEach((kind, count) ->
                        hostProblems.labelValues(CheckInMetrics.label(kind)).set(count));
        idle.set(stateStatistics.idlePools());
        withoutPrimary.set(stateStatistics.poolsWithoutPrimary());
    }

    /** Sets the findings about jobs. */
    public void updateJobs(JobFindingCount count) {
        jobs = count;
        COUNTED_JOB_FINDINGS.forEach(kind -> jobFindings.labelValues(kind).set(count.ofKind(kind)));
    }

    /** Sets the size of the state, and how full the heap is. */
    public void updateMemory(StateUsage usage, double retainedRatio) {
        stateBytes.set((double) usage.totalBytes());
        neededBytes.set((double) usage.neededBytes());
        checkpointLimitBytes.set((double) usage.checkpointLimitBytes());
        budgetBytes.set((double) usage.budget().bytes());
        heapRetainedRatio.set(retainedRatio);
    }

    /** Sets the size of all checkpoints. */
    public void updateCheckpoints(long bytes) {
        checkpointBytes.set((double) bytes);
    }

    /** Sets the numbers of required pools without a primary. */
    public void updateRequired(Map<String, Integer> byPattern) {
        byPattern.forEach(
                (pattern, count) -> requiredWithoutPrimary.labelValues(pattern).set(count));
    }

    /** Series for single pools: the first ones by name, up to the configured number, which is 0 by default. */
    static final class PoolMetrics {

        private volatile List<PoolStatistics> shown = List.of();
        private volatile int leftOut;

        PoolMetrics(MetricFactory gauges) {
            gauge(
                    gauges,
                    "coordinator_pool_has_primary",
                    "1 if an instance holds the lease of that pool, else 0.",
                    pool -> pool.epoch() > 0 ? 1 : 0);
            gauge(
                    gauges,
                    "coordinator_pool_epoch",
                    "The epoch of that pool's primary; 0 while it has none.",
                    PoolStatistics::epoch);
            gauge(
                    gauges,
                    "coordinator_pool_candidates",
                    "Instances of that pool that could become its next primary.",
                    PoolStatistics::candidates);
            gauge(
                    gauges,
                    "coordinator_pool_paused",
                    "1 while that pool's automatic moves are suspended, else 0.",
                    pool -> pool.isPaused() ? 1 : 0);
            gauges.gauge(
                    "coordinator_pools_left_out",
                    "Pools without series of their own, because metrics.max_pools is too low; 0 if metrics.max_pools is 0.",
                    () -> leftOut);
        }

        void update(List<PoolStatistics> statistics, int others) {
            shown = statistics;
            leftOut = others;
        }

        private void gauge(MetricFactory gauges, String name, String help, Function<PoolStatistics, Number> value) {
            gauges.labeledGauge(name, help, "pool", () -> points(value));
        }

        private Stream<Point> points(Function<PoolStatistics, Number> value) {
            return shown.stream().map(pool -> Point.of(pool.name().value(), value.apply(pool)));
        }
    }
}
