package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult.LeaseValidity;
import dev.coordinator.lease.LeaseState.DrainCause;
import java.util.Optional;
import java.util.OptionalLong;

/** Applies an accepted check-in to the lease of its pool, and assigns the role of the sender. */
final class CheckInLeaseRules {

    private final ApplyContext context;
    private final Pool pool;
    private final Instance instance;
    private final LeaseIntent intent;
    private final ReportedEpoch reportedEpoch;
    private final LeaseTransitions transitions;

    /** The sender must be the current incarnation, and its attributes must be stored already. */
    CheckInLeaseRules(ApplyContext context, Instance instance, LeaseIntent intent) {
        this.context = context;
        this.pool = instance.pool();
        this.instance = instance;
        this.intent = intent;
        this.reportedEpoch = intent.reportedEpoch();
        this.transitions = new LeaseTransitions(context, pool);
    }

    RoleAssignment assignRole() {
        if (pool.isHeldBy(instance) && context.usesRules(RulesVersion.V2)) {
            pool.recordPrimaryCheckIn(context.now());
            FailedTermRules.holderChecksIn(context, instance);
        }
        transitions.waitForPreferredSite();
        transitions.leaveBootstrapIfReady();
        transitions.startFailbackIfDue();
        detectForeignClaim();
        if (intent.supersedesHolder()
                && wantsLease()
                && pool.leaseState() instanceof LeaseState.Vacant vacancy
                && transitions.mayTakeOver(instance, vacancy)) {
            transitions.grant(instance, vacancy);
            return granted();
        }
        if (pool.isHeldBy(instance)) {
            return pool.leaseState() instanceof LeaseState.Draining draining
                    ? assignDraining(draining)
                    : assignHolder(pool.held().orElseThrow());
        }
        return assignNonHolder();
    }

    private RoleAssignment assignHolder(LeaseState.Held held) {
        if (releasesLease(held)) {
            return releaseLease(transitions.releasedBy(instance.attributes()));
        }
        if (!instance.attributes().electable()) {
            if (hasStoppedAsUnelectable(held)) {
                return releaseLease(unelectable());
            }
            return drainingWithoutRenewal(
                    transitions.drain(held, DrainCause.UNELECTABLE, unelectable(), Optional.empty()));
        }
        if (reportsNoEpoch()) {
            if (instance.attributes().work().failureIn(held.grant().epoch()).isPresent()) {
                return releaseLease(transitions.releasedBy(instance.attributes()));
            }
            transitions.grant(instance, transitions.endLease(Trigger.of(ChangeCause.ANSWER_LOST)));
            return granted();
        }
        if (claimsOtherEpoch(held)) {
            return endedEpoch();
        }
        Optional<LeaseState.Draining> givingWay = GiveWayRules.startIfDue(context, instance, held);
        return givingWay.isPresent() ? assignPlannedDrain(givingWay.get()) : renewed(held);
    }

    private RoleAssignment assignDraining(LeaseState.Draining draining) {
        if (releasesLease(draining.held())) {
            return releaseLease(transitions.releasedBy(instance.attributes()));
        }
        boolean unelectable = !instance.attributes().electable();
        if (reportsNoEpoch() || (unelectable && hasStoppedAsUnelectable(draining.held()))) {
            return releaseLease(unelectable ? unelectable() : Trigger.of(ChangeCause.RELEASED));
        }
        if (draining.cause().isPlanned()) {
            return assignPlannedDrain(draining);
        }
        if (!instance.isEligible() || !draining.cause().endsWhenEligible()) {
            return drainingWithoutRenewal(awaitsJob(draining) ? transitions.renewForJob(draining) : draining);
        }
        return claimsOtherEpoch(draining.held())
                ? endedEpoch()
                : renewed(transitions.callOff(draining, Trigger.of(ChangeCause.ELECTABLE_AGAIN)));
    }

    /** A cordon can't be cancelled as a handover can. So it takes effect when the running job has ended. */
    private boolean awaitsJob(LeaseState.Draining draining) {
        return draining.cause().letsRunsFinish()
                && instance.attributes().electable()
                && claimsEpochOf(draining.held())
                && !instance.attributes().work().awaitedJob().isEmpty();
    }

