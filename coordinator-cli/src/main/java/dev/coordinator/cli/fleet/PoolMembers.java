package dev.coordinator.cli.fleet;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Pool with all its instances. The instances were read a moment after the pool. */
record PoolMembers(Pool pool, List<Instance> instances) {

    String name() {
        return pool.getName();
    }

    Optional<Instance> instance(String id) {
        return instances.stream()
                .filter(each -> each.getInstanceId().equals(id))
                .findFirst();
    }

    Optional<Instance> primary() {
        return instance(pool.getPrimary().getInstanceId());
    }

    /** Name of a scheduled job that a handover would interrupt. */
    Optional<String> runningJob() {
        return pool.getJobsList().stream()
                .filter(job ->
                        job.getResult() == JobResult.JOB_RESULT_RUNNING || job.hasBackground() || job.getStartsSoon())
                .map(Job::getName)
                .findFirst();
    }

    /** The instance that a running handover makes primary, if it is known. */
    Optional<Instance> successor() {
        return isMoving(pool) ? instance(pool.getDesignated()).or(() -> instance(pool.getTarget())) : Optional.empty();
    }

    /** Eligible instances that check in on time and have none of the drained labels, including the primary. */
    List<Instance> candidates(Set<String> drained) {
        return instances.stream()
                .filter(each ->
                        isEligible(each) && each.getFresh() && labels(each).noneMatch(drained::contains))
                .toList();
    }

    /** The labels of an instance, each as {@code KEY=VALUE}. */
    static Stream<String> labels(Instance instance) {
        return instance.getLabelsMap().entrySet().stream().map(label -> label.getKey() + "=" + label.getValue());
    }

    /** Whether a drain of this label has cordoned the instance. The nodes recognize the same comment. */
    static boolean isDrained(Instance instance, String label) {
        return (instance.getCordon().getComment() + ": ").startsWith("drain " + label + ": ");
    }

    static boolean isEligible(Instance instance) {
        return instance.getLive() && instance.getElectable() && !instance.hasCordon() && !instance.hasEviction();
    }

    static boolean isMoving(Pool pool) {
        return pool.getState() == PoolState.POOL_STATE_DRAINING || pool.getState() == PoolState.POOL_STATE_DESIGNATED;
    }

    /** Value of a label; empty if the instance doesn't have it. */
    static String host(Instance instance, String label) {
        return instance.getLabelsOrDefault(label, "");
    }

    /** Values of a label among these instances. */
    static SortedSet<String> hosts(List<Instance> instances, String label) {
        return instances.stream()
                .map(each -> host(each, label))
                .filter(host -> !host.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean isInPreferredSite(Instance instance) {
        return !pool.getPreferredSite().isEmpty()
                && host(instance, SiteName.LABEL).equals(pool.getPreferredSite());
    }

    /** The eligible instances that no other one outranks: the preferred site counts first, and then the priority. */
    List<Instance> highestRanked() {
        Comparator<Instance> rank =
                Comparator.comparing(this::isInPreferredSite).thenComparingInt(Instance::getPriority);
        List<Instance> eligible =
                instances.stream().filter(PoolMembers::isEligible).toList();
        return eligible.stream()
                .max(rank)
                .map(best -> eligible.stream()
                        .filter(each -> rank.compare(each, best) == 0)
                        .toList())
                .orElse(List.of());
    }

    /** The best of the instances; one on this host, if there is one. */
    static Optional<Instance> best(List<Instance> instances, String label, String host) {
        return instances.stream()
                .min(Comparator.comparing((Instance each) -> !host(each, label).equals(host))
                        .thenComparingInt(each -> -each.getPriority())
                        .thenComparingInt(Instance::getRecentLosses));
    }
}
