package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.CommandResult.Violation;
import dev.coordinator.lease.LeaseState.LeaseGrant;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Recovery of a cluster from a state that may lack the latest changes: from a backup, or from a survivor of a lost
 * quorum.
 *
 * <p>The missing changes may include a lease that is still valid, a higher epoch, a handle or a nonce. So no pool
 * grants a lease until every earlier lease must have ended, new epochs are higher than all that can have been granted,
 * and every instance must send a full check-in.
 *
 * <p>No stored wall time refuses a recovery or becomes an epoch, because any leader's clock may have been wrong.
 *
 * @param wallMillis wall clock at the recovery. In microseconds it is normally higher than every epoch granted before,
 *     because no cluster grants an epoch every microsecond
 * @param epochFloor new epochs are also higher than this one, for an operator who knows of a higher epoch
 * @param unsafeNow whether to grant leases immediately, because the operator knows that no old primary is running;
 *     breaks S1 if one is
 */
public record Recovery(long wallMillis, long epochFloor, boolean unsafeNow, Requester requester) {

    /** Leaves room for new grants: at the limit, the next grant would stop every node. */
    private static final long MAX_EPOCH = LeaseEpoch.LIMIT - (1L << 32);

    /** Twice as many numbers as a cluster can issue between a backup and its loss. The clock passes them in 72 minutes. */
    private static final long SAFE_DISTANCE = 1L << 32;

    /** Result of a recovery. */
    public sealed interface RecoveryResult {

        /** State for a new cluster. */
        record Recovered(StateSnapshot snapshot) implements RecoveryResult {}

        /** The recovery was rejected. */
        record Unrecoverable(List<Violation> violations) implements RecoveryResult {
            public Unrecoverable {
                violations = List.copyOf(violations);
            }
        }
    }

    /** Recovers a state that was saved just now. */
    public RecoveryResult recover(StateSnapshot stored) {
        return recover(stored, wallMillis);
    }

    /**
     * Recovers a state. The result is the same for the same arguments, byte for byte (S8).
     *
     * @param savedWallMillis when the state was saved, by a clock that may have been wrong
     */
    public RecoveryResult recover(StateSnapshot stored, long savedWallMillis) {
        long lastEpoch = Math.max(skipLost(stored.lastEpoch(), savedWallMillis), epochFloor);
        List<Violation> violations = violations(lastEpoch);
        return violations.isEmpty()
                ? new RecoveryResult.Recovered(recovered(stored, lastEpoch, savedWallMillis))
                : new RecoveryResult.Unrecoverable(violations);
    }

    /**
     * Returns a number above all epochs, handles or nonces that the lost cluster has issued after {@code last}. It rises
     * with the clock, so that it is also above those of an earlier recovery of the same state.
     *
     * <p>Normally it is the clock in microseconds, which is also above the numbers of clusters that were recovered from
     * other states. Where that isn't enough, it rises by a thousand for each second of the clock.
     */
    private long skipLost(long last, long savedWallMillis) {
        long now = micros(wallMillis);
        long saved = micros(savedWallMillis);
        if (saved <= last) {
            // An epoch floor or a wrong clock has put the stored number ahead of the clock.
            long step = last + PossiblyGrantedEpochs.MAX;
            return Math.max(now, Math.max(step, Math.min(step + now / 1000, MAX_EPOCH - 1)));
        }
        long safe = Math.min(saved, last + SAFE_DISTANCE);
        // A clock that is behind must stay below the result of the right one, which the operator may use next.
        return now >= safe ? now : Math.max((last + safe) / 2, safe - (safe - now) / 1000);
    }

    private List<Violation> violations(long lastEpoch) {
        List<Violation> violations = new ArrayList<>();
        if (epochFloor < 0) {
            violations.add(new Violation("epoch_floor", "at least 0", Long.toString(epochFloor)));
        }
        if (lastEpoch >= MAX_EPOCH) {
            violations.add(new Violation(
                    "next_epoch", "at most 2^53 - 2^32 = " + MAX_EPOCH, Long.toString(lastEpoch) + " + 1"));
        }
        return violations;
    }

    private StateSnapshot recovered(StateSnapshot stored, long lastEpoch, long savedWallMillis) {
        ClusterTime quietUntil = stored.time()
                .plusMillis(unsafeNow ? 0 : stored.policy().ttlCap().restoreWaitMillis(stored.time()));
        Optional<ClusterTime> predecessorEnd = !unsafeNow && stored.rules().isAtLeast(RulesVersion.V10)
                ? Optional.of(stored.time())
                : Optional.empty();
        return new StateSnapshot(
                stored.time(),
                wallMillis,
                quietUntil,
                stored.rules(),
                lastEpoch,
                skipLost(stored.lastHandle(), savedWallMillis),
                skipLost(stored.lastNonce(), savedWallMillis),
                PossiblyGrantedEpochs.with(stored.possiblyGrantedEpochs(), stored.lastEpoch(), lastEpoch),
                stored.policy().withPredecessorEnd(predecessorEnd),
                stored.pools().stream()
                        .filter(Recovery::isRemembered)
                        .map(pool -> recovered(quietUntil, pool))
                        .toList());
    }

