package dev.coordinator.server.api.query;

import dev.coordinator.common.move.DrainPlan;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.server.api.query.PoolScanner.PoolVisitor;
import dev.coordinator.server.config.RequiredPools;
import dev.coordinator.time.Time;
import dev.coordinator.v1.PreviewDrainRequest;
import dev.coordinator.v1.PreviewDrainResponse;
import java.util.List;
import java.util.function.Predicate;

/** Answers {@code PreviewDrain}: checks the request, and shows the pools of this node to a {@link DrainPlan}. */
record DrainPreviews(QueryExecutor queries, PoolScanner scanner, RequiredPools required, Time time) {

    PreviewDrainResponse preview(PreviewDrainRequest request) {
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
        violations.throwIfAny();

        DrainPlan plan = new DrainPlan(request, DurationText::rough);
        Predicate<InstanceView> isConcerned = concernedBy(request);
        PoolVisitor planner = (pool, instances) -> add(pool, instances, isConcerned, plan);
        if (!request.getPool().isEmpty()) {
            return planOne(new PoolName(request.getPool()), planner, plan);
        }
        // Needs two passes, because the step of each pool depends on the cordons and primaries of all others.
        queries.catchUp(ReadConsistency.LINEARIZABLE);
        scanner.scanAndWait((pool, instances) -> survey(pool, instances, plan), queries);
        scanner.scanAndWait(planner, queries);
        return plan.response();
    }

    private static Predicate<InstanceView> concernedBy(PreviewDrainRequest request) {
        if (!request.getToSite().isEmpty()) {
            return _ -> true;
        }
        LabelFilter label = LabelFilter.parse(request.getLabel());
        return each -> label.matches(each) || label.hasDrained(each);
    }

    private PreviewDrainResponse planOne(PoolName name, PoolVisitor planner, DrainPlan plan) {
        return queries.readAndConvert(
                ReadConsistency.LINEARIZABLE,
                machine -> machine.view(name)
                        .map(view -> new PoolScanner.ScannedPool(view, PoolScanner.instances(machine, name))),
                (_, found) -> {
                    found.ifPresent(pool -> planner.visit(pool.view(), pool.instances()));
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
