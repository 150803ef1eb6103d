package dev.coordinator.lease;

import dev.coordinator.lease.BudgetRules.Refusal;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.CheckInLeaseRules.LeaseIntent;
import dev.coordinator.lease.CheckInLeaseRules.RoleAssignment;
import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.PoolView.PrimaryView;
import java.util.Optional;

/**
 * Processor of check-ins and renewals: decides whether the sender may speak for its instance, stores what it reports,
 * and answers with the role that {@link CheckInLeaseRules} gives it.
 */
final class CheckInProcessor {

    private final ApplyContext context;
    private final Pools pools;
    private final IdAllocator idAllocator;
    private final CheckpointProcessor checkpoints;
    private final BudgetRules budget;

    CheckInProcessor(ApplyContext context, Pools pools, CheckpointProcessor checkpoints) {
        this.checkpoints = checkpoints;
        this.context = context;
        this.pools = pools;
        this.idAllocator = context.idAllocator();
        this.budget = pools.budgetRules();
    }

    CommandResult renew(Command.Renewal renewal) {
        Optional<Instance> known = idAllocator.instance(renewal.renewalHandle());
        if (known.isEmpty()) {
            return CommandResult.Rejected.of(
                    RejectionReason.UNKNOWN_HANDLE,
                    "handle",
                    "a valid handle of this cluster",
                    Long.toString(renewal.renewalHandle().number()));
        }
        Instance instance = known.get();
        pools.beforeChange(instance.pool());
        if (renewal.seq() <= instance.seq()) {
            return CommandResult.Rejected.staleSequence(renewal.seq(), instance.seq());
        }
        Optional<Refusal> refusal = refusalOfReturn(instance, PoolShare.NO_ACCOUNT);
        if (refusal.isPresent()) {
            return refusal.get().toRejection();
        }
        return applyCheckIn(
                instance,
                renewal.seq(),
                new LeaseIntent(renewal.reportedEpoch(), false, false),
                Optional.empty(),
                CheckInExtras.NONE);
    }

    CommandResult checkIn(Command.CheckIn received) {
        Command.CheckIn checkIn = context.usesRules(RulesVersion.V10) ? received : received.withoutWork();
        Optional<Pool> known = pools.find(checkIn.pool());
        boolean isThere = known.filter(pool -> !(pool.leaseState() instanceof LeaseState.Deleted))
                .isPresent();
        if (!isThere && !checkIn.mayCreatePool()) {
            return CommandResult.Rejected.unknownPool(checkIn.pool());
        }
        if (known.isEmpty() && pools.size() >= pools.limits().pools()) {
            return CommandResult.Rejected.limitReached("pool", pools.limits().pools() + " pools", pools.size());
        }
        if (known.isEmpty()) {
            return budget.refusalOfNewPool(checkIn.pool(), checkIn.account(), StateSize.ofNewInstance(checkIn))
                    .map(Refusal::toRejection)
                    .orElseGet(() -> addInstance(pools.create(context, checkIn.pool(), checkIn.account()), checkIn));
        }
        Pool pool = known.get();
        Optional<Instance> remembered = pool.instance(checkIn.instance());
        return remembered.isPresent() ? checkIn(pool, remembered.get(), checkIn, false) : join(pool, checkIn);
    }

    /** Adds an instance to a pool, if there is room. In a full pool, it displaces the one that has departed first. */
    private CommandResult join(Pool pool, Command.CheckIn checkIn) {
        int limit = pools.limits().instancesPerPool();
        boolean isFull = pool.instances().size() >= limit;
        Optional<Instance> displaced =
                isFull && context.usesRules(RulesVersion.V6) ? pool.oldestDeparted() : Optional.empty();
        if (isFull && displaced.isEmpty()) {
            return CommandResult.Rejected.limitReached(
                    "instance_id",
                    limit + " instances per pool",
                    pool.instances().size());
        }
        Optional<Refusal> refusal = budget.refusalOfNewInstance(pool, checkIn, context.now());
        if (refusal.isPresent()) {
            return refusal.get().toRejection();
        }
        displaced.ifPresent(departed -> pool.forget(context, departed));
        budget.charge(pool, checkIn.account());
        return addInstance(pool, checkIn);
    }

    private CommandResult addInstance(Pool pool, Command.CheckIn checkIn) {
        Instance instance = pool.addInstance(context, checkIn.instance());
        DefaultIds.inheritCordon(context, instance);
        return checkIn(pool, instance, checkIn, true);
    }

