package dev.coordinator.common.work;

import dev.coordinator.common.work.GroupSighting.SightedState;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.WorkKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reader of what an instance reports about its work. Commands and findings share it, so that their verdicts agree. */
public record ReportedWork(Instance instance) {

    /** Among the undeclared risks of a host: it has a second unit in the pool. That can't be declared. */
    public static final String MIXED_WORK = "mixed-work";

    private static final long MAX_START_MILLIS = Duration.ofDays(365).toMillis();

    /** Names a group for people: "mosquitto.service", or "the group (192.0.2.10, nginx.service)". */
    public static String subjectOf(List<String> members) {
        return members.size() == 1 ? members.getFirst() : "the group (" + String.join(", ", members) + ")";
    }

    public HostReport host() {
        return instance.getWork().getHost();
    }

    public boolean isGroup() {
        return host().getKind() == WorkKind.WORK_KIND_GROUP;
    }

    /**
     * The state of its work in an epoch that was granted to it. A program reports its start only if it has a liveness check.
     * Read the pool before the instance, which has the reason.
     */
    public GroupSighting sightingIn(Pool pool, long epoch) {
        if (pool.getPrimary().getEpoch() != epoch) {
            return new GroupSighting(SightedState.LEASE_LOST, doubt().orElse(instance.getUnelectableReason()));
        }
        if (!instance.getWork().hasStartedEpoch()) {
            return new GroupSighting(SightedState.NOT_REPORTED, "");
        }
        List<String> parts = texts(HostProblemKind.HOST_PROBLEM_KIND_PART_DOWN);
        if (parts.isEmpty() && instance.getWork().getStartedEpoch() >= epoch) {
            return new GroupSighting(SightedState.RUNNING, "");
        }
        Duration limit = Duration.ofMillis(Math.clamp(host().getStartLimitMs(), 0, MAX_START_MILLIS));
        return new GroupSighting(
                parts.isEmpty() || limit.isPositive() ? SightedState.STARTING : SightedState.PART_DOWN,
                String.join("; ", parts),
                limit);
    }

    /** What it has had to kill at the end of this epoch, as a clause that names the instance. */
    public Optional<String> killIn(long epoch) {
        return host().hasKilled() && host().getKilled().getEpoch() == epoch
                ? Optional.of("work was killed on " + instance.getInstanceId() + ": "
                        + host().getKilled().getText())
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

    /** The strongest reason against a move to it, as a clause that names the instance. */
    public Optional<String> warning() {
        String gap = host().getOutsideGate();
        if (!gap.isEmpty() && refusal().isEmpty()) {
            return Optional.of(instance.getInstanceId() + " can run work without the lease: " + gap);
        }
        return doubt().map(reason -> instance.getInstanceId() + " " + verdictOn(reason) + ": " + reason);
    }

    private String verdictOn(String doubt) {
        if (refusal().isPresent()) {
            return "would refuse the start";
        }
        return texts(HostProblemKind.HOST_PROBLEM_KIND_TERM_FAILED).contains(doubt)
                ? "has failed when it was last primary, and only its next start can show a repair"
                : "may fail to start";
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
