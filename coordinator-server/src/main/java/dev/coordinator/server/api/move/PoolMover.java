package dev.coordinator.server.api.move;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.common.work.StartWatch;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.api.call.ApiException;
import dev.coordinator.server.api.jobstatus.JobTiming;
import dev.coordinator.server.api.move.MoveAccess.PoolReading;
import dev.coordinator.server.api.text.ChangeText;
import dev.coordinator.server.api.text.RefusalText;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.MoveState;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolMove;
import dev.coordinator.v1.Primary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Steps of one pool, on a thread of its own: read the pool, ask the goal for the next step, and perform it.
 *
 * <p>It does what the plan has shown, or stops. Each command holds only for the pool as it was just read. So after an
 * unknown outcome, or in a repeated call, it is enough to read again.
 */
final class PoolMover {

    static final String PLAN_AGAIN = "Start again to see the new plan";

    /** Of commands that have failed, or that have not brought the pool closer to the goal. */
    private static final int MAX_SETBACKS = 10;

    private static final Duration POLL = Duration.ofSeconds(1);

    private final PoolMove plan;
    private final MoveGoal goal;
    private final MoveOrder order;
    private final MoveAccess access;
    private final MoveTurns turns;
    private final Consumer<PoolMove> progress;
    private final Set<String> instances = new LinkedHashSet<>();
    private final List<String> notes = new ArrayList<>();
    private final Semaphore handoverEnded = new Semaphore(0);
    private boolean hasSwitched;
    private String newPrimary = "";
    private int setbacks;

    PoolMover(
            PoolMove plan,
            MoveGoal goal,
            MoveOrder order,
            MoveAccess access,
            MoveTurns turns,
            Consumer<PoolMove> progress) {
        this.plan = plan;
        this.goal = goal;
        this.order = order;
        this.access = access;
        this.turns = turns;
        this.progress = progress;
    }

    /** End of the steps before the goal is reached. Its message is for the operator. */
    private static final class StoppedException extends RuntimeException {

        /** Whether the pool is no longer as planned, so that another plan may succeed. */
        private final boolean isOutdated;

        StoppedException(String why, boolean isOutdated) {
            super(why, null, false, false);
            this.isOutdated = isOutdated;
        }
    }

    private static StoppedException failed(String why) {
        return new StoppedException(why, false);
    }

    private static StoppedException outdated(String why) {
        return new StoppedException(why, true);
    }

    /** Returns the result; empty if the pool needs a new plan. */
    Optional<PoolMove> run() {
        PoolName name = new PoolName(plan.getPool());
        access.handovers().add(name, handoverEnded);
        try {
            reachGoal();
            return Optional.of(result(MoveState.MOVE_STATE_DONE));
        } catch (StoppedException stop) {
            if (stop.isOutdated && !order.request().hasConfirmed()) {
                return Optional.empty();
            }
            notes.add(stop.getMessage() + (stop.isOutdated ? ". " + PLAN_AGAIN : ""));
            return Optional.of(result(MoveState.MOVE_STATE_LEFT));
        } finally {
            access.handovers().remove(name, handoverEnded);
        }
    }

    private PoolMove result(MoveState state) {
        return FleetPlan.outcome(plan.getPool(), state, String.join("; ", notes)).toBuilder()
                .setFrom(newPrimary.isEmpty() ? "" : plan.getFrom())
                .setTo(newPrimary)
                .addAllInstanceIds(instances)
                .build();
    }

    /** Ends, because each step cordons another instance, counts as a setback, or uses up the time for jobs. */
    private void reachGoal() {
        while (true) {
            PoolReading now = order.request().hasUndoDrain() ? read() : awaitHandover();
            if (hasSwitched) {
                requireSuccessor(now);
            }
            Primary primary = now.pool().getPrimary();
            if (newPrimary.isEmpty()
                    && !plan.getTo().isEmpty()
                    && now.pool().hasPrimary()
                    && primary.getEpoch() != plan.getEpoch()) {
                newPrimary = primary.getInstanceId();
                now = awaitStart(now);
            }
            Optional<DrainStep.Builder> next = goal.next(now.planner(), plan.getTo());
            if (next.isEmpty()) {
                return;
            }
            requireAsPlanned(now);
            perform(next.get(), now.pool());
            if (next.get().getInstanceIdsCount() > 0
                    && instances.containsAll(next.get().getInstanceIdsList())) {
                return; // The cordons come last, and the next plan checks the result.
            }
        }
    }

    private PoolReading read() {
        requirePermission();
        return access.read(plan).orElseThrow(() -> outdated("it no longer exists"));
    }

    private void requirePermission() {
        access.denial(plan.getPool()).ifPresent(denial -> {
            throw failed(denial);
        });
    }

    /** Reads the pool when no handover is running. That may also be one that an earlier call has started. */
    private PoolReading awaitHandover() {
        long beganNanos = access.time().nanoTime();
        PoolReading now = read();
        while (now.planner().isMoving()) {
            // The primary stops or its lease ends; then two chosen instances may fail to check in.
            var settings = now.pool().getSettings();
            if (access.time().since(beganNanos).toMillis()
                    > settings.getDrainTimeoutMs() + 3 * settings.getLeaseTtlMs()) {
                throw failed("its handover has not ended. To see why: coordctl explain " + plan.getPool());
            }
            now = readAgain();
        }
        return now;
    }

    private PoolReading readAgain() {
        access.await(handoverEnded, POLL);
        return read();
    }

