package dev.coordinator.server.api.query;

import dev.coordinator.common.move.DrainPlan;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.call.Responder;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.server.api.query.PoolScanner.PoolVisitor;
import dev.coordinator.server.config.RequiredPools;
import dev.coordinator.time.Time;
import dev.coordinator.v1.PreviewDrainRequest;
import dev.coordinator.v1.PreviewDrainResponse;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Answers {@code PreviewDrain}: checks the request, and shows the pools of this node to a {@link DrainPlan}. */
final class DrainPreviews {

    private final QueryExecutor queries;
    private final PoolScanner scanner;
    private final RequiredPools required;
    private final Time time;

    private record PoolWithInstances(PoolView view, List<InstanceView> instances) {}

    private record InstanceVisitor(BiConsumer<PoolView, List<InstanceView>> action) implements PoolVisitor {

        @Override
        public boolean needsInstances() {
            return true;
        }

        @Override
        public void visit(PoolView pool, List<InstanceView> instances) {
            action.accept(pool, instances);
        }
    }

    DrainPreviews(QueryExecutor queries, PoolScanner scanner, RequiredPools required, Time time) {
        this.queries = queries;
        this.scanner = scanner;
        this.required = required;
        this.time = time;
    }

    void preview(PreviewDrainRequest request, Responder<PreviewDrainResponse> responder) {
        FieldViolations violations = new FieldViolations();
        if (request.getToSite().isEmpty()) {
            violations.requireText("label", request.getLabel(), LabelFilter.MAX_CHARACTERS);
            violations.require(request.getLabel().indexOf('=') > 0, "label", "KEY=VALUE", request.getLabel());
        } else {
            violations.require(SiteName.isValid(request.getToSite()), "to_site", SiteName.RULE, request.getToSite());
            violations.require(request.getLabel().isEmpty(), "label", "empty with to_site", request.getLabel());
            violations.require(!request.getUndo(), "undo", "false with to_site", true);
        }
        if (!request.getPool().isEmpty()) {
            violations.requirePool(request.getPool());
        }
        long drainedLabels = request.getDrainedLabels().lines().count();
        violations.require(
                drainedLabels <= DrainPlan.MAX_DRAINED_LABELS,
                "drained_labels",
                "at most " + DrainPlan.MAX_DRAINED_LABELS + " lines",
                drainedLabels);
        violations.validated(() -> new DrainPlan(request, DurationText::rough)).ifValid(responder, plan -> {
            Predicate<InstanceView> isConcerned = concernedBy(request);
            if (request.getPool().isEmpty()) {
                planAll(isConcerned, plan, responder);
            } else {
                planOne(new PoolName(request.getPool()), isConcerned, plan, responder);
            }
        });
    }

    private static Predicate<InstanceView> concernedBy(PreviewDrainRequest request) {
        if (!request.getToSite().isEmpty()) {
            return any -> true;
        }
        LabelFilter label = LabelFilter.parse(request.getLabel());
        return each -> label.matches(each) || label.hasDrained(each);
    }

    /** Needs two passes, because the step of each pool depends on the cordons and primaries of all others. */
    private void planAll(
            Predicate<InstanceView> isConcerned, DrainPlan plan, Responder<PreviewDrainResponse> responder) {
        Caller caller = Caller.current();
        Runnable secondPass = () -> scan(
                caller,
                (pool, instances) -> add(pool, instances, isConcerned, plan),
                () -> responder.buildAndSend(plan::response),
                responder);
        queries.run(
                ReadConsistency.LINEARIZABLE,
                LeaseStateMachine::pools,
                responder,
                (logIndex, pools) ->
                        scan(caller, (pool, instances) -> survey(pool, instances, plan), secondPass, responder));
    }

    private void scan(
            Caller caller, BiConsumer<PoolView, List<InstanceView>> action, Runnable done, Responder<?> responder) {
        scanner.scan(caller, new InstanceVisitor(action), done, failure -> responder.fail(queries.toError(failure)));
    }

    private void planOne(
            PoolName name,
            Predicate<InstanceView> isConcerned,
            DrainPlan plan,
            Responder<PreviewDrainResponse> responder) {
        queries.read(
                ReadConsistency.LINEARIZABLE,
                machine -> machine.view(name)
                        .map(view -> new PoolWithInstances(view, PoolScanner.instances(machine, name))),
                responder,
                (logIndex, found) -> {
                    found.ifPresent(pool -> add(pool.view(), pool.instances(), isConcerned, plan));
                    return plan.response();
                });
    }

    private static void survey(PoolView pool, List<InstanceView> instances, DrainPlan plan) {
        for (InstanceView instance : instances) {
            instance.cordon()
                    .ifPresent(cordon -> plan.countCordon(
                            instance.attributes().labels(), cordon.requester().comment()));
            if (pool.primary()
                    .filter(primary -> primary.instance().equals(instance.id()))
                    .isPresent()) {
                plan.countPrimary(instance.attributes().labels());
            }
        }
    }

    /** Most pools of a large cluster have no instance on the host, and are not converted. */
    private void add(PoolView pool, List<InstanceView> instances, Predicate<InstanceView> isConcerned, DrainPlan plan) {
        if (plan.needs(pool.name().value()) && instances.stream().anyMatch(isConcerned)) {
            plan.add(
                    PoolProtoMapper.pool(pool, required, time.millis()),
                    instances.stream().map(PoolProtoMapper::instance).toList());
        }
    }
}
