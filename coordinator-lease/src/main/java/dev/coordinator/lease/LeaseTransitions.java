package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.RankedCandidate;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.LeaseState.DrainCause;
import dev.coordinator.lease.LeaseState.LeaseGrant;
import java.util.List;
import java.util.Optional;

/** Transitions of the lease of one pool. All changes of {@link LeaseState} are made here or by an operation. */
record LeaseTransitions(ApplyContext context, Pool pool) {

    /** Applies all passed deadlines: of instances, leases, pauses, cordons and designations. */
    void applyDue() {
        pool.instances().forEach(this::applyDue);
        endPauseIfOver();
        endQuietPeriodIfOver();
        if (!pool.leaseDeadline().isAfter(context.now())) {
            expire();
        }
        revalidate();
        leaveBootstrapIfReady();
        fillVacancy();
    }

    private void applyDue(Instance instance) {
        instance.markLostIfDue(context.now());
        if (instance.cordon().map(Suspension::until).filter(this::isOver).isPresent()) {
            instance.forgetInstallationIfOverdue(instance.cordon().orElseThrow().until());
            instance.setCordon(context.now(), Optional.empty());
            Optional<InstanceId> id = Optional.of(instance.id());
            pool.recordChange(context, ChangeKind.UNCORDONED, Trigger.of(ChangeCause.LAPSED), id, id, 0);
        }
    }

    private void endPauseIfOver() {
        if (pool.pause().map(Suspension::until).filter(this::isOver).isPresent()) {
            pool.setPause(Optional.empty());
            pool.recordChange(
                    context, ChangeKind.RESUMED, Trigger.of(ChangeCause.LAPSED), Optional.empty(), Optional.empty(), 0);
        }
    }

    /** Ends the time in which an unknown lease could still be valid. */
    private void endQuietPeriodIfOver() {
        if (pool.leaseState() instanceof LeaseState.Quiet quiet && isOver(quiet.until())) {
            pool.setLeaseState(new LeaseState.Vacant(quiet.until(), quiet.trigger(), Optional.empty()));
            waitForCandidates();
        } else if (pool.leaseState() instanceof LeaseState.Deleted deleted && isOver(deleted.until())) {
            pool.setLeaseState(LeaseState.Vacant.first(deleted.until()));
            waitForCandidates();
        }
    }

    /** Lets a pool that never had a primary wait for its minimum number of candidates. */
    void waitForCandidates() {
        if (pool.settings().minCandidates() > 1) {
            enterBootstrap();
        }
    }

    /** Lets a pool that never had a primary wait for a candidate in its preferred site. */
    void waitForPreferredSite() {
        if (PreferredSiteWait.isRunning(pool, context.now())) {
            enterBootstrap();
        }
    }

    private void enterBootstrap() {
        if (pool.lastPrimary().isEmpty()
                && pool.leaseState() instanceof LeaseState.Vacant vacant
                && vacant.target().isEmpty()) {
            pool.setLeaseState(new LeaseState.Bootstrapping(vacant.since()));
        }
    }

    void leaveBootstrapIfReady() {
        if (pool.leaseState() instanceof LeaseState.Bootstrapping boot) {
            long candidates =
                    pool.instances().stream().filter(Instance::isEligible).count();
            boolean isReady =
                    candidates >= pool.settings().minCandidates() && !PreferredSiteWait.isRunning(pool, context.now());
            if (isReady || isOver(pool.leaseStateDeadline())) {
                pool.setLeaseState(LeaseState.Vacant.first(boot.since()));
            }
        }
    }

    private void expire() {
        endLease(pool.holder().map(this::expiryOf).orElse(Trigger.of(ChangeCause.EXPIRED)));
    }

    /**
     * Explains why the lease of a holder has expired. A holder that is asked to stop is not renewed, so its lease can
     * expire although it checks in on time: for example when its work hangs, and it has reported that.
     */
    private Trigger expiryOf(Instance holder) {
        int missed = holder.missedCheckIns(context.now());
        if (!(pool.leaseState() instanceof LeaseState.Draining) || !context.usesRules(RulesVersion.V4)) {
            return Trigger.of(ChangeCause.EXPIRED).withMissedCheckIns(missed);
        }
        InstanceAttributes reported = holder.attributes();
        return Trigger.withComment(ChangeCause.EXPIRED, reported.electable() ? "" : reported.unelectableReason())
                .withMissedCheckIns(holder.isFresh(context.now()) ? 0 : missed);
    }

