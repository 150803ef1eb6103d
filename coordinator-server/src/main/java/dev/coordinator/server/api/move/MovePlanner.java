package dev.coordinator.server.api.move;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.api.jobstatus.JobStatus;
import dev.coordinator.server.api.jobstatus.JobTiming;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.DrainStepKind;
import dev.coordinator.v1.DrainStepOrBuilder;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Planner that moves the primary of one pool: which instance may take over, and when. */
record MovePlanner(Pool pool, List<Instance> instances) {

    /** What a switchover does about scheduled jobs. */
    enum JobCare {
        INTERRUPT,
        /** It waits until none is running. */
        WAIT,
        /** It also holds back their next runs. */
        HOLD
    }

    static MovePlanner of(PoolView view, List<InstanceView> instances, long nowMillis) {
        Pool.Builder pool = PoolProtoMapper.poolWithoutDetails(view);
        JobStatus.allOf(view, nowMillis).forEach(status -> pool.addJobs(status.job()));
        return new MovePlanner(
                pool.build(),
                instances.stream().map(PoolProtoMapper::instanceWithoutInfo).toList());
    }

    /** The switchover, or else the wait for a job that comes first. */
    DrainStep.Builder switchOver(String to, String text, JobCare jobs) {
        DrainStep.Builder step = step(DrainStepKind.DRAIN_STEP_KIND_SWITCH_OVER, text)
                .setSuccessor(to)
                .setWithinMs(handoverMillis());
        instance(to).flatMap(successor -> new ReportedWork(successor).warning()).ifPresent(step::setWarning);
        Optional<String> busy = JobTiming.busyJob(pool);
        if (jobs == JobCare.INTERRUPT) {
            busy.ifPresent(job -> step.setWarning("the handover interrupts the job " + job));
            return step.addInstanceIds(to);
        }
        List<Job> unheld = pool.getJobsList().stream()
                .filter(job -> jobs == JobCare.HOLD && JobTiming.needsHold(job))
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

    DrainStep.Builder awaitHandover() {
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
    List<Instance> candidates(Set<String> drainedLabels) {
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
    Comparator<Instance> byRank() {
        return Comparator.comparing((Instance each) -> !isInPreferredSite(each))
                .thenComparing(Instance::getPriority, Comparator.reverseOrder());
    }

    /** The cluster's own choice among instances of one rank. A pool names only the first in line. */
    Comparator<Instance> byPlaceInLine() {
        List<String> line = pool.getNextInLineList();
        return Comparator.comparing((Instance each) -> !line.contains(each.getInstanceId()))
                .thenComparingInt(each -> line.indexOf(each.getInstanceId()))
                .thenComparingInt(Instance::getRecentLosses);
    }

    boolean isInPreferredSite(Instance instance) {
        return !pool.getPreferredSite().isEmpty() && isIn(pool.getPreferredSite(), instance);
    }

    static boolean isIn(String site, Instance instance) {
        return instance.getLabelsOrDefault(SiteName.LABEL, "").equals(site);
    }

    Optional<Instance> primary() {
        return instance(pool.getPrimary().getInstanceId());
    }

    /** The instance that a running handover makes primary, if it is known. */
    Optional<Instance> nextPrimary() {
        return isMoving() ? instance(pool.getDesignated()).or(() -> instance(pool.getTarget())) : Optional.empty();
    }

    Optional<Instance> instance(String id) {
        return instances.stream()
                .filter(each -> each.getInstanceId().equals(id))
                .findFirst();
    }

    static boolean isEligible(Instance instance) {
        return instance.getLive()
                && !instance.getLeft()
                && instance.getElectable()
                && !instance.hasCordon()
                && !instance.hasEviction();
    }

    /** Why the primary must stay, unless its host is drained. */
    Optional<String> obstacle() {
        if (pool.getPaused()) {
            return Optional.of("it is paused");
        }
        return pool.hasScheduledSwitchover() ? Optional.of("a switchover is scheduled") : Optional.empty();
    }

    /** Whether a handover is running. */
    boolean isMoving() {
        return pool.getState() == PoolState.POOL_STATE_DRAINING || pool.getState() == PoolState.POOL_STATE_DESIGNATED;
    }

    static DrainStep.Builder skip(String why) {
        return step(DrainStepKind.DRAIN_STEP_KIND_SKIP, why);
    }

    /** Why a pool is skipped, with the remedy. */
    static String reason(DrainStepOrBuilder skipped) {
        return skipped.getText() + (skipped.getRemedy().isEmpty() ? "" : ". " + skipped.getRemedy());
    }

    static DrainStep.Builder step(DrainStepKind kind, String text) {
        return DrainStep.newBuilder().setKind(kind).setText(text);
    }
}
