package dev.coordinator.lease;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Read-only view of the installed hosts that a pool lacks. They have left or are lost, and no operator has cordoned or evicted
 * them.
 *
 * @param latest the one that has checked in last
 * @param silentForMillis time since then, in cluster time
 */
public record MissingHosts(int count, InstanceId latest, long silentForMillis) {

    static Optional<MissingHosts> of(Pool pool, ClusterTime now) {
        List<Instance> missing =
                pool.instances().stream().filter(MissingHosts::isMissing).toList();
        return missing.stream()
                .max(Comparator.comparing(Instance::lastCheckIn))
                .map(latest -> new MissingHosts(missing.size(), latest.id(), now.millisSince(latest.lastCheckIn())));
    }

    private static boolean isMissing(Instance instance) {
        return !instance.isLive()
                && instance.attributes().work().installed()
                && instance.cordon().isEmpty()
                && !instance.isEvicted();
    }
}
