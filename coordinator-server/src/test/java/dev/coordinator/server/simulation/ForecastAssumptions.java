package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.Liveness;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * Assumptions of a forecast: instances that were on time continue to check in on time and unchanged. All others, the
 * primary included, are silent, and so are operators. Time advances in small steps: two deadlines between two log
 * entries are processed together, which can't be predicted.
 *
 * @param onTime instances that were on time
 */
record ForecastAssumptions(Set<InstanceId> onTime) {

    ForecastAssumptions {
        onTime = Set.copyOf(onTime);
    }

    static ForecastAssumptions of(PoolSnapshot pool, ClusterTime now) {
        return new ForecastAssumptions(pool.instances().stream()
                .filter(instance -> isFresh(pool.settings(), instance, now) && !isHolder(pool, instance))
                .map(InstanceSnapshot::id)
                .collect(Collectors.toSet()));
    }

    boolean isOnTime(InstanceId id) {
        return onTime.contains(id);
    }

    /** Whether this step agrees with the assumptions. */
    boolean holds(AppliedCommand appliedCommand, PoolName name) {
        Optional<PoolSnapshot> before = AppliedCommand.pool(appliedCommand.before(), name);
        Optional<PoolSnapshot> after = AppliedCommand.pool(appliedCommand.after(), name);
        if (before.isEmpty() || after.isEmpty()) {
            return false;
        }
        boolean isTooLate = appliedCommand
                .changes(ChangeKind.SWITCHOVER_DROPPED)
                .anyMatch(change -> change.cause() == ChangeCause.TOO_LATE);
        return areOnTime(after.get(), appliedCommand.now())
                && !isTooLate
                && appliedCommand
                        .before()
                        .policy()
                        .equals(appliedCommand.after().policy())
                && (appliedCommand.processed().isPresent()
                        ? changesNothingRelevant(appliedCommand, name, before.get(), after.get())
                        : hasAtMostOneDeadline(
                                before.get(), appliedCommand.before().time(), appliedCommand.now()));
    }

    private boolean areOnTime(PoolSnapshot pool, ClusterTime now) {
        PoolSettings settings = pool.settings();
        for (InstanceSnapshot instance : pool.instances()) {
            if (isOnTime(instance.id()) && !isFresh(settings, instance, now)) {
                return false;
            }
        }
        return true;
    }

    private boolean changesNothingRelevant(
            AppliedCommand appliedCommand, PoolName name, PoolSnapshot before, PoolSnapshot after) {
        Command command = appliedCommand.processed().orElseThrow().command();
        if (appliedCommand.isRejected()
                || !name.value().equals(EventDescription.pool(command, appliedCommand.before()))) {
            return true;
        }
        // An instance that reports an epoch doesn't want another.
        boolean isExpectedCheckIn = appliedCommand
                .sender()
                .filter(sender -> isOnTime(sender.instance()) && !sender.release())
                .filter(sender -> !(sender.reportedEpoch() instanceof ReportedEpoch.Claimed))
                .isPresent();
        return isExpectedCheckIn
                && !(command instanceof Command.Leave)
                && instances(before).equals(instances(after));
    }

    /** Everything that affects decisions, except the last check-in of instances that are on time. */
    private List<InstanceSnapshot> instances(PoolSnapshot pool) {
        return pool.instances().stream()
                .map(instance -> new InstanceSnapshot(
                        instance.id(),
                        instance.incarnation(),
                        instance.superseded(),
                        List.of(),
                        List.of(),
                        instance.lossesMillis(),
                        instance.attributes(),
                        instance.renewalHandle(),
                        0,
                        isOnTime(instance.id()) ? 0 : instance.lastCheckInMillis(),
                        isOnTime(instance.id()) ? 0 : instance.nextCheckInMillis(),
                        instance.liveSinceMillis(),
                        instance.eligibleSinceMillis(),
                        instance.yieldsUntilMillis(),
                        0,
                        0,
                        instance.turns(),
                        instance.liveness(),
                        instance.cordon(),
                        Optional.empty(),
                        instance.eviction()))
                .toList();
    }

    private static boolean isHolder(PoolSnapshot pool, InstanceSnapshot instance) {
        return AppliedCommand.held(pool)
                .filter(held -> held.grant().primary().equals(instance.id()))
                .isPresent();
    }

    private static boolean isFresh(PoolSettings settings, InstanceSnapshot instance, ClusterTime now) {
        return instance.liveness() == Liveness.LIVE && staleMillis(settings, instance) > now.millis();
    }

    private static long staleMillis(PoolSettings settings, InstanceSnapshot instance) {
        return instance.nextCheckInMillis() + settings.checkInIntervalMillis() / 2 + 1;
    }

    private boolean hasAtMostOneDeadline(PoolSnapshot pool, ClusterTime after, ClusterTime upTo) {
        if (after.equals(upTo)) {
            return true;
        }
        Set<Long> moments = new HashSet<>();
        addDeadlines(pool, when -> {
            if (when > after.millis() && when <= upTo.millis()) {
                moments.add(when);
            }
        });
        return moments.size() <= 1;
    }

    private void addDeadlines(PoolSnapshot pool, LongConsumer deadlines) {
        PoolSettings settings = pool.settings();
        for (InstanceSnapshot instance : pool.instances()) {
            addDeadlines(settings, instance, deadlines);
        }
        pool.pause().ifPresent(pause -> deadlines.accept(pause.until().millis()));
        pool.scheduledSwitchover()
                .ifPresent(scheduledSwitchover ->
                        deadlines.accept(scheduledSwitchover.due().millis()));
        AppliedCommand.held(pool)
                .ifPresent(held -> deadlines.accept(held.deadline().millis()));
        deadlines.accept(pool.failbackNotBefore().millis());
        if (pool.leaseState() instanceof LeaseState.Draining draining) {
            deadlines.accept(draining.callOffAt().millis());
        }
    }

    /** Deadlines at which an instance or its rank changes. */
    private void addDeadlines(PoolSettings settings, InstanceSnapshot instance, LongConsumer deadlines) {
        for (long loss : instance.lossesMillis()) {
            deadlines.accept(loss + settings.flapWindowMillis());
        }
        deadlines.accept(instance.yieldsUntilMillis());
        deadlines.accept(instance.eligibleSinceMillis() + settings.holdDownMillis());
        instance.cordon().ifPresent(cordon -> deadlines.accept(cordon.until().millis()));
        if (!isOnTime(instance.id())) {
            deadlines.accept(staleMillis(settings, instance));
            deadlines.accept(instance.lastCheckInMillis() + settings.leaseTtlMillis());
        }
    }
}