    /** The room of an instance that departed long ago may have gone to others, so it may need the reserve to return. */
    private Optional<Refusal> refusalOfReturn(Instance instance, int account) {
        return instance.pool().mayForget(instance)
                ? budget.refusalOfReserve(instance.pool(), account, StateSize.of(instance))
                : Optional.empty();
    }

    /** @param isNew whether the instance was just added, with room for all that it reports */
    private CommandResult checkIn(Pool pool, Instance instance, Command.CheckIn checkIn, boolean isNew) {
        SenderCheck senderCheck = SenderCheck.of(context, instance, checkIn);
        boolean speaksForInstance = senderCheck == SenderCheck.IS_CURRENT || senderCheck == SenderCheck.BECOMES_CURRENT;
        Optional<Refusal> refusal =
                speaksForInstance && !isNew ? refusalOfReturn(instance, checkIn.account()) : Optional.empty();
        if (refusal.isPresent()) {
            return refusal.get().toRejection();
        }
        CommandResult result = switch (senderCheck) {
            case MUST_IDENTIFY ->
                CommandResult.Rejected.of(
                        RejectionReason.INCARNATION_REQUIRED,
                        "incarnation",
                        "the current incarnation of the instance",
                        checkIn.incarnation().toString());
            case WAS_REPLACED -> answerEnded(instance, checkIn, RoleReason.REPLACED);
            case HAS_LEFT -> answerEnded(instance, checkIn, RoleReason.LEFT);
            case WAS_EVICTED -> answerEnded(instance, checkIn, RoleReason.EVICTED);
            case MUST_PROVE -> {
                long nonce = instance.incarnationHistory().challenge(checkIn.incarnation(), idAllocator.nextNonce());
                yield result(
                        instance,
                        false,
                        RoleAssignment.standby(RoleReason.PROVE_INCARNATION),
                        checkIn.seq(),
                        nonce,
                        checkpoints.write(pool, checkIn, false));
            }
            case MAY_BE_DUPLICATE -> {
                BareDuplicates.record(context, instance, checkIn.attributes().address());
                RoleAssignment standby = RoleAssignment.standby(RoleReason.PREDECESSOR_HOLDS);
                yield result(instance, false, standby, checkIn.seq(), 0, checkpoints.write(pool, checkIn, false));
            }
            case BECOMES_CURRENT -> {
                replaceIncarnation(pool, instance, checkIn);
                yield applyReport(instance, checkIn, isNew);
            }
            case IS_CURRENT ->
                !instance.incarnation().isBare() && checkIn.seq() <= instance.seq()
                        ? CommandResult.Rejected.staleSequence(checkIn.seq(), instance.seq())
                        : applyReport(instance, checkIn, isNew);
        };
        pools.ledger().recount(pool);
        if (!(result instanceof CommandResult.Rejected)) {
            budget.notePeak(pool);
        }
        return result;
    }

    /**
     * Answers an incarnation that may not speak for its instance any more. If it was replaced while it held the lease,
     * it may still write checkpoints, and report that it has stopped.
     */
    private CommandResult answerEnded(Instance instance, Command.CheckIn checkIn, RoleReason reason) {
        Pool pool = instance.pool();
        Optional<LeaseEpoch> held = context.usesRules(RulesVersion.V3)
                ? pool.epochHeldBy(instance.id(), checkIn.incarnation())
                : Optional.empty();
        boolean hasStopped = held.filter(epoch -> reportsStop(checkIn, epoch)).isPresent();
        if (reason == RoleReason.REPLACED && !hasStopped) {
            detectDuplicateId(pool, instance, checkIn);
        }
        boolean isLatest =
                held.isPresent() && instance.incarnationHistory().advanceReplaced(checkIn.incarnation(), checkIn.seq());
        CheckInExtras extras = checkpoints.write(pool, checkIn, isLatest);
        if (isLatest && hasStopped) {
            LeaseTransitions transitions = new LeaseTransitions(context, pool);
            transitions.endLeaseOfPredecessor(instance, transitions.releasedBy(checkIn.attributes()));
            pools.reschedule(context, pool);
        }
        return result(instance, false, RoleAssignment.superseded(reason), checkIn.seq(), 0, extras);
    }

    /** A release that names an epoch ends that epoch only. */
    private static boolean reportsStop(Command.CheckIn checkIn, LeaseEpoch held) {
        return switch (checkIn.reportedEpoch()) {
            case Command.ReportedEpoch.Claimed(long number) -> checkIn.release() && number == held.number();
            case Command.ReportedEpoch.Unspecified _ -> checkIn.release();
            case Command.ReportedEpoch.None _ -> true;
        };
    }

