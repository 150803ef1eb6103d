package dev.coordinator.common.move;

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
import java.util.function.LongFunction;

/**
 * Next steps of the drain of a host, or of the move into a site, one for each pool. For a drain, it spreads the
 * successors over the hosts, and {@link PoolDrain} decides the rest. Both follow the rules of {@link MovePlanner}.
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
    private final LongFunction<String> durationText;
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

    /**
     * Begins a plan.
     *
     * @param request with a label of the form {@code KEY=VALUE}, or else with a site
     * @param durationText writes milliseconds for people
     */
    public DrainPlan(PreviewDrainRequest request, LongFunction<String> durationText) {
        this.request = request;
        this.durationText = durationText;
        int equals = request.getLabel().indexOf('=');
        this.key = request.getLabel().substring(0, Math.max(0, equals));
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

    private boolean isDrain() {
        return request.getToSite().isEmpty();
    }

    /** Whether {@link #add} needs this pool. A drain plans those of earlier pages too, because their successors count. */
    public boolean needs(String pool) {
        return pool.startsWith(request.getPrefix())
                && (isDrain() || (!isOfEarlierPage(pool) && !response.getTruncated()));
    }

    private boolean isOfEarlierPage(String pool) {
        return pool.compareTo(request.getPageToken()) < 0;
    }

    /** Adds the next step of a pool, if it needs one. */
    public void add(Pool pool, List<Instance> instances) {
        if (!needs(pool.getName())) {
            return;
        }
        instances.stream()
                .filter(Instance::hasCordon)
                .forEach(each ->
                        countCordon(each.getLabelsMap(), each.getCordon().getComment()));
        if (isDrain()) {
            addDrain(pool, instances);
        } else {
            new MovePlanner(pool, instances).intoSite(request, drainedLabels).ifPresent(step -> addStep(pool, step));
        }
    }

    private void addDrain(Pool pool, List<Instance> instances) {
        Optional<Instance> successor = bestElsewhere(new MovePlanner(pool, instances));
        PoolDrain drain = new PoolDrain(pool, instances, request, this::isOnHost, durationText);
        Optional<DrainStep.Builder> next = request.getUndo() ? drain.undo() : drain.next(successor);
        if (next.filter(step -> !step.getSuccessor().isEmpty()).isPresent()) {
            countPrimary(successor.orElseThrow().getLabelsMap());
        }
        if (isOfEarlierPage(pool.getName())) {
            return;
        }
        next.ifPresentOrElse(
                step -> addStep(pool, step), () -> drain.note().ifPresent(text -> addNote(pool.getName(), text)));
    }

    private void addStep(Pool pool, DrainStep.Builder step) {
        step.setPool(pool.getName()).setEpoch(pool.getPrimary().getEpoch());
        boolean isSkip = isDrain() && step.getKind() == DrainStepKind.DRAIN_STEP_KIND_SKIP;
        boolean fits = isSkip ? skipped++ < MAX_SKIPPED : steps++ < MAX_STEPS;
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
     * A candidate of the best rank elsewhere. Among equals, the one whose host has the fewest primaries, and then the
     * cluster's own choice. An instance without the label is the last choice, because it may be on the drained host.
     */
    private Optional<Instance> bestElsewhere(MovePlanner move) {
        return move.candidates(drainedLabels).stream()
                .filter(each -> !isOnHost(each))
                .min(Comparator.comparing((Instance each) -> !each.containsLabels(key))
                        .thenComparing(move.byRank())
                        .thenComparing(each -> !each.getInstanceId().equals(request.getPlannedSuccessor()))
                        .thenComparingInt(each -> primaries.getOrDefault(each.getLabelsOrDefault(key, ""), 0))
                        .thenComparing(move.byPlaceInLine()));
    }

    public PreviewDrainResponse response() {
        return response.setComment(isDrain() ? comment(request.getLabel()) : "")
                .setDrainedLabels(String.join("\n", drainedLabels))
                .build();
    }
}
