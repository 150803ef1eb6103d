package dev.coordinator.lease;

import dev.coordinator.lease.Change.RankedCandidate;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Forecast of a pool: which instance would be the next primary if the current one failed now, and when.
 *
 * <p>The forecast assumes that no incarnation of the primary checks in again, that all other instances that are on time
 * continue to check in as scheduled and report no changes, that no instance joins, that no operator intervenes, and
 * that the cluster has a leader. Overdue instances count as failed, unless no other instance could ever become primary.
 *
 * @param next the next primary
 * @param worstCaseMillis maximum time until then, in cluster time, if {@code next} is alive; empty if no instance would
 *     become primary automatically
 * @param obstacle why no instance would become primary automatically
 * @param delayMillis how long after the end of the lease no instance could be chosen; 0 if one can be chosen
 *     immediately, or if there is no {@code next}
 * @param delayedBy reason for that delay
 * @param switchoverSuccessor the successor if an operator requested a switchover now and named no target, even in a paused pool
 * @param rankedCandidates ranking of all instances but the primary, at the time when {@code next} is chosen, or when the
 *     lease ends if there is no {@code next}; {@link #MAX_CANDIDATES} at most
 * @param predictedChanges changes that time alone would cause until then, in order; the first {@link #MAX_PREDICTED_CHANGES}
 */
public record Explanation(
        PoolView pool,
        Optional<InstanceId> next,
        OptionalLong worstCaseMillis,
        Obstacle obstacle,
        long delayMillis,
        Obstacle delayedBy,
        Optional<InstanceId> switchoverSuccessor,
        List<RankedCandidate> rankedCandidates,
        List<PredictedChange> predictedChanges) {

    /** Maximum number of candidates in an explanation. */
    public static final int MAX_CANDIDATES = 100;

    /** Maximum number of predicted changes in an explanation. */
    public static final int MAX_PREDICTED_CHANGES = 32;

    /** What prevents a pool from getting a primary automatically. */
    public enum Obstacle {
        /** Nothing. */
        NONE,
        /** No instance is live, electable and not cordoned. */
        NO_CANDIDATE,
        /** Automatic moves are suspended. */
        PAUSED,
        /** It waits for more instances before its first grant. */
        BOOTSTRAPPING
    }

    /**
     * Predicted change.
     *
     * @param inMillis time until the change, in cluster time
     */
    public record PredictedChange(long inMillis, Change change) {}

    public Explanation {
        rankedCandidates = List.copyOf(rankedCandidates);
        predictedChanges = List.copyOf(predictedChanges);
    }
}