    /** Trigger of a release of the held lease, with the failure that its sender reports. */
    Trigger releasedBy(InstanceAttributes reported) {
        Trigger released = Trigger.of(ChangeCause.RELEASED);
        if (!context.usesRules(RulesVersion.V4)) {
            return released;
        }
        return FailedTermRules.reportedFailure(
                        reported, pool.held().orElseThrow().grant().epoch())
                .orElse(released);
    }

    /**
     * Ends the held lease; the caller is responsible for the right to do so (S5). If this completes a drain, the holder
     * ranks last for one interval. An evicted incarnation ends with its lease.
     */
    LeaseState.Vacant endLease(Trigger reported) {
        LeaseState.Held held = pool.held().orElseThrow();
        LeaseGrant leaseGrant = held.grant();
        ClusterTime since = ClusterTime.earlier(context.now(), held.deadline());
        Optional<Instance> holder = pool.holder();
        Trigger how = FailedTermRules.withoutFalsePlan(context, pool, reported);
        boolean hasFailed = FailedTermRules.termEnds(context, pool, how.cause());
        LeaseState.Vacant vacancy = new LeaseState.Vacant(since, how, Optional.empty());
        if (pool.leaseState() instanceof LeaseState.Draining draining) {
            vacancy = vacancyAfter(draining, vacancy, hasFailed);
            holder.ifPresent(this::yieldForOneInterval);
            if (draining.trigger().cause() == ChangeCause.GAVE_WAY) {
                holder.ifPresent(instance -> instance.setTurns(instance.turns().withGivenWay(true)));
            }
        }
        pool.setLeaseState(vacancy);
        holder.filter(Instance::isEvicted).ifPresent(this::endIncarnation);
        recordVacated(how, leaseGrant.primary(), leaseGrant.epoch().number());
        new JobProcessor(context, pool).leaseEnded(leaseGrant);
        return vacancy;
    }

    /**
     * The trigger of a drain becomes that of the next grant, unless it would call a failed term planned. Then only an
     * operator's choice of the successor remains.
     */
    private LeaseState.Vacant vacancyAfter(LeaseState.Draining draining, LeaseState.Vacant plain, boolean hasFailed) {
        ChangeCause cause = draining.trigger().cause();
        if (hasFailed && cause.isPlanned() && context.usesRules(RulesVersion.V10)) {
            return cause.isAutomaticMove()
                    ? plain
                    : new LeaseState.Vacant(plain.since(), plain.trigger(), draining.successor());
        }
        return new LeaseState.Vacant(
                plain.since(),
                draining.trigger().withMissedCheckIns(plain.trigger().missedCheckIns()),
                draining.successor());
    }

    /**
     * Ends the lease of a replaced incarnation that has stopped. Its instance stays primary with the new incarnation,
     * unless that one can't take over or the lease was to move.
     */
    void endLeaseOfPredecessor(Instance instance, Trigger how) {
        LeaseState.Vacant vacancy = endLeaseOfReplacedIncarnation(instance, how);
        if (mayTakeOver(instance, vacancy)
                && instance.isFresh(context.now())
                && ranking().mayBecomePrimary(instance)) {
            designate(instance, vacancy, vacancy.trigger(), pool.lastPrimary());
        } else {
            fillVacancy();
        }
    }

    /** Ends the lease of an earlier incarnation of the instance. If the lease was to move, the instance ranks last. */
    LeaseState.Vacant endLeaseOfReplacedIncarnation(Instance instance, Trigger how) {
        boolean wasToMove =
                pool.leaseState() instanceof LeaseState.Draining draining && draining.cause() != DrainCause.UNELECTABLE;
        LeaseState.Vacant vacancy = endLease(how);
        if (wasToMove) {
            yieldForOneInterval(instance);
        }
        return vacancy;
    }

