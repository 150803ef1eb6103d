package dev.coordinator.server.simulation;

import java.util.List;

/** Faults of nodes: crashes, suspensions, partitions, delays, needless elections, and wall clocks that jump. */
final class ClusterFaults {

    static final long MAX_PAUSE_MILLIS = 1_500;
    private static final long FAR_OFF_MILLIS = 1_000_000;
    private static final long DECADE_MILLIS = 3_650 * 86_400_000L;

    private final SimulationContext simulationContext;
    private final Cluster cluster;
    private final SeededRandom seededRandom;
    private boolean over;

    ClusterFaults(SimulationContext simulationContext, Cluster cluster, SeededRandom seededRandom) {
        this.simulationContext = simulationContext;
        this.cluster = cluster;
        this.seededRandom = seededRandom;
    }

    void start() {
        over = false;
        simulationContext.simulatedTime().inMillis(seededRandom.between(100, 800), this::inject);
    }

    void end() {
        over = true;
        cluster.heal();
    }

    private void inject() {
        if (over) {
            return;
        }
        if (seededRandom.perMille(simulationContext.runPlan().faultsPerMille())) {
            SimulatedNode simulatedNode =
                    seededRandom.percent(50) ? cluster.leader().orElse(anyNode()) : anyNode();
            switch (seededRandom.below(11)) {
                case 0, 1 -> crash(simulatedNode);
                case 2 -> pause(simulatedNode);
                case 3 -> partition(simulatedNode);
                case 4 -> slow(simulatedNode);
                case 5 -> handOver(anyNode());
                case 6 -> stallQuorum();
                case 7 -> setClock(simulatedNode);
                case 8 -> handOverInARow();
                case 9 -> handOverAfterSnapshot(anyNode());
                default -> refuse();
            }
        }
        simulationContext.simulatedTime().inMillis(seededRandom.between(100, 800), this::inject);
    }

    private SimulatedNode anyNode() {
        List<SimulatedNode> simulatedNodes = cluster.nodes();
        return simulatedNodes.get(seededRandom.below(simulatedNodes.size()));
    }

    private void crash(SimulatedNode simulatedNode) {
        if (!simulatedNode.isUp()) {
            return;
        }
        simulationContext.coverageReport().count(CoverageItem.NODE_CRASHES);
        simulationContext.runNarrative().add(() -> simulatedNode + " crashes");
        simulatedNode.crash();
        simulationContext.simulatedTime().inMillis(seededRandom.between(50, 3_000), () -> {
            if (!simulatedNode.isUp() && !cluster.isLost()) {
                simulatedNode.boot();
            }
        });
    }

    private void pause(SimulatedNode simulatedNode) {
        long millis = seededRandom.between(50, MAX_PAUSE_MILLIS);
        simulationContext.coverageReport().count(CoverageItem.NODE_PAUSES);
        simulationContext.runNarrative().add(() -> simulatedNode + " is suspended for " + millis + " ms");
        simulatedNode.pause(millis * SimulatedTime.MILLI, seededRandom.percent(40));
    }

    private void partition(SimulatedNode simulatedNode) {
        simulationContext.coverageReport().count(CoverageItem.NODE_PARTITIONS);
        simulationContext.runNarrative().add(() -> simulatedNode + " is cut off");
        boolean wholly = seededRandom.percent(70);
        for (SimulatedNode other : cluster.nodes()) {
            if (other != simulatedNode && (wholly || seededRandom.percent(50))) {
                cluster.cut(simulatedNode, other, true);
                simulationContext
                        .simulatedTime()
                        .inMillis(seededRandom.between(200, 3_000), () -> cluster.cut(simulatedNode, other, false));
            }
        }
    }

    private void slow(SimulatedNode simulatedNode) {
        cluster.slow(simulatedNode, seededRandom.between(1, 150) * SimulatedTime.MILLI);
        simulationContext
                .simulatedTime()
                .inMillis(seededRandom.between(200, 2_000), () -> cluster.slow(simulatedNode, 0));
    }

    private void handOver(SimulatedNode simulatedNode) {
        if (!over && simulatedNode.isWorking()) {
            simulatedNode.log().startElection(true);
        }
    }

    /** Some of the leaders commit an entry, and some are replaced before. */
    private void handOverInARow() {
        long millis = 0;
        for (long left = seededRandom.between(2, 5); left > 0; left--) {
            millis += seededRandom.between(0, seededRandom.oneOf(2L, 20L, 200L));
            simulationContext.simulatedTime().inMillis(millis, () -> handOver(anyNode()));
        }
    }

    /** The node misses entries, and stands for election as soon as a snapshot has brought them. */
    private void handOverAfterSnapshot(SimulatedNode simulatedNode) {
        simulationContext.runNarrative().add(() -> simulatedNode + " is cut off until the leader's next snapshot");
        cluster.nodes().forEach(other -> cluster.cut(simulatedNode, other, other != simulatedNode));
        simulationContext.simulatedTime().inMillis(seededRandom.between(200, 2_500), () -> {
            cluster.leader().ifPresent(SimulatedNode::takeSnapshot);
            cluster.nodes().forEach(other -> cluster.cut(simulatedNode, other, false));
            if (simulatedNode.isUp()) {
                simulatedNode.log().afterSnapshot(() -> handOver(simulatedNode));
            }
        });
    }

    /** Delays all links at once, for longer than a timestamp may be ahead. */
    private void stallQuorum() {
        long millis = seededRandom.between(300, 3_500);
        simulationContext.coverageReport().count(CoverageItem.QUORUM_STALLS);
        simulationContext.runNarrative().add(() -> "no two nodes can reach each other for " + millis + " ms");
        for (SimulatedNode one : cluster.nodes()) {
            for (SimulatedNode other : cluster.nodes()) {
                cluster.cut(one, other, true);
                simulationContext.simulatedTime().inMillis(millis, () -> cluster.cut(one, other, false));
            }
        }
    }

    /** Off by seconds, as with synchronized clocks; by minutes, so that scheduled switchovers come too late; or by years. */
    private void setClock(SimulatedNode simulatedNode) {
        long max = seededRandom.oneOf(5_000L, 5_000L, FAR_OFF_MILLIS, DECADE_MILLIS);
        long millis = seededRandom.between(-max, max);
        simulationContext.coverageReport().count(CoverageItem.WALL_CLOCKS_SET);
        simulationContext.runNarrative().add(() -> simulatedNode + " has its wall clock set " + millis + " ms off");
        simulatedNode.setWallClock(millis);
    }

    private void refuse() {
        cluster.refuse(true);
        simulationContext.simulatedTime().inMillis(seededRandom.between(100, 1_000), () -> cluster.refuse(false));
    }
}
