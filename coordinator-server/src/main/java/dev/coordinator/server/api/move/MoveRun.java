package dev.coordinator.server.api.move;

import dev.coordinator.v1.MovePrimariesResponse;
import dev.coordinator.v1.MoveState;
import dev.coordinator.v1.PoolMove;
import io.grpc.Context;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * One move, from its plan to its result.
 *
 * <p>It works in rounds: plan, then give each pool to a {@link PoolMover} on a virtual thread. The next plan finds what
 * has changed in the meantime, and avoids the pools that have failed. A plan that the operator has confirmed is the only
 * round.
 */
final class MoveRun {

    private static final int MAX_ROUNDS = 3;

    private final MoveOrder order;
    private final MoveAccess access;
    private final MoveProgress progress;
    private final MoveTurns turns;
    private final Set<String> failed = ConcurrentHashMap.newKeySet();
    private final Set<String> done = ConcurrentHashMap.newKeySet();

    MoveRun(MoveOrder order, MoveAccess access, MoveProgress progress) {
        this.order = order;
        this.access = access;
        this.progress = progress;
        this.turns = new MoveTurns(order, access);
    }

    /** Returns the last message. */
    MovePrimariesResponse run() {
        FleetPlan first = FleetPlan.make(order, access, failed);
        first.requireKnownLabel();
        boolean isConfirmed = order.request().hasConfirmed();
        SortedMap<String, PoolMove> moves = isConfirmed ? confirmed(first) : first.moves();
        report(moves);
        if (order.request().getDryRun()) {
            return progress.finish(first.forecast());
        }
        progress.endPlan(first.forecast());
        FleetPlan plan = first;
        for (int round = 1; moves.values().stream().anyMatch(MoveRun::isPlanned); round++) {
            moveAll(plan.goal(), moves.values());
            plan = access.patiently(() -> FleetPlan.make(order, access, failed));
            if (isConfirmed) {
                moves = unconfirmed(plan);
            } else {
                moves = round < MAX_ROUNDS ? plan.moves() : withoutSteps(plan, "it keeps changing");
            }
            report(moves);
        }
        return progress.finish(plan.resultSince(first));
    }

    private SortedMap<String, PoolMove> confirmed(FleetPlan plan) {
        SortedMap<String, PoolMove> moves = unconfirmed(plan);
        for (PoolMove move : order.request().getConfirmed().getPoolsList()) {
            moves.put(
                    move.getPool(),
                    move.toBuilder().setState(MoveState.MOVE_STATE_PLANNED).build());
        }
        return moves;
    }

    private static SortedMap<String, PoolMove> unconfirmed(FleetPlan plan) {
        return withoutSteps(plan, "the confirmed plan has no step for it. " + PoolMover.PLAN_AGAIN);
    }

    private static SortedMap<String, PoolMove> withoutSteps(FleetPlan plan, String why) {
        SortedMap<String, PoolMove> moves = new TreeMap<>(plan.moves());
        moves.replaceAll(
                (pool, move) -> isPlanned(move) ? FleetPlan.outcome(pool, MoveState.MOVE_STATE_LEFT, why) : move);
        return moves;
    }

    private static boolean isPlanned(PoolMove move) {
        return move.getState() == MoveState.MOVE_STATE_PLANNED;
    }

    /** Reports a plan. It replaces the one before, but a mere note doesn't replace a result. */
    private void report(Map<String, PoolMove> moves) {
        progress.reported().stream()
                .filter(old -> old.getState() != MoveState.MOVE_STATE_UNCHANGED)
                .map(PoolMove::getPool)
                .filter(pool -> !moves.containsKey(pool) && !done.contains(pool) && !failed.contains(pool))
                .forEach(pool -> progress.report(
                        FleetPlan.outcome(pool, MoveState.MOVE_STATE_UNCHANGED, "it needs no step any more")));
        for (PoolMove move : moves.values()) {
            if (move.getState() != MoveState.MOVE_STATE_UNCHANGED || !done.contains(move.getPool())) {
                done.remove(move.getPool());
                progress.report(move);
            }
        }
    }

    private void moveAll(MoveGoal goal, Collection<PoolMove> moves) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (PoolMove plan : moves.stream().filter(MoveRun::isPlanned).toList()) {
                turns.take();
                threads.execute(Context.current().wrap(() -> move(goal, plan)));
                access.requireRunning();
            }
        }
        access.requireRunning();
    }

    private void move(MoveGoal goal, PoolMove plan) {
        try {
            new PoolMover(plan, goal, order, access, turns, progress::report)
                    .run()
                    .ifPresent(result -> {
                        (result.getState() == MoveState.MOVE_STATE_LEFT ? failed : done).add(plan.getPool());
                        progress.report(result);
                    });
        } catch (RuntimeException failure) {
            access.end(failure);
        } finally {
            turns.release();
        }
    }
}
