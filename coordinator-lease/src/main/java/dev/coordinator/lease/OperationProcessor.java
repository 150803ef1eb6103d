package dev.coordinator.lease;

import static dev.coordinator.lease.CommandResult.Rejected.unknownInstance;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.LeaseState.DrainCause;
import dev.coordinator.lease.LeaseState.LeaseGrant;
import java.util.Optional;
import java.util.OptionalLong;

/** Processor of the operations that operators request for a pool. */
final class OperationProcessor {

    private static final long MAX_DURATION_MILLIS = 365L * 24 * 3_600_000;

    private final ApplyContext context;
    private final Pool pool;
    private final Requester requester;
    private final LeaseTransitions transitions;

    OperationProcessor(ApplyContext context, Pool pool, Requester requester) {
        this.context = context;
        this.pool = pool;
        this.requester = requester;
        this.transitions = new LeaseTransitions(context, pool);
    }

    CommandResult process(Operation operation) {
        if (pool.leaseState() instanceof LeaseState.Deleted && !(operation instanceof Operation.Delete)) {
            return CommandResult.Rejected.poolDeleted(pool.name());
        }
        return switch (operation) {
            case Operation.Switchover switchover -> {
                CommandResult result = switchOver(switchover);
                if (switchover.interruptsJobs() && result instanceof CommandResult.OperationAccepted) {
                    transitions.interruptRuns();
                }
                yield result;
            }
            case Operation.Failover failover -> failOver(failover);
            case Operation.CallOff _ -> callOff();
            case Operation.Pause pause -> pause(pause);
            case Operation.Resume _ -> resume();
            case Operation.Cordon cordon -> cordon(cordon);
            case Operation.Uncordon uncordon -> uncordon(uncordon);
            case Operation.ScheduleSwitchover schedule -> schedule(schedule);
            case Operation.Unschedule _ -> {
                new SwitchoverSchedule(context, pool).cancel(requester);
                yield accepted();
            }
            case Operation.Evict evict -> evict(evict);
            case Operation.HoldJobs _ -> new JobProcessor(context, pool).hold();
            case Operation.StopRun(var run) -> new JobProcessor(context, pool).stop(run, requester);
            case Operation.Delete _ -> delete();
        };
    }

    /**
     * The instance that takes over if the operation is applied now, or whose handover it cancels. Empty if there is none,
     * or if the operation leaves the lease with its holder.
     */
    static Optional<InstanceId> successorAfter(Operation operation, Pool pool, ClusterTime now) {
        Ranking ranking = new Ranking(pool, now);
        Optional<InstanceId> best = ranking.bestOther().map(Instance::id);
        return switch (operation) {
            case Operation.Switchover switchover ->
                switchover.to().or(() -> eligibleTarget(pool)).or(() -> best);
            case Operation.Failover failover -> failover.to().or(() -> best);
            case Operation.CallOff _ -> pool.target();
            case Operation.Cordon cordon -> successorOfBarred(cordon.instance(), pool, ranking);
            case Operation.Evict evict -> successorOfBarred(evict.instance(), pool, ranking);
            case Operation.Resume _, Operation.Uncordon _ -> pool.held().isEmpty() ? best : Optional.empty();
            case Operation.Pause _,
                    Operation.ScheduleSwitchover _,
                    Operation.Unschedule _,
                    Operation.HoldJobs _,
                    Operation.StopRun _,
                    Operation.Delete _ -> Optional.empty();
        };
    }

    private static Optional<InstanceId> successorOfBarred(InstanceId barred, Pool pool, Ranking ranking) {
        if (!pool.isPrimary(barred)) {
            return Optional.empty();
        }
        return pool.target().isPresent() || pool.pause().isPresent()
                ? pool.target()
                : ranking.nextInLine().stream().findFirst();
    }