    /**
     * Whether a new incarnation may immediately take over the lease of the previous one: not if the lease was to move,
     * nor if that term has failed and another instance ranks higher for it.
     */
    boolean mayTakeOver(Instance instance, LeaseState.Vacant vacancy) {
        return vacancy.target().filter(target -> !target.equals(instance.id())).isEmpty()
                && !instance.isYielding(context.now())
                && !(FailedTermRules.hasJustFailed(context, instance)
                        && ranking().passesOverForFailure(instance));
    }

    /** Ends the incarnation of an instance, and revokes its handle. */
    void endIncarnation(Instance instance) {
        context.idAllocator().revokeHandle(instance);
        instance.markLeft(context.now());
    }

    private void recordVacated(Trigger how, InstanceId from, long epoch) {
        pool.recordChange(
                context,
                new Change(
                        pool.name(),
                        ChangeKind.VACATED,
                        how,
                        Optional.of(from),
                        Optional.empty(),
                        epoch,
                        context.wallMillis(),
                        0,
                        pool.primarySilentForMillis(context.now()),
                        0,
                        ranking().explainIneligible(),
                        Optional.empty()));
    }

    void yieldForOneInterval(Instance instance) {
        instance.setYieldsUntil(context.now().plusMillis(pool.settings().checkInIntervalMillis()));
    }

    /** Checks whether the designated instance can still get the lease, or the planned drain can continue. */
    void revalidate() {
        if (pool.leaseState() instanceof LeaseState.Designated designated && !isStillValid(designated)) {
            replaceDesignated(designated);
        } else if (pool.leaseState() instanceof LeaseState.Draining draining
                && draining.cause().isPlanned()) {
            revalidate(draining);
        }
    }

    private boolean isStillValid(LeaseState.Designated designated) {
        return pool.instance(designated.instance())
                .filter(instance -> instance.incarnation().equals(designated.incarnation()))
                .filter(instance -> instance.isFresh(context.now()) && ranking().mayBecomePrimary(instance))
                .isPresent();
    }

    private void revalidate(LeaseState.Draining draining) {
        if (isOver(draining.callOffAt())) {
            callOff(draining, timedOut());
        } else if (draining.successor()
                .flatMap(pool::instance)
                .filter(Instance::isEligible)
                .isEmpty()) {
            callOff(draining, Trigger.of(ChangeCause.TARGET_LOST));
        } else if (draining.cause().isAutomaticMove() && pool.pause().isPresent()) {
            callOff(draining, Trigger.requestedBy(pool.pause().get().requester(), ChangeCause.PAUSED));
        }
    }

    private Trigger timedOut() {
        return pool.holder()
                .map(holder -> holder.attributes().work().awaitedJob())
                .filter(job -> !job.isEmpty())
                .map(job -> Trigger.withComment(ChangeCause.TIMED_OUT, describeAwaited(job)))
                .orElse(Trigger.of(ChangeCause.TIMED_OUT));
    }

    /** The name of a job has no space, unlike that of a process that is left over. */
    private String describeAwaited(String name) {
        return name.contains(" ") && context.usesRules(RulesVersion.V11)
                ? "its work has left " + name + " running"
                : "its job " + name + " is still running";
    }

    /**
     * The designated instance checked in and does not accept the lease: designates another fresh one, if there is any.
     */
    void decline(Instance instance) {
        if (pool.leaseState() instanceof LeaseState.Designated designated
                && designated.instance().equals(instance.id())) {
            ranking()
                    .chooseOther(instance)
                    .ifPresent(other -> designate(
                            other, designated.vacancy(), Trigger.of(ChangeCause.NO_SHOW), Optional.of(instance.id())));
        }
    }

    private void replaceDesignated(LeaseState.Designated designated) {
        Trigger trigger = reasonDropped(designated.instance());
        pool.setLeaseState(designated.vacancy());
        Optional<Instance> chosen = ranking().choose();
        if (chosen.isPresent()) {
            designate(chosen.get(), designated.vacancy(), trigger, Optional.of(designated.instance()));
        } else {
            recordVacated(trigger, designated.instance(), 0);
        }
    }

