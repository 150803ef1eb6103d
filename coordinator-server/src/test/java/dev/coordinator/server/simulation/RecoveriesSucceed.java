package dev.coordinator.server.simulation;

import dev.coordinator.lease.CommandResult.Violation;
import java.util.List;

/** A recovery that is rejected names the reason, and succeeds once the reason is corrected. */
final class RecoveriesSucceed implements Rule {

    /** The operator has corrected it as often as this test allows. */
    BrokenInvariant stillRejected(List<Violation> why) {
        return broken("no recovery was accepted: " + why);
    }
}