    private CommandResult switchOver(Operation.Switchover switchover) {
        Optional<CommandResult> rejection = rejectIneligibleTarget(switchover.to());
        if (rejection.isPresent()) {
            return rejection.get();
        }
        if (pool.leaseState() instanceof LeaseState.Draining draining) {
            return retarget(draining, switchover.to());
        }
        if (!(pool.leaseState() instanceof LeaseState.Held held)) {
            return CommandResult.Rejected.of(
                    RejectionReason.NO_PRIMARY,
                    "pool",
                    "a pool with a primary",
                    pool.name().value());
        }
        Optional<InstanceId> successor = chooseSuccessor(switchover.to());
        if (successor.isEmpty()) {
            return noSuccessor();
        }
        transitions.drain(
                held, DrainCause.SWITCHOVER, Trigger.requestedBy(requester, ChangeCause.SWITCHOVER), successor);
        return accepted();
    }

    private CommandResult schedule(Operation.ScheduleSwitchover schedule) {
        Optional<InstanceId> unknown =
                schedule.to().filter(id -> pool.instance(id).isEmpty());
        return unknown.isPresent()
                ? unknownInstance("to", unknown.get())
                : new SwitchoverSchedule(context, pool)
                        .schedule(schedule, requester)
                        .orElseGet(this::accepted);
    }

    /**
     * Changes the successor of a running drain. A drain that the rules have started counts as the operator's from then on.
     */
    private CommandResult retarget(LeaseState.Draining draining, Optional<InstanceId> to) {
        Optional<InstanceId> successor = to.or(() -> eligibleTarget(pool)).or(() -> chooseSuccessor(to));
        if (successor.isEmpty()) {
            return noSuccessor();
        }
        if (!pool.isTargetChosenByOperator() || !successor.equals(draining.successor())) {
            DrainCause cause = draining.cause().isAutomaticMove() ? DrainCause.SWITCHOVER : draining.cause();
            transitions.drain(new LeaseState.Draining(
                    draining.held(),
                    cause,
                    Trigger.requestedBy(requester, ChangeCause.SWITCHOVER),
                    successor,
                    draining.callOffAt()));
        }
        return accepted();
    }

    /** Current successor of the drain, if it is still eligible. */
    private static Optional<InstanceId> eligibleTarget(Pool pool) {
        return pool.target()
                .filter(id -> pool.instance(id).filter(Instance::isEligible).isPresent());
    }

    private CommandResult failOver(Operation.Failover failover) {
        long epoch = pool.held().map(held -> held.grant().epoch().number()).orElse(0L);
        long requested = failover.from().orElse(epoch);
        if (requested != epoch) {
            return CommandResult.Rejected.of(
                    RejectionReason.WRONG_EPOCH, "epoch", Long.toString(epoch), Long.toString(requested));
        }
        if (pool.leaseState() instanceof LeaseState.Quiet && !failover.unsafeNow()) {
            return CommandResult.Rejected.of(
                    RejectionReason.POOL_QUIET, "unsafe_now", "true, because no lease is granted yet", "false");
        }
        Optional<CommandResult> rejection = rejectIneligibleTarget(failover.to());
        if (rejection.isPresent()) {
            return rejection.get();
        }
        Optional<InstanceId> successor = chooseSuccessor(failover.to());
        if (successor.isEmpty()) {
            return noSuccessor();
        }
        Trigger trigger =
                Trigger.requestedBy(requester, failover.unsafeNow() ? ChangeCause.UNSAFE_NOW : ChangeCause.FAILOVER);
        Optional<LeaseState.Held> held = pool.held();
        if (isDesignatedByOperator(successor)) {
            return accepted();
        }
        if (held.isEmpty()) {
            fill(new LeaseState.Vacant(vacantSince(), trigger, successor));
        } else if (failover.unsafeNow()) {
            endLeaseNow(held.get(), trigger, successor);
        } else if (!isForcedFor(successor)) {
            transitions.drain(held.get(), DrainCause.FORCED, trigger, successor);
        }
        return accepted();
    }

    /**
     * Whether an operator already selected this designated instance. One that only ranked best would be replaced in a
     * pause.
     */
    private boolean isDesignatedByOperator(Optional<InstanceId> successor) {
        return pool.leaseState() instanceof LeaseState.Designated designated
                && successor.filter(designated.instance()::equals).isPresent()
                && pool.target().equals(successor)
                && pool.isTargetChosenByOperator();
    }

