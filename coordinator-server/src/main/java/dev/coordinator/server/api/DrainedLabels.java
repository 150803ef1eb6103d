package dev.coordinator.server.api;

import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Labels whose drain has cordoned an instance. An instance that joins on a drained host has no cordon, so only the
 * other instances with its label show that it should not become primary.
 */
final class DrainedLabels implements PoolScanner.PoolVisitor {

    static final int MAX_LABELS = 100;

    private final Set<String> labels = new TreeSet<>();

    /** The drained labels of these instances, each as {@code KEY=VALUE}. */
    static Stream<String> of(List<InstanceView> instances) {
        return instances.stream()
                .filter(instance -> instance.cordon().isPresent())
                .flatMap(instance -> instance.attributes().labels().entrySet().stream()
                        .filter(label ->
                                new LabelFilter(label.getKey(), Optional.of(label.getValue())).hasDrained(instance))
                        .map(label -> label.getKey() + "=" + label.getValue()));
    }

    @Override
    public boolean needsInstances() {
        return true;
    }

    @Override
    public void visit(PoolView pool, List<InstanceView> instances) {
        of(instances).takeWhile(label -> labels.size() < MAX_LABELS).forEach(labels::add);
    }

    List<String> labels() {
        return List.copyOf(labels);
    }
}
