package dev.coordinator.cli.top;

import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.cluster.QuorumStatus;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.StatusResponse;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Snapshot of the cluster: all data that is displayed.
 *
 * @param nodes nodes with problems first; empty before the first response
 * @param applyRates empty until one node has responded twice
 * @param poolDetails the pool that is open, if any
 */
record ClusterSnapshot(
        List<NodeView> nodes,
        Optional<QuorumStatus> quorumStatus,
        Optional<ApplyRates> applyRates,
        PoolListing poolListing,
        Optional<PoolDetails> poolDetails) {

    ClusterSnapshot {
        nodes = List.copyOf(nodes);
    }

    static ClusterSnapshot none(TimePoint now) {
        return new ClusterSnapshot(
                List.of(), Optional.empty(), Optional.empty(), PoolListing.unread(now, "connecting"), Optional.empty());
    }

    /**
     * The pools, sorted by name.
     *
     * @param truncated whether there are more pools than the limit
     */
    record PoolListing(List<Pool> pools, boolean truncated, DataSource dataSource) {

        PoolListing {
            pools = List.copyOf(pools);
        }

        static PoolListing unread(TimePoint now, String reason) {
            return new PoolListing(List.of(), false, new DataSource("", now, reason, false));
        }

        PoolListing markStale(String reason) {
            return new PoolListing(pools, truncated, dataSource.markStale(reason));
        }

        /** The pools that match the filter, in the selected order, extrapolated to the present. */
        List<Pool> visible(ViewState view, TimePoint now) {
            Comparator<Pool> order = view.query().sortOrder().comparator();
            return pools.stream()
                    .filter(pool -> matches(pool, view.query().filter().toLowerCase(Locale.ROOT)))
                    .map(pool -> dataSource.extrapolate(pool, now))
                    .sorted(view.query().reversed() ? order.reversed() : order)
                    .toList();
        }

        private static boolean matches(Pool pool, String filter) {
            return filter.isEmpty()
                    || pool.getName().toLowerCase(Locale.ROOT).contains(filter)
                    || pool.getPrimary()
                            .getInstanceId()
                            .toLowerCase(Locale.ROOT)
                            .contains(filter);
        }
    }

    /**
     * Details of the pool that is open.
     *
     * @param pool empty if it is not read yet, or if it doesn't exist
     * @param truncated whether the pool has more instances than these
     * @param changes latest changes first
     */
    record PoolDetails(
            String name,
            Optional<Pool> pool,
            List<Instance> instances,
            boolean truncated,
            List<Change> changes,
            DataSource dataSource) {

        PoolDetails {
            instances = List.copyOf(instances);
            changes = List.copyOf(changes);
        }

        static PoolDetails missing(String name, DataSource dataSource) {
            return new PoolDetails(name, Optional.empty(), List.of(), false, List.of(), dataSource);
        }

        PoolDetails markStale(String reason) {
            return new PoolDetails(name, pool, instances, truncated, changes, dataSource.markStale(reason));
        }
    }

    /**
     * Rates at which one node applies the log, between two of its responses and by its own clock.
     *
     * @param checkIns check-ins per second; empty if the node has had none since it started
     * @param entries log entries per second
     */
    record ApplyRates(String node, Optional<Double> checkIns, double entries) {

        /** Rates of the leader if it responded both times, otherwise of another node that did; empty if none did. */
        static Optional<ApplyRates> between(List<NodeView> earlier, List<NodeView> later) {
            return later.stream()
                    .sorted(Comparator.comparingInt(node -> node.isLeader() ? 0 : 1))
                    .flatMap(node -> earlier.stream()
                            .filter(before -> before.nodeId().equals(node.nodeId()))
                            .flatMap(before -> of(before, node).stream()))
                    .findFirst();
        }

        private static Optional<ApplyRates> of(NodeView before, NodeView after) {
            if (before.status().isEmpty() || after.status().isEmpty()) {
                return Optional.empty();
            }
            StatusResponse first = before.status().get();
            StatusResponse second = after.status().get();
            long millis = second.getUptimeMs() - first.getUptimeMs();
            long entries = second.getAppliedIndex() - first.getAppliedIndex();
            long checkIns = second.getCheckInsApplied() - first.getCheckInsApplied();
            if (millis <= 0 || entries < 0) {
                return Optional.empty(); // It was restarted in between.
            }
            return Optional.of(new ApplyRates(
                    after.nodeId(),
                    second.getCheckInsApplied() == 0 || checkIns < 0
                            ? Optional.empty()
                            : Optional.of(checkIns * 1000.0 / millis),
                    entries * 1000.0 / millis));
        }
    }

    /**
     * Source of displayed data, and whether the data is stale.
     *
     * @param node the node that sent the data; empty if there is no data yet
     * @param time time at which the data was read
     * @param staleReason why the data may be outdated, as the end of a sentence; empty if it was current when it was read
     * @param isLatestPoll whether the data is from the latest poll; otherwise it is kept from an earlier one
     */
    record DataSource(String node, TimePoint time, String staleReason, boolean isLatestPoll) {

        static DataSource current(String node, TimePoint when) {
            return new DataSource(node, when, "", true);
        }

        /** Data of a node that could not reach a quorum. */
        static DataSource stale(String node, TimePoint when, String reason) {
            return new DataSource(node, when, reason, true);
        }

        /** The same data, marked as stale because newer data could not be read. */
        DataSource markStale(String reason) {
            return new DataSource(node, time, reason, false);
        }

        boolean isStale() {
            return !staleReason.isEmpty();
        }

        /**
         * Time since the data was read, to update remaining times. 0 for stale data: without a leader cluster time
         * stands still, and without a response it is unknown.
         */
        long millisUntil(TimePoint now) {
            return isStale() ? 0 : now.millisSince(time);
        }

        Pool extrapolate(Pool pool, TimePoint now) {
            return pool.toBuilder()
                    .setLeaseRemainingMs(Math.max(0, pool.getLeaseRemainingMs() - millisUntil(now)))
                    .build();
        }

        Instance extrapolate(Instance instance, TimePoint now) {
            return instance.toBuilder()
                    .setLastCheckInAgoMs(instance.getLastCheckInAgoMs() + millisUntil(now))
                    .build();
        }
    }

    /**
     * Point in time on this machine.
     *
     * @param millis monotonic time, for elapsed time
     * @param wallTime wall-clock time, for display only
     */
    record TimePoint(long millis, Instant wallTime) {

        static TimePoint now(Time time) {
            return new TimePoint(time.nanoTime() / 1_000_000, time.instant());
        }

        /** Never negative. */
        long millisSince(TimePoint earlier) {
            return Math.max(0, millis - earlier.millis);
        }
    }
}
