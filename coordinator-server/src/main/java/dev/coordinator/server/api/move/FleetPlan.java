package dev.coordinator.server.api.move;

import com.google.rpc.Code;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.api.call.ApiException;
import dev.coordinator.server.api.query.LabelFilter;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.DrainStepKind;
import dev.coordinator.v1.MovePrimariesRequest;
import dev.coordinator.v1.MoveState;
import dev.coordinator.v1.MoveSummary;
import dev.coordinator.v1.PoolMove;
import dev.coordinator.v1.Primary;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Plan of a move: what each pool needs now, as far as the caller may read. */
final class FleetPlan {

    private final MoveOrder order;
    private final MoveAccess access;
    private final FleetCensus census;
    private final MoveGoal goal;
    private final SortedMap<String, PoolMove> moves = new TreeMap<>();

    /** @param failed pools that are not tried again */
    static FleetPlan make(MoveOrder order, MoveAccess access, Set<String> failed) {
        return access.plan(() -> new FleetPlan(order, access, failed));
    }

    /** Needs several passes, because the step of each pool depends on the cordons and primaries of all others. */
    private FleetPlan(MoveOrder order, MoveAccess access, Set<String> failed) {
        this.order = order;
        this.access = access;
        MovePrimariesRequest request = order.request();
        census = new FleetCensus(order.key(), request.getPrefix());
        access.scan(census);
        goal = switch (request.getGoalCase()) {
            case DRAIN, UNDO_DRAIN -> new DrainGoal(order.drain(), request.hasUndoDrain(), order.jobs(), census);
            case TO_SITE -> new SiteGoal(request.getToSite(), order.jobs(), census);
            case EVEN_BY ->
                rebalance(pool -> failed.contains(pool) || access.denial(pool).isPresent());
            case GOAL_NOT_SET -> throw new IllegalStateException("not validated");
        };
        scan((view, instances) -> {
            census.countUndrained(instances);
            if (!failed.contains(view.name().value()) && instances.stream().anyMatch(goal::concerns)) {
                add(plannerOf(view, instances));
            }
        });
    }

    private MoveGoal rebalance(Predicate<String> stays) {
        RebalanceGoal rebalance = new RebalanceGoal(order.jobs(), census, stays);
        scan((view, instances) -> rebalance.add(plannerOf(view, instances)));
        access.compute(rebalance::assign);
        return rebalance;
    }

    private void scan(BiConsumer<PoolView, List<InstanceView>> visitor) {
        access.scan((view, instances) -> {
            if (view.name().value().startsWith(order.request().getPrefix())) {
                visitor.accept(view, instances);
            }
        });
    }

    private MovePlanner plannerOf(PoolView view, List<InstanceView> instances) {
        return MovePlanner.of(view, instances, access.time().millis());
    }

    private void add(MovePlanner pool) {
        String name = pool.pool().getName();
        goal.first(pool)
                .map(step -> describe(pool, step))
                .or(() -> goal.note(pool).map(note -> outcome(name, MoveState.MOVE_STATE_UNCHANGED, note)))
                .ifPresent(move -> moves.put(name, move));
    }

    private PoolMove describe(MovePlanner pool, DrainStep.Builder step) {
        String name = pool.pool().getName();
        Optional<String> denial = access.denial(name);
        if (denial.isPresent() || step.getKind() == DrainStepKind.DRAIN_STEP_KIND_SKIP) {
            return outcome(name, MoveState.MOVE_STATE_LEFT, denial.orElse(MovePlanner.reason(step)));
        }
        census.planMove(pool, step.getSuccessor());
        Primary primary = pool.pool().getPrimary();
        boolean handsOver =
                !step.getSuccessor().isEmpty() && !step.getSuccessor().equals(primary.getInstanceId());
        return PoolMove.newBuilder()
                .setPool(name)
                .setState(MoveState.MOVE_STATE_PLANNED)
                .setFrom(handsOver ? primary.getInstanceId() : "")
                .setTo(step.getSuccessor())
                .addAllInstanceIds(goal.instances(pool))
                .setNote(step.getWarning())
                .setJob(step.getJob())
                .setLosesLastStandby(step.getLosesLastStandby())
                .setEpoch(primary.getEpoch())
                .setLastAction(pool.pool().getLastAction())
                .build();
    }

    static PoolMove outcome(String pool, MoveState state, String note) {
        return PoolMove.newBuilder().setPool(pool).setState(state).setNote(note).build();
    }

    MoveGoal goal() {
        return goal;
    }

    /** By name. */
    SortedMap<String, PoolMove> moves() {
        return moves;
    }

    /** Ends the call if the label is probably mistyped. A site that only nodes have is accepted: instances may follow. */
    void requireKnownLabel() {
        if (order.request().hasToSite()) {
            String site = order.request().getToSite();
            NavigableSet<String> known = new TreeSet<>(census.hosts());
            access.sitesOfNodes().forEach(known::add);
            if (!known.contains(site)) {
                throw unknownLabel("No node and no instance is in the site " + site + "."
                        + (known.isEmpty()
                                ? " Instances name their site with the label site, and nodes with node.site."
                                : FleetCensus.alternatives("Sites", site, known)));
            }
            return;
        }
        Optional<String> host = LabelFilter.parse(order.drain()).value();
        boolean isKnown =
                host.map(census.hosts()::contains).orElse(!census.hosts().isEmpty());
        if (!isKnown && moves.isEmpty()) {
            throw unknownLabel(census.noInstanceWith(host));
        }
    }

    private static ApiException unknownLabel(String message) {
        return new ApiException(Code.NOT_FOUND, message, "UNKNOWN_LABEL");
    }

    /** The summary of this plan, if all its steps succeed. */
    MoveSummary forecast() {
        MoveSummary.Builder summary = withWarnings(census.summary(census, true));
        List<PoolMove> exposed =
                moves.values().stream().filter(PoolMove::getLosesLastStandby).toList();
        if (!exposed.isEmpty()) {
            summary.addWarnings("This drain leaves " + FleetCensus.count(exposed.size(), "pool") + " without a standby"
                    + (exposed.size() == 1 ? ": " : ", such as ")
                    + exposed.getFirst().getPool()
                    + ". Such a pool can't fail over.");
        }
        return summary.build();
    }

    /** The summary of a move that began with another plan, and ends with this one. */
    MoveSummary resultSince(FleetPlan first) {
        return withWarnings(census.summary(first.census, false)).build();
    }

    private MoveSummary.Builder withWarnings(MoveSummary.Builder summary) {
        summary.addAllWarnings(census.warnings(order.drain())).setSeesAllPools(access.seesAllPools());
        // Whether other pools exist is itself hidden from this caller.
        return access.seesAllPools()
                ? summary
                : summary.addWarnings("You may read only some pools. Other pools may remain as they are.");
    }
}
