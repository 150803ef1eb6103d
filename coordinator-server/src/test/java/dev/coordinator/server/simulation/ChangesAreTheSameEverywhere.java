package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.replication.ChangeListener;
import java.util.List;

/** Every node announces the same changes, however it batches log entries and wherever it started. */
final class ChangesAreTheSameEverywhere implements ChangeListener {

    private final SimulationContext simulationContext;
    private final Cluster cluster;
    private final SimulatedNode simulatedNode;
    private List<Change> changes = List.of();

    ChangesAreTheSameEverywhere(SimulationContext simulationContext, Cluster cluster, SimulatedNode simulatedNode) {
        this.simulationContext = simulationContext;
        this.cluster = cluster;
        this.simulatedNode = simulatedNode;
    }

    /** The leader has applied the entry, so the reference log has it. A designation that it only expects has no ranking. */
    @Override
    public void announced(long logIndex, List<Change> changes) {
        if (changes.stream()
                .allMatch(change -> change.kind() == ChangeKind.DESIGNATED
                        && change.rankedCandidates().isEmpty())) {
            simulationContext.coverageReport().count(CoverageItem.SUCCESSORS_CALLED, changes.size());
        } else {
            simulationContext.referenceLog().checkAnnounced(simulatedNode.toString(), logIndex, changes);
        }
        cluster.publish(new AppliedChanges(simulatedNode, changes));
    }

    @Override
    public void applied(long logIndex, List<Change> made) {
        changes = made;
        if (simulatedNode.considersItselfLeader()) {
            int settled = made.size() - Change.withoutSettledDesignations(made).size();
            simulationContext.coverageReport().count(CoverageItem.HANDOVERS_IN_ONE_ENTRY, settled);
        }
        cluster.publish(new AppliedChanges(simulatedNode, made));
    }

    /** Called for every entry, so that missing changes are found. */
    @Override
    public void commandsCompleted(long logIndex, List<CommandResult> commandResults) {
        List<Change> made = changes;
        changes = List.of();
        simulationContext.referenceLog().checkAgreement(simulatedNode.toString(), logIndex, commandResults, made);
    }

    @Override
    public void stateReplaced(long logIndex) {
        simulationContext.runNarrative().add(() -> simulatedNode + " has the state at entry " + logIndex);
    }
}
