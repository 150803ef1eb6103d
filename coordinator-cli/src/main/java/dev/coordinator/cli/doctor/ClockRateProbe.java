package dev.coordinator.cli.doctor;

import dev.coordinator.cli.doctor.ClockRateProbe.ClockRateMeasurement;
import dev.coordinator.client.Endpoint;
import dev.coordinator.command.connection.CallResult;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.StatusResponse;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Probe that compares the rate of cluster time with that of this machine's monotonic clock.
 *
 * <p>Cluster time advances only when log entries are applied, and by at most {@link #MAX_STEP} per entry; the rest
 * of a longer gap is not counted. An idle cluster applies no entries, so this probe causes some with linearizable
 * reads.
 */
record ClockRateProbe(ClusterClient cluster, Endpoint leader) {

    private static final Duration MAX_STEP = Duration.ofSeconds(2);

    private static final Duration READ_INTERVAL = Duration.ofSeconds(1);

    /** A tenth of the default safety margin, which is a tenth of the lease. */
    private static final double MAX_RATE_ERROR = 0.01;

    /** A less exact measurement took too little time, and only shows errors that are larger still. */
    private static final double MAX_RESOLUTION = 0.1;

    /** A status with the leader's cluster time, and this machine's monotonic clock before and after it was read. */
    private record TimedStatus(StatusResponse status, long beforeNanos, long afterNanos) {}

    /**
     * Measures until this time; empty if the leader didn't respond in time. The very first reading is discarded,
     * because it takes much longer than the others and is therefore less precise.
     */
    Optional<ClockRateMeasurement> measureUntil(long endNanos) {
        if (readTime().isEmpty()) {
            return Optional.empty();
        }
        Optional<TimedStatus> first = readTime();
        Optional<TimedStatus> last = first;
        while (last.isPresent() && last.get().beforeNanos - endNanos < 0) {
            long pauseNanos = Math.min(endNanos - cluster.time().nanoTime(), READ_INTERVAL.toNanos());
            if (!ClusterClient.sleep(cluster.time(), Duration.ofNanos(pauseNanos))) {
                return Optional.empty();
            }
            long before = last.get().beforeNanos;
            last = readTime().filter(next -> next.afterNanos - before <= MAX_STEP.toNanos());
        }
        return last.flatMap(end -> measurement(first.orElseThrow(), end));
    }

    /** The entry gets its time stamp after {@code beforeNanos}, and is applied before {@code afterNanos}. */
    private Optional<TimedStatus> readTime() {
        long before = cluster.time().nanoTime();
        CallResult<?> barrier = cluster.callNode(
                leader,
                PoolServiceGrpc.getListPoolsMethod(),
                ListPoolsRequest.newBuilder()
                        .setPageSize(1)
                        .setConsistency(Consistency.CONSISTENCY_LINEARIZABLE)
                        .build());
        CallResult<StatusResponse> statusResult =
                cluster.callNode(leader, ClusterServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
        if (barrier.response().isEmpty()) {
            return Optional.empty();
        }
        return statusResult
                .response()
                .map(status -> new TimedStatus(status, before, cluster.time().nanoTime()));
    }

    private static Optional<ClockRateMeasurement> measurement(TimedStatus start, TimedStatus end) {
        long min = end.beforeNanos - start.afterNanos;
        if (!start.status.getNodeId().equals(end.status.getNodeId()) || min <= 0) {
            return Optional.empty();
        }
        return Optional.of(new ClockRateMeasurement(
                end.status.getNodeId(),
                start.status.getTerm() == end.status.getTerm(),
                Duration.ofMillis(end.status.getClusterTimeMs() - start.status.getClusterTimeMs()),
                Duration.ofNanos(min),
                Duration.ofNanos(end.afterNanos - start.beforeNanos)));
    }

    /**
     * Measurement of how much cluster time passed while this machine's monotonic clock advanced.
     *
     * <p>Cluster time is read by a request to the leader, which takes a while. So the time between two readings is only
     * known within bounds.
     *
     * @param node the leader
     * @param sameTerm whether it was the leader without interruption between the readings
     * @param clusterElapsed elapsed time by the leader's clock
     * @param minElapsed elapsed time by this machine's clock from the end of the first request to the start of the second
     * @param maxElapsed elapsed time by this machine's clock from the start of the first request to the end of the second
     */
    record ClockRateMeasurement(
            String node, boolean sameTerm, Duration clusterElapsed, Duration minElapsed, Duration maxElapsed) {

        /** Cluster time is in whole milliseconds at both ends. */
        private static final long ROUNDING_MILLIS = 1;

        /**
         * The minimum rate error of the leader's clock, as a fraction of time: positive if it is fast, negative if it
         * is slow, 0 if both clocks may run at the same rate.
         */
        double rateError() {
            double fast = (clusterElapsed.toMillis() - ROUNDING_MILLIS) / millis(maxElapsed) - 1;
            double slow = (clusterElapsed.toMillis() + ROUNDING_MILLIS) / millis(minElapsed) - 1;
            return fast > 0 ? fast : Math.min(slow, 0);
        }

        /** The precision of the rate, as a fraction of time. */
        double resolution() {
            return (millis(maxElapsed) - millis(minElapsed) + 2 * ROUNDING_MILLIS) / millis(minElapsed);
        }

        private static double millis(Duration duration) {
            return Math.max(1, duration.toNanos() / 1e6);
        }
    }

    static Stream<Finding> rate(InspectionData data) {
        return data.clock().stream().filter(ClockRateMeasurement::sameTerm).map(clock -> assess(clock, data));
    }

    private static Finding assess(ClockRateMeasurement clock, InspectionData data) {
        double error = clock.rateError();
        double margin = smallestMargin(data);
        if (Math.abs(error) <= MAX_RATE_ERROR && clock.resolution() > MAX_RESOLUTION) {
            return Finding.ok(
                    Finding.CLUSTER,
                    "the clock rates could not be compared, because responses took too long; try --observe 30s");
        }
        if (Math.abs(error) <= MAX_RATE_ERROR) {
            return Finding.ok(
                    Finding.CLUSTER,
                    "cluster time and this machine's clock run at the same rate (precision "
                            + percent(Math.max(clock.resolution(), 0.001)) + ")");
        }
        String what = "cluster time runs at least " + percent(Math.abs(error)) + " too " + (error > 0 ? "fast" : "slow")
                + ", compared with this machine's clock";
        String next = "run this command on another machine: if the result is the same, stop coordinator-server on "
                + clock.node() + " and fix its clock; otherwise fix the clock of this machine";
        return Math.abs(error) >= margin
                ? Finding.problem(
                        clock.node(),
                        what + "; a pool's safety margin is only " + percent(margin) + ": there may be two primaries",
                        next)
                : Finding.warning(clock.node(), what, next);
    }

    private static double smallestMargin(InspectionData data) {
        return data.pools().pools().stream()
                .map(pool -> pool.getSettings())
                .filter(settings -> settings.getLeaseTtlMs() > 0)
                .mapToDouble(ClockRateProbe::margin)
                .min()
                .orElse(1);
    }

    private static double margin(PoolSettings settings) {
        return (double) settings.getSafetyMarginMs() / settings.getLeaseTtlMs();
    }

    private static String percent(double share) {

        return String.format(Locale.ROOT, "%.1f %%", share * 100);
    }
}
