package dev.coordinator.lease;

/**
 * The latest series of moves in which primaries of a pool {@linkplain GiveWayRules gave way}. Each is followed by a pause
 * that is four times as long as the one before: a minute at first, and at most a day. So a part that fails everywhere
 * causes seven moves on the first day, and then at most one a day.
 *
 * @param count including those that were cancelled
 * @param last when the latest one began
 */
public record GiveWayMoves(int count, ClusterTime last) {

    public static final GiveWayMoves NONE = new GiveWayMoves(0, ClusterTime.ZERO);

    private static final long FIRST_PAUSE_MILLIS = 60_000;
    private static final long DAY_MILLIS = 24 * 3_600_000L;

    /** From this move on, each pause lasts a day. */
    private static final int MAX_COUNT = 7;

    ClusterTime pauseEnd() {
        return count == 0 ? last : last.plusMillis(Math.min(DAY_MILLIS, FIRST_PAUSE_MILLIS << (2 * (count - 1))));
    }

    /** A series ends when a day has passed after its last pause. */
    boolean hasEnded(ClusterTime now) {
        return now.millisSince(pauseEnd()) >= DAY_MILLIS;
    }

    GiveWayMoves withMove(ClusterTime now) {
        return new GiveWayMoves(hasEnded(now) ? 1 : Math.min(count + 1, MAX_COUNT), now);
    }
}