    private boolean isForcedFor(Optional<InstanceId> successor) {
        return pool.leaseState() instanceof LeaseState.Draining draining
                && draining.cause() == DrainCause.FORCED
                && draining.successor().equals(successor);
    }

    /** Ends the lease immediately, although its holder may still act as primary. */
    private void endLeaseNow(LeaseState.Held held, Trigger trigger, Optional<InstanceId> successor) {
        pool.setLeaseState(new LeaseState.Draining(held, DrainCause.FORCED, trigger, successor, ClusterTime.NEVER));
        fill(transitions.endLease(trigger));
    }

    private void fill(LeaseState.Vacant vacancy) {
        pool.setLeaseState(vacancy);
        transitions.fillVacancy();
    }

    private ClusterTime vacantSince() {
        return switch (pool.leaseState()) {
            case LeaseState.Vacant vacant -> vacant.since();
            case LeaseState.Designated designated -> designated.vacancy().since();
            case LeaseState.Bootstrapping boot -> boot.since();
            case LeaseState.Quiet _ -> context.now();
            case LeaseState.Held _, LeaseState.Draining _, LeaseState.Deleted _ ->
                throw new IllegalStateException("not vacant: " + pool.leaseState());
        };
    }

    private CommandResult callOff() {
        if (pool.leaseState() instanceof LeaseState.Draining draining) {
            if (draining.cause().endsWhenEligible()
                    || draining.cause() == DrainCause.EVICTED
                    || isBarredFromPrimary(draining.held().grant())) {
                return CommandResult.Rejected.of(
                        RejectionReason.NO_HANDOVER,
                        "pool",
                        "a pool whose primary is eligible",
                        draining.held().grant().primary().value());
            }
            transitions.callOff(draining, Trigger.requestedBy(requester, ChangeCause.REQUESTED));
        }
        return accepted();
    }

    /**
     * During a forced drain the holder may also have been cordoned or evicted, or have reported that it is not
     * electable.
     */
    private boolean isBarredFromPrimary(LeaseGrant leaseGrant) {
        return pool.instance(leaseGrant.primary())
                .filter(instance -> instance.cordon().isPresent()
                        || (pool.isHeldBy(instance)
                                && (instance.isEvicted()
                                        || !instance.attributes().electable())))
                .isPresent();
    }

    private CommandResult pause(Operation.Pause pause) {
        Optional<CommandResult> outOfRange = rejectOutOfRange("for_ms", pause.forMillis());
        if (outOfRange.isPresent()) {
            return outOfRange.get();
        }
        pool.setPause(Optional.of(new Suspension(expiry(pause.forMillis()), context.wallMillis(), requester)));
        recordPoolChange(ChangeKind.PAUSED);
        transitions.revalidate();
        return new CommandResult.OperationAccepted(holder(), Optional.empty(), pause.forMillis());
    }

    private CommandResult resume() {
        if (pool.pause().isPresent()) {
            pool.setPause(Optional.empty());
            recordPoolChange(ChangeKind.RESUMED);
            transitions.fillVacancy();
        }
        return accepted();
    }

    private CommandResult cordon(Operation.Cordon cordon) {
        Optional<CommandResult> outOfRange = rejectOutOfRange("for_ms", cordon.forMillis());
        if (outOfRange.isPresent()) {
            return outOfRange.get();
        }
        Optional<Instance> known = pool.instance(cordon.instance());
        if (known.isEmpty()) {
            return unknownInstance("instance_id", cordon.instance());
        }
        Instance instance = known.get();
        instance.setCordon(
                context.now(),
                Optional.of(new Suspension(expiry(cordon.forMillis()), context.wallMillis(), requester)));
        recordInstanceChange(ChangeKind.CORDONED, instance);
        if (pool.isPrimary(instance.id())) {
            drainCordoned();
        }
        transitions.revalidate();
        return new CommandResult.OperationAccepted(holder(), pool.target(), cordon.forMillis());
    }

