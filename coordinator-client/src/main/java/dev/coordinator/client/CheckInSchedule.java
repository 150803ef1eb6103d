package dev.coordinator.client;

import com.google.common.collect.Comparators;
import dev.coordinator.client.LeaseClock.ClockDeadline;
import dev.coordinator.client.LeaseClock.LeaseTime;
import java.time.Duration;

/** Schedule of a membership: when the next request is due, and until when the latest may get its response. */
final class CheckInSchedule {

    /** Used until the first response sets the interval. */
    private static final Duration FIRST_INTERVAL = Duration.ofSeconds(3);

    /** A node on the same network responds sooner, even if it holds a request back for the next commit. */
    private static final Duration SLOW_RESPONSE = Duration.ofMillis(500);

    private Duration interval = FIRST_INTERVAL;
    private Duration slowResponse = Duration.ZERO;
    private ClockDeadline due = ClockDeadline.NEVER;
    private ClockDeadline timeout = ClockDeadline.NEVER;
    private ClockDeadline earliestNext = ClockDeadline.NEVER;
    private int burst;
    private boolean expedited;
    private int failures;

    void requestSent(LeaseTime now, Duration attemptTimeout) {
        due = ClockDeadline.NEVER;
        timeout = now.after(attemptTimeout);
        burst = earliestNext.equals(ClockDeadline.NEVER) || now.isPast(earliestNext) ? 0 : burst + 1;
        earliestNext = now.after(BackoffPolicy.MIN_SPACING);
        expedited = false;
    }

    /**
     * A response has arrived. The interval shrinks by half at most: a short delay to the next check-in doesn't mean
     * that the network is fast.
     */
    void responseReceived(LeaseTime now, Duration next) {
        interval = Comparators.max(next, interval.dividedBy(2));
        failures = 0;
        finishRequest(now.after(next));
    }

    /** Records how long a response took, also a late one. Each further response takes a quarter off a slow one. */
    void recordResponseTime(Duration took) {
        Duration fading = slowResponse.minus(slowResponse.dividedBy(4));
        Duration slowest = Comparators.max(took, fading);
        slowResponse = slowest.compareTo(SLOW_RESPONSE) > 0 ? slowest : Duration.ZERO;
    }

    /**
     * The interval from which timeouts derive. After slow responses it is so long that a third of it is three times as
     * long as they took: a distant node that loses a packet is still better than a new connection to the next one.
     */
    Duration intervalForTimeouts() {
        return Comparators.max(slowResponse.multipliedBy(9), interval);
    }

    void requestFailed(ClockDeadline retry) {
        finishRequest(retry);
    }

    /**
     * Makes the next request due now, or a little later after a burst of requests. A response to the latest request
     * doesn't postpone it.
     */
    void expedite(LeaseTime now) {
        expedite(burst < BackoffPolicy.MAX_BURST ? now.after(Duration.ZERO) : earliestNext);
    }

    /** Makes the next request due by {@code latest}. A response to the latest request doesn't postpone it. */
    void expedite(ClockDeadline latest) {
        expedited = true;
        due = due.orEarlier(latest);
    }

    /** Makes the next request due by {@code latest}, unless one is waiting for its response. */
    void noLaterThan(ClockDeadline latest) {
        if (!isWaiting()) {
            due = due.orEarlier(latest);
        }
    }

    /** Delays the retry after a failure, unless there is something to report. */
    void postpone(ClockDeadline earliest) {
        if (!expedited) {
            due = due.orLater(earliest);
        }
    }

    int recordFailure() {
        return ++failures;
    }

    int failures() {
        return failures;
    }

    Duration interval() {
        return interval;
    }

    boolean isWaiting() {
        return !timeout.equals(ClockDeadline.NEVER);
    }

    boolean isTimedOut(LeaseTime now) {
        return now.isPast(timeout);
    }

    boolean isDue(LeaseTime now) {
        return now.isPast(due);
    }

    ClockDeadline next() {
        return due.orEarlier(timeout);
    }

    private void finishRequest(ClockDeadline next) {
        timeout = ClockDeadline.NEVER;
        due = expedited ? due.orEarlier(next) : next;
    }
}
