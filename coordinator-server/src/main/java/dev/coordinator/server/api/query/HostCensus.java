package dev.coordinator.server.api.query;

import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.lease.Role;
import dev.coordinator.server.api.text.PoolFindings;
import dev.coordinator.v1.Host;
import dev.coordinator.v1.ListHostsRequest;
import dev.coordinator.v1.ListHostsResponse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/** Count of instances and primaries by the value of a label. */
final class HostCensus implements PoolScanner.PoolVisitor {

    static final int MAX_HOSTS = 1_000;
    private static final int MAX_KEYS = 32;

    private final String key;
    private final String query;
    private final NavigableMap<String, Host.Builder> hosts = new TreeMap<>();
    private final NavigableSet<String> keys = new TreeSet<>();
    /** By host, the time since it last lost an instance, and how. */
    private final Map<String, Loss> lastLosses = new HashMap<>();

    private boolean isTruncated;
    private int unlabeled;

    private record Loss(long agoMillis, boolean isCrash) {}

    HostCensus(ListHostsRequest request) {
        this.key = request.getLabel().isEmpty() ? "host" : request.getLabel();
        this.query = request.getQuery().toLowerCase(Locale.ROOT);
    }

    @Override
    public void visit(PoolView pool, List<InstanceView> instances) {
        for (InstanceView instance : instances) {
            keys.addAll(instance.attributes().labels().keySet());
            while (keys.size() > MAX_KEYS) {
                keys.pollLast();
            }
            String name = instance.attributes().labels().get(key);
            if (name == null) {
                unlabeled += instance.left() ? 0 : 1;
            } else if (name.toLowerCase(Locale.ROOT).contains(query)) {
                count(hosts.computeIfAbsent(name, first -> Host.newBuilder().setName(first)), pool, instance);
                // A name that is removed here is always the last again, so the counts of the others are complete.
                if (hosts.size() > MAX_HOSTS) {
                    lastLosses.remove(hosts.pollLastEntry().getKey());
                    isTruncated = true;
                }
            }
        }
    }

    private void count(Host.Builder host, PoolView pool, InstanceView instance) {
        boolean isPrimary = instance.role() == Role.PRIMARY || instance.role() == Role.DRAINING;
        host.setInstances(host.getInstances() + 1)
                .setLive(host.getLive() + one(instance.live()))
                .setLost(host.getLost() + one(!instance.live() && !instance.left()))
                .setPrimaries(host.getPrimaries() + one(isPrimary))
                .setOverdue(host.getOverdue() + one(isPrimary && PoolFindings.overdueMillis(pool) > 0))
                .setCordoned(host.getCordoned() + one(instance.cordon().isPresent()))
                .setDrained(host.getDrained()
                        + one(new LabelFilter(key, Optional.of(host.getName())).hasDrained(instance)));
        if (!instance.live() && !instance.left()) {
            Loss last = lastLosses.merge(
                    host.getName(),
                    loss(pool, instance),
                    BinaryOperator.minBy(Comparator.comparingLong(Loss::agoMillis)));
            host.setReportsCrashes(last.isCrash());
        }
    }

    /** The report of a crash counts as a check-in. A silent instance is lost one TTL after its last one. */
    private static Loss loss(PoolView pool, InstanceView instance) {
        return instance.died()
                ? new Loss(instance.lastCheckInAgoMillis(), true)
                : new Loss(instance.lastCheckInAgoMillis() - pool.settings().leaseTtlMillis(), false);
    }

    private static int one(boolean counts) {
        return counts ? 1 : 0;
    }

    ListHostsResponse response() {
        return ListHostsResponse.newBuilder()
                .addAllHosts(hosts.values().stream().map(Host.Builder::build).toList())
                .setTruncated(isTruncated)
                .addAllLabels(keys)
                .setUnlabeledInstances(unlabeled)
                .build();
    }
}
