package dev.coordinator.lease.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.Violation;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.Recovery;
import dev.coordinator.lease.StateSnapshot;
import java.util.ArrayList;
import java.util.List;

/**
 * Cluster that runs a scenario. Three nodes apply each entry: one normally, one that is restored from a snapshot before
 * each, and one that also applies empty entries with the same timestamp. They must agree in everything (S8).
 */
final class ScenarioCluster {

    private LeaseStateMachine steady = new LeaseStateMachine();
    private LeaseStateMachine busy = new LeaseStateMachine();
    private LeaseStateMachine restarted = new LeaseStateMachine();

    /** Results of an entry. */
    record Outcome(List<CommandResult> commandResults, List<Change> changes) {}

    Outcome apply(ScenarioEntry scenarioEntry) {
        restarted = LeaseStateMachine.from(restarted.snapshot());
        LeaseStateMachine idle = LeaseStateMachine.from(steady.snapshot());
        Outcome outcome = apply(steady, scenarioEntry, 0);
        assertThat(apply(restarted, scenarioEntry, 0)).isEqualTo(outcome);
        assertThat(apply(busy, scenarioEntry, 2)).isEqualTo(outcome);
        StateSnapshot snapshot = steady.snapshot();
        assertThat(restarted.snapshot()).isEqualTo(snapshot);
        assertThat(busy.snapshot()).isEqualTo(snapshot);
        assertThat(steady.nextDue().orElse(ClusterTime.NEVER)).isGreaterThan(steady.time());
        if (outcome.commandResults().stream().allMatch(CommandResult.Rejected.class::isInstance)) {
            idle.apply(scenarioEntry.entryTimestamp(), List.of(), change -> {});
            assertThat(idle.snapshot()).as("a rejection changes nothing").isEqualTo(snapshot);
        }
        return outcome;
    }

    /** Recovers all nodes from {@code stored}; returns the violations if the recovery is rejected. */
    List<Violation> recover(StateSnapshot stored, Recovery recovery) {
        Recovery.RecoveryResult outcome = recovery.recover(stored);
        assertThat(recovery.recover(stored)).isEqualTo(outcome);
        if (outcome instanceof Recovery.RecoveryResult.Recovered recovered) {
            steady = LeaseStateMachine.from(recovered.snapshot());
            busy = LeaseStateMachine.from(recovered.snapshot());
            restarted = LeaseStateMachine.from(recovered.snapshot());
            return List.of();
        }
        return ((Recovery.RecoveryResult.Unrecoverable) outcome).violations();
    }

    private static Outcome apply(LeaseStateMachine node, ScenarioEntry scenarioEntry, int emptyEntries) {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < emptyEntries; i++) {
            node.apply(scenarioEntry.entryTimestamp(), List.of(), changes::add);
        }
        List<CommandResult> commandResults =
                node.apply(scenarioEntry.entryTimestamp(), scenarioEntry.commands(), changes::add);
        for (int i = 0; i < emptyEntries; i++) {
            node.apply(scenarioEntry.entryTimestamp(), List.of(), changes::add);
        }
        return new Outcome(commandResults, changes);
    }

    /** Any of the nodes, because they agree. */
    LeaseStateMachine any() {
        return steady;
    }
}
