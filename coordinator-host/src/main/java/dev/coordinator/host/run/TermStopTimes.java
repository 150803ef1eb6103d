package dev.coordinator.host.run;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Lease;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.LeaseTerms;
import dev.coordinator.common.work.ShortLease;
import dev.coordinator.host.guard.StopBudgets;
import dev.coordinator.host.guard.StopTimeBudget;
import dev.coordinator.host.guard.StopTimeBudget.StopDeadlines;
import java.time.Duration;
import java.util.Optional;

/**
 * The times at which the work of one term is asked to stop, and killed. They follow a change of the pool's lease. Points in time
 * are hundredths of a second of the uptime. For one thread at a time.
 */
final class TermStopTimes {

    /** The kernel counts the lifetime of an address in whole seconds, and may be a second late. */
    private static final long LIFETIME_SLACK = 200;

    /** What the guard needs for a group without work to finish. */
    private static final long ADDRESS_REMOVAL = 20;

    private final StopBudgets budgets;
    private final boolean hasOnlyAddresses;
    private final Membership membership;
    private final Epoch epoch;

    private StopTimeBudget budget;
    private Optional<Duration> leaseLength;
    private Optional<Duration> lastRemaining = Optional.empty();

    /** @param first fits the lease with which the term begins, and which has this length */
    TermStopTimes(
            StopBudgets budgets,
            boolean hasOnlyAddresses,
            StopTimeBudget first,
            Optional<Duration> leaseLength,
            Membership membership,
            Epoch epoch) {
        this.budgets = budgets;
        this.hasOnlyAddresses = hasOnlyAddresses;
        this.budget = first;
        this.leaseLength = leaseLength;
        this.membership = membership;
        this.epoch = epoch;
    }

    /** Deadlines by the current lease; without a lease, now. */
    StopDeadlines ofLease(long now) {
        // Before the lease is read: the budget of a longer lease must not meet the rest of a short one.
        StopTimeBudget current = currentBudget();
        Optional<Duration> remaining = Supervisor.held(membership, epoch).map(Lease::remaining);
        if (remaining.isPresent()
                && lastRemaining
                        .filter(last -> last.compareTo(remaining.get()) < 0)
                        .isPresent()) {
            budgets.noteRenewal();
        }
        lastRemaining = remaining;
        if (remaining.isEmpty()) {
            return new StopDeadlines(now, now);
        }
        StopDeadlines usual = current.deadlines(now, remaining.get());
        boolean isShort =
                leaseLength.isPresent() && ShortLease.isShort(leaseLength.get().toMillis());
        return isShort ? forShortLease(usual) : usual;
    }

    /** Leaves as much of the lease as possible for an election. The guard still removes an address within the lease. */
    private StopDeadlines forShortLease(StopDeadlines usual) {
        long stopAt = hasOnlyAddresses ? Math.max(usual.stopAt(), usual.killAt() - ADDRESS_REMOVAL) : usual.stopAt();
        return new StopDeadlines(stopAt, usual.killAt(), usual.killAt() + LIFETIME_SLACK);
    }

    /** Time from TERM to KILL after a failure. */
    Duration afterFailure() {
        return currentBudget().stop();
    }

    /** When a stop that begins now should end with KILL. Only a planned one counts on further renewals. */
    long wantedKill(long now, boolean isPlanned) {
        if (isPlanned) {
            return now
                    + StopTimeBudget.hundredths(currentBudget()
                            .plannedWithin(LeaseTerms.of(membership).handoverLimit()));
        }
        return Math.min(
                now + StopTimeBudget.hundredths(afterFailure()), ofLease(now).killAt());
    }

    private StopTimeBudget currentBudget() {
        Optional<Duration> length = LeaseTerms.of(membership).length();
        StopTimeBudget wanted = budgets.forLease(length);
        if (!length.equals(leaseLength)) {
            leaseLength = length;
            budget = length.map(wanted::fittedTo).orElse(wanted);
        }
        return budget.correctedBy(wanted);
    }
}