    /**
     * Keeps a successor only if an operator named it: the cordon must not turn another one into an operator's
     * choice.
     */
    private void drainCordoned() {
        Trigger trigger = Trigger.requestedBy(requester, ChangeCause.CORDONED);
        if (pool.leaseState() instanceof LeaseState.Held held) {
            transitions.drain(held, DrainCause.CORDONED, trigger, Optional.empty());
        } else if (pool.leaseState() instanceof LeaseState.Draining draining
                && draining.cause().isPlanned()) {
            Optional<InstanceId> named = draining.cause().isAutomaticMove() ? Optional.empty() : draining.successor();
            transitions.drain(draining.held(), DrainCause.CORDONED, trigger, named);
        }
    }

    private CommandResult uncordon(Operation.Uncordon uncordon) {
        Optional<Instance> known = pool.instance(uncordon.instance());
        if (known.isEmpty()) {
            return unknownInstance("instance_id", uncordon.instance());
        }
        Instance instance = known.get();
        if (instance.cordon().isPresent()) {
            instance.setCordon(context.now(), Optional.empty());
            recordInstanceChange(ChangeKind.UNCORDONED, instance);
            transitions.leaveBootstrapIfReady();
            transitions.fillVacancy();
        }
        return accepted();
    }

    private CommandResult evict(Operation.Evict evict) {
        Optional<Instance> known = pool.instance(evict.instance());
        return known.isEmpty()
                ? unknownInstance("instance_id", evict.instance())
                : evict(known.get(), evict.incarnation()).orElseGet(this::accepted);
    }

    /**
     * Ends the current incarnation, if it is the named one or none is named; returns the rejection if another one is
     * current.
     */
    private Optional<CommandResult> evict(Instance instance, Optional<IncarnationId> requested) {
        IncarnationId incarnation = requested.orElse(instance.incarnation());
        if (!incarnation.equals(instance.incarnation())) {
            return instance.isEnded(incarnation) ? Optional.empty() : Optional.of(wrongIncarnation(incarnation));
        }
        if (!instance.hasEnded() && !instance.isEvicted()) {
            endIncarnation(instance);
        }
        return Optional.empty();
    }

    private static CommandResult wrongIncarnation(IncarnationId incarnation) {
        return CommandResult.Rejected.of(
                RejectionReason.WRONG_INCARNATION,
                "incarnation",
                "the current incarnation of the instance",
                incarnation.toString());
    }

    /**
     * The lease of an evicted incarnation ends when it would end anyway, or when the incarnation reports that it has
     * stopped (S5).
     */
    private void endIncarnation(Instance instance) {
        instance.evict(
                context.now(), new Eviction(instance.incarnation(), context.now(), context.wallMillis(), requester));
        recordInstanceChange(ChangeKind.EVICTED, instance);
        if (!pool.isHeldBy(instance)) {
            transitions.endIncarnation(instance);
        }
        if (pool.isPrimary(instance.id())) {
            drainEvicted();
        }
        transitions.revalidate();
        transitions.fillVacancy();
    }

    /**
     * Keeps a successor only if an operator named it: the eviction must not turn another one into an operator's
     * choice.
     */
    private void drainEvicted() {
        Trigger trigger = Trigger.requestedBy(requester, ChangeCause.EVICTED);
        if (pool.leaseState() instanceof LeaseState.Held held) {
            transitions.drain(held, DrainCause.EVICTED, trigger, Optional.empty());
        } else if (pool.leaseState() instanceof LeaseState.Draining draining
                && draining.cause() != DrainCause.EVICTED) {
            boolean named = !draining.trigger().cause().isAutomaticMove();
            transitions.drain(
                    draining.held(), DrainCause.EVICTED, trigger, named ? draining.successor() : Optional.empty());
        }
    }

