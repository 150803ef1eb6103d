package dev.coordinator.server.api;

import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.lease.PoolView.PrimaryView;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.DrainStepKind;
import dev.coordinator.v1.PreviewDrainResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Next steps of the drain of a host, one for each pool.
 *
 * <p>A primary is switched over before it is cordoned: a switchover that fails leaves it primary, and a cordon would
 * not. A pool is never left without a candidate, and a cordon of another origin is never replaced or lifted.
 */
final class DrainSteps implements PoolScanner.PoolVisitor {

    private static final int MAX_STEPS = 1_000;
    private static final int MAX_SKIPPED = 100;

    private final LabelFilter label;
    private final boolean undo;
    private final PreviewDrainResponse.Builder response = PreviewDrainResponse.newBuilder();
    private int steps;
    private int skipped;

    DrainSteps(LabelFilter label, boolean undo) {
        this.label = label;
        this.undo = undo;
    }

    @Override
    public boolean needsInstances() {
        return true;
    }

    @Override
    public void visit(PoolView pool, List<InstanceView> instances) {
        Optional<DrainStep.Builder> next = undo ? uncordon(instances) : drain(pool, instances);
        next.ifPresent(step -> {
            boolean fits = step.getKind() == DrainStepKind.DRAIN_STEP_KIND_SKIP
                    ? skipped++ < MAX_SKIPPED
                    : steps++ < MAX_STEPS;
            if (fits) {
                response.addSteps(step.setPool(pool.name().value()));
            } else {
                response.setTruncated(true);
            }
        });
    }

    private Optional<DrainStep.Builder> uncordon(List<InstanceView> instances) {
        List<String> drained =
                names(instances.stream().filter(label::hasDrained).toList());
        return drained.isEmpty()
                ? Optional.empty()
                : Optional.of(step(DrainStepKind.DRAIN_STEP_KIND_UNCORDON, "uncordon " + few(drained))
                        .addAllInstanceIds(drained));
    }

    private Optional<DrainStep.Builder> drain(PoolView pool, List<InstanceView> instances) {
        List<InstanceView> open = instances.stream()
                .filter(each -> label.matches(each) && each.cordon().isEmpty())
                .toList();
        if (!open.isEmpty()) {
            return Optional.of(next(pool, instances, names(open)));
        }
        return instances.stream()
                .filter(each -> label.matches(each)
                        && each.cordon()
                                .filter(cordon -> cordon.remainingMillis().isPresent())
                                .isPresent())
                .findFirst()
                .map(each ->
                        step(DrainStepKind.DRAIN_STEP_KIND_SKIP, each.id() + " has another cordon, which expires"));
    }

    private DrainStep.Builder next(PoolView pool, List<InstanceView> instances, List<String> open) {
        long handoverMillis =
                pool.settings().drainTimeoutMillis() + pool.settings().leaseTtlMillis();
        if (pool.leaseState() instanceof LeaseState.Draining || pool.leaseState() instanceof LeaseState.Designated) {
            return step(DrainStepKind.DRAIN_STEP_KIND_WAIT, "wait for the running handover")
                    .setWithinMs(handoverMillis);
        }
        Optional<InstanceId> other = bestElsewhere(pool, instances);
        if (other.isEmpty()) {
            return step(DrainStepKind.DRAIN_STEP_KIND_SKIP, "no instance elsewhere can be primary");
        }
        Optional<InstanceId> primary =
                pool.primary().map(PrimaryView::instance).filter(id -> open.contains(id.value()));
        if (primary.isEmpty()) {
            return step(DrainStepKind.DRAIN_STEP_KIND_CORDON, "cordon " + few(open))
                    .addAllInstanceIds(open);
        }
        if (pool.pause().isPresent()) {
            return step(DrainStepKind.DRAIN_STEP_KIND_SKIP, "the pool is paused, and " + primary.get() + " is primary");
        }
        return step(
                        DrainStepKind.DRAIN_STEP_KIND_SWITCH_OVER,
                        "switch over to " + other.get() + ", then cordon " + few(open))
                .addInstanceIds(other.get().value())
                .setWithinMs(handoverMillis);
    }

    /** The cluster's own choice if that is elsewhere, otherwise the highest priority. */
    private Optional<InstanceId> bestElsewhere(PoolView pool, List<InstanceView> instances) {
        List<InstanceId> candidates = instances.stream()
                .filter(each -> !label.matches(each)
                        && !isOnDrainedHost(each, instances)
                        && each.fresh()
                        && !each.left()
                        && each.attributes().electable()
                        && each.cordon().isEmpty()
                        && each.eviction().isEmpty())
                .sorted(Comparator.comparingInt(
                                (InstanceView each) -> each.attributes().priority())
                        .reversed())
                .map(InstanceView::id)
                .toList();
        return pool.nextInLine().stream()
                .filter(candidates::contains)
                .findFirst()
                .or(() -> candidates.stream().findFirst());
    }

    /** An instance that joins a drained host has no cordon, but the one that it replaces has. */
    private static boolean isOnDrainedHost(InstanceView instance, List<InstanceView> instances) {
        return instance.attributes().labels().entrySet().stream()
                .map(own -> new LabelFilter(own.getKey(), Optional.of(own.getValue())))
                .anyMatch(host -> instances.stream().anyMatch(host::hasDrained));
    }

    private static DrainStep.Builder step(DrainStepKind kind, String text) {
        return DrainStep.newBuilder().setKind(kind).setText(text);
    }

    private static List<String> names(List<InstanceView> instances) {
        return instances.stream().map(each -> each.id().value()).toList();
    }

    private static String few(List<String> names) {
        return names.size() <= 3 ? String.join(", ", names) : names.size() + " instances";
    }

    PreviewDrainResponse response() {
        return response.setComment(label.drainComment()).build();
    }
}