    private RoleAssignment assignPlannedDrain(LeaseState.Draining draining) {
        if (!instance.attributes().electable()) {
            return drainingWithoutRenewal(transitions.drain(
                    draining.held(), DrainCause.UNELECTABLE, draining.trigger(), draining.successor()));
        }
        if (claimsOtherEpoch(draining.held())) {
            return endedEpoch();
        }
        if (draining.cause() == DrainCause.GIVING_WAY && GiveWayRules.areAllPartsPaused(instance)) {
            return renewed(transitions.callOff(draining, Trigger.of(ChangeCause.PAUSED)));
        }
        LeaseState.Draining renewed = transitions.renew(draining, claimsEpochOf(draining.held()));
        return RoleAssignment.handover(renewed, context.now(), pool.settings().leaseValidMillis());
    }

    private RoleAssignment assignNonHolder() {
        if (intent.release()) {
            transitions.yieldForOneInterval(instance);
        }
        if (!intent.acceptsNewGrant()) {
            transitions.decline(instance);
        }
        transitions.revalidate();
        Optional<LeaseState.Vacant> vacancy = wantsLease() ? vacancyForSender() : Optional.empty();
        if (vacancy.isPresent()) {
            transitions.grant(instance, vacancy.get());
            return granted();
        }
        transitions.fillVacancy();
        RoleAssignment standby = nonHolder(reasonToStandBy());
        return reportedEpoch instanceof ReportedEpoch.Claimed ? standby.withImmediateStop() : standby;
    }

    private boolean wantsLease() {
        return intent.acceptsNewGrant() && ranking().mayBecomePrimary(instance);
    }

    /** Returns the vacancy if the sender may fill it: it is the designated instance, or the best in a vacant pool. */
    private Optional<LeaseState.Vacant> vacancyForSender() {
        return switch (pool.leaseState()) {
            case LeaseState.Designated designated ->
                designated.instance().equals(instance.id()) ? Optional.of(designated.vacancy()) : Optional.empty();
            case LeaseState.Vacant vacant ->
                ranking().choose().equals(Optional.of(instance)) ? Optional.of(vacant) : Optional.empty();
            case LeaseState.Held _,
                    LeaseState.Draining _,
                    LeaseState.Bootstrapping _,
                    LeaseState.Quiet _,
                    LeaseState.Deleted _ -> Optional.empty();
        };
    }

    private RoleReason reasonToStandBy() {
        if (pool.isPrimary(instance.id())) {
            return RoleReason.PREDECESSOR_HOLDS;
        }
        if (reportedEpoch instanceof ReportedEpoch.Claimed) {
            return RoleReason.EPOCH_ENDED;
        }
        return switch (pool.leaseState()) {
            case LeaseState.Bootstrapping _ -> RoleReason.BOOTSTRAPPING;
            case LeaseState.Quiet _ -> RoleReason.QUIET;
            case LeaseState.Deleted _ -> RoleReason.POOL_DELETED;
            case LeaseState.Held _, LeaseState.Draining _, LeaseState.Vacant _, LeaseState.Designated _
            when instance.isYielding(context.now()) -> RoleReason.YIELDED;
            case LeaseState.Held _, LeaseState.Draining _ -> RoleReason.ANOTHER_HOLDS;
            case LeaseState.Vacant _ when !ranking().mayBecomePrimary(instance) -> RoleReason.PAUSED;
            case LeaseState.Vacant _, LeaseState.Designated _ -> RoleReason.ANOTHER_DESIGNATED;
        };
    }

    /**
     * Ends the lease because its holder released it. The sender ranks last for one interval, and never gets PRIMARY as
     * response.
     */
    private RoleAssignment releaseLease(Trigger how) {
        transitions.endLease(how);
        DoubtRules.yieldingWith(context, instance).forEach(transitions::yieldForOneInterval);
        transitions.yieldForOneInterval(instance);
        transitions.fillVacancy();
        return instance.isEvicted() ? RoleAssignment.superseded(RoleReason.EVICTED) : nonHolder(RoleReason.YIELDED);
    }

