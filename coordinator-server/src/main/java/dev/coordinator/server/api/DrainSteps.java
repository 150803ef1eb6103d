package dev.coordinator.server.api;

import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.lease.PoolView.PrimaryView;
import dev.coordinator.lease.Role;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.DrainStepKind;
import dev.coordinator.v1.PreviewDrainResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    private final List<String> drainedLabels;
    private final PreviewDrainResponse.Builder response = PreviewDrainResponse.newBuilder();
    private int steps;
    private int skipped;

    /** @param drainedLabels of all pools, each as {@code KEY=VALUE} */
    DrainSteps(LabelFilter label, boolean undo, List<String> drainedLabels) {
        this.drainedLabels = drainedLabels;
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
        boolean isStopping = instances.stream().anyMatch(each -> label.matches(each) && each.role() == Role.DRAINING);
        if (!open.isEmpty() || isStopping) {
            return Optional.of(next(pool, instances, open));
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

    private DrainStep.Builder next(PoolView pool, List<InstanceView> instances, List<InstanceView> open) {
        long handoverMillis =
                pool.settings().drainTimeoutMillis() + pool.settings().leaseTtlMillis();
        if (pool.leaseState() instanceof LeaseState.Draining || pool.leaseState() instanceof LeaseState.Designated) {
            return step(DrainStepKind.DRAIN_STEP_KIND_WAIT, "wait for the running handover")
                    .setWithinMs(handoverMillis);
        }
        List<String> ids = names(open);
        Optional<InstanceId> primary = pool.primary().map(PrimaryView::instance).filter(id -> ids.contains(id.value()));
        if (pool.pause().isPresent() && (primary.isPresent() || pool.primary().isEmpty())) {
            return step(DrainStepKind.DRAIN_STEP_KIND_SKIP, "the pool is paused, and has no primary elsewhere");
        }
        Optional<InstanceId> other = bestElsewhere(pool, instances);
        // If the instances of the host can't be primary now, it is enough that another one may return.
        boolean takesCandidate = primary.isPresent() || open.stream().anyMatch(DrainSteps::isEligible);
        boolean keepsCandidate = takesCandidate
                ? other.isPresent()
                : instances.stream()
                        .anyMatch(each -> !label.matches(each) && each.cordon().isEmpty());
        if (!keepsCandidate) {
            return step(DrainStepKind.DRAIN_STEP_KIND_SKIP, "no instance elsewhere can be primary");
        }
        if (primary.isEmpty()) {
            return step(DrainStepKind.DRAIN_STEP_KIND_CORDON, "cordon " + few(ids))
                    .addAllInstanceIds(ids);
        }
        String to = other.orElseThrow().value();
        return step(DrainStepKind.DRAIN_STEP_KIND_SWITCH_OVER, "switch over to " + to + ", then cordon " + few(ids))
                .addInstanceIds(to)
                .setWithinMs(handoverMillis);
    }

    /**
     * The highest priority elsewhere, and among equals the cluster's own choice. An instance without the label is the
     * last choice, because it may be on this host.
     */
    private Optional<InstanceId> bestElsewhere(PoolView pool, List<InstanceView> instances) {
        Set<String> drained = Stream.concat(drainedLabels.stream(), DrainedLabels.of(instances))
                .collect(Collectors.toSet());
        return instances.stream()
                .filter(each -> !label.matches(each) && isEligible(each) && each.fresh() && !hasAny(each, drained))
                .min(Comparator.comparing((InstanceView each) ->
                                !each.attributes().labels().containsKey(label.key()))
                        .thenComparingInt(each -> -each.attributes().priority())
                        .thenComparing(each -> !pool.nextInLine().contains(each.id()))
                        .thenComparingInt(each -> pool.nextInLine().indexOf(each.id())))
                .map(InstanceView::id);
    }

    private static boolean isEligible(InstanceView instance) {
        return instance.live()
                && !instance.left()
                && instance.attributes().electable()
                && instance.cordon().isEmpty()
                && instance.eviction().isEmpty();
    }

    private static boolean hasAny(InstanceView instance, Set<String> labels) {
        return instance.attributes().labels().entrySet().stream()
                .anyMatch(own -> labels.contains(own.getKey() + "=" + own.getValue()));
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
        return response.setComment(label.drainComment())
                .setDrainedLabels(String.join("\n", drainedLabels))
                .build();
    }
}
