package dev.coordinator.common.work;

import com.google.common.primitives.Longs;
import dev.coordinator.common.work.GroupSighting.SightedState;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reader of what an instance reports about its work. Commands and findings share it, so that their verdicts agree. */
public record ReportedWork(Instance instance) {

    private static final long MAX_START_SECONDS = Duration.ofDays(365).toSeconds();

    /** Whether an instance with these labels reports the start of a group. */
    public static boolean isGroup(Map<String, String> labels) {
        return startedEpoch(labels).isPresent();
    }

    /** Whether it has a group, and has not reported that all of it has started in this epoch. */
    public static boolean isYetToStart(Map<String, String> labels, long epoch) {
        return startedEpoch(labels).filter(started -> started < epoch).isPresent();
    }

    private static Optional<Long> startedEpoch(Map<String, String> labels) {
        return number(labels, GroupLabels.STARTED_EPOCH);
    }

    private static Optional<Long> number(Map<String, String> labels, String key) {
        return Optional.ofNullable(Longs.tryParse(labels.getOrDefault(key, "")));
    }

    /** The state of its group in an epoch that was granted to it. Read the pool before the instance, which has the reason. */
    public GroupSighting sightingIn(Pool pool, long epoch) {
        return sighting(pool, epoch, GroupLabels.STARTED_EPOCH);
    }

    /** The same for an installed program, which reports its start only if it has a liveness check. */
    public GroupSighting sightingOfProgramIn(Pool pool, long epoch) {
        return sighting(pool, epoch, GroupLabels.PASSED_EPOCH);
    }

    private GroupSighting sighting(Pool pool, long epoch, String epochLabel) {
        if (pool.getPrimary().getEpoch() != epoch) {
            return new GroupSighting(SightedState.LEASE_LOST, doubt().orElse(instance.getUnelectableReason()));
        }
        Optional<Long> started = number(instance.getLabelsMap(), epochLabel);
        if (started.isEmpty()) {
            return new GroupSighting(SightedState.NOT_REPORTED, "");
        }
        List<String> parts = partsDown();
        if (parts.isEmpty() && started.get() >= epoch) {
            return new GroupSighting(SightedState.RUNNING, "");
        }
        Optional<Duration> slowStart = number(instance.getLabelsMap(), GroupLabels.STILL_STARTING)
                .map(seconds -> Duration.ofSeconds(Math.clamp(seconds, 0, MAX_START_SECONDS)));
        return new GroupSighting(
                parts.isEmpty() || slowStart.isPresent() ? SightedState.STARTING : SightedState.PART_DOWN,
                String.join("; ", parts),
                slowStart.orElse(Duration.ZERO));
    }

    private List<String> partsDown() {
        List<String> parts = texts(HostProblemKind.HOST_PROBLEM_KIND_PART_DOWN);
        String label = instance.getLabelsOrDefault(GroupLabels.PART_DOWN, "");
        return parts.isEmpty() && !label.isEmpty() ? List.of(label) : parts;
    }

    /** What it has had to kill at the end of this epoch, as a clause that names the instance. */
    public Optional<String> killIn(long epoch) {
        String prefix = epoch + " ";
        String label = instance.getLabelsOrDefault(GroupLabels.KILLED, "");
        return label.startsWith(prefix)
                ? Optional.of(
                        "work was killed on " + instance.getInstanceId() + ": " + label.substring(prefix.length()))
                : Optional.empty();
    }

    /** Why it is certain to refuse the start. */
    public Optional<String> refusal() {
        return first(HostProblemKind.HOST_PROBLEM_KIND_START_REFUSED);
    }

    /** The strongest reason why its start may fail, which may be a refusal. */
    public Optional<String> doubt() {
        return refusal()
                .or(() -> first(HostProblemKind.HOST_PROBLEM_KIND_START_FAILED))
                .or(() -> first(HostProblemKind.HOST_PROBLEM_KIND_TERM_FAILED))
                .or(() -> first(HostProblemKind.HOST_PROBLEM_KIND_START_DOUBTED));
    }

    /** The {@link #doubt} as a clause that names the instance. */
    public Optional<String> warning() {
        return doubt().map(reason -> instance.getInstanceId() + " " + verdictOn(reason) + ": " + reason);
    }

    private String verdictOn(String doubt) {
        if (refusal().isPresent()) {
            return "would refuse the start";
        }
        if (texts(HostProblemKind.HOST_PROBLEM_KIND_TERM_FAILED).contains(doubt)) {
            return "has failed when it was last primary, and only its next start can show a repair";
        }
        return isGapInGate(instance.getLabelsMap(), doubt) ? "can run work without the lease" : "may fail to start";
    }

    /** Whether a doubt only repeats the label {@link GroupLabels#OUTSIDE_GATE}, which may be shortened. */
    public static boolean isGapInGate(Map<String, String> labels, String doubt) {
        String gap = labels.getOrDefault(GroupLabels.OUTSIDE_GATE, "");
        return !gap.isEmpty() && (doubt.startsWith(gap) || gap.startsWith(doubt));
    }

    private Optional<String> first(HostProblemKind kind) {
        return texts(kind).stream().findFirst();
    }

    private List<String> texts(HostProblemKind kind) {
        return instance.getProblemsList().stream()
                .filter(problem -> problem.getKind() == kind)
                .map(HostProblem::getText)
                .toList();
    }
}
