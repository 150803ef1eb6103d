package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Role;
import java.util.EnumSet;
import java.util.Set;

/**
 * A check-in that ends a lease is not answered PRIMARY. There are two exceptions: a successor that certifies the holder
 * dead, and a recorded holder that reports to hold nothing while it isn't draining.
 */
final class EndingALeaseMakesNoPrimary implements LogInvariant {

    private static final Set<ChangeCause> EXCEPTIONS =
            EnumSet.of(ChangeCause.EXPIRED, ChangeCause.SUPERSEDED, ChangeCause.ANSWER_LOST);

    @Override
    public void check(AppliedCommand appliedCommand) {
        appliedCommand
                .checkInResult()
                .filter(checkInResult -> checkInResult.role() == Role.PRIMARY)
                .ifPresent(checkInResult -> require(
                        appliedCommand
                                .changes(ChangeKind.VACATED)
                                .noneMatch(change -> change.pool().equals(checkInResult.pool())
                                        && change.epoch() != 0
                                        && !EXCEPTIONS.contains(change.cause())),
                        checkInResult.pool(),
                        () -> checkInResult.instance() + " ends a lease and is answered PRIMARY"));
    }
}
