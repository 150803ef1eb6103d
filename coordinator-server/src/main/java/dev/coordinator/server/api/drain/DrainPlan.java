package dev.coordinator.server.api.drain;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.v1.DrainNote;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.DrainStepKind;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PreviewDrainRequest;
import dev.coordinator.v1.PreviewDrainResponse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Next steps of the drain of a host, one for each pool. It chooses the successors; {@link PoolDrain} decides the rest.
 *
 * <p>First count the cordons and primaries of all pools, then add the pools in the order of their names. Not
 * thread-safe.
 */
public final class DrainPlan {

    public static final int MAX_DRAINED_LABELS = 100;

    private static final int MAX_STEPS = 1_000;
    private static final int MAX_SKIPPED = 100;
    private static final int MAX_NOTES = 100;

    private final PreviewDrainRequest request;
    private final String key;
    private final String value;

    /**
     * Labels whose drain has cordoned an instance, each as {@code KEY=VALUE}. An instance that joins on a drained host
     * has no cordon, so only the other instances with its label show that it should not become primary.
     */
    private final Set<String> drainedLabels = new TreeSet<>();

    /** Number of primaries by host, including the moves that are planned so far. */
    private final Map<String, Integer> primaries = new HashMap<>();

    private final PreviewDrainResponse.Builder response = PreviewDrainResponse.newBuilder();
    private int steps;
    private int skipped;

    /** @param request with a label of the form {@code KEY=VALUE} */
    public DrainPlan(PreviewDrainRequest request) {
        this.request = request;
        int equals = request.getLabel().indexOf('=');
        this.key = request.getLabel().substring(0, equals);
        this.value = request.getLabel().substring(equals + 1);
        if (!request.getPool().isEmpty()) {
            request.getDrainedLabels().lines().forEach(drainedLabels::add);
        }
    }

    /** Comment by which the cordons of the drain of {@code KEY=VALUE} are recognized. */
    public static String comment(String label) {
        return "drain " + label;
    }

    /** Whether a cordon with this comment belongs to the drain of {@code KEY=VALUE}. A reason may follow a colon. */
    public static boolean isCordonOf(String label, String comment) {
        return (comment + ": ").startsWith(comment(label) + ": ");
    }

    /** Counts a cordoned instance with these labels. */
    public void countCordon(Map<String, String> labels, String comment) {
        labels.forEach((name, text) -> {
            if (drainedLabels.size() < MAX_DRAINED_LABELS && isCordonOf(name + "=" + text, comment)) {
                drainedLabels.add(name + "=" + text);
            }
        });
    }

    /** Counts a primary with these labels. */
    public void countPrimary(Map<String, String> labels) {
        primaries.merge(labels.getOrDefault(key, ""), 1, Integer::sum);
    }

    /** Adds the next step of a pool, if it needs one. */
    public void add(Pool pool, List<Instance> instances) {
        if (!pool.getName().startsWith(request.getPrefix())) {
            return;
        }
        instances.stream()
                .filter(Instance::hasCordon)
                .forEach(each ->
                        countCordon(each.getLabelsMap(), each.getCordon().getComment()));
        Optional<Instance> successor = bestElsewhere(pool, instances);
        PoolDrain drain = new PoolDrain(pool, instances, request.getLabel(), this::isOnHost);
        Optional<DrainStep.Builder> next = request.getUndo()
                ? drain.undo()
                : drain.next(successor, request.getInterruptJobs(), request.getHoldsJobs());
        if (next.filter(step -> !step.getSuccessor().isEmpty()).isPresent()) {
            countPrimary(successor.orElseThrow().getLabelsMap());
        }
        // Pools of earlier pages were planned too, because their successors count.
        if (pool.getName().compareTo(request.getPageToken()) < 0) {
            return;
        }
        next.ifPresentOrElse(
                step -> addStep(step.setPool(pool.getName())),
                () -> drain.note().ifPresent(text -> addNote(pool.getName(), text)));
    }

    private void addStep(DrainStep.Builder step) {
        boolean fits =
                step.getKind() == DrainStepKind.DRAIN_STEP_KIND_SKIP ? skipped++ < MAX_SKIPPED : steps++ < MAX_STEPS;
        if (fits) {
            response.addSteps(step);
        } else if (!response.getTruncated()) {
            response.setTruncated(true).setNextPageToken(step.getPool());
        }
    }

    private void addNote(String pool, String text) {
        if (response.getNotesCount() < MAX_NOTES) {
            response.addNotes(DrainNote.newBuilder().setPool(pool).setText(text));
        }
    }

    private boolean isOnHost(Instance instance) {
        return instance.containsLabels(key) && instance.getLabelsOrThrow(key).equals(value);
    }

    /**
     * The highest priority elsewhere, in the preferred site if possible. Among equals, the one whose host has the fewest primaries, and then the cluster's
     * own choice. An instance without the label is the last choice, because it may be on the drained host.
     */
    private Optional<Instance> bestElsewhere(Pool pool, List<Instance> instances) {
        List<String> nextInLine = pool.getNextInLineList();
        return instances.stream()
                .filter(each -> !isOnHost(each) && PoolDrain.isEligible(each) && each.getFresh())
                .filter(each -> each.getLabelsMap().entrySet().stream()
                        .noneMatch(label -> drainedLabels.contains(label.getKey() + "=" + label.getValue())))
                .min(Comparator.comparing((Instance each) -> !each.containsLabels(key))
                        .thenComparing(each -> !isInPreferredSite(pool, each))
                        .thenComparing(Instance::getPriority, Comparator.reverseOrder())
                        .thenComparing(each -> !each.getInstanceId().equals(request.getPlannedSuccessor()))
                        .thenComparingInt(each -> primaries.getOrDefault(each.getLabelsOrDefault(key, ""), 0))
                        .thenComparing(each -> !nextInLine.contains(each.getInstanceId()))
                        .thenComparingInt(each -> nextInLine.indexOf(each.getInstanceId())));
    }

    private static boolean isInPreferredSite(Pool pool, Instance instance) {
        return !pool.getPreferredSite().isEmpty()
                && pool.getPreferredSite().equals(instance.getLabelsOrDefault(SiteName.LABEL, ""));
    }

    public PreviewDrainResponse response() {
        return response.setComment(comment(request.getLabel()))
                .setDrainedLabels(String.join("\n", drainedLabels))
                .build();
    }
}
