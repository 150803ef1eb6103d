package dev.coordinator.client;

import java.time.Instant;
import java.util.Map;

/**
 * Primary of a pool as the last response showed it. It may have changed since.
 *
 * @param instanceId id of the instance
 * @param epoch the epoch that the instance holds
 * @param since when the epoch began, by the wall clock of the cluster; for display only
 * @param address the address that the instance has reported; may be empty
 * @param labels the labels that the instance has reported
 * @param confirmed whether the instance has renewed the lease at least once, so it knows that it is primary
 */
public record KnownPrimary(
        String instanceId, Epoch epoch, Instant since, String address, Map<String, String> labels, boolean confirmed) {

    public KnownPrimary {
        labels = Map.copyOf(labels);
    }
}
