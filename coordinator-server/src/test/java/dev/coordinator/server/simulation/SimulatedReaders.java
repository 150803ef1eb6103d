package dev.coordinator.server.simulation;

import dev.coordinator.lease.PoolView;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import java.util.List;

/** Readers such as dashboards and scripts: they read the pools from a random node, the leader preferred. */
final class SimulatedReaders {

    private final SimulationContext simulationContext;
    private final Cluster cluster;
    private final SeededRandom seededRandom;
    private final ReadsAreLinearizable rule;
    private boolean over;

    SimulatedReaders(SimulationContext simulationContext, Cluster cluster, SeededRandom seededRandom) {
        this.simulationContext = simulationContext;
        this.cluster = cluster;
        this.seededRandom = seededRandom;
        this.rule = new ReadsAreLinearizable(simulationContext.referenceLog());
    }

    void start() {
        over = false;
        readLater();
    }

    void end() {
        over = true;
    }

    private void readLater() {
        long pause = 6 * simulationContext.runPlan().intervalMillis();
        simulationContext.simulatedTime().inMillis(seededRandom.between(pause / 8, pause), this::read);
    }

    private void read() {
        if (over) {
            return;
        }
        List<SimulatedNode> leaders = cluster.nodes().stream()
                .filter(SimulatedNode::considersItselfLeader)
                .toList();
        List<SimulatedNode> from = seededRandom.percent(50) || leaders.isEmpty() ? cluster.nodes() : leaders;
        SimulatedNode simulatedNode = from.get(seededRandom.below(from.size()));
        if (simulatedNode.isUp()) {
            simulatedNode.whenAwake(() -> read(simulatedNode));
        }
        readLater();
    }

    private void read(SimulatedNode simulatedNode) {
        long began = rule.begins();
        simulatedNode.read(ReferenceLog::view, new StateReader.ReadCallback<List<PoolView>>() {
            @Override
            public void succeeded(long logIndex, List<PoolView> pools) {
                simulationContext.coverageReport().count(CoverageItem.READS);
                simulationContext
                        .coverageReport()
                        .count(CoverageItem.READS_OF_FOLLOWERS, simulatedNode.considersItselfLeader() ? 0 : 1);
                simulationContext.runNarrative().add(() -> simulatedNode + " is read at entry " + logIndex);
                rule.answered(simulatedNode.toString(), began, logIndex, pools);
            }

            @Override
            public void failed(CommandFailure commandFailure) {
                simulationContext.coverageReport().count(CoverageItem.READS_FAILED);
            }
        });
    }
}
