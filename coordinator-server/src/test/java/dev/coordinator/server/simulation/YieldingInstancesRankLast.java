package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.HashMap;
import java.util.Map;

/**
 * An instance that gave its lease up isn't chosen for one interval while another candidate is on time, unless an
 * operator names it, or later terms have failed.
 */
final class YieldingInstancesRankLast implements LogInvariant {

    private final Map<Member, Long> yieldsUntil = new HashMap<>();
    private final Map<Member, Long> mayYieldUntil = new HashMap<>();

    /** @param begins earliest time at which it may rank last */
    YieldingInstancesRankLast(StateSnapshot begins) {
        for (PoolSnapshot pool : begins.pools()) {
            pool.instances()
                    .forEach(instance ->
                            mayYieldUntil.put(new Member(pool.name(), instance.id()), instance.yieldsUntilMillis()));
        }
    }

    private record Member(PoolName pool, InstanceId instance) {}

    @Override
    public void check(AppliedCommand appliedCommand) {
        // An instance that releases a lease it doesn't hold may rank last too.
        appliedCommand
                .sender()
                .filter(AppliedCommand.Sender::release)
                .ifPresent(sender -> mayYield(appliedCommand, sender.pool(), sender.instance()));
        for (Change change : appliedCommand.changes()) {
            if (change.kind() == ChangeKind.POOL_DELETED) {
                yieldsUntil.keySet().removeIf(member -> member.pool.equals(change.pool()));
            }
            PoolSnapshot pool =
                    AppliedCommand.pool(appliedCommand.after(), change.pool()).orElse(null);
            if (pool == null) {
                continue;
            }
            if (change.kind() == ChangeKind.VACATED
                    && pool.failedTerms().count() > 1
                    && pool.failedTerms().lastEpoch() == change.epoch()) {
                yieldsUntil.keySet().removeIf(member -> member.pool.equals(change.pool()));
            }
            if (change.kind() == ChangeKind.VACATED
                    && change.epoch() != 0
                    && isYielded(change.cause())
                    && !ReloadsHandOver.isFromReplacedHolder(appliedCommand)) {
                yieldsUntil.put(
                        new Member(pool.name(), change.from().orElseThrow()), inAnInterval(appliedCommand, pool));
            } else if (change.kind() == ChangeKind.VACATED && change.epoch() != 0) {
                // It may have been asked to stop before.
                mayYield(appliedCommand, pool.name(), change.from().orElseThrow());
            }
            if (change.kind() == ChangeKind.DESIGNATED) {
                checkChoice(appliedCommand, pool, change.to().orElseThrow());
            }
        }
    }

    /** The request may have been rejected, and the instance may have yielded before, under longer intervals. */
    private void mayYield(AppliedCommand appliedCommand, PoolName pool, InstanceId instance) {
        AppliedCommand.pool(appliedCommand.after(), pool)
                .ifPresent(snapshot -> mayYieldUntil.merge(
                        new Member(pool, instance), inAnInterval(appliedCommand, snapshot), Math::max));
    }

    private static long inAnInterval(AppliedCommand appliedCommand, PoolSnapshot pool) {
        return appliedCommand.now().millis() + pool.settings().checkInIntervalMillis();
    }

    private void checkChoice(AppliedCommand appliedCommand, PoolSnapshot pool, InstanceId chosen) {
        boolean isNamed = isForOneNamed(pool)
                || AppliedCommand.pool(appliedCommand.before(), pool.name())
                        .filter(YieldingInstancesRankLast::isForOneNamed)
                        .isPresent();
        if (isNamed || pool.pause().isPresent() || !isYielding(appliedCommand, pool, chosen, yieldsUntil)) {
            return;
        }
        for (InstanceSnapshot instance : pool.instances()) {
            boolean better = !instance.id().equals(chosen)
                    && OnlyCandidatesOnTimeAreChosen.mayBeChosen(pool, instance, appliedCommand.now())
                    && !isYielding(appliedCommand, pool, instance.id(), yieldsUntil)
                    && !isYielding(appliedCommand, pool, instance.id(), mayYieldUntil);
            // The sender of this check-in may not want the lease, and is on time only since then.
            boolean isSender = appliedCommand
                    .sender()
                    .filter(sender -> sender.instance().equals(instance.id()))
                    .isPresent();
            require(
                    !better || isSender,
                    pool.name(),
                    chosen + " has just yielded and is chosen before " + instance.id());
        }
    }

    private static boolean isForOneNamed(PoolSnapshot pool) {
        if (pool.leaseState() instanceof LeaseState.Draining draining) {
            return draining.successor().isPresent();
        }
        if (pool.leaseState() instanceof LeaseState.Designated designated) {
            return designated.vacancy().target().isPresent();
        }
        return pool.leaseState() instanceof LeaseState.Vacant vacant
                && vacant.target().isPresent();
    }

    private static boolean isYielding(
            AppliedCommand appliedCommand, PoolSnapshot pool, InstanceId id, Map<Member, Long> until) {
        return until.getOrDefault(new Member(pool.name(), id), 0L)
                > appliedCommand.now().millis();
    }

    private static boolean isYielded(ChangeCause cause) {
        return cause == ChangeCause.RELEASED || cause == ChangeCause.UNELECTABLE;
    }
}
