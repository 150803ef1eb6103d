package dev.coordinator.server.simulation;

import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.StateSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * S7: once faults stop, every pool gets a primary that knows it. When that one dies, another replaces it within the
 * rest of its lease and 1.1 intervals.
 */
final class StablePhase {

    private static final long SLACK_MILLIS = 400;

    private final SimulationContext simulationContext;
    private final Cluster cluster;
    private final SimulatedInstances simulatedInstances;
    private final PoolsHavePrimaries primaries;

    StablePhase(SimulationContext simulationContext, Cluster cluster, SimulatedInstances simulatedInstances) {
        this.simulationContext = simulationContext;
        this.cluster = cluster;
        this.simulatedInstances = simulatedInstances;
        this.primaries = new PoolsHavePrimaries(simulationContext, simulatedInstances);
    }

    /** All instances run, and no client is dishonest. */
    void begin() {
        simulationContext.runNarrative().add(() -> "the stable phase begins");
        for (SimulatedMember simulatedMember : simulatedInstances.instances()) {
            simulatedMember.alive().forEach(SimulatedClient::wake);
            if (simulatedMember.kind() == SimulatedMember.Kind.DISHONEST) {
                simulatedMember.alive().forEach(SimulatedClient::kill);
            } else if (simulatedMember.kind() == SimulatedMember.Kind.LIBRARY) {
                recover(simulatedMember);
            } else {
                simulatedMember.alive().forEach(simulatedClient -> ((ShellLoopClient) simulatedClient).settle());
            }
        }
    }

    private void recover(SimulatedMember simulatedMember) {
        List<SimulatedClient> alive = simulatedMember.alive();
        alive.stream().skip(1).forEach(SimulatedClient::kill);
        if (alive.isEmpty()) {
            simulatedInstances.startClient(simulatedMember);
        } else {
            SimulatedClient.Link link = alive.get(0).link();
            link.cutUntilNanos = 0;
            link.responsesLostUntilNanos = 0;
            link.requestsDelayedUntilNanos = 0;
            LibraryClient client = (LibraryClient) alive.get(0);
            client.inMillis(1, () -> {
                client.setElectable(true);
                client.setPartFails(false);
            });
        }
    }

    /** Long enough for every lease of the faulty phase to end, and for every instance to check in twice. */
    long settlesInMillis() {
        return simulationContext.runPlan().longestTtlMillis() * 3
                + simulationContext.runPlan().longestIntervalMillis() * 3
                + 5_000;
    }

    /**
     * The longest lease under the default settings, granted between the deletion of a pool and its new settings. Until
     * it has ended, nothing can be required of that pool.
     */
    long oldLeaseMillis() {
        return pools().stream()
                .mapToLong(view -> view.leaseState() instanceof LeaseState.Deleted deleted
                        ? deleted.until()
                                .millisSince(simulationContext
                                        .referenceLog()
                                        .machine()
                                        .time())
                        : view.leaseRemainingMillis())
                .filter(left -> left > simulationContext.runPlan().longestTtlMillis())
                .max()
                .orElse(0);
    }

    /** How long until every instance has checked in that was given a late check-in time under the default settings. */
    long lateCheckInMillis() {
        StateSnapshot state = simulationContext.referenceLog().latest();
        return state.pools().stream()
                .flatMap(pool -> pool.instances().stream())
                .mapToLong(
                        instance -> instance.nextCheckInMillis() - state.time().millis())
                .filter(left -> left > simulationContext.runPlan().longestIntervalMillis())
                .max()
                .orElse(0);
    }

    private List<PoolView> pools() {
        return simulationContext
                .referenceLog()
                .machine()
                .list("", Optional.empty(), simulationContext.runPlan().pools());
    }

    /** Restarts every client that has ended, and makes all check in now, even those with a late check-in time. */
    void revive() {
        for (SimulatedMember simulatedMember : simulatedInstances.instances()) {
            if (simulatedMember.kind() == SimulatedMember.Kind.LIBRARY) {
                if (simulatedMember.alive().isEmpty()) {
                    simulatedInstances.startClient(simulatedMember);
                }
                simulatedMember.alive().forEach(SimulatedClient::nudged);
            }
        }
    }

    /** Kills every primary and returns how long their replacement may take. */
    long killPrimaries() {
        long longest = 0;
        for (int i = 0; i < simulationContext.runPlan().pools(); i++) {
            String pool = SimulatedInstances.poolName(i);
            Optional<PoolView> view = simulationContext.referenceLog().machine().view(new PoolName(pool));
            primaries.check(pool, "in the stable phase");
            long within = view.orElseThrow().leaseRemainingMillis()
                    + view.orElseThrow().settings().checkInIntervalMillis() * 11 / 10
                    + 8 * simulationContext.runPlan().delayMillis()
                    + SLACK_MILLIS;
            longest = Math.max(longest, within + within / 8);
            simulatedInstances
                    .alive()
                    .filter(simulatedClient -> simulatedClient.pool().equals(pool))
                    .filter(simulationContext.localLeases()::isHolder)
                    .toList()
                    .forEach(simulatedClient -> {
                        simulationContext
                                .runNarrative()
                                .add(pool, () -> simulatedClient + " is killed in the stable phase");
                        simulatedClient.kill();
                        simulationContext.coverageReport().count(CoverageItem.PRIMARIES_REPLACED);
                    });
        }
        return longest;
    }

    boolean areAllHeld() {
        return IntStream.range(0, simulationContext.runPlan().pools())
                .mapToObj(SimulatedInstances::poolName)
                .allMatch(primaries::holds);
    }

    void requireAllHeld(String when) {
        for (int i = 0; i < simulationContext.runPlan().pools(); i++) {
            primaries.check(SimulatedInstances.poolName(i), when);
        }
    }

    /** Stops all requests of clients. */
    void silence() {
        simulatedInstances.alive().toList().forEach(SimulatedClient::kill);
    }

    /** Whether every node has the whole log. */
    boolean isComplete() {
        return cluster.nodes().stream().allMatch(simulatedNode -> simulatedNode.isWorking() && lag(simulatedNode) == 0);
    }

    private long lag(SimulatedNode simulatedNode) {
        return simulationContext.referenceLog().size() - simulatedNode.comparedUpTo();
    }

    /** All nodes have the same whole log, and results were compared entry by entry, not only on leaders. */
    void requireAgreement() {
        long last = simulationContext.referenceLog().size();
        for (SimulatedNode simulatedNode : cluster.nodes()) {
            if (!simulatedNode.isWorking() || lag(simulatedNode) > 0) {
                throw new ReplicasAgree().broken(simulatedNode + " never gets the whole log, but lags behind " + last);
            }
            simulationContext
                    .referenceLog()
                    .replicaComparison()
                    .checkAgreement(simulatedNode.toString(), last, simulatedNode.snapshot());
        }
        if (simulationContext.coverageReport().of(CoverageItem.COMPARED_ON_FOLLOWERS) == 0) {
            throw new ReplicasAgree().broken("nothing was compared on a node that follows");
        }
    }
}
