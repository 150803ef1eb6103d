package dev.coordinator.lease;

import dev.coordinator.lease.PoolView.PrimaryView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.DoubleSupplier;

/** Result of a command. */
public sealed interface CommandResult {

    /**
     * Result of a check-in.
     *
     * @param stepDownWithinMillis present if the instance must stop being primary: how long the coordinator waits for
     *     it
     * @param nextInLine the instances that would replace the primary, best first, at most 2
     * @param nonce challenge that the instance must echo; 0 for none
     * @param paused whether automatic moves of the pool are suspended
     * @param supersededBy the current incarnation, if the role is SUPERSEDED
     */
    record CheckInResult(
            PoolName pool,
            InstanceId instance,
            Role role,
            RoleReason reason,
            LeaseValidity validity,
            NextCheckIn next,
            OptionalLong stepDownWithinMillis,
            Optional<PrimaryView> primary,
            List<InstanceId> nextInLine,
            boolean paused,
            long seq,
            long nonce,
            RenewalHandle renewalHandle,
            Optional<IncarnationInfo> supersededBy,
            CheckInExtras extras)
            implements CommandResult {

        /** The same result with other extras and another handle. */
        public CheckInResult with(CheckInExtras newExtras, RenewalHandle newHandle) {
            return new CheckInResult(
                    pool,
                    instance,
                    role,
                    reason,
                    validity,
                    next,
                    stepDownWithinMillis,
                    primary,
                    nextInLine,
                    paused,
                    seq,
                    nonce,
                    newHandle,
                    supersededBy,
                    newExtras);
        }
    }

    /** The instance has left. Contains the epoch that this ended, if any. */
    record Left(Optional<LeaseEpoch> ended) implements CommandResult {}

    /** All commands before the barrier are applied. */
    record BarrierPassed() implements CommandResult {}

    /** The settings were changed. Contains all settings of the pool. */
    record SettingsApplied(PoolSettings settings) implements CommandResult {}

    /** The checkpoints were changed. Contains all checkpoints of the pool. */
    record CheckpointsUpdated(CheckpointsView checkpoints) implements CommandResult {}

    /**
     * The operation was accepted.
     *
     * @param primary the current holder of the lease
     * @param successor the next primary, if it is selected
     * @param withinMillis time until the operation ends or is called off at the latest, if it has a time limit
     */
    record OperationAccepted(Optional<InstanceId> primary, Optional<InstanceId> successor, OptionalLong withinMillis)
            implements CommandResult {}

    /** The command was rejected, and nothing was changed. */
    record Rejected(RejectionReason reason, List<Violation> violations) implements CommandResult {

        public Rejected {
            violations = List.copyOf(violations);
        }

        static Rejected of(RejectionReason rejectionReason, String field, String limit, String value) {
            return new Rejected(rejectionReason, List.of(new Violation(field, limit, value)));
        }

        static Rejected staleSequence(long seq, long lastApplied) {
            return of(RejectionReason.STALE_SEQUENCE, "seq", "above " + lastApplied, Long.toString(seq));
        }

        public static Rejected unknownPool(PoolName pool) {
            return of(RejectionReason.UNKNOWN_POOL, "pool", "an existing pool", pool.value());
        }

        public static Rejected unknownInstance(String field, InstanceId id) {
            return of(RejectionReason.UNKNOWN_INSTANCE, field, "an instance of the pool", id.value());
        }

        /** Rejection of a request that the rules in use don't know yet. */
        public static Rejected needsRules(RulesVersion version) {
            return of(
                    RejectionReason.UPGRADE_NOT_FINALIZED,
                    "pool",
                    "this request needs version " + version.number()
                            + " of the lease rules: upgrade all nodes, then run"
                            + " `coordctl cluster finalize-upgrade`",
                    "");
        }

        static Rejected poolDeleted(PoolName pool) {
            return of(RejectionReason.POOL_DELETED, "pool", "a pool that is not deleted", pool.value());
        }

