package dev.coordinator.client;

import dev.coordinator.client.LeaseClock.ClockDeadline;
import dev.coordinator.client.LeaseClock.LeaseTime;
import java.math.BigDecimal;
import java.time.Duration;

/** Deadline by which the work of a primary must report progress. Thread-safe, because the work itself moves it. */
final class ProgressDeadline {

    /** Zero: there is no deadline. */
    private Duration limit = Duration.ZERO;

    private ClockDeadline deadline = ClockDeadline.NEVER;

    synchronized void setLimit(LeaseTime now, Duration newLimit) {
        limit = newLimit;
        restart(now);
    }

    synchronized void restart(LeaseTime now) {
        deadline = limit.isZero() ? ClockDeadline.NEVER : now.after(limit);
    }

    /** Progress that is reported too late doesn't count. */
    synchronized void progress(LeaseTime now) {
        if (!now.isPast(deadline)) {
            restart(now);
        }
    }

    synchronized ClockDeadline deadline() {
        return deadline;
    }

    synchronized String describeMiss() {
        String seconds =
                BigDecimal.valueOf(limit.toMillis(), 3).stripTrailingZeros().toPlainString();
        return "the work has made no progress for " + seconds + " s";
    }
}
