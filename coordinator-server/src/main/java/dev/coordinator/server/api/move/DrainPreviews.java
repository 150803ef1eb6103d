package dev.coordinator.server.api.move;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.move.MovePlanner.JobCare;
import dev.coordinator.server.api.query.LabelFilter;
import dev.coordinator.server.api.query.PoolScanner;
import dev.coordinator.time.Time;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.DrainStepKind;
import dev.coordinator.v1.PreviewDrainRequest;
import dev.coordinator.v1.PreviewDrainResponse;
import java.util.List;
import java.util.Optional;

/** Answers {@code PreviewDrain}, with which {@code coordctl} 2.0.0 drains a host during a rolling upgrade. */
public record DrainPreviews(QueryExecutor queries, PoolScanner scanner, Time time) {

    private static final int MAX_STEPS = 1_000;
    private static final int MAX_SKIPPED = 100;
    private static final int MAX_NOTES = 100;

    public PreviewDrainResponse preview(PreviewDrainRequest request) {
        validate(request);
        PreviewPage page = new PreviewPage(request);
        if (request.getPool().isEmpty()) {
            queries.catchUp(ReadConsistency.LINEARIZABLE);
            scanner.scanAndWait(page.census, queries);
            scanner.scanAndWait(page::add, queries);
            return page.response();
        }
        PoolName name = new PoolName(request.getPool());
        request.getDrainedLabels().lines().forEach(page.census::addDrainedLabel);
        return queries.readAndConvert(
                ReadConsistency.LINEARIZABLE,
                machine -> machine.view(name)
                        .map(view -> new PoolScanner.ScannedPool(view, PoolScanner.instances(machine, name))),
                (_, found) -> {
                    found.ifPresent(pool -> {
                        page.census.visit(pool.view(), pool.instances());
                        page.add(pool.view(), pool.instances());
                    });
                    return page.response();
                });
    }

    private static void validate(PreviewDrainRequest request) {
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
                drainedLabels <= FleetCensus.MAX_DRAINED_LABELS,
                "drained_labels",
                "at most " + FleetCensus.MAX_DRAINED_LABELS + " lines",
                drainedLabels);
        violations.throwIfAny();
    }

    /** One response. The pools of earlier pages are planned too, because their successors count. */
    private final class PreviewPage {

        private final PreviewDrainRequest request;
        private final boolean isDrain;
        private final FleetCensus census;
        private final MoveGoal goal;
        private final PreviewDrainResponse.Builder response = PreviewDrainResponse.newBuilder();
        private int steps;
        private int skipped;

        PreviewPage(PreviewDrainRequest request) {
            this.request = request;
            this.isDrain = request.getToSite().isEmpty();
            this.census = new FleetCensus(LabelFilter.parse(request.getLabel()).key(), "");
            JobCare spared = request.getHoldsJobs() ? JobCare.HOLD : JobCare.WAIT;
            JobCare jobs = request.getInterruptJobs() ? JobCare.INTERRUPT : spared;
            this.goal = isDrain
                    ? new DrainGoal(request.getLabel(), request.getUndo(), jobs, census)
                    : new SiteGoal(request.getToSite(), jobs, census);
        }

        void add(PoolView view, List<InstanceView> instances) {
            String name = view.name().value();
            if (!name.startsWith(request.getPrefix()) || instances.stream().noneMatch(goal::concerns)) {
                return;
            }
            MovePlanner pool = MovePlanner.of(view, instances, time.millis());
            Optional<DrainStep.Builder> next = goal.next(pool, request.getPlannedSuccessor());
            next.ifPresent(step -> census.planMove(pool, step.getSuccessor()));
            if (name.compareTo(request.getPageToken()) < 0) {
                return;
            }
            if (next.isPresent()) {
                addStep(next.get()
                        .setPool(name)
                        .setEpoch(pool.pool().getPrimary().getEpoch()));
            } else if (response.getNotesCount() < MAX_NOTES) {
                goal.note(pool)
                        .ifPresent(
                                text -> response.addNotesBuilder().setPool(name).setText(text));
            }
        }

        private void addStep(DrainStep.Builder step) {
            boolean isSkip = isDrain && step.getKind() == DrainStepKind.DRAIN_STEP_KIND_SKIP;
            if (isSkip ? skipped++ < MAX_SKIPPED : steps++ < MAX_STEPS) {
                response.addSteps(step);
            } else if (!response.getTruncated()) {
                response.setTruncated(true).setNextPageToken(step.getPool());
            }
        }

        PreviewDrainResponse response() {
            return response.setComment(isDrain ? LabelFilter.drainComment(request.getLabel()) : "")
                    .setDrainedLabels(String.join("\n", census.drainedLabels()))
                    .build();
        }
    }
}
