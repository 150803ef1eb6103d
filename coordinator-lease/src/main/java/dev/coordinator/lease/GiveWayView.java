package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.WorkFacts.BrokenPart;
import java.util.List;
import java.util.Optional;

/**
 * Read-only view of the parts that keep failing in a pool, and of the primaries that have given way for them.
 *
 * @param failingParts those of the primary, without paused jobs
 * @param hasSuccessor whether an instance could take over from a primary with such parts
 * @param pauseMillis remaining time in which no primary gives way, in cluster time
 * @param recentMove the grant that has completed such a move within the last hour
 */
public record GiveWayView(
        List<BrokenPart> failingParts, boolean hasSuccessor, long pauseMillis, Optional<Change> recentMove) {

    public static final GiveWayView NONE = new GiveWayView(List.of(), false, 0, Optional.empty());

    private static final long RECENT_MILLIS = 3_600_000;

    static GiveWayView of(Pool pool, ClusterTime now) {
        List<BrokenPart> parts = pool.holder().map(GiveWayRules::failingParts).orElse(List.of());
        GiveWayMoves moves = pool.giveWayMoves();
        if (parts.isEmpty() && moves.count() == 0) {
            return NONE;
        }
        return new GiveWayView(
                parts,
                !parts.isEmpty()
                        && new Ranking(pool, now)
                                .chooseForGivingWay(RulesVersion.latest(), _ -> true)
                                .isPresent(),
                Math.max(0, GiveWayRules.notBefore(pool).millisSince(now)),
                now.millisSince(moves.last()) < RECENT_MILLIS ? latestMove(pool) : Optional.empty());
    }

    /** Empty if the latest move was cancelled, or is still under way. */
    private static Optional<Change> latestMove(Pool pool) {
        return pool.history().stream()
                .filter(change -> change.cause() == ChangeCause.GAVE_WAY)
                .reduce((earlier, later) -> later)
                .filter(change -> change.kind() == ChangeKind.GRANTED);
    }
}