    private void replaceIncarnation(Pool pool, Instance instance, Command.CheckIn checkIn) {
        IncarnationInfo before = instance.incarnationInfo();
        if (context.usesRules(RulesVersion.V2)) {
            instance.startIncarnation(context.now());
        }
        instance.incarnationHistory().replaceCurrent(checkIn.incarnation());
        if (checkIn.incarnation().isBare()) {
            idAllocator.revokeHandle(instance);
        } else {
            idAllocator.issueHandle(instance);
        }
        if (!before.incarnation().isBare()) {
            IncarnationInfo after = new IncarnationInfo(
                    checkIn.incarnation(), checkIn.attributes().address());
            recordIncarnationChange(pool, instance, ChangeKind.SEAT_TAKEN, after + " replaces " + before);
        }
    }

    /**
     * Records a duplicate id: a replaced incarnation continues to check in. A late check-in does not count, nor does
     * one from the address of the current incarnation: that is a reload.
     */
    private void detectDuplicateId(Pool pool, Instance instance, Command.CheckIn checkIn) {
        if (context.usesRules(RulesVersion.V2)
                && instance.incarnationHistory().isLate(checkIn.incarnation(), checkIn.seq())) {
            return;
        }
        IncarnationInfo other =
                new IncarnationInfo(checkIn.incarnation(), checkIn.attributes().address());
        boolean isReload = context.usesRules(RulesVersion.V3)
                && !other.address().isEmpty()
                && other.address().equals(instance.attributes().address());
        if (!isReload && !instance.hasEnded() && instance.recordDuplicateId(other, context.wallMillis())) {
            recordIncarnationChange(
                    pool, instance, ChangeKind.DUPLICATE_ID, other + " checks in beside " + instance.incarnationInfo());
        }
    }

    /** The comment becomes part of the replicated state: another text needs a new {@link RulesVersion}. */
    private void recordIncarnationChange(Pool pool, Instance instance, ChangeKind kind, String comment) {
        Optional<InstanceId> id = Optional.of(instance.id());
        pool.recordChange(context, kind, Trigger.withComment(ChangeCause.NONE, comment), id, id, 0);
    }

    private CommandResult applyReport(Instance instance, Command.CheckIn received, boolean isNew) {
        BareDuplicates.forgetIfOver(context, instance);
        JobProcessor jobs = new JobProcessor(context, instance.pool());
        Command.CheckIn checkIn =
                received.jobs().isEmpty() ? received : received.withJobs(jobs.completed(instance, received.jobs()));
        CheckInExtras extras = checkpoints.write(instance.pool(), checkIn, true);
        long moreBytes = isNew ? 0 : StateSize.ofReported(checkIn) - instance.reportedBytes();
        boolean isWork = moreBytes > 0
                && budget.servesWork()
                && checkIn.attributes().withDetailsOf(instance.attributes()).equals(checkIn.attributes());
        Optional<Refusal> refusal = Optional.empty();
        if (moreBytes > 0) {
            refusal = isWork
                    ? budget.refusalOfReserve(instance.pool(), checkIn.account(), moreBytes)
                    : budget.refusalOfMore(instance.pool(), checkIn.account(), moreBytes);
        }
        InstanceAttributes attributes = checkIn.attributes();
        if (refusal.isPresent()) {
            attributes = attributesWithoutGrowth(instance, checkIn);
            jobs.reportWithoutGrowth(instance, checkIn.jobs());
            extras = extras.withBudgetNotice("the new labels, info or jobs of this instance are not stored, because "
                    + refusal.get().message());
        } else {
            jobs.report(instance, checkIn.jobs());
            if (checkIn.jobs().revision() != 0) {
                extras = extras.withJobReportRevision(checkIn.jobs().revision());
            }
            if (isWork) {
                budget.noteLargerReport(instance.pool(), moreBytes);
            }
            if (moreBytes > 0) {
                budget.charge(instance.pool(), checkIn.account());
            }
        }
        if (attributes.leaseTtlMillis() == 0 || context.usesRules(RulesVersion.V3)) {
            instance.setAttributes(attributes);
        } else {
            instance.setAttributes(attributes.withLeaseTtl(0));
            extras = extras.withLeaseTtlNotice(StatedLease.NOT_FINALIZED);
        }
        if (instance.handle().isNone() && !instance.incarnation().isBare()) {
            idAllocator.issueHandle(instance);
        }
        // The cluster forgets no incarnation before an evicted one, so that must not add to them.
        if (!instance.isEvicted() || !context.usesRules(RulesVersion.V6)) {
            instance.incarnationHistory().supersede(checkIn.supersedes());
        }
        boolean supersedesHolder = supersedesHolder(instance, checkIn);
        if (supersedesHolder) {
            new LeaseTransitions(context, instance.pool())
                    .endLeaseOfReplacedIncarnation(instance, Trigger.of(ChangeCause.SUPERSEDED));
        }
        return applyCheckIn(
                instance,
                checkIn.seq(),
                new LeaseIntent(checkIn.reportedEpoch(), checkIn.release(), supersedesHolder),
                Optional.of(checkIn),
                extras);
    }

