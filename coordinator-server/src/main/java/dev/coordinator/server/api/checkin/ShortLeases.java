package dev.coordinator.server.api.checkin;

import dev.coordinator.common.work.ShortLease;
import dev.coordinator.lease.CommandResult.CheckInResult;
import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.Role;

/** Earlier renewals for leases that might not outlast an election. No lease rule depends on this. */
final class ShortLeases {

    /** What a primary should have left when it renews: almost 2 s for an election, and the time to remove an address. */
    private static final long RESERVE_MILLIS = 2_400;

    /** More frequent renewals would cost the nodes much, and gain little time. */
    private static final long MIN_RENEWAL_MILLIS = 300;

    private ShortLeases() {}

    /** The next check-in that the lease rules ask for, or an earlier one for a primary with a short lease. */
    static NextCheckIn nextCheckIn(CheckInResult result) {
        long latestMillis = Math.max(MIN_RENEWAL_MILLIS, result.validity().validMillis() - RESERVE_MILLIS);
        return isShort(result) && result.next().millis() > latestMillis
                ? new NextCheckIn(latestMillis, result.next().exact())
                : result.next();
    }

    /** Only the response to a primary tells the length of its lease. A draining one receives what is left of it. */
    private static boolean isShort(CheckInResult result) {
        return result.role() == Role.PRIMARY
                && ShortLease.isShort(result.validity().validMillis());
    }
}
