package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Registration of instances: an instance that received a response is registered until it has been silent for the
 * retention or the pool is deleted. No other instance is, no two share a handle, and the cluster's instance count is
 * right.
 */
final class InstancesAreConserved implements LogInvariant {

    @Override
    public void check(AppliedCommand appliedCommand) {
        appliedCommand
                .sender()
                .filter(sender -> wasAnswered(appliedCommand) && !wasReplaced(appliedCommand, sender))
                .ifPresent(sender -> require(
                        AppliedCommand.instance(appliedCommand.after(), sender.pool(), sender.instance())
                                .isPresent(),
                        sender.pool(),
                        () -> sender.instance() + " received a response and is not registered"));
        if (!hasSameInstances(appliedCommand.before(), appliedCommand.after())) {
            appliedCommand.after().pools().forEach(pool -> checkAdded(appliedCommand, pool));
            appliedCommand.before().pools().forEach(pool -> checkRemoved(appliedCommand, pool));
            checkHandles(appliedCommand.after());
        }
        int instances = appliedCommand.after().pools().stream()
                .mapToInt(pool -> pool.instances().size())
                .sum();
        if (appliedCommand.machine().instances() != instances) {
            throw broken("the cluster counts " + appliedCommand.machine().instances() + " instances, not " + instances);
        }
    }

    private static boolean wasAnswered(AppliedCommand appliedCommand) {
        CommandResult commandResult = appliedCommand.processed().orElseThrow().commandResult();
        return commandResult instanceof CommandResult.CheckInResult || commandResult instanceof CommandResult.Left;
    }

    /**
     * The requests of a replaced process don't end the silence of its instance. If that is past its retention, and was kept
     * only for this process's lease, it is forgotten as soon as the process releases the lease.
     */
    private static boolean wasReplaced(AppliedCommand appliedCommand, AppliedCommand.Sender sender) {
        return AppliedCommand.instance(appliedCommand.before(), sender.pool(), sender.instance())
                .filter(instance -> instance.superseded().contains(sender.incarnationId()))
                .isPresent();
    }

    /** True after most steps. */
    private static boolean hasSameInstances(StateSnapshot one, StateSnapshot other) {
        boolean same = one.pools().size() == other.pools().size();
        for (int i = 0; same && i < one.pools().size(); i++) {
            PoolSnapshot pool = one.pools().get(i);
            same = pool.name().equals(other.pools().get(i).name())
                    && hasSameInstances(pool.instances(), other.pools().get(i).instances());
        }
        return same;
    }

    private static boolean hasSameInstances(List<InstanceSnapshot> some, List<InstanceSnapshot> others) {
        boolean same = some.size() == others.size();
        for (int i = 0; same && i < some.size(); i++) {
            same = some.get(i).id().equals(others.get(i).id())
                    && some.get(i).renewalHandle().equals(others.get(i).renewalHandle());
        }
        return same;
    }

    private void checkAdded(AppliedCommand appliedCommand, PoolSnapshot pool) {
        for (InstanceSnapshot instance : pool.instances()) {
            boolean isSender = appliedCommand
                    .sender()
                    .filter(sender -> sender.pool().equals(pool.name())
                            && sender.instance().equals(instance.id()))
                    .isPresent();
            require(
                    isSender
                            || AppliedCommand.instance(appliedCommand.before(), pool.name(), instance.id())
                                    .isPresent(),
                    pool.name(),
                    () -> instance.id() + " is registered and never sent a request");
        }
    }

    private void checkRemoved(AppliedCommand appliedCommand, PoolSnapshot pool) {
        boolean byOperator = appliedCommand
                .processed()
                .filter(processed -> processed.command() instanceof Command.SetPoolSettings
                        || processed.command() instanceof Command.Operate)
                .isPresent();
        long retention = pool.settings().retentionMillis();
        for (InstanceSnapshot instance : pool.instances()) {
            require(
                    byOperator
                            || instance.lastCheckInMillis() + retention
                                    <= appliedCommand.now().millis()
                            || AppliedCommand.instance(appliedCommand.after(), pool.name(), instance.id())
                                    .isPresent(),
                    pool.name(),
                    () -> instance.id() + " is forgotten too early");
        }
    }

    private void checkHandles(StateSnapshot state) {
        Set<RenewalHandle> renewalHandles = new HashSet<>();
        for (PoolSnapshot pool : state.pools()) {
            for (InstanceSnapshot instance : pool.instances()) {
                require(
                        instance.renewalHandle().isNone() || renewalHandles.add(instance.renewalHandle()),
                        pool.name(),
                        () -> "handle " + instance.renewalHandle().number() + " belongs to two instances");
            }
        }
    }
}
