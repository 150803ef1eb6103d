package dev.coordinator.lease;

/**
 * Places of an instance in the two queues of its pool: that after {@linkplain FailedTermRules failed terms}, and that for
 * a primary that {@linkplain GiveWayRules gives way}. Epochs only rise, so they serve as places; 0 is the front. Most
 * instances share {@link #NONE}.
 *
 * @param failedEpoch its latest term among the {@link FailedTerms} of its pool
 * @param joinedEpoch the latest of those terms at the time when it joined the pool
 * @param movedEpoch the latest epoch in which it was to give way, or to take over from a primary that gave way; or the latest
 *     one when it joined
 * @param hasGivenWay whether its current incarnation has given way, and has not been primary since
 */
public record InstanceTurns(long failedEpoch, long joinedEpoch, long movedEpoch, boolean hasGivenWay) {

    public static final InstanceTurns NONE = new InstanceTurns(0, 0, 0, false);

    /** An instance that has joined after a failed term comes right behind the one that had that term. */
    long placeAfterFailures() {
        return Math.max(2 * failedEpoch, joinedEpoch == 0 ? 0 : 2 * joinedEpoch + 1);
    }

    /**
     * An instance in the queue after failed terms waits for a good term of another one, because its failbacks could end
     * each term before that. One that has given way waits for its repair.
     */
    boolean barsFailback() {
        return placeAfterFailures() != 0 || hasGivenWay;
    }

    InstanceTurns failedIn(long epoch) {
        return of(epoch, joinedEpoch, movedEpoch, hasGivenWay);
    }

    InstanceTurns joinedAfter(long epoch) {
        return of(failedEpoch, epoch, movedEpoch, hasGivenWay);
    }

    InstanceTurns withoutFailures() {
        return of(0, 0, movedEpoch, hasGivenWay);
    }

    InstanceTurns movedIn(long epoch) {
        return of(failedEpoch, joinedEpoch, epoch, hasGivenWay);
    }

    InstanceTurns withGivenWay(boolean value) {
        return of(failedEpoch, joinedEpoch, movedEpoch, value);
    }

    public static InstanceTurns of(long failedEpoch, long joinedEpoch, long movedEpoch, boolean hasGivenWay) {
        InstanceTurns turns = new InstanceTurns(failedEpoch, joinedEpoch, movedEpoch, hasGivenWay);
        return turns.equals(NONE) ? NONE : turns;
    }
}