    /** A switchover that has failed isn't tried again: that would stop the same work a second time. */
    private void requireSuccessor(PoolReading now) {
        if (!now.pool().hasPrimary()) {
            throw failed("no instance has taken over. To see why: coordctl explain " + plan.getPool());
        }
        if (now.pool().getPrimary().getInstanceId().equals(plan.getFrom())) {
            throw failed(now.history().reversed().stream()
                            .filter(change ->
                                    change.kind() == ChangeKind.DRAIN_CALLED_OFF || change.kind() == ChangeKind.GRANTED)
                            .map(ChangeText::of)
                            .findFirst()
                            .orElse("the handover was cancelled")
                    + ". To force it: coordctl failover " + plan.getPool());
        }
    }

    /** Waits until the group of the new primary runs, so that the old host isn't cordoned while it is still needed. */
    private PoolReading awaitStart(PoolReading granted) {
        workOf(granted, plan.getFrom()).killIn(plan.getEpoch()).ifPresent(notes::add);
        if (!workOf(granted, newPrimary).isGroup()) {
            return granted;
        }
        long epoch = granted.pool().getPrimary().getEpoch();
        StartWatch start = new StartWatch(newPrimary, access.time());
        PoolReading now = granted;
        while (!start.see(workOf(now, newPrimary).sightingIn(now.pool(), epoch))) {
            now = readAgain();
        }
        if (!start.isSuccess()) {
            throw failed("its lease was handed over. " + start.text());
        }
        return awaitHandover();
    }

    private static ReportedWork workOf(PoolReading reading, String instance) {
        return new ReportedWork(reading.planner().instance(instance).orElse(Instance.getDefaultInstance()));
    }

    /** The rule of every preview: no other primary, and no action of an operator. What this move has done doesn't count. */
    private void requireAsPlanned(PoolReading now) {
        List<Change> foreign = now.actions().stream()
                .filter(action -> !action.trigger().requester().equals(order.requester()))
                .toList();
        RefusalText.ofAction(foreign).ifPresent(why -> {
            throw outdated(why);
        });
        Primary primary = now.pool().getPrimary();
        boolean hasArrived = now.pool().hasPrimary() && primary.getInstanceId().equals(plan.getTo());
        if (primary.getEpoch() != plan.getEpoch() && !hasArrived) {
            throw outdated(RefusalText.ofNewPrimary(now.history()).orElse("its primary has changed"));
        }
    }

    private void perform(DrainStep.Builder step, Pool pool) {
        switch (step.getKind()) {
            case DRAIN_STEP_KIND_SKIP -> throw outdated(MovePlanner.reason(step));
            case DRAIN_STEP_KIND_SWITCH_OVER, DRAIN_STEP_KIND_WAIT -> handOver(step, pool);
            case DRAIN_STEP_KIND_CORDON ->
                change(pool, step, "Cordon", id -> new Operation.Cordon(id, OptionalLong.empty()));
            case DRAIN_STEP_KIND_UNCORDON -> change(pool, step, "Uncordon", Operation.Uncordon::new);
            case DRAIN_STEP_KIND_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalStateException("no step: " + step);
        }
    }

    /** Switches over, or does what must come first to spare a job. */
    private void handOver(DrainStep.Builder step, Pool pool) {
        if (!step.getSuccessor().equals(plan.getTo())) {
            throw outdated(step.getSuccessor() + " would take over by now"
                    + (plan.getTo().isEmpty() ? "" : ", instead of " + plan.getTo()));
        }
        if (step.getHoldJobs() && JobTiming.busyJob(pool).isEmpty()) {
            // A run may start just before the hold, so the pool is read again.
            holdJobs(pool);
            countSetback("its jobs can't be held back. Try again, or use --interrupt-jobs");
        } else if (!step.getJob().isEmpty()) {
            awaitJob(step, pool);
        } else {
            Operation switchover = new Operation.Switchover(
                    Optional.of(InstanceId.of(plan.getTo())), order.request().getInterruptJobs());
            hasSwitched = operate(pool, switchover, "SwitchOver", "to: \"" + plan.getTo() + "\"");
            if (!step.getWarning().isEmpty() && !notes.contains(step.getWarning())) {
                notes.add(step.getWarning());
            }
            if (hasSwitched) {
                access.await(handoverEnded, POLL);
            }
        }
    }

    private void awaitJob(DrainStep.Builder step, Pool pool) {
        if (turns.isTimeForJobsOver()) {
            throw failed("its job " + step.getJob()
                    + " is still running. Try again later, or use --wait-for-jobs or --interrupt-jobs");
        }
        if (step.getHoldJobs()) {
            holdJobs(pool);
        }
        progress.accept(plan.toBuilder().setJob(step.getJob()).build());
        turns.pauseForJob();
    }

    /** Lets the primary start no run for a while, so that it can be moved between two runs. */
    private void holdJobs(Pool pool) {
        operate(pool, new Operation.HoldJobs(), "HoldJobs", "");
    }

    /** Changes one instance. Its action ends the condition under which the others could be changed. */
    private void change(Pool pool, DrainStep.Builder step, String call, Function<InstanceId, Operation> operation) {
        String id = step.getInstanceIds(0);
        boolean isApplied = operate(pool, operation.apply(InstanceId.of(id)), call, "instance_id: \"" + id + "\"");
        if (isApplied && (!instances.add(id) || instances.size() > ClusterLimits.FIXED.instancesPerPool())) {
            countSetback("it keeps changing");
        }
    }

    /** Returns whether the operation was certainly applied. */
    @CanIgnoreReturnValue
    private boolean operate(Pool pool, Operation operation, String call, String request) {
        requirePermission();
        Optional<ApiException> error = access.operate(pool, operation, call, request);
        error.ifPresent(failure -> {
            countSetback(failure.status().getMessage());
            if (MoveAccess.mayPass(failure)) {
                access.sleep(POLL);
            }
        });
        return error.isEmpty();
    }

    private void countSetback(String why) {
        if (++setbacks > MAX_SETBACKS) {
            throw failed(why);
        }
    }
}
