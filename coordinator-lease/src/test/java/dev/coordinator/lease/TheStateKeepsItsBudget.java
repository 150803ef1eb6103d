package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.Optional;

/**
 * The counted size equals a recount from a snapshot. The state is below its ceiling, unless it needs all that it has.
 * Before its retention has passed, no instance is forgotten that a lease or a decision of an operator needs.
 */
final class TheStateKeepsItsBudget implements StateInvariant {
    @Override
    public void check(WalkStep walkStep) {
        StateUsage usage = walkStep.machine().usage();
        assertThat(usage).isEqualTo(LeaseStateMachine.from(walkStep.after()).usage());
        if (usage.budget().isSet()) {
            assertThat(usage.totalBytes())
                    .isLessThanOrEqualTo(Math.max(usage.budget().ceilingBytes(), usage.neededBytes()));
        }
        for (PoolSnapshot before : walkStep.before().pools()) {
            if (!isOperatedOn(walkStep, before)) {
                before.instances().forEach(instance -> checkIsKept(walkStep, before, instance));
            }
        }
    }

    /** An operator may end a cordon, replace an eviction, shorten the retention, or delete the pool. */
    private static boolean isOperatedOn(WalkStep walkStep, PoolSnapshot pool) {
        return walkStep.changes().stream()
                .filter(change -> change.pool().equals(pool.name()))
                .map(Change::kind)
                .anyMatch(kind -> kind == ChangeKind.POOL_DELETED
                        || kind == ChangeKind.UNCORDONED
                        || kind == ChangeKind.EVICTED
                        || kind == ChangeKind.SETTINGS_CHANGED);
    }

    private static void checkIsKept(WalkStep walkStep, PoolSnapshot before, InstanceSnapshot instance) {
        Optional<PoolSnapshot> after = WalkStep.pool(walkStep.after(), before.name());
        Optional<InstanceSnapshot> kept = after.stream()
                .flatMap(pool -> pool.instances().stream())
                .filter(each -> each.id().equals(instance.id()))
                .findFirst();
        long silentMillis = walkStep.after().time().millis() - instance.lastCheckInMillis();
        boolean isRetained = silentMillis < before.settings().retentionMillis();
        boolean holdsLease = after.flatMap(WalkStep::held)
                .filter(held -> held.grant().primary().equals(instance.id()))
                .isPresent();
        boolean isEvicted = instance.eviction()
                .filter(eviction -> !eviction.incarnation().isBare())
                .isPresent();
        // A check-in may have stated a shorter lease.
        long ttlMillis = Math.min(
                before.settings().leaseTtlMillis(),
                after.orElse(before).settings().leaseTtlMillis());
        boolean isLive = instance.liveness() == Liveness.LIVE
                && silentMillis < ttlMillis
                && walkStep.commands().stream().noneMatch(command -> command instanceof Command.Leave);
        if (holdsLease || instance.cordon().isPresent() || (isRetained && (isEvicted || isLive))) {
            assertThat(kept).as("instance " + instance.id()).isPresent();
            assertThat(kept.orElseThrow().cordon().isPresent()
                            || instance.cordon().isEmpty())
                    .isTrue();
            assertThat(kept.orElseThrow().eviction().isPresent() || !isEvicted || !isRetained)
                    .isTrue();
        }
    }
}
