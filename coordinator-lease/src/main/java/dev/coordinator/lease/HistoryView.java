package dev.coordinator.lease;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Read-only view of the history of a pool. It costs far less than a {@link PoolView}.
 *
 * @param changes oldest first
 * @param completeSinceWallMillis older changes may have been removed; 0 if none was
 * @param hosts the value of the label "host" of each instance that has one
 * @param idle whether all instances have left in order
 */
public record HistoryView(
        PoolName name,
        List<Change> changes,
        long completeSinceWallMillis,
        Map<InstanceId, String> hosts,
        boolean idle) {

    static HistoryView of(Pool pool) {
        Map<InstanceId, String> hosts = new HashMap<>(4);
        for (Instance instance : pool.instances()) {
            String host = instance.attributes().labels().get("host");
            if (host != null) {
                hosts.put(instance.id(), host);
            }
        }
        return new HistoryView(
                pool.name(), pool.history(), pool.historyCompleteSinceWallMillis(), hosts, pool.isIdle());
    }

    /** The host of an instance; an empty text if it is unknown. */
    public String hostOf(Optional<InstanceId> instance) {
        return instance.isEmpty() ? "" : hosts.getOrDefault(instance.get(), "");
    }
}
