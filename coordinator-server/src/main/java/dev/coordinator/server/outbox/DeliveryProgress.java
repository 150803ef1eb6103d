package dev.coordinator.server.outbox;

import dev.coordinator.lease.ChangeId;

/**
 * Delivery progress of one webhook. All parts only rise, so updates may arrive in any order and more than once.
 *
 * @param next first event that is still to be delivered; all earlier ones were delivered, filtered out, or missed
 * @param missedUpTo last event that may have been dropped without delivery; {@link ChangeId#NONE} if none was
 * @param missedNoticeSentUpTo last dropped event that the receiver was notified about
 */
public record DeliveryProgress(ChangeId next, ChangeId missedUpTo, ChangeId missedNoticeSentUpTo) {

    public static final DeliveryProgress NONE = new DeliveryProgress(ChangeId.NONE, ChangeId.NONE, ChangeId.NONE);

    /** Progress of a new webhook, which receives the events after a log entry. */
    static DeliveryProgress from(long index) {
        return new DeliveryProgress(ChangeId.after(index), ChangeId.NONE, ChangeId.NONE);
    }

    /** Maximum of both, for each part. */
    public DeliveryProgress max(DeliveryProgress other) {
        return new DeliveryProgress(
                next.later(other.next),
                missedUpTo.later(other.missedUpTo),
                missedNoticeSentUpTo.later(other.missedNoticeSentUpTo));
    }

    /** Whether the receiver must still be notified about missed events. */
    public boolean isMissedNoticePending() {
        return missedUpTo.compareTo(missedNoticeSentUpTo) > 0;
    }

    DeliveryProgress withDropped(ChangeId id) {
        return next.compareTo(id) > 0 ? this : max(new DeliveryProgress(id.next(), id, ChangeId.NONE));
    }
}