    private CommandResult delete() {
        Optional<LeaseState.Held> held = pool.held();
        if (held.isPresent()) {
            markDeleted(new LeaseState.Deleted(held.get().grant(), held.get().deadline()));
        } else if (!(pool.leaseState() instanceof LeaseState.Deleted deleted)) {
            pool.clear(context, LeaseState.Vacant.first(context.now()));
            recordPoolChange(ChangeKind.POOL_DELETED);
        } else if (pool.isInUse()) {
            markDeleted(deleted);
        }
        return accepted();
    }

    private void markDeleted(LeaseState.Deleted deleted) {
        pool.clear(context, deleted);
        pool.recordChange(
                context,
                ChangeKind.POOL_DELETED,
                Trigger.requestedBy(requester, ChangeCause.DELETED),
                Optional.of(deleted.grant().primary()),
                Optional.empty(),
                deleted.grant().epoch().number());
    }

    /** The named instance, or else the one that ranks best. */
    private Optional<InstanceId> chooseSuccessor(Optional<InstanceId> named) {
        return named.or(() -> new Ranking(pool, context.now()).bestOther().map(Instance::id));
    }

    /** Rejection, if the named instance cannot be primary. */
    private Optional<CommandResult> rejectIneligibleTarget(Optional<InstanceId> named) {
        if (named.isEmpty()) {
            return Optional.empty();
        }
        InstanceId id = named.get();
        Optional<Instance> known = pool.instance(id);
        if (known.isEmpty()) {
            return Optional.of(unknownInstance("to", id));
        }
        if (pool.isPrimary(id)) {
            return Optional.of(rejectIneligibleTarget(id, "is primary"));
        }
        Instance instance = known.get();
        return instance.isEligible()
                ? Optional.empty()
                : Optional.of(rejectIneligibleTarget(id, instance.whyNotEligible()));
    }

    private static CommandResult rejectIneligibleTarget(InstanceId id, String why) {
        return CommandResult.Rejected.of(
                RejectionReason.UNFIT_TARGET,
                "to",
                "an instance that is live, electable, not cordoned and not primary",
                id.value() + ", which " + why);
    }

    private CommandResult noSuccessor() {
        return CommandResult.Rejected.of(
                RejectionReason.NO_SUCCESSOR,
                "pool",
                "another instance that is live, electable and not cordoned",
                pool.name().value());
    }

    private static Optional<CommandResult> rejectOutOfRange(String field, OptionalLong millis) {
        boolean fits = millis.isEmpty() || (millis.getAsLong() > 0 && millis.getAsLong() <= MAX_DURATION_MILLIS);
        return fits
                ? Optional.empty()
                : Optional.of(CommandResult.Rejected.of(
                        RejectionReason.OUT_OF_RANGE,
                        field,
                        "1 to " + MAX_DURATION_MILLIS,
                        Long.toString(millis.getAsLong())));
    }

    private ClusterTime expiry(OptionalLong millis) {
        return millis.isPresent() ? context.now().plusMillis(millis.getAsLong()) : ClusterTime.NEVER;
    }

    private CommandResult accepted() {
        ClusterTime end = pool.leaseStateDeadline();
        OptionalLong within =
                end.equals(ClusterTime.NEVER) ? OptionalLong.empty() : OptionalLong.of(end.millisSince(context.now()));
        Optional<InstanceId> successor = pool.leaseState() instanceof LeaseState.Designated designated
                ? Optional.of(designated.instance())
                : pool.target();
        return new CommandResult.OperationAccepted(holder(), successor, within);
    }

    private Optional<InstanceId> holder() {
        return pool.held().map(held -> held.grant().primary());
    }

    private void recordPoolChange(ChangeKind kind) {
        pool.recordChange(
                context,
                kind,
                Trigger.requestedBy(requester, ChangeCause.REQUESTED),
                Optional.empty(),
                Optional.empty(),
                0);
    }

    private void recordInstanceChange(ChangeKind kind, Instance instance) {
        Optional<InstanceId> id = Optional.of(instance.id());
        pool.recordChange(context, kind, Trigger.requestedBy(requester, ChangeCause.REQUESTED), id, id, 0);
    }
}
