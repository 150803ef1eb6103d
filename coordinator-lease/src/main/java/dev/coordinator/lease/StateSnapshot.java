package dev.coordinator.lease;

import dev.coordinator.lease.Recovery.PossiblyGrantedEpochs;
import java.util.List;
import java.util.Optional;

/**
 * Immutable snapshot of the whole state, from which an equal state can be restored.
 *
 * @param time time of the last applied entry
 * @param newestWallMillis latest wall clock of an applied entry
 * @param quietUntil no lease is granted before, not even in new pools; zero if there was no recovery
 * @param rules version of the rules in use
 * @param possiblyGrantedEpochs epochs that lost clusters may have granted, oldest first, {@link Recovery.PossiblyGrantedEpochs#MAX_RECOVERIES} at
 *     most
 * @param pools in order of name
 */
public record StateSnapshot(
        ClusterTime time,
        long newestWallMillis,
        ClusterTime quietUntil,
        RulesVersion rules,
        long lastEpoch,
        long lastHandle,
        long lastNonce,
        List<PossiblyGrantedEpochs> possiblyGrantedEpochs,
        ClusterPolicy policy,
        List<PoolSnapshot> pools) {

    public StateSnapshot {
        possiblyGrantedEpochs = List.copyOf(possiblyGrantedEpochs);
        pools = List.copyOf(pools);
    }

    public StateSnapshot with(List<PoolSnapshot> newPools) {
        return new StateSnapshot(
                time,
                newestWallMillis,
                quietUntil,
                rules,
                lastEpoch,
                lastHandle,
                lastNonce,
                possiblyGrantedEpochs,
                policy,
                newPools);
    }

    /** Immutable snapshot of a pool. Instances are in order of id; history and dual claims have the oldest first. */
    public record PoolSnapshot(
            PoolName name,
            SettingsOverrides settingsOverrides,
            LeaseState leaseState,
            Optional<InstanceId> lastPrimary,
            ClusterTime primaryLastCheckIn,
            Optional<Suspension> pause,
            Optional<ScheduledSwitchover> scheduledSwitchover,
            ClusterTime failbackNotBefore,
            List<DualClaim> dualClaims,
            List<Change> history,
            List<InstanceSnapshot> instances,
            PoolCheckpoints checkpoints,
            StatedLease statedLease,
            PoolJobState jobState,
            PoolShare share,
            FailedTerms failedTerms,
            GiveWayMoves giveWayMoves) {
        public PoolSnapshot {
            dualClaims = List.copyOf(dualClaims);
            history = List.copyOf(history);
            instances = List.copyOf(instances);
        }

        /** The effective settings. */
        public PoolSettings settings() {
            return statedLease.below(settingsOverrides).effective();
        }

        public PoolSnapshot withCheckpoints(PoolCheckpoints newCheckpoints) {
            return new PoolSnapshot(
                    name,
                    settingsOverrides,
                    leaseState,
                    lastPrimary,
                    primaryLastCheckIn,
                    pause,
                    scheduledSwitchover,
                    failbackNotBefore,
                    dualClaims,
                    history,
                    instances,
                    newCheckpoints,
                    statedLease,
                    jobState,
                    share,
                    failedTerms,
                    giveWayMoves);
        }
    }

    /** Immutable snapshot of an instance, with all fields of {@link Instance}. */
    public record InstanceSnapshot(
            InstanceId id,
            IncarnationId incarnation,
            List<IncarnationId> superseded,
            List<ChallengedIncarnation> challengedIncarnations,
            List<ReplacedIncarnation> replaced,
            List<Long> lossesMillis,
            InstanceAttributes attributes,
            RenewalHandle renewalHandle,
            long seq,
            long lastCheckInMillis,
            long nextCheckInMillis,
            long liveSinceMillis,
            long eligibleSinceMillis,
            long yieldsUntilMillis,
            long claimedForeignEpoch,
            long forgottenEpoch,
            InstanceTurns turns,
            Liveness liveness,
            Optional<Suspension> cordon,
            Optional<DuplicateId> duplicateId,
            Optional<Eviction> eviction) {}
}
