package dev.coordinator.host.group;

import dev.coordinator.lease.RulesVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How a {@link SimulatedPool} is set up. The cluster prefers the site "a".
 *
 * @param startPeriod of the liveness check; empty without one
 */
record PoolSetup(
        RulesVersion rules, Duration ttl, boolean hasFailback, Optional<Duration> startPeriod, List<HostRank> hosts) {

    record HostRank(int priority, String site) {}

    /** Three hosts without a liveness check, which the pool prefers in the order h1, h2, h3. */
    static PoolSetup of(Duration ttl, boolean hasFailback) {
        return new PoolSetup(
                RulesVersion.of(RulesVersion.latestNumber()),
                ttl,
                hasFailback,
                Optional.empty(),
                List.of(new HostRank(2, "a"), new HostRank(1, "a"), new HostRank(0, "a")));
    }

    PoolSetup withLivenessCheck(Duration newStartPeriod) {
        return new PoolSetup(rules, ttl, hasFailback, Optional.of(newStartPeriod), hosts);
    }
}
