package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.Eviction;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.JobOrders;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.SettingsOverrides;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** Action of a simulated operator. To add one, add a line to {@link #ALL}; several lines make it more frequent. */
@FunctionalInterface
interface OperatorAction {

    Requester REQUESTER = new Requester("someone", "the simulation");

    List<OperatorAction> ALL = List.of(
            OperatorAction::otherSettings,
            OperatorAction::otherSettings,
            operation((simulationContext, seededRandom) ->
                    new Operation.Switchover(maybeOne(simulationContext, seededRandom))),
            operation((simulationContext, seededRandom) ->
                    new Operation.Switchover(maybeOne(simulationContext, seededRandom))),
            operation((simulationContext, seededRandom) ->
                    new Operation.Failover(maybeOne(simulationContext, seededRandom), false)),
            operation((simulationContext, seededRandom) ->
                    new Operation.Failover(maybeOne(simulationContext, seededRandom), seededRandom.percent(30))),
            operation((simulationContext, seededRandom) -> new Operation.CallOff()),
            operation((simulationContext, seededRandom) ->
                    new Operation.Pause(maybeFor(simulationContext, seededRandom))),
            operation((simulationContext, seededRandom) -> new Operation.Resume()),
            operation((simulationContext, seededRandom) -> new Operation.Resume()),
            operation((simulationContext, seededRandom) -> new Operation.Cordon(
                    one(simulationContext, seededRandom), maybeFor(simulationContext, seededRandom))),
            operation(
                    (simulationContext, seededRandom) -> new Operation.Uncordon(one(simulationContext, seededRandom))),
            operation(
                    (simulationContext, seededRandom) -> new Operation.Uncordon(one(simulationContext, seededRandom))),
            operation((simulationContext, seededRandom) -> new Operation.ScheduleSwitchover(
                    maybeOne(simulationContext, seededRandom), later(simulationContext, seededRandom))),
            operation((simulationContext, seededRandom) -> new Operation.ScheduleSwitchover(
                    maybeOne(simulationContext, seededRandom), later(simulationContext, seededRandom))),
            operation((simulationContext, seededRandom) ->
                    seededRandom.percent(30) ? new Operation.Unschedule() : new Operation.Resume()),
            OperatorAction::eviction,
            OperatorAction::eviction,
            OperatorAction::checkpoints,
            operation((simulationContext, seededRandom) -> seededRandom.percent(50)
                    ? new Operation.HoldJobs()
                    : new Operation.StopRun(new JobOrders.RunId("job", 1))),
            operation((simulationContext, seededRandom) ->
                    seededRandom.percent(30) ? new Operation.Delete() : new Operation.Resume()));

    Command command(SimulationContext simulationContext, SeededRandom seededRandom, PoolName pool);

    /** An operation on a pool. */
    @FunctionalInterface
    interface OperationFactory {
        Operation of(SimulationContext simulationContext, SeededRandom seededRandom);
    }

    private static OperatorAction operation(OperationFactory factory) {
        return (simulationContext, seededRandom, pool) ->
                new Command.Operate(pool, factory.of(simulationContext, seededRandom), REQUESTER);
    }

    private static Command otherSettings(
            SimulationContext simulationContext, SeededRandom seededRandom, PoolName pool) {
        List<SettingsOverrides> choices = simulationContext.runPlan().choices();
        return new Command.SetPoolSettings(pool, choices.get(seededRandom.below(choices.size())), REQUESTER);
    }

    private static Command checkpoints(SimulationContext simulationContext, SeededRandom seededRandom, PoolName pool) {
        SortedMap<String, String> values = new TreeMap<>(Map.of("k0", seededRandom.percent(50) ? "" : "by hand"));
        return new Command.UpdateCheckpoints(pool, values, seededRandom.percent(30), REQUESTER);
    }

    private static Command eviction(SimulationContext simulationContext, SeededRandom seededRandom, PoolName pool) {
        InstanceId target = one(simulationContext, seededRandom);
        Optional<InstanceSnapshot> instance =
                AppliedCommand.instance(simulationContext.referenceLog().latest(), pool, target);
        return new Command.Operate(
                pool, new Operation.Evict(target, maybeIncarnation(seededRandom, instance)), REQUESTER);
    }

    /**
     * No process, the current one, one that has ended, or an unknown one. It may have changed by the time the command is
     * applied.
     */
    private static Optional<IncarnationId> maybeIncarnation(
            SeededRandom seededRandom, Optional<InstanceSnapshot> instance) {
        Optional<IncarnationId> incarnation = switch (seededRandom.below(4)) {
            case 0 -> Optional.empty();
            case 1 -> instance.map(InstanceSnapshot::incarnation);
            case 2 -> instance.flatMap(InstanceSnapshot::eviction).map(Eviction::incarnation);
            default -> Optional.of(new IncarnationId(seededRandom.nextLong() | 1));
        };
        return incarnation.filter(each -> !each.isBare());
    }

    private static InstanceId one(SimulationContext simulationContext, SeededRandom seededRandom) {
        return new InstanceId(SimulatedInstances.instanceName(
                seededRandom.below(simulationContext.runPlan().instances())));
    }

    private static Optional<InstanceId> maybeOne(SimulationContext simulationContext, SeededRandom seededRandom) {
        return seededRandom.percent(50) ? Optional.of(one(simulationContext, seededRandom)) : Optional.empty();
    }

    /** A time by the correct wall clock. By the leader's clock it may have passed already, or be far away. */
    private static long later(SimulationContext simulationContext, SeededRandom seededRandom) {
        return SimulatedNode.WALL_CLOCK_MILLIS
                + simulationContext.now() / SimulatedTime.MILLI
                + seededRandom.between(
                        1, 20_000 + 4 * simulationContext.runPlan().longestTtlMillis());
    }

    private static OptionalLong maybeFor(SimulationContext simulationContext, SeededRandom seededRandom) {
        return seededRandom.percent(80)
                ? OptionalLong.of(
                        seededRandom.between(1, 4 * simulationContext.runPlan().longestTtlMillis()))
                : OptionalLong.empty();
    }
}
