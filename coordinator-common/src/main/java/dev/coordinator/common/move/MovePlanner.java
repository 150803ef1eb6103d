package dev.coordinator.common.move;

import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.DrainStepKind;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.PreviewDrainRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Planner that moves the primary of one pool, off a host or into a site: which instance may take over, and when. */
public record MovePlanner(Pool pool, List<Instance> instances) {

    /** The label by which an instance names its site. */
    private static final String SITE = "site";

    /**
     * The next step that brings the primary into the site of the request. Empty if it is there, or if the pool has none:
     * the lease rules then choose one by the preference.
     */
    public Optional<DrainStep.Builder> intoSite(PreviewDrainRequest request, Set<String> drainedLabels) {
        String site = request.getToSite();
        Optional<Instance> arriving = nextPrimary().filter(each -> isIn(site, each));
        if (arriving.isPresent()) {
            return Optional.of(awaitHandover().setSuccessor(arriving.get().getInstanceId()));
        }
        Optional<Instance> primary = nextPrimary().or(this::primary);
        return primary.isEmpty() || isIn(site, primary.get())
                ? Optional.empty()
                : Optional.of(fromAnotherSite(request, drainedLabels));
    }

    private DrainStep.Builder fromAnotherSite(PreviewDrainRequest request, Set<String> drainedLabels) {
        String site = request.getToSite();
        Optional<String> to = candidates(drainedLabels).stream()
                .filter(each -> isIn(site, each))
                .min(byRank().thenComparing(byPlaceInLine()))
                .map(Instance::getInstanceId);
        if (to.isEmpty()) {
            return instances.stream().anyMatch(each -> each.getLive() && isIn(site, each))
                    ? skip("no instance in " + site + " can be primary")
                            .setRemedy("To see why: coordctl explain " + pool.getName())
                    : skip("it has no live instance in " + site);
        }
        if (pool.getPaused()) {
            return skip("it is paused");
        }
        if (pool.hasScheduledSwitchover()) {
            return skip("a switchover is scheduled");
        }
        return isMoving(pool)
                ? awaitHandover().setSuccessor(to.get())
                : switchOver(to.get(), "switch over to " + to.get(), request);
    }

    /** The switchover, or else the wait for a job that comes first. */
    public DrainStep.Builder switchOver(String to, String text, PreviewDrainRequest request) {
        DrainStep.Builder step = step(DrainStepKind.DRAIN_STEP_KIND_SWITCH_OVER, text)
                .setSuccessor(to)
                .setWithinMs(handoverMillis());
        instance(to).flatMap(successor -> new ReportedWork(successor).warning()).ifPresent(step::setWarning);
        Optional<String> busy = JobTiming.busyJob(pool);
        if (request.getInterruptJobs()) {
            busy.ifPresent(job -> step.setWarning("the handover interrupts the job " + job));
            return step.addInstanceIds(to);
        }
        List<Job> unheld = pool.getJobsList().stream()
                .filter(job -> request.getHoldsJobs() && JobTiming.needsHold(job))
                .toList();
        step.setHoldJobs(!unheld.isEmpty());
        // Some callers hold jobs only while they wait, and a frequent job has no idle moment that lasts long enough.
        Optional<String> awaited = busy.or(() ->
                unheld.stream().filter(JobTiming::isFrequent).map(Job::getName).findFirst());
        if (awaited.isEmpty()) {
            return step.addInstanceIds(to);
        }
        return step.setKind(DrainStepKind.DRAIN_STEP_KIND_WAIT)
                .setText("wait for the job " + awaited.get() + ", " + text)
                .setJob(awaited.get());
    }

    public DrainStep.Builder awaitHandover() {
        return step(DrainStepKind.DRAIN_STEP_KIND_WAIT, "wait for the running handover")
                .setWithinMs(handoverMillis());
    }

    private long handoverMillis() {
        return pool.getSettings().getDrainTimeoutMs() + pool.getSettings().getLeaseTtlMs();
    }

    /**
     * The instances that may receive the lease, including the primary. One that has joined on a drained host has no cordon,
     * but is none of them. Nor is a standby that would refuse the start.
     *
     * @param drainedLabels each as {@code KEY=VALUE}
     */
    public List<Instance> candidates(Set<String> drainedLabels) {
        return instances.stream()
                .filter(each -> isEligible(each) && each.getFresh() && !isRefusingStandby(each))
                .filter(each -> each.getLabelsMap().entrySet().stream()
                        .noneMatch(label -> drainedLabels.contains(label.getKey() + "=" + label.getValue())))
                .toList();
    }

    private boolean isRefusingStandby(Instance instance) {
        return !instance.getInstanceId().equals(pool.getPrimary().getInstanceId())
                && new ReportedWork(instance).refusal().isPresent();
    }

    /** The step that leaves the pool as it is, if one of these instances is no candidate only because it would refuse. */
    Optional<DrainStep.Builder> skipForRefusal(List<Instance> targets) {
        return targets.stream()
                .filter(each -> isEligible(each) && isRefusingStandby(each))
                .findFirst()
                .map(each -> skip(new ReportedWork(each).warning().orElseThrow())
                        .setRemedy("To move it anyway: coordctl switchover " + pool.getName() + " --to "
                                + each.getInstanceId() + " --force"));
    }

    /** The order that failback restores: the preferred site first, and then the higher priority. */
    public Comparator<Instance> byRank() {
        return Comparator.comparing((Instance each) -> !isInPreferredSite(each))
                .thenComparing(Instance::getPriority, Comparator.reverseOrder());
    }

    /** The cluster's own choice among instances of one rank. A pool names only the first in line. */
    public Comparator<Instance> byPlaceInLine() {
        List<String> line = pool.getNextInLineList();
        return Comparator.comparing((Instance each) -> !line.contains(each.getInstanceId()))
                .thenComparingInt(each -> line.indexOf(each.getInstanceId()))
                .thenComparingInt(Instance::getRecentLosses);
    }

    public boolean isInPreferredSite(Instance instance) {
        return !pool.getPreferredSite().isEmpty() && isIn(pool.getPreferredSite(), instance);
    }

    private static boolean isIn(String site, Instance instance) {
        return instance.getLabelsOrDefault(SITE, "").equals(site);
    }

    public Optional<Instance> primary() {
        return instance(pool.getPrimary().getInstanceId());
    }

    /** The instance that a running handover makes primary, if it is known. */
    public Optional<Instance> nextPrimary() {
        return isMoving(pool) ? instance(pool.getDesignated()).or(() -> instance(pool.getTarget())) : Optional.empty();
    }

    public Optional<Instance> instance(String id) {
        return instances.stream()
                .filter(each -> each.getInstanceId().equals(id))
                .findFirst();
    }

    public static boolean isEligible(Instance instance) {
        return instance.getLive()
                && !instance.getLeft()
                && instance.getElectable()
                && !instance.hasCordon()
                && !instance.hasEviction();
    }

    /** Whether a handover is running. */
    public static boolean isMoving(Pool pool) {
        return pool.getState() == PoolState.POOL_STATE_DRAINING || pool.getState() == PoolState.POOL_STATE_DESIGNATED;
    }

    public static DrainStep.Builder skip(String why) {
        return step(DrainStepKind.DRAIN_STEP_KIND_SKIP, why);
    }

    public static DrainStep.Builder step(DrainStepKind kind, String text) {
        return DrainStep.newBuilder().setKind(kind).setText(text);
    }
}
