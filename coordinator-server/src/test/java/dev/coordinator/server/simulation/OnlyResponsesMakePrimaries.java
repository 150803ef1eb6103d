package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.RoleReason;
import java.util.Optional;

/** S3: an epoch is granted exactly when the response to a check-in contains it. */
final class OnlyResponsesMakePrimaries implements LogInvariant {

    @Override
    public void check(AppliedCommand appliedCommand) {
        Optional<Change> grant = appliedCommand.changes(ChangeKind.GRANTED).findFirst();
        String granted = grant.map(change -> change.pool() + " " + change.to().orElseThrow() + " " + change.epoch())
                .orElse("nothing");
        String answered = appliedCommand
                .checkInResult()
                .filter(checkInResult -> checkInResult.reason() == RoleReason.GRANTED)
                .map(checkInResult -> checkInResult.pool() + " " + checkInResult.instance() + " "
                        + checkInResult.validity().epoch().orElseThrow())
                .orElse("nothing");
        if (!granted.equals(answered)) {
            String pool = grant.map(change -> change.pool().value()).orElse("");
            throw broken(pool, "granted: " + granted + ", and answered: " + answered);
        }
    }
}
