package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import java.util.List;
import java.util.Optional;

/**
 * Read-only view of a pool that keeps failing.
 *
 * @param terms number of the terms that have failed in a row
 * @param lastFailure the change that tells how the latest one has failed, unless the history has lost it
 */
public record FailingView(int terms, Optional<Change> lastFailure) {

    static Optional<FailingView> of(Pool pool, ClusterTime now) {
        return pool.keepsFailing(now)
                ? Optional.of(new FailingView(pool.failedTerms().inARow(), lastFailure(pool)))
                : Optional.empty();
    }

    /** A primary may report its failure, and then leave. The change for its drain has the reason. */
    private static Optional<Change> lastFailure(Pool pool) {
        List<Change> ofTerm = pool.history().stream()
                .filter(change -> change.epoch() == pool.failedTerms().lastEpoch()
                        && (change.kind() == ChangeKind.DRAINING || change.kind() == ChangeKind.VACATED))
                .toList();
        if (ofTerm.isEmpty()) {
            return Optional.empty();
        }
        Change end = ofTerm.getLast();
        Change before = ofTerm.get(Math.max(0, ofTerm.size() - 2));
        return Optional.of(end.cause() == ChangeCause.LEFT && before.cause() == ChangeCause.UNELECTABLE ? before : end);
    }
}