    /**
     * A full cluster must not cost an instance its lease, so it applies the check-in with the labels and the info that it
     * has. If even the reserve has no room for a longer address, it stores none: the old one would be wrong. For the
     * same reason, it drops a site or a host that has changed.
     */
    private InstanceAttributes attributesWithoutGrowth(Instance instance, Command.CheckIn checkIn) {
        InstanceAttributes kept =
                checkIn.attributes().withDetailsOf(instance.attributes().withoutOtherPlaceThan(checkIn.attributes()));
        long moreBytes = StateSize.of(kept) - StateSize.of(instance.attributes());
        if (budget.refusalOfReserve(instance.pool(), PoolShare.NO_ACCOUNT, moreBytes)
                .isEmpty()) {
            return kept;
        }
        boolean keepsAddress = kept.address().equals(instance.attributes().address());
        return kept.withElectable(kept.electable(), "")
                .withAddress(keepsAddress ? kept.address() : "")
                .withWork(WorkFacts.NONE);
    }

    /** Whether an earlier incarnation of this instance holds the lease, and the new one reported it as dead. */
    private static boolean supersedesHolder(Instance instance, Command.CheckIn checkIn) {
        return instance.pool()
                .held()
                .map(LeaseState.Held::grant)
                .map(held -> held.primary().equals(instance.id())
                        && !held.incarnation().isBare()
                        && !held.incarnation().equals(instance.incarnation())
                        && checkIn.supersedes().contains(held.incarnation()))
                .orElse(false);
    }

    /** @param full empty for a renewal */
    private CommandResult applyCheckIn(
            Instance instance, long seq, LeaseIntent intent, Optional<Command.CheckIn> full, CheckInExtras written) {
        Pool pool = instance.pool();
        boolean onlyExtendsDeadlines = instance.isLive()
                && pool.leaseState() instanceof LeaseState.Held
                && !pool.settings().failback()
                && !instance.isToldLongerInterval();
        instance.setSeq(seq);
        instance.recordCheckIn(context.now());
        TtlCap ttlCap = pools.policy().ttlCap();
        boolean hasNewSettings = StatedLeaseRules.adoptStated(context, instance, ttlCap)
                || StatedLeaseRules.adoptDefault(
                        context, instance, full.isPresent() ? full.get().defaultTtlMillis() : 0, ttlCap);
        PredecessorRules.outwait(context, pools, instance);
        if (hasNewSettings) {
            new LeaseTransitions(context, pool).revalidate();
        }
        RoleAssignment roleAssignment = new CheckInLeaseRules(context, instance, intent).assignRole();
        CheckInExtras extras = written;
        Optional<LeaseEpoch> held = roleAssignment.validity().epoch();
        if (held.isPresent()) {
            extras = checkpoints
                    .deliver(instance, intent.reportedEpoch(), held.get(), extras)
                    .withJobOrders(JobProcessor.ordersFor(context, instance));
        }
        if (full.isPresent() && instance.attributes().leaseTtlMillis() != 0) {
            extras = extras.withLeaseTtlNotice(StatedLeaseRules.notice(context, instance, ttlCap));
        }
        CommandResult answer = result(instance, true, roleAssignment, seq, 0, extras);
        if (!onlyExtendsDeadlines || hasNewSettings || !(pool.leaseState() instanceof LeaseState.Held)) {
            pools.reschedule(context, pool);
            budget.notePeak(pool);
        } else if (pool.hasUncountedChange()) {
            pools.ledger().recount(pool);
        }
        return answer;
    }