        static Rejected limitReached(String field, String limit, int value) {
            return of(RejectionReason.LIMIT_REACHED, field, "at most " + limit, Integer.toString(value));
        }
    }

    /** The one instance of {@link BarrierPassed}. */
    CommandResult BARRIER_PASSED = new BarrierPassed();

    /** Reason why a command was rejected. The order is part of the log format: append only. */
    public enum RejectionReason {
        /** The sequence number is not above the last one applied. */
        STALE_SEQUENCE,
        /** The instance has an identified incarnation; a request must name it. */
        INCARNATION_REQUIRED,
        /** The instance has another incarnation. */
        WRONG_INCARNATION,
        /** There is no such pool. */
        UNKNOWN_POOL,
        /** The pool has no such instance. */
        UNKNOWN_INSTANCE,
        /** The handle is unknown or no longer valid: the client must send a full check-in. */
        UNKNOWN_HANDLE,
        /** A limit of the cluster is reached. */
        LIMIT_REACHED,
        /** The settings break a rule. */
        INVALID_SETTINGS,
        /** The pool has no primary. */
        NO_PRIMARY,
        /** The selected instance cannot be primary. */
        UNFIT_TARGET,
        /** No other instance is eligible. */
        NO_SUCCESSOR,
        /** A lease of a lost cluster may still be valid, so none is granted yet. */
        POOL_QUIET,
        /** The pool was deleted, and its last lease has not ended yet. */
        POOL_DELETED,
        /** The drain is not a switchover and cannot be called off, because the primary must not be primary. */
        NO_HANDOVER,
        /** A number is out of its bounds. */
        OUT_OF_RANGE,
        /** The primary does not hold the epoch that the request names. */
        WRONG_EPOCH,
        /** The request needs a newer version of the rules than the cluster uses. */
        UPGRADE_NOT_FINALIZED,
        /** Another instance would take over than the {@link Precondition} names. */
        WRONG_SUCCESSOR,
        /** An operator has acted on the pool after the action that the {@link Precondition} names. */
        OPERATOR_HAS_ACTED
    }

    /**
     * Rule that a request violates.
     *
     * @param field name of the field in the public API
     * @param limit allowed values
     * @param value requested value
     */
    public record Violation(String field, String limit, String value) {}

    /**
     * Epoch that an instance holds, and for how long it may rely on that.
     *
     * @param epoch the held epoch, if any
     * @param validMillis validity from the time when the instance created its check-in; 0 if it holds no epoch
     */
    public record LeaseValidity(Optional<LeaseEpoch> epoch, long validMillis) {

        public static final LeaseValidity NONE = new LeaseValidity(Optional.empty(), 0);

        static LeaseValidity of(LeaseEpoch leaseEpoch, long validMillis) {
            return new LeaseValidity(Optional.of(leaseEpoch), validMillis);
        }
    }

    /**
     * Delay until the next check-in.
     *
     * @param millis from the receipt of the response
     * @param exact whether the client must keep this time exactly and not add jitter
     */
    public record NextCheckIn(long millis, boolean exact) {

        /** Minimum delay. */
        public static final long FLOOR_MILLIS = 50;

        private static final double SPREAD = 0.1;

        /**
         * Returns the delay for the client. Unless it is exact, it varies by ±10 %, so that clients that started together
         * don't stay in step.
         *
         * @param random from 0 to 1
         */
        public long delayMillis(DoubleSupplier random) {
            double factor = exact ? 1 : 1 - SPREAD + 2 * SPREAD * random.getAsDouble();
            return Math.max(FLOOR_MILLIS, Math.round(millis * factor));
        }

        static NextCheckIn spread(long millis) {
            return new NextCheckIn(Math.max(FLOOR_MILLIS, millis), false);
        }

        static NextCheckIn exactly(long millis) {
            return new NextCheckIn(Math.max(FLOOR_MILLIS, millis), true);
        }
    }
}
