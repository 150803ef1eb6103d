package dev.coordinator.host.run;

import dev.coordinator.client.Lease;
import java.time.Duration;
import java.util.Optional;

/**
 * Estimate of the duration of a newly renewed lease, from periodic readings of its remaining time: only a renewal
 * increases it.
 *
 * <p>The first lease of an epoch is not used: it counts from a check-in that may have waited for its response. After a
 * pause in the readings a renewal may be noticed late: continue with a new estimate then.
 */
final class LeaseDurationEstimate {

    private Optional<Lease> latest = Optional.empty();
    private Optional<Duration> latestRenewal = Optional.empty();

    void observe(Lease lease) {
        Optional<Lease> before = latest.filter(seen -> seen.epoch().equals(lease.epoch()));
        if (before.isEmpty()) {
            latestRenewal = Optional.empty();
        } else if (lease.remaining().compareTo(before.get().remaining()) > 0) {
            latestRenewal = Optional.of(lease.remaining());
        }
        latest = Optional.of(lease);
    }

    /**
     * Duration at the latest renewal, as the pool's settings may have changed since the one before. Empty if none
     * was observed in this epoch.
     */
    Optional<Duration> latestRenewal() {
        return latestRenewal;
    }
}
