package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Operators with {@code coordctl}: they send operations to any node, and repeat them if there is no response. */
final class Operators {

    private static final long FAR_AHEAD_MILLIS = 1_200_000;

    private final SimulationContext simulationContext;
    private final Cluster cluster;
    private final SeededRandom seededRandom;
    private boolean over;
    private boolean hasReverted;

    Operators(SimulationContext simulationContext, Cluster cluster, SeededRandom seededRandom) {
        this.simulationContext = simulationContext;
        this.cluster = cluster;
        this.seededRandom = seededRandom;
    }

    /**
     * The first settings are applied before anything else. Otherwise a lease of the default two minutes would outlast
     * the run.
     */
    void start(Runnable then) {
        startFrom(0, then);
    }

    private void startFrom(int pool, Runnable then) {
        boolean last = pool == simulationContext.runPlan().pools() - 1;
        send(firstSettings(pool(pool)), last ? then : () -> startFrom(pool + 1, then));
        if (last) {
            actLater();
        }
    }

    private Command firstSettings(PoolName pool) {
        return new Command.SetPoolSettings(
                pool, simulationContext.runPlan().choices().get(0), OperatorAction.REQUESTER);
    }

    private static PoolName pool(int number) {
        return new PoolName(SimulatedInstances.poolName(number));
    }

    /** Every node knows the newest rules by now. */
    void finalizeUpgrade() {
        send(new Command.RaiseRules(RulesVersion.of(RulesVersion.latestNumber())), () -> {});
    }

    void end() {
        over = true;
    }

    boolean isOver() {
        return over;
    }

    /** Continues as before {@link #end}. */
    void resume() {
        over = false;
        actLater();
    }

    /** Sets the initial settings in every pool again. */
    void resetSettings() {
        for (int i = 0; i < simulationContext.runPlan().pools(); i++) {
            send(firstSettings(pool(i)), () -> {});
        }
    }

    /** Evicts the primary of each pool, even if the cluster can't notify it any more. */
    void evictPrimaries() {
        for (int i = 0; i < simulationContext.runPlan().pools(); i++) {
            PoolName pool = pool(i);
            AppliedCommand.held(simulationContext.referenceLog().latest(), pool).ifPresent(held -> {
                Operation evict = new Operation.Evict(held.grant().primary(), Optional.empty());
                send(new Command.Operate(pool, evict, OperatorAction.REQUESTER), () -> {});
            });
        }
    }

    /** Sets the longest possible lease in every pool. */
    void setLongestLease() {
        for (int i = 0; i < simulationContext.runPlan().pools(); i++) {
            send(
                    new Command.SetPoolSettings(
                            pool(i), simulationContext.runPlan().longestLease(), OperatorAction.REQUESTER),
                    () -> {});
        }
    }

    /** Reverts everything that prevents a primary, or would move it later. */
    void revertOperations() {
        hasReverted = true;
        for (int i = 0; i < simulationContext.runPlan().pools(); i++) {
            PoolName pool = pool(i);
            send(new Command.Operate(pool, new Operation.Resume(), OperatorAction.REQUESTER), () -> {});
            send(new Command.Operate(pool, new Operation.Unschedule(), OperatorAction.REQUESTER), () -> {});
            send(firstSettings(pool), () -> {});
            for (int each = 0; each < simulationContext.runPlan().instances(); each++) {
                Operation uncordon = new Operation.Uncordon(new InstanceId(SimulatedInstances.instanceName(each)));
                send(new Command.Operate(pool, uncordon, OperatorAction.REQUESTER), () -> {});
            }
        }
    }

    private void actLater() {
        long pause = 3 * simulationContext.runPlan().intervalMillis();
        simulationContext.simulatedTime().inMillis(seededRandom.between(pause / 4, 2 * pause), this::act);
    }

    private void act() {
        if (over) {
            return;
        }
        simulationContext.coverageReport().count(CoverageItem.OPERATOR_ACTIONS);
        List<OperatorAction> actions = OperatorAction.ALL;
        PoolName pool = pool(seededRandom.below(simulationContext.runPlan().pools()));
        Command command =
                actions.get(seededRandom.below(actions.size())).command(simulationContext, seededRandom, pool);
        send(command, afterwards(command, pool));
        actLater();
    }

    private Runnable afterwards(Command command, PoolName pool) {
        Optional<Operation> operation =
                command instanceof Command.Operate operate ? Optional.of(operate.operation()) : Optional.empty();
        if (operation.filter(Operation.Delete.class::isInstance).isPresent()) {
            return () -> send(firstSettings(pool), () -> {});
        }
        boolean setsClocks =
                operation.filter(Operation.ScheduleSwitchover.class::isInstance).isPresent()
                        && seededRandom.percent(15);
        return setsClocks ? this::setClocksAhead : () -> {};
    }

    /** Sets the clocks ahead so far that a switchover that was just scheduled is too late. */
    private void setClocksAhead() {
        simulationContext.runNarrative().add(() -> "all wall clocks are set " + FAR_AHEAD_MILLIS + " ms ahead");
        for (SimulatedNode simulatedNode : cluster.nodes()) {
            simulationContext.coverageReport().count(CoverageItem.WALL_CLOCKS_SET);
            simulatedNode.setWallClockAtLeast(simulatedNode.wallMillis() + FAR_AHEAD_MILLIS);
        }
    }

    private void send(Command command, Runnable then) {
        send(command, result -> then.run(), over);
    }

    void sendForResult(Command command, Consumer<CommandResult> then) {
        send(command, then, over);
    }

    /** Requests from before {@link #end} are not repeated after it. */
    private void send(Command command, Consumer<CommandResult> then, boolean late) {
        if (over && !late) {
            return;
        }
        List<SimulatedNode> simulatedNodes = cluster.nodes();
        SimulatedNode simulatedNode = simulatedNodes.get(seededRandom.below(simulatedNodes.size()));
        if (!simulatedNode.isUp()) {
            simulationContext.simulatedTime().inMillis(50, () -> send(command, then, late));
            return;
        }
        simulatedNode.whenAwake(() -> simulatedNode.submit(command, new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult commandResult) {
                simulationContext.referenceLog().answered(logIndex, command, commandResult);
                then.accept(commandResult);
                // A node may have held it for seconds.
                if (hasReverted && !late) {
                    revertOperations();
                }
            }

            @Override
            public void failed(CommandFailure commandFailure) {
                simulationContext.simulatedTime().inMillis(200, () -> send(command, then, late));
            }
        }));
    }
}
