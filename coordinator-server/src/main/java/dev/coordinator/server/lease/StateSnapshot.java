package dev.coordinator.server.lease;

import dev.coordinator.server.lease.PoolSettings.SettingsOverrides;
import dev.coordinator.server.lease.Recovery.PossiblyGrantedEpochs;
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
            List<InstanceSnapshot> instances) {

        public PoolSnapshot {
            dualClaims = List.copyOf(dualClaims);
            history = List.copyOf(history);
            instances = List.copyOf(instances);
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
            Liveness liveness,
            Optional<Suspension> cordon,
            Optional<DuplicateId> duplicateId,
            Optional<Eviction> eviction) {}

    /** Incarnation that must prove that it is alive, and the nonce that it has to echo. */
    public record ChallengedIncarnation(IncarnationId incarnation, long nonce) {}

    /** Replaced incarnation of an instance, and its last applied sequence number. */
    public record ReplacedIncarnation(IncarnationId incarnation, long lastSeq) {}

    /**
     * Pause of a pool, in which there are no automatic moves, or cordon of an instance, which must not be primary.
     *
     * @param until exclusive; {@link ClusterTime#NEVER}: until an operator ends it
     */
    public record Suspension(ClusterTime until, long sinceWallMillis, Requester requester) {}

    /** Liveness of an instance. The order is part of the log format: append only. */
    public enum Liveness {
        /** Has checked in within the lease TTL. */
        LIVE,
        /** Has not checked in for the lease TTL. */
        LOST,
        /** Its incarnation has left or was evicted, and never returns. */
        LEFT
    }

    /**
     * Order of an operator that ended an incarnation of an instance.
     *
     * @param incarnation the evicted incarnation, which is never accepted again. For a bare client the eviction ends with its
     *     lease; later check-ins count as another incarnation
     * @param at in cluster time; the eviction is remembered for the retention time from then on
     * @param wallMillis time by the leader's wall clock, for display
     */
    public record Eviction(IncarnationId incarnation, ClusterTime at, long wallMillis, Requester requester) {}

    /**
     * Switchover that an operator has scheduled. It runs once or is dropped.
     *
     * @param to the next primary; empty: the instance that ranks best at that time
     * @param due start in cluster time, which decides
     * @param atWallMillis start by the leader's wall clock, as read when the switchover was requested
     * @param sinceWallMillis time of the request, by the same clock
     */
    public record ScheduledSwitchover(
            Optional<InstanceId> to, ClusterTime due, long atWallMillis, long sinceWallMillis, Requester requester) {

        /** Maximum time from the request to the start. */
        public static final long MAX_AHEAD_MILLIS = 30L * 24 * 3_600_000;

        /** A switchover that is later than this by the wall clock is dropped, because operators no longer expect it. */
        public static final long MAX_LATE_MILLIS = 300_000;

        boolean isOverdue(long wallMillis) {
            return wallMillis - atWallMillis > MAX_LATE_MILLIS;
        }
    }

    /**
     * Claim of an epoch that was not granted to the instance: two instances may act as primary.
     *
     * @param claimant incarnation and address that claimed the epoch
     * @param epoch as claimed; may never have been granted
     * @param holder the instance that held the lease at that moment
     */
    public record DualClaim(
            InstanceId instance, IncarnationInfo claimant, long epoch, Optional<InstanceId> holder, long wallMillis) {}

    /**
     * Instance id that two incarnations use at the same time: the replaced one continued to check in.
     *
     * @param owner the current incarnation
     * @param other the replaced incarnation, which is still running
     */
    public record DuplicateId(IncarnationInfo owner, IncarnationInfo other, long wallMillis) {}

    /** Incarnation of an instance, and the address that it reported. */
    public record IncarnationInfo(IncarnationId incarnation, String address) {

        @Override
        public String toString() {
            return "incarnation " + incarnation + (address.isEmpty() ? "" : " at " + address);
        }
    }
}