    /** Reason why the designated instance was dropped. */
    private Trigger reasonDropped(InstanceId designated) {
        Optional<Instance> known =
                pool.instance(designated).filter(instance -> !instance.hasLeft() || instance.isEvicted());
        if (known.isEmpty()) {
            return Trigger.of(ChangeCause.LEFT);
        }
        Instance instance = known.get();
        if (instance.eviction().isPresent()) {
            return Trigger.requestedBy(instance.eviction().get().requester(), ChangeCause.EVICTED);
        }
        if (instance.hasDied()) {
            return Trigger.of(ChangeCause.PROCESS_DIED);
        }
        if (instance.cordon().isPresent()) {
            return Trigger.requestedBy(instance.cordon().get().requester(), ChangeCause.CORDONED);
        }
        if (!instance.attributes().electable()) {
            return Trigger.unelectable(instance.attributes());
        }
        return ranking().mayBecomePrimary(instance) || pool.pause().isEmpty()
                ? Trigger.of(ChangeCause.NO_SHOW)
                : Trigger.requestedBy(pool.pause().get().requester(), ChangeCause.PAUSED);
    }

    /** Designates the best fresh candidate of a vacant pool, if there is any. */
    void fillVacancy() {
        if (pool.leaseState() instanceof LeaseState.Vacant vacancy) {
            ranking().choose().ifPresent(chosen -> designate(chosen, vacancy, vacancy.trigger(), pool.lastPrimary()));
        }
    }

    private void designate(Instance chosen, LeaseState.Vacant vacancy, Trigger trigger, Optional<InstanceId> from) {
        List<RankedCandidate> rankedCandidates = ranking().explain(chosen);
        pool.setLeaseState(new LeaseState.Designated(chosen.id(), chosen.incarnation(), vacancy));
        pool.recordChange(
                context,
                new Change(
                        pool.name(),
                        ChangeKind.DESIGNATED,
                        trigger,
                        from,
                        Optional.of(chosen.id()),
                        0,
                        context.wallMillis(),
                        rankedCandidates));
    }

    /**
     * Grants the lease to an instance. Allowed only in response to its own check-in (S3). After a move by an operator,
     * failback is suspended for some time.
     */
    void grant(Instance instance, LeaseState.Vacant vacancy) {
        List<RankedCandidate> rankedCandidates = ranking().explain(instance);
        Optional<InstanceId> from = pool.lastPrimary();
        if (vacancy.target().isPresent() && pool.isTargetChosenByOperator()) {
            suspendFailback();
        }
        LeaseGrant leaseGrant = new LeaseGrant(
                instance.id(),
                instance.incarnation(),
                context.idAllocator().nextEpoch(),
                context.now(),
                context.wallMillis());
        pool.setGrantedLease(new LeaseState.Held(
                leaseGrant, context.now().plusMillis(pool.settings().leaseTtlMillis()), false));
        pool.recordChange(
                context,
                new Change(
                        pool.name(),
                        ChangeKind.GRANTED,
                        vacancy.trigger(),
                        from,
                        Optional.of(instance.id()),
                        leaseGrant.epoch().number(),
                        context.wallMillis(),
                        context.now().millisSince(vacancy.since()),
                        pool.primarySilentForMillis(context.now()),
                        0,
                        rankedCandidates,
                        Optional.empty()));
        if (context.usesRules(RulesVersion.V2)) {
            pool.recordPrimaryCheckIn(context.now());
        }
        instance.setTurns(instance.turns().withGivenWay(false));
        FailedTermRules.termBegins(context, instance);
    }

    void renew(LeaseState.Held held, boolean byClaim) {
        pool.setLeaseState(extend(held, byClaim));
    }

    private LeaseState.Held extend(LeaseState.Held held, boolean byClaim) {
        long ttl = pool.settings().leaseTtlMillis();
        context.renewalListener().renewed(held.deadline().millisSince(context.now()), ttl);
        return held.renewed(context.now(), ttl, byClaim);
    }

