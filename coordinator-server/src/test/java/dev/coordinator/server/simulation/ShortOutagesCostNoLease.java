package dev.coordinator.server.simulation;

import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolSettings;
import java.util.List;
import java.util.Optional;

/**
 * S6: a live primary keeps its epoch, by its own clock and by the cluster's, through any outage of the cluster that is
 * shorter than TTL − margin − interval.
 */
final class ShortOutagesCostNoLease implements Rule {

    /** How long the first successful attempt may take when a lease has almost ended. */
    private static final long ATTEMPT_MILLIS = 400;

    private static final long POLL_MILLIS = 5;

    private final SimulationContext simulationContext;
    private final Cluster cluster;
    private List<LocalLeases.LocalLease> primaries = List.of();
    private long decidesAgainNanos = Long.MAX_VALUE;
    private boolean over;

    ShortOutagesCostNoLease(SimulationContext simulationContext, Cluster cluster) {
        this.simulationContext = simulationContext;
        this.cluster = cluster;
    }

    /**
     * Stops all nodes, or the connections between them, for about as long as a primary must tolerate.
     *
     * @return how long it takes until all instances have checked in again; 0 if leases are too short for the test
     */
    long begin() {
        primaries = simulationContext.localLeases().now().stream()
                .filter(this::mustLast)
                .toList();
        long outlasted = primaries.stream()
                .mapToLong(lease -> outlastsMillis(settings(lease)))
                .min()
                .orElse(0);
        long millis = outlasted - simulationContext.runPlan().electionMillis();
        if (millis <= 0) {
            primaries = List.of();
            return 0;
        }
        simulationContext
                .runNarrative()
                .add(() -> "nothing is decided for " + millis + " ms, and until a leader is elected");
        cluster.fail();
        simulationContext.simulatedTime().inMillis(millis, () -> {
            cluster.heal();
            poll(Optional.empty(), 0);
        });
        return millis + 5 * simulationContext.runPlan().electionMillis() + ATTEMPT_MILLIS;
    }

    /** The old leader may still commit what it had, and be replaced. */
    private void poll(Optional<SimulatedNode> ledBy, long size) {
        Optional<SimulatedNode> leader = cluster.leader();
        if (leader.isEmpty() || !leader.equals(ledBy)) {
            decidesAgainNanos = Long.MAX_VALUE;
            pollAgain(leader, simulationContext.referenceLog().size());
        } else {
            if (simulationContext.referenceLog().size() > size) {
                decidesAgainNanos = Math.min(decidesAgainNanos, simulationContext.now());
            }
            pollAgain(leader, size);
        }
    }

    private void pollAgain(Optional<SimulatedNode> ledBy, long size) {
        if (!over) {
            simulationContext.simulatedTime().inMillis(POLL_MILLIS, () -> poll(ledBy, size));
        }
    }

    void end() {
        over = true;
        for (LocalLeases.LocalLease before : primaries) {
            long leftMillis = Math.max(0, before.untilNanos() - decidesAgainNanos) / SimulatedTime.MILLI;
            if (leftMillis >= ATTEMPT_MILLIS) {
                simulationContext.coverageReport().count(CoverageItem.OUTAGES_SURVIVED);
                boolean lasts = simulationContext.localLeases().now().stream()
                        .anyMatch(now -> now.holder().equals(before.holder()) && now.epoch() == before.epoch());
                require(
                        lasts,
                        pool(before),
                        () -> before.holder() + " lost epoch " + before.epoch() + ", which had " + leftMillis
                                + " ms left when there was a leader again");
            }
        }
    }

    /**
     * Shell loops retry too rarely. And no primary keeps its lease against a failback to an instance of higher
     * priority.
     */
    private boolean mustLast(LocalLeases.LocalLease lease) {
        return lease.holder() instanceof LibraryClient && !settings(lease).failback();
    }

    private PoolSettings settings(LocalLeases.LocalLease lease) {
        return simulationContext
                .referenceLog()
                .machine()
                .view(pool(lease))
                .orElseThrow()
                .settings();
    }

    private static PoolName pool(LocalLeases.LocalLease lease) {
        return new PoolName(lease.holder().pool());
    }

    private long outlastsMillis(PoolSettings settings) {
        long valid = settings.leaseTtlMillis() - settings.safetyMarginMillis();
        return valid - settings.checkInIntervalMillis() - ATTEMPT_MILLIS;
    }
}
