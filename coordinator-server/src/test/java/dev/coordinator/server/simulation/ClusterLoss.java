package dev.coordinator.server.simulation;

import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.Recovery;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.TtlCap;
import java.util.List;

/**
 * Loss of all nodes at once. An operator recovers another cluster from a backup or from the state of a surviving node
 * by {@link Recovery}. Everything after that state is forgotten, but the instances still run and remember their epochs.
 */
final class ClusterLoss {

    private static final int MAX_SUSPENSIONS = 40;
    private static final long QUIET_MARGIN_MILLIS = 15_000;
    private static final long HOUR_MILLIS = 3_600_000;

    private final SimulationContext simulationContext;
    private final Cluster cluster;
    private final SimulatedInstances simulatedInstances;
    private final Operators operators;
    private final SeededRandom seededRandom;

    ClusterLoss(
            SimulationContext simulationContext,
            Cluster cluster,
            SimulatedInstances simulatedInstances,
            Operators operators,
            SeededRandom seededRandom) {
        this.simulationContext = simulationContext;
        this.cluster = cluster;
        this.simulatedInstances = simulatedInstances;
        this.operators = operators;
        this.seededRandom = seededRandom;
    }

    /** @param index the last entry that the state contains */
    private record KeptState(SimulatedNode simulatedNode, long index, StateSnapshot state) {}

    /** Destroys the cluster and starts a recovered one. */
    void inject() {
        boolean evicts = seededRandom.percent(50);
        if (evicts) {
            operators.evictPrimaries();
            pass(simulationContext.runPlan().intervalMillis() / 2);
        }
        KeptState kept = chooseKeptState(evicts ? 60 : 20);
        maybeExtendLeases();
        boolean unsafe = simulationContext.runPlan().loss() == RunPlan.Loss.UNSAFE;
        simulationContext
                .runNarrative()
                .add(() -> "all nodes are lost, except the state of " + kept.simulatedNode + " at entry " + kept.index);
        cluster.collapse();
        simulationContext
                .coverageReport()
                .count(
                        CoverageItem.DECISIONS_FORGOTTEN,
                        simulationContext.referenceLog().size() - kept.index);
        if (unsafe) {
            simulatedInstances.alive().toList().forEach(SimulatedClient::kill);
        } else if (seededRandom.percent(50)) {
            disconnectHolders();
        }
        pass(seededRandom.between(100, 4_000));
        begin(kept, recovered(kept, unsafe), unsafe);
    }

    /**
     * Chooses the state that is left: a backup from before the first entry, an earlier one, the last one, or the
     * current state of a node. {@code now} is the probability of the current state, in percent.
     */
    private KeptState chooseKeptState(int now) {
        List<SimulatedNode> simulatedNodes = cluster.nodes();
        SimulatedNode simulatedNode = simulatedNodes.get(seededRandom.below(simulatedNodes.size()));
        int roll = seededRandom.below(100);
        if (roll < 8) {
            return new KeptState(simulatedNode, 0, new LeaseStateMachine().snapshot());
        }
        if (roll < 8 + now && simulatedNode.isUp() && simulatedNode.log().applied() > 0) {
            return new KeptState(
                    simulatedNode, simulatedNode.log().applied(), ReferenceLog.read(simulatedNode.snapshot()));
        }
        if (roll < 50 + now / 2) {
            long index = Math.max(
                    1, simulationContext.referenceLog().size() - seededRandom.between(1, ReplicaComparison.RECENT - 1));
            return new KeptState(
                    simulatedNode,
                    index,
                    simulationContext.referenceLog().replicaComparison().recent(index));
        }
        return simulatedNode.disk().snapshotIndex() > 0
                ? new KeptState(
                        simulatedNode,
                        simulatedNode.disk().snapshotIndex(),
                        ReferenceLog.read(simulatedNode.disk().snapshot()))
                : new KeptState(simulatedNode, 0, new LeaseStateMachine().snapshot());
    }

    /** In some runs, leases have been extended to hours, and the kept state doesn't know it. */
    private void maybeExtendLeases() {
        if (simulationContext.runPlan().loss() != RunPlan.Loss.UNSAFE && seededRandom.percent(60)) {
            operators.setLongestLease();
            pass(4 * simulationContext.runPlan().intervalMillis());
        }
    }

