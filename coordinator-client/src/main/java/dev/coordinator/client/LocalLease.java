package dev.coordinator.client;

import dev.coordinator.client.LeaseClock.ClockDeadline;
import dev.coordinator.client.MembershipRequest.LeaseReport;

/**
 * Lease as the client knows it. It decides whether the instance is primary.
 *
 * <p>Transitions:
 * <ul>
 * <li>{@link NotHeld} → {@link HeldLease}: a response grants the lease.
 * <li>{@link HeldLease} → {@link HeldLease}: the lease is renewed, or a stop of the application is requested or cancelled.
 * <li>{@link HeldLease} → {@link Stopping}: the lease or the epoch has ended before the application has stopped.
 * <li>{@link HeldLease} → {@link Stopped}: the application has stopped first.
 * <li>{@link Stopping} → {@link Stopped}: the application has stopped.
 * <li>{@link Stopped} → {@link NotHeld}: a response shows that the cluster knows it.
 * <li>{@link Stopping}, {@link Stopped} → {@link HeldLease}: a response grants a higher epoch.
 * </ul>
 */
sealed interface LocalLease {

    /** No lease is held, and the cluster need not be informed. */
    record NotHeld() implements LocalLease {}

    /**
     * The lease is held.
     *
     * @param end of the lease by the local clock; only moves later
     * @param intent what the application should do
     */
    record HeldLease(Epoch epoch, ClockDeadline end, Intent intent) implements LocalLease {

        HeldLease extendedTo(ClockDeadline newEnd) {
            return new HeldLease(epoch, end.orLater(newEnd), intent);
        }

        HeldLease withIntent(Intent newIntent) {
            return new HeldLease(epoch, end, newIntent);
        }
    }

    /**
     * The epoch has ended and the application has not stopped yet. No request is sent until it has: this lease must not
     * be renewed, and an application that hangs has no use for a new one.
     */
    record Stopping(Epoch epoch) implements LocalLease {}

    /** The application has stopped, and the cluster must still be informed. */
    record Stopped(Epoch epoch, boolean release) implements LocalLease {}

    /** What a check-in reports about this state. */
    default LeaseReport report() {
        return switch (this) {
            case HeldLease held -> new LeaseReport.Holding(held.epoch());
            case Stopped(Epoch epoch, boolean release) ->
                release ? new LeaseReport.Released(epoch) : new LeaseReport.NotHolding();
            case NotHeld _, Stopping _ -> new LeaseReport.NotReported();
        };
    }

    /** What the application should do while the lease is held. */
    enum Intent {
        /** Continue as primary. */
        STAY,
        /** Stop, because the cluster requested it or the membership ends. */
        STOP,
        /** Stop, and then release the lease. */
        RELEASE
    }
}
