package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RulesVersion;
import java.util.HashSet;
import java.util.Set;

/** Neither the end of a failed term nor the grant that follows it is planned. */
final class FailedTermsAreNotPlanned implements LogInvariant {

    private final Set<PoolName> afterFailure = new HashSet<>();

    @Override
    public void check(AppliedCommand step) {
        for (Change change : step.changes()) {
            boolean endsTerm = change.kind() == ChangeKind.VACATED && change.epoch() != 0;
            if (endsTerm && hasFailed(step, change)) {
                afterFailure.add(change.pool());
            }
            if (afterFailure.contains(change.pool()) && (endsTerm || change.kind() == ChangeKind.GRANTED)) {
                require(!change.isPlanned(), change.pool(), change.kind() + " is planned: " + change.cause());
            }
            if (change.kind() == ChangeKind.GRANTED) {
                afterFailure.remove(change.pool());
            }
        }
    }

    private static boolean hasFailed(AppliedCommand step, Change end) {
        return step.before().rules().isAtLeast(RulesVersion.V10)
                && AppliedCommand.pool(step.after(), end.pool())
                        .filter(pool -> pool.failedTerms().lastEpoch() == end.epoch())
                        .isPresent();
    }
}
