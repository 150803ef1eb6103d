package dev.coordinator.server.simulation;

import dev.coordinator.lease.CommandResult.Violation;
import java.util.List;

/** No wall clock, stored or present, prevents a recovery. */
final class RecoveriesSucceed implements Rule {

    BrokenInvariant rejected(List<Violation> why) {
        return broken("the recovery was rejected: " + why);
    }
}