    /** Role of an instance that does not hold the lease. */
    private RoleAssignment nonHolder(RoleReason reason) {
        if (!instance.attributes().electable()) {
            return RoleAssignment.unelectable(RoleReason.REPORTED_UNELECTABLE);
        }
        if (instance.cordon().isPresent()) {
            return RoleAssignment.unelectable(RoleReason.CORDONED);
        }
        return RoleAssignment.standby(reason);
    }

    private static RoleAssignment endedEpoch() {
        return RoleAssignment.standby(RoleReason.EPOCH_ENDED).withImmediateStop();
    }

    private RoleAssignment renewed(LeaseState.Held held) {
        transitions.renew(held, claimsEpochOf(held));
        return RoleAssignment.primary(
                RoleReason.RENEWED, held.grant().epoch(), pool.settings().leaseValidMillis());
    }

    private RoleAssignment granted() {
        LeaseEpoch leaseEpoch = pool.held().orElseThrow().grant().epoch();
        return RoleAssignment.primary(
                RoleReason.GRANTED, leaseEpoch, pool.settings().leaseValidMillis());
    }

    private RoleAssignment drainingWithoutRenewal(LeaseState.Draining draining) {
        return RoleAssignment.draining(draining, context.now(), pool.settings());
    }

    private Trigger unelectable() {
        return Trigger.unelectable(instance.attributes());
    }

    private boolean reportsNoEpoch() {
        return reportedEpoch instanceof ReportedEpoch.None;
    }

    /** A release that names an epoch ends that epoch only. */
    private boolean releasesLease(LeaseState.Held held) {
        return intent.release() && !claimsOtherEpoch(held);
    }

    /** An unelectable bare client counts as stopped, unless it reports another epoch: that check-in may be late. */
    private boolean hasStoppedAsUnelectable(LeaseState.Held held) {
        return reportsNoEpoch() || (instance.incarnation().isBare() && !claimsOtherEpoch(held));
    }

    private boolean claimsEpochOf(LeaseState.Held held) {
        return reportedEpoch instanceof ReportedEpoch.Claimed claimed
                && claimed.number() == held.grant().epoch().number();
    }

    /**
     * A holder that reports another epoch does not hold the current one. That check-in neither renews nor ends the
     * lease.
     */
    private boolean claimsOtherEpoch(LeaseState.Held held) {
        return reportedEpoch instanceof ReportedEpoch.Claimed && !claimsEpochOf(held);
    }

    private Ranking ranking() {
        return new Ranking(pool, context.now());
    }

    /** Records the claim of an epoch that was never granted to the instance, once. Such an epoch is never accepted. */
    private void detectForeignClaim() {
        if (reportedEpoch instanceof ReportedEpoch.Claimed claimed
                && !isOwnEpoch(claimed)
                && instance.recordForeignClaim(claimed.number())) {
            recordDualClaim(
                    claimed.number(), pool.held().map(held -> held.grant().primary()));
        }
    }

    /** Checks the current grant first, because holders report their epoch with every renewal. */
    private boolean isOwnEpoch(ReportedEpoch.Claimed claimed) {
        boolean isCurrent = pool.isHeldBy(instance)
                && pool.held().orElseThrow().grant().epoch().number() == claimed.number();
        return isCurrent || !EpochOwnership.isForeign(context.idAllocator(), instance, claimed.number());
    }

    private void recordDualClaim(long claimed, Optional<InstanceId> holder) {
        pool.addDualClaim(
                new DualClaim(instance.id(), instance.incarnationInfo(), claimed, holder, context.wallMillis()));
        pool.recordChange(context, ChangeKind.DUAL_CLAIM, Trigger.NONE, holder, Optional.of(instance.id()), claimed);
    }

    /** Role that a check-in gives its sender, with the reason and the validity. */
    record RoleAssignment(Role role, RoleReason reason, LeaseValidity validity, OptionalLong stepDownWithinMillis) {

        static RoleAssignment primary(RoleReason reason, LeaseEpoch leaseEpoch, long validMillis) {
            return new RoleAssignment(
                    Role.PRIMARY, reason, LeaseValidity.of(leaseEpoch, validMillis), OptionalLong.empty());
        }

