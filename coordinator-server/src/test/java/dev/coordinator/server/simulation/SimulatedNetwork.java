package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import java.util.Optional;

/** Network between clients and nodes: messages are delayed, lost, duplicated and reordered. */
final class SimulatedNetwork {

    private final SimulationContext simulationContext;
    private final Cluster cluster;
    private final SeededRandom seededRandom;
    private boolean stable;

    SimulatedNetwork(SimulationContext simulationContext, Cluster cluster, SeededRandom seededRandom) {
        this.simulationContext = simulationContext;
        this.cluster = cluster;
        this.seededRandom = seededRandom;
    }

    /** From now on no message is lost, duplicated or late. */
    void stabilize() {
        stable = true;
    }

    void submit(SimulatedClient from, long seq, Command command) {
        simulationContext.coverageReport().count(CoverageItem.CHECK_INS);
        boolean reliable = from instanceof ShellLoopClient;
        if (isLost(from.link().cutUntilNanos, reliable)) {
            return;
        }
        simulationContext.simulatedTime().at(arrival(from, reliable), () -> arrive(from, seq, command));
        if (!reliable
                && !stable
                && seededRandom.perMille(simulationContext.runPlan().duplicatePerMille())) {
            simulationContext.coverageReport().count(CoverageItem.MESSAGES_DUPLICATED);
            simulationContext.simulatedTime().at(arrival(from, false), () -> arrive(from, seq, command));
        }
    }

    private boolean isLost(long cutUntilNanos, boolean reliable) {
        boolean lost = cutUntilNanos > simulationContext.now()
                || (!stable
                        && !reliable
                        && seededRandom.perMille(simulationContext.runPlan().lossPerMille()));
        if (lost) {
            simulationContext.coverageReport().count(CoverageItem.MESSAGES_LOST);
        }
        return lost;
    }

    private long arrival(SimulatedClient from, boolean reliable) {
        long at = simulationContext.now() + delay(reliable);
        return reliable ? at : Math.max(at, from.link().requestsDelayedUntilNanos);
    }

    private long delay(boolean reliable) {
        long max = simulationContext.runPlan().delayMillis() * SimulatedTime.MILLI;
        if (!stable
                && !reliable
                && seededRandom.perMille(simulationContext.runPlan().duplicatePerMille())) {
            simulationContext.coverageReport().count(CoverageItem.MESSAGES_LATE);
            return seededRandom.between(max, 10 * max + 500 * SimulatedTime.MILLI);
        }
        return seededRandom.between(max / 8, max);
    }

    private void arrive(SimulatedClient from, long seq, Command command) {
        SimulatedNode simulatedNode = cluster.nodes().get(from.node());
        if (!simulatedNode.isUp()) {
            simulationContext.simulatedTime().in(delay(true), () -> from.run(() -> from.failed(seq, Optional.empty())));
            return;
        }
        simulatedNode.whenAwake(() -> simulatedNode.submit(command, new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult commandResult) {
                simulationContext.coverageReport().count(CoverageItem.COMMANDS);
                simulationContext.referenceLog().answered(logIndex, command, commandResult);
                respond(from, () -> from.completed(seq, commandResult));
            }

            @Override
            public void failed(CommandFailure commandFailure) {
                if (commandFailure == CommandFailure.OUTCOME_UNKNOWN) {
                    simulationContext.coverageReport().count(CoverageItem.OUTCOMES_UNKNOWN);
                }
                respond(from, () -> from.failed(seq, Optional.of(commandFailure)));
            }
        }));
    }

    private void respond(SimulatedClient to, Runnable response) {
        boolean reliable = to instanceof ShellLoopClient;
        if (isLost(Math.max(to.link().cutUntilNanos, to.link().responsesLostUntilNanos), reliable)) {
            return;
        }
        simulationContext.simulatedTime().in(delay(reliable), () -> to.run(response));
        if (!reliable
                && !stable
                && seededRandom.perMille(simulationContext.runPlan().duplicatePerMille())) {
            simulationContext.simulatedTime().in(delay(false), () -> to.run(response));
        }
    }
}
