package dev.coordinator.cli.fleet;

import dev.coordinator.common.move.JobTiming;
import dev.coordinator.common.move.MovePlanner;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Pool with all its instances. The instances may have been read a moment after the pool. */
record PoolMembers(Pool pool, List<Instance> instances) {

    String name() {
        return pool.getName();
    }

    MovePlanner move() {
        return new MovePlanner(pool, instances);
    }

    Optional<Instance> instance(String id) {
        return move().instance(id);
    }

    Optional<Instance> primary() {
        return move().primary();
    }

    /** The instance that a running handover makes primary, if it is known. */
    Optional<Instance> successor() {
        return move().nextPrimary();
    }

    /** Name of a scheduled job that a handover would interrupt. */
    Optional<String> runningJob() {
        return JobTiming.busyJob(pool);
    }

    /** The labels of an instance, each as {@code KEY=VALUE}. */
    static Stream<String> labels(Instance instance) {
        return instance.getLabelsMap().entrySet().stream().map(label -> label.getKey() + "=" + label.getValue());
    }

    /** Whether a drain of this label has cordoned the instance. The nodes recognize the same comment. */
    static boolean isDrained(Instance instance, String label) {
        return (instance.getCordon().getComment() + ": ").startsWith("drain " + label + ": ");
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
}