    /** Deleted pools are dropped: like every unknown name, theirs is quiet after a recovery. */
    private static boolean isRemembered(PoolSnapshot pool) {
        return !(pool.leaseState() instanceof LeaseState.Deleted)
                || !pool.instances().isEmpty()
                || !pool.settingsOverrides().equals(SettingsOverrides.NONE);
    }

    private PoolSnapshot recovered(ClusterTime quietUntil, PoolSnapshot pool) {
        Trigger trigger = Trigger.requestedBy(requester, unsafeNow ? ChangeCause.UNSAFE_NOW : ChangeCause.RECOVERED);
        List<Change> history = new ArrayList<>(pool.history());
        history.add(recoveryChange(pool, trigger));
        pool.scheduledSwitchover()
                .ifPresent(scheduledSwitchover -> history.add(droppedSwitchover(pool, trigger, scheduledSwitchover)));
        return new PoolSnapshot(
                pool.name(),
                pool.settingsOverrides(),
                new LeaseState.Quiet(quietUntil, trigger),
                pool.lastPrimary(),
                ClusterTime.ZERO,
                pool.pause(),
                Optional.empty(),
                pool.failbackNotBefore(),
                pool.dualClaims(),
                history,
                Pool.from(pool).instances().stream().map(Instance::recover).toList(),
                pool.checkpoints(),
                pool.statedLease(),
                pool.jobState().withoutRequests(),
                pool.share(),
                pool.failedTerms().withoutWork(),
                pool.giveWayMoves());
    }

    private Change recoveryChange(PoolSnapshot pool, Trigger trigger) {
        Optional<LeaseGrant> ended = grant(pool.leaseState());
        return new Change(
                pool.name(),
                unsafeNow ? ChangeKind.VACATED : ChangeKind.QUIETED,
                trigger,
                ended.map(LeaseGrant::primary),
                Optional.empty(),
                ended.map(leaseGrant -> leaseGrant.epoch().number()).orElse(0L),
                wallMillis,
                List.of());
    }

    /** Scheduled switchovers are dropped, so that none surprises the operator. */
    private Change droppedSwitchover(PoolSnapshot pool, Trigger trigger, ScheduledSwitchover scheduledSwitchover) {
        return new Change(
                pool.name(),
                ChangeKind.SWITCHOVER_DROPPED,
                trigger,
                Optional.empty(),
                scheduledSwitchover.to(),
                0,
                wallMillis,
                List.of());
    }

    private static Optional<LeaseGrant> grant(LeaseState leaseState) {
        return switch (leaseState) {
            case LeaseState.Held held -> Optional.of(held.grant());
            case LeaseState.Draining draining -> Optional.of(draining.held().grant());
            case LeaseState.Vacant _,
                    LeaseState.Designated _,
                    LeaseState.Bootstrapping _,
                    LeaseState.Quiet _,
                    LeaseState.Deleted _ -> Optional.empty();
        };
    }

    /** Limited to avoid an overflow: a wall clock that is far off must be rejected and not cause an error. */
    private static long micros(long wallMillis) {
        return 1000 * Math.clamp(wallMillis, 0, LeaseEpoch.LIMIT);
    }

    /**
     * Range of epochs that a lost cluster may have granted after the backup from which this cluster was recovered. It
     * is unknown which of them were granted, and to which instances.
     *
     * @param above exclusive: the last epoch in the backup
     * @param upTo inclusive
     */
    public record PossiblyGrantedEpochs(long above, long upTo) {

        /**
         * Maximum number of epochs granted between a backup and the loss of the cluster: a thousand per second for 34
         * years.
         */
        static final long MAX = 1L << 40;

        /**
         * Maximum number of separate ranges. With more recoveries, the two oldest ranges and all epochs between them
         * are merged.
         */
        static final int MAX_RECOVERIES = 8;

        /**
         * Adds the range for a recovery from a state with epoch {@code last} that continues after epoch {@code next}.
         */
        static List<PossiblyGrantedEpochs> with(List<PossiblyGrantedEpochs> earlier, long last, long next) {
            List<PossiblyGrantedEpochs> lost = new ArrayList<>(earlier);
            if (next > last) {
                lost.add(new PossiblyGrantedEpochs(last, Math.min(next, last + MAX)));
            }
            if (lost.size() > MAX_RECOVERIES) {
                lost.add(
                        0,
                        new PossiblyGrantedEpochs(
                                lost.removeFirst().above(), lost.removeFirst().upTo()));
            }
            return List.copyOf(lost);
        }

        boolean contains(long epoch) {
            return epoch > above && epoch <= upTo;
        }
    }
}