        static RoleAssignment standby(RoleReason reason) {
            return new RoleAssignment(Role.STANDBY, reason, LeaseValidity.NONE, OptionalLong.empty());
        }

        static RoleAssignment unelectable(RoleReason reason) {
            return new RoleAssignment(Role.UNELECTABLE, reason, LeaseValidity.NONE, OptionalLong.empty());
        }

        static RoleAssignment superseded(RoleReason reason) {
            return new RoleAssignment(Role.SUPERSEDED, reason, LeaseValidity.NONE, OptionalLong.empty());
        }

        /** For an instance that reports an epoch that it does not hold: it must stop immediately. */
        RoleAssignment withImmediateStop() {
            return new RoleAssignment(role, reason, validity, OptionalLong.of(0));
        }

        /**
         * For a holder that must stop and is not renewed: the lease is valid for the remaining time minus the safety
         * margin. The margin covers one TTL, so the rest of a lease from settings with a longer TTL is not valid for
         * longer than that.
         */
        static RoleAssignment draining(LeaseState.Draining draining, ClusterTime now, PoolSettings settings) {
            LeaseState.Held held = draining.held();
            long left = Math.max(0, held.deadline().millisSince(now));
            long valid = Math.min(left, settings.leaseTtlMillis()) - settings.safetyMarginMillis();
            return new RoleAssignment(
                    Role.DRAINING,
                    reasonOf(draining.cause()),
                    LeaseValidity.of(held.grant().epoch(), Math.max(0, valid)),
                    OptionalLong.of(left));
        }

        /** For a holder that was renewed and is asked to stop, because another instance will get the lease. */
        static RoleAssignment handover(LeaseState.Draining draining, ClusterTime now, long validMillis) {
            return new RoleAssignment(
                    Role.DRAINING,
                    reasonOf(draining.cause()),
                    LeaseValidity.of(draining.held().grant().epoch(), validMillis),
                    OptionalLong.of(Math.max(0, draining.callOffAt().millisSince(now))));
        }

        private static RoleReason reasonOf(DrainCause cause) {
            return switch (cause) {
                case UNELECTABLE -> RoleReason.REPORTED_UNELECTABLE;
                case CORDONED -> RoleReason.CORDONED;
                case EVICTED -> RoleReason.EVICTED;
                case FORCED, SWITCHOVER, INTERRUPTING_SWITCHOVER, FAILBACK, GIVING_WAY -> RoleReason.HANDOVER;
            };
        }
    }

    /**
     * What a check-in requests about the lease.
     *
     * @param release whether the instance releases the lease
     * @param supersedesHolder whether it reported the incarnation that held the lease as dead, which has ended that lease
     */
    record LeaseIntent(ReportedEpoch reportedEpoch, boolean release, boolean supersedesHolder) {

        /** Whether the instance accepts a new grant. */
        boolean acceptsNewGrant() {
            return !release && !(reportedEpoch instanceof ReportedEpoch.Claimed);
        }
    }

    /**
     * Check whether an epoch was ever granted to an instance.
     *
     * <p>An instance may correctly report an epoch that ended long ago: the packet was late, the pool was deleted in the
     * meantime, the instance was removed, or the grant was lost with a cluster. So an epoch counts as foreign only if
     * it was certainly never granted to the instance. Three sources decide: the history of the pool has every grant
     * since its oldest one; the instance stores up to which epoch it may have had grants that the history has lost; and
     * a recovery stores the range of epochs that may have been lost.
     */
    static final class EpochOwnership {

        private EpochOwnership() {}

        /** Whether {@code epoch} was certainly never granted to any incarnation of the instance. */
        static boolean isForeign(IdAllocator idAllocator, Instance instance, long epoch) {
            Pool pool = instance.pool();
            if (epoch > idAllocator.lastEpoch()) {
                return true;
            }
            Optional<InstanceId> primary = pool.primaryOf(epoch);
            if (primary.isPresent()) {
                return !primary.get().equals(instance.id());
            }
            boolean remembered = !instance.mayHaveForgotten(epoch) || pool.hasAllGrantsSince(epoch);
            return remembered && !idAllocator.isPossiblyGranted(epoch);
        }
    }
}
