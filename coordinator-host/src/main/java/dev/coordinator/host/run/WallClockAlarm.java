package dev.coordinator.host.run;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Alarm that rings as soon as a suspended machine resumes, if its time has passed meanwhile.
 *
 * <p>Ordinary timeouts stand still during a suspension, so a sleeping supervisor would notice late that its lease has
 * ended. The kernel ends a wait for a time of the wall clock at once. That clock may also be set back, so the alarm only
 * adds to the other timeouts, and replaces none.
 */
final class WallClockAlarm implements AutoCloseable {

    private static final long NEVER = Long.MAX_VALUE;

    /** A smaller change of the time is rounding. */
    private static final long MIN_CHANGE_MILLIS = 30;

    private final Runnable action;
    private final Time time;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("resume-alarm").unstarted(this::ringWhenDue);
    private volatile long ringAtMillis = NEVER;
    private volatile long rungFor = NEVER;
    private volatile boolean closed;

    /** @param action runs on the thread of the alarm */
    WallClockAlarm(Runnable action, Time time) {
        this.action = action;
        this.time = time;
        thread.start();
    }

    /** Replaces the time of the alarm. A delay of zero turns it off. */
    void ringIn(Duration delay) {
        long at = delay.isZero() ? NEVER : time.millis() + delay.toMillis();
        long former = ringAtMillis;
        if (Math.abs(at - former) >= MIN_CHANGE_MILLIS) {
            ringAtMillis = at;
            // A thread that still waits for the former time finds a later one then.
            if (at < former || former == rungFor) {
                LockSupport.unpark(thread);
            }
        }
    }

    private void ringWhenDue() {
        while (!closed) {
            long at = ringAtMillis;
            if (at == NEVER || at == rungFor) {
                LockSupport.park();
            } else if (time.millis() < at) {
                LockSupport.parkUntil(at);
            } else {
                rungFor = at;
                action.run();
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