    /** @param isAccepted whether the check-in was applied to the instance */
    private CommandResult result(
            Instance instance,
            boolean isAccepted,
            RoleAssignment roleAssignment,
            long seq,
            long nonce,
            CheckInExtras extras) {
        Pool pool = instance.pool();
        boolean isSuperseded = roleAssignment.role() == Role.SUPERSEDED;
        NextCheckIn next;
        if (isAccepted && !isSuperseded) {
            next = roleAssignment.reason() == RoleReason.PREDECESSOR_HOLDS && context.usesRules(RulesVersion.V3)
                    ? CheckInScheduler.nextAfterReplacement(pool, instance, context.now())
                    : CheckInScheduler.next(pool, instance, context.now());
            instance.setNextCheckIn(context.now(), next);
        } else {
            next = nonce == 0 ? CheckInScheduler.regular(pool) : NextCheckIn.exactly(NextCheckIn.FLOOR_MILLIS);
        }
        return new CommandResult.CheckInResult(
                pool.name(),
                instance.id(),
                roleAssignment.role(),
                roleAssignment.reason(),
                roleAssignment.validity(),
                next,
                roleAssignment.stepDownWithinMillis(),
                PrimaryView.of(pool),
                new Ranking(pool, context.now()).nextInLine(),
                pool.pause().isPresent(),
                seq,
                nonce,
                // Renewals would never bring what wasn't stored.
                isAccepted && !isSuperseded && extras.budgetNotice().isEmpty() ? instance.handle() : RenewalHandle.NONE,
                isSuperseded ? Optional.of(instance.incarnationInfo()) : Optional.empty(),
                extras);
    }

    /**
     * Decision whether the sender of a check-in may speak for its instance.
     *
     * <p>A packet of a dead incarnation may arrive at any time. So an unknown incarnation replaces the current one only
     * in two cases: it echoes the nonce from the response to its first check-in, which a dead incarnation cannot do, or
     * it reports the current incarnation as dead.
     */
    enum SenderCheck {
        /** The sender is the current incarnation. */
        IS_CURRENT,
        /**
         * The sender becomes the current incarnation: there was none, it proved that it is alive, or it reported the
         * other as dead.
         */
        BECOMES_CURRENT,
        /** The sender is unknown and must prove that it is alive. */
        MUST_PROVE,
        /** A newer incarnation has replaced the sender. */
        WAS_REPLACED,
        /** The sender has left or was reported as dead, and is never accepted again. */
        HAS_LEFT,
        /** An operator evicted the sender, which is never accepted again. */
        WAS_EVICTED,
        /** The sender names no incarnation, but the instance has one. */
        MUST_IDENTIFY,
        /** The sender names no incarnation, and may not be the one that holds the lease: see {@link BareDuplicates}. */
        MAY_BE_DUPLICATE;

        static SenderCheck of(ApplyContext context, Instance instance, Command.CheckIn checkIn) {
            Pool pool = instance.pool();
            IncarnationId sender = checkIn.incarnation();
            IncarnationId current = instance.incarnation();
            boolean occupied = isOccupied(pool, instance);
            if (sender.isBare() && BareDuplicates.mayBeFromOther(context, instance, checkIn)) {
                return MAY_BE_DUPLICATE;
            }
            if (sender.equals(current)) {
                return sender.isBare() ? IS_CURRENT : ofCurrentIncarnation(pool, instance);
            }
            if (sender.isBare()) {
                return occupied ? MUST_IDENTIFY : BECOMES_CURRENT;
            }
            if (instance.wasEvicted(sender)) {
                return WAS_EVICTED;
            }
            if (instance.incarnationHistory().isSuperseded(sender)) {
                return WAS_REPLACED;
            }
            boolean supersedesCurrent =
                    !current.isBare() && checkIn.supersedes().contains(current);
            boolean proven = instance.incarnationHistory().isProven(sender, checkIn.nonce());
            return !occupied || supersedesCurrent || proven ? BECOMES_CURRENT : MUST_PROVE;
        }

        /** An evicted incarnation may check in until its lease has ended. */
        private static SenderCheck ofCurrentIncarnation(Pool pool, Instance instance) {
            if (instance.isEvicted() && !pool.isHeldBy(instance)) {
                return WAS_EVICTED;
            }
            return instance.hasEnded() ? HAS_LEFT : IS_CURRENT;
        }

        /**
         * An identified incarnation is current until it leaves; a bare client only while it is live or holds the lease.
         */
        private static boolean isOccupied(Pool pool, Instance instance) {
            if (instance.hasEnded()) {
                return false;
            }
            return !instance.incarnation().isBare() || instance.isLive() || pool.isHeldBy(instance);
        }
    }
}