    /** The holder of a lease can't reach the new cluster, which would ask it to stop. */
    private void disconnectHolders() {
        simulatedInstances
                .alive()
                .filter(simulationContext.localLeases()::isHolder)
                .forEach(simulatedClient -> {
                    simulatedClient.link().cutUntilNanos = Long.MAX_VALUE;
                    if (simulationContext.localLeases().remainingNanos(simulatedClient)
                            > HOUR_MILLIS * SimulatedTime.MILLI) {
                        simulationContext.coverageReport().count(CoverageItem.LONG_LEASES_OF_LOST_CLUSTERS);
                    }
                });
    }

    /** The clocks of the node that has saved the state, and of the one that recovers it, may both be wrong. */
    private byte[] recovered(KeptState kept, boolean unsafe) {
        List<SimulatedNode> nodes = cluster.nodes();
        long wallMillis = nodes.get(seededRandom.below(nodes.size())).wallMillis();
        boolean isBehind = wallMillis < kept.state.newestWallMillis();
        simulationContext.coverageReport().count(CoverageItem.RECOVERIES_BEHIND, isBehind ? 1 : 0);
        Recovery.RecoveryResult outcome = new Recovery(wallMillis, 0, unsafe, OperatorAction.REQUESTER)
                .recover(kept.state, kept.simulatedNode.wallMillis());
        if (outcome instanceof Recovery.RecoveryResult.Unrecoverable rejected) {
            throw new RecoveriesSucceed().rejected(rejected.violations());
        }
        return ReferenceLog.bytes(((Recovery.RecoveryResult.Recovered) outcome).snapshot());
    }

    private void begin(KeptState kept, byte[] snapshot, boolean unsafe) {
        simulationContext
                .runNarrative()
                .add(() -> "a new cluster begins, recovered" + (unsafe ? " with unsafe-now" : ""));
        simulationContext.coverageReport().count(CoverageItem.RECOVERIES);
        simulationContext.coverageReport().count(CoverageItem.RECOVERIES_UNSAFE, unsafe ? 1 : 0);
        boolean isCapped = kept.state.policy().ttlCap().confirmedMillis() < TtlCap.NONE.confirmedMillis();
        simulationContext.coverageReport().count(CoverageItem.RECOVERIES_CAPPED, isCapped && !unsafe ? 1 : 0);
        SimulatedLogEntry first = new SimulatedLogEntry(1, new byte[0], simulationContext.now(), 0);
        simulationContext.referenceLog().startNewLog(first, kept.index, kept.state, snapshot, unsafe);
        cluster.begin(first, snapshot);
        operators.resetSettings();
        if (unsafe) {
            simulatedInstances.startAll();
        }
    }

    /**
     * All clients are suspended until shortly before the quiet time ends, with short interruptions.
     *
     * @return false if an operator has ended the quiet time for every pool with {@code unsafe-now}: then nothing is due
     * and cluster time stands still
     */
    boolean skipQuietTime() {
        long until = simulationContext.referenceLog().latest().quietUntil().millis();
        operators.resetSettings();
        pass(1_000);
        for (int i = 0; i < MAX_SUSPENSIONS; i++) {
            if (simulationContext.referenceLog().latest().pools().stream()
                    .noneMatch(pool -> pool.leaseState() instanceof LeaseState.Quiet)) {
                return false;
            }
            long left = until - simulationContext.referenceLog().latest().time().millis();
            if (left < QUIET_MARGIN_MILLIS) {
                simulationContext.coverageReport().count(CoverageItem.QUIET_TIMES_ENDED);
                return true;
            }
            long millis = left - left / 20 - QUIET_MARGIN_MILLIS / 2;
            simulatedInstances
                    .alive()
                    .toList()
                    .forEach(simulatedClient -> simulatedClient.suspend(millis * SimulatedTime.MILLI));
            pass(millis);
        }
        throw new ClusterTimeAdvances()
                .isFarFrom(
                        until, simulationContext.referenceLog().latest().time().millis());
    }

    /** The longest time until the quiet time has ended. */
    long quietMillis() {
        return (simulationContext.referenceLog().latest().quietUntil().millis()
                        - simulationContext.referenceLog().latest().time().millis())
                * 11
                / 10;
    }

    private void pass(long millis) {
        simulationContext.simulatedTime().runUntil(simulationContext.now() + millis * SimulatedTime.MILLI);
    }
}
