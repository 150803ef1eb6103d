package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.PolicyChange;
import java.util.function.Consumer;

/** Operator who prefers sites and caps the TTL, beside the {@link Operators} of single pools. */
final class PolicyOperator {

    private final SimulationContext simulationContext;
    private final Operators operators;
    private final SeededRandom seededRandom;

    PolicyOperator(SimulationContext simulationContext, Operators operators, SeededRandom seededRandom) {
        this.simulationContext = simulationContext;
        this.operators = operators;
        this.seededRandom = seededRandom;
    }

    /** Acts until the other operators end. */
    void start() {
        long pause = 4 * simulationContext.runPlan().intervalMillis();
        simulationContext.simulatedTime().inMillis(seededRandom.between(pause / 4, 2 * pause), this::act);
    }

    private void act() {
        if (operators.isOver()) {
            return;
        }
        String prefix = seededRandom.percent(70) ? "" : SimulatedInstances.poolName(0);
        switch (seededRandom.below(6)) {
            case 0 -> send(new PolicyChange.ClearSitePreferences(prefix), result -> {});
            case 1, 2 -> capTtl();
            default ->
                send(new PolicyChange.PreferSite(prefix, seededRandom.percent(50) ? "fra" : "ams"), result -> {});
        }
        start();
    }

    /** The cap permits all settings of the run, but not the longest lease that a lost cluster could otherwise grant. */
    private void capTtl() {
        long millis = Math.max(1_000, simulationContext.runPlan().longestTtlMillis());
        send(new PolicyChange.CapTtl(millis), result -> {
            if (result instanceof CommandResult.BarrierPassed) {
                send(new PolicyChange.ConfirmTtlCap(millis), confirmed -> {});
            }
        });
    }

    private void send(PolicyChange change, Consumer<CommandResult> then) {
        operators.sendForResult(new Command.ChangePolicy(change, OperatorAction.REQUESTER), then);
    }
}
