package dev.coordinator.server.api.move;

import static dev.coordinator.server.api.move.MovePlanner.step;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.server.api.query.LabelFilter;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.DrainStepKind;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.Suspension;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What the drain of a host does next in one pool.
 *
 * <p>A primary is switched over before it is cordoned: a switchover that fails leaves it primary, and a cordon would
 * not. A pool is never left without a candidate, and a cordon of another origin is never replaced or lifted.
 */
final class PoolDrain {

    private final Pool pool;
    private final List<Instance> instances;
    private final MovePlanner move;
    private final String label;
    private final List<Instance> onHost;
    private final List<Instance> elsewhere;

    /** The instances of the host that have no cordon yet. */
    private final List<Instance> open;

    /** @param label {@code KEY=VALUE} */
    PoolDrain(MovePlanner move, String label, Predicate<Instance> isOnHost) {
        this.pool = move.pool();
        this.instances = move.instances();
        this.move = move;
        this.label = label;
        this.onHost = instances.stream().filter(isOnHost).toList();
        this.elsewhere = instances.stream().filter(isOnHost.negate()).toList();
        this.open = onHost.stream().filter(each -> !each.hasCordon()).toList();
    }

    /** The step that ends the drain; empty if the drain has cordoned nothing here. */
    Optional<DrainStep.Builder> undo() {
        List<String> drained = drained();
        return drained.isEmpty()
                ? Optional.empty()
                : Optional.of(step(DrainStepKind.DRAIN_STEP_KIND_UNCORDON, "uncordon " + few(drained))
                        .addAllInstanceIds(drained));
    }

    /**
     * The next step of the drain; empty if the pool is finished.
     *
     * @param successor the best candidate on another host
     */
    Optional<DrainStep.Builder> next(Optional<Instance> successor, MovePlanner.JobCare jobs) {
        boolean hasPrimary = pool.hasPrimary() && ids(onHost).contains(primaryId());
        if (open.isEmpty() && !hasPrimary) {
            return expiringCordon();
        }
        if (move.isMoving()) {
            return Optional.of(move.awaitHandover()
                    .setSuccessor(move.nextPrimary()
                            .filter(elsewhere::contains)
                            .map(Instance::getInstanceId)
                            .orElse("")));
        }
        Optional<DrainStep.Builder> obstacle = obstacle(hasPrimary, successor.isPresent());
        if (obstacle.isPresent()) {
            return !hasPrimary && haveLeft() ? Optional.empty() : obstacle;
        }
        if (hasPrimary) {
            String to = successor.orElseThrow().getInstanceId();
            return Optional.of(move.switchOver(to, "switch over to " + to + ", then cordon " + few(ids(open)), jobs)
                    .setLosesLastStandby(losesLastStandby()));
        }
        return Optional.of(step(DrainStepKind.DRAIN_STEP_KIND_CORDON, "cordon " + few(ids(open)))
                .addAllInstanceIds(ids(open))
                .setLosesLastStandby(losesLastStandby()));
    }

    private Optional<DrainStep.Builder> obstacle(boolean hasPrimary, boolean hasSuccessor) {
        if (pool.getPaused() && (hasPrimary || !pool.hasPrimary())) {
            return Optional.of(skip("it is paused", "Resume it first: coordctl resume " + pool.getName()));
        }
        // If the instances of the host can't be primary now, it is enough that another one may return.
        boolean takesCandidate = hasPrimary || open.stream().anyMatch(MovePlanner::isEligible);
        boolean keepsCandidate =
                takesCandidate ? hasSuccessor : elsewhere.stream().anyMatch(each -> !each.hasCordon());
        return keepsCandidate
                ? Optional.empty()
                : move.skipForRefusal(elsewhere)
                        .or(() -> Optional.of(
                                skip("no other instance can be primary", "Start or uncordon one on another host")));
    }

    /** The instances that the drain has cordoned. */
    List<String> drained() {
        return ids(instances.stream().filter(this::isDrained).toList());
    }

    /** The instances that the drain has yet to cordon. */
    List<String> uncordoned() {
        return ids(open);
    }

    private boolean losesLastStandby() {
        return open.stream().anyMatch(MovePlanner::isEligible)
                && elsewhere.stream().filter(MovePlanner::isEligible).count() == 1;
    }

    /** A cordon with another reason is never replaced, so one that expires leaves the drain incomplete. */
    private Optional<DrainStep.Builder> expiringCordon() {
        return onHost.stream()
                .filter(each -> each.getCordon().hasRemainingMs() && !each.getLeft())
                .findFirst()
                .map(each -> skip(
                        keepsCordon(each) + ", which ends in "
                                + DurationText.rough(each.getCordon().getRemainingMs()),
                        "Uncordon it, and drain again"));
    }

    /** What the operator should know about a pool that needs no step. */
    Optional<String> note() {
        return onHost.stream()
                .filter(each -> each.hasCordon() && !isDrained(each))
                .findFirst()
                .map(PoolDrain::keepsCordon)
                .or(() -> haveLeft() ? Optional.of("idle, because " + few(ids(open)) + " left") : Optional.empty());
    }

    /** Whether nothing of this pool runs on the host any more, as after a one-time task. */
    private boolean haveLeft() {
        return !open.isEmpty() && open.stream().allMatch(Instance::getLeft);
    }

    private static String keepsCordon(Instance instance) {
        Suspension cordon = instance.getCordon();
        return instance.getInstanceId() + " keeps its cordon by " + cordon.getActor()
                + (cordon.getComment().isEmpty() ? "" : " (" + cordon.getComment() + ")");
    }

    private boolean isDrained(Instance instance) {
        return LabelFilter.isCordonOfDrain(label, instance.getCordon().getComment());
    }

    private String primaryId() {
        return pool.getPrimary().getInstanceId();
    }

    private static DrainStep.Builder skip(String why, String remedy) {
        return MovePlanner.skip(why).setRemedy(remedy);
    }

    private static List<String> ids(List<Instance> instances) {
        return instances.stream().map(Instance::getInstanceId).toList();
    }

    private static String few(List<String> names) {
        return names.size() <= 3 ? String.join(", ", names) : names.size() + " instances";
    }
}
