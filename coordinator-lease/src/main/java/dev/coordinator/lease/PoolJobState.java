package dev.coordinator.lease;

import dev.coordinator.lease.JobOrders.RunId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * State of a pool's scheduled jobs beside their records in the checkpoints: the reports of its instances, and the
 * requests for its primary. The requests end with the lease. Times that have passed stay, and mean nothing.
 *
 * @param reporters in order of instance id
 * @param heldUntil exclusive; until then the primary must start no run
 * @param stopsUntil exclusive; until then every response to the primary contains the stops
 */
public record PoolJobState(List<Reporter> reporters, ClusterTime heldUntil, List<RunId> stops, ClusterTime stopsUntil) {

    public static final PoolJobState NONE = new PoolJobState(List.of(), ClusterTime.ZERO, List.of(), ClusterTime.ZERO);

    /** Limits the size of a pool in a snapshot. The reports of standbys mostly repeat that of the primary. */
    static final int MAX_REPORTERS = 256;

    public PoolJobState {
        reporters = List.copyOf(reporters);
        stops = List.copyOf(stops);
    }

    /** An instance with the latest report of one of its incarnations. */
    public record Reporter(InstanceId instance, IncarnationId incarnation, ReportedJobs report) {}

    Optional<Reporter> reporter(InstanceId instance) {
        return reporters.stream()
                .filter(each -> each.instance().equals(instance))
                .findFirst();
    }

    /** Replaces the report of an instance. An empty one is not stored. At the limit, it displaces that of a standby. */
    PoolJobState with(Reporter latest, Predicate<InstanceId> isPrimary) {
        List<Reporter> all = new ArrayList<>(without(latest.instance()).reporters);
        if (!latest.report().isEmpty()) {
            if (all.size() >= MAX_REPORTERS) {
                all.remove(isPrimary.test(all.getFirst().instance()) ? 1 : 0);
            }
            all.add(latest);
            all.sort(Comparator.comparing(Reporter::instance));
        }
        return new PoolJobState(all, heldUntil, stops, stopsUntil);
    }

    PoolJobState without(InstanceId instance) {
        return reporters.isEmpty()
                ? this
                : new PoolJobState(
                        reporters.stream()
                                .filter(each -> !each.instance().equals(instance))
                                .toList(),
                        heldUntil,
                        stops,
                        stopsUntil);
    }

    PoolJobState withoutRequests() {
        return reporters.isEmpty() ? NONE : new PoolJobState(reporters, ClusterTime.ZERO, List.of(), ClusterTime.ZERO);
    }

    /** Called for every check-in of a primary, so it doesn't allocate unless there are requests. */
    JobOrders ordersAt(ClusterTime now) {
        boolean isHeld = heldUntil.isAfter(now);
        boolean hasStops = stopsUntil.isAfter(now);
        return isHeld || hasStops
                ? new JobOrders(
                        isHeld ? heldUntil.millisSince(now) : 0,
                        hasStops ? stops : List.of(),
                        false,
                        Optional.empty(),
                        false,
                        0)
                : JobOrders.NONE;
    }
}