    /**
     * Renews the lease during a planned drain. The drain timeout starts with the first response that asks the holder to
     * stop.
     */
    LeaseState.Draining renew(LeaseState.Draining draining, boolean byClaim) {
        LeaseState.Held renewed = extend(draining.held(), byClaim);
        ClusterTime callOffAt = draining.callOffAt().equals(ClusterTime.NEVER)
                ? context.now().plusMillis(pool.settings().drainTimeoutMillis())
                : draining.callOffAt();
        LeaseState.Draining next = draining.with(renewed).with(callOffAt);
        pool.setLeaseState(next);
        return next;
    }

    /** Ends the wait of the running drain for a job. */
    void interruptRuns() {
        if (pool.leaseState() instanceof LeaseState.Draining draining && context.usesRules(RulesVersion.V10)) {
            pool.setLeaseState(draining.with(draining.cause().interrupting()));
        }
    }

    /** Renews the lease during a drain that is never called off. */
    LeaseState.Draining renewForJob(LeaseState.Draining draining) {
        LeaseState.Draining next = draining.with(extend(draining.held(), true));
        pool.setLeaseState(next);
        return next;
    }

    /** Asks the holder to stop; {@code successor} is the next primary, if given. */
    LeaseState.Draining drain(LeaseState.Held held, DrainCause cause, Trigger trigger, Optional<InstanceId> successor) {
        return drain(new LeaseState.Draining(held, cause, trigger, successor, ClusterTime.NEVER));
    }

    LeaseState.Draining drain(LeaseState.Draining draining) {
        pool.setLeaseState(draining);
        LeaseGrant leaseGrant = draining.held().grant();
        pool.recordChange(
                context,
                ChangeKind.DRAINING,
                draining.trigger(),
                Optional.of(leaseGrant.primary()),
                draining.successor(),
                leaseGrant.epoch().number());
        return draining;
    }

    /**
     * Calls off a drain: the primary stays, with an unchanged deadline. After a planned drain, failback is suspended
     * for some time.
     */
    LeaseState.Held callOff(LeaseState.Draining draining, Trigger trigger) {
        LeaseGrant leaseGrant = draining.held().grant();
        boolean dropsSwitchover = draining.cause().endsWhenEligible()
                && draining.successor().isPresent()
                && pool.isTargetChosenByOperator()
                && context.usesRules(RulesVersion.V2);
        pool.setLeaseState(draining.held());
        if (!draining.cause().endsWhenEligible()) {
            suspendFailback();
        }
        pool.recordChange(
                context,
                ChangeKind.DRAIN_CALLED_OFF,
                trigger,
                Optional.of(leaseGrant.primary()),
                Optional.of(leaseGrant.primary()),
                leaseGrant.epoch().number());
        if (dropsSwitchover) {
            Trigger why = Trigger.requestedBy(draining.trigger().requester(), trigger.cause());
            pool.recordChange(context, ChangeKind.SWITCHOVER_DROPPED, why, Optional.empty(), draining.successor(), 0);
        }
        return draining.held();
    }

    void suspendFailback() {
        long millis = Math.max(pool.settings().holdDownMillis(), pool.settings().drainTimeoutMillis());
        pool.setFailbackNotBefore(context.now().plusMillis(millis));
    }

    /** Starts a failback, if a preferred instance has been healthy for the hold-down time. */
    void startFailbackIfDue() {
        Optional<Instance> holder = pool.holderSubjectToFailback();
        if (holder.isPresent() && holder.get().isFresh(context.now()) && isOver(pool.failbackNotBefore())) {
            ranking()
                    .chooseForFailback(holder.get(), this::barsFailback)
                    .ifPresent(better -> drain(
                            pool.held().orElseThrow(),
                            DrainCause.FAILBACK,
                            Trigger.of(ChangeCause.FAILBACK),
                            Optional.of(better.id())));
        }
    }

    /** Whether a failback would return the lease to an instance that has yet to show that it works. */
    private boolean barsFailback(Instance preferred) {
        return (context.usesRules(RulesVersion.V10) && preferred.turns().barsFailback())
                || DoubtRules.barsFailback(context, preferred);
    }

    private Ranking ranking() {
        return new Ranking(pool, context.now());
    }

    private boolean isOver(ClusterTime until) {
        return !until.isAfter(context.now());
    }
}
