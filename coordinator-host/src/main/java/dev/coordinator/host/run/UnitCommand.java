package dev.coordinator.host.run;

import dev.coordinator.client.Member;
import java.nio.file.Path;
import java.util.List;

/**
 * Command that joins a pool from a unit of {@code deploy/systemd}. {@link FailedUnit} calls these methods if it can't begin,
 * so some of its options may be wrong or missing.
 */
public interface UnitCommand {

    /** Returns the instance that reports the failure. */
    Member failedMember(List<String> commandLine);

    Path stateRoot();

    /** Whether the host has changed, so that the next attempt shouldn't wait. */
    boolean mayBeRepaired();

    /** Stops the members of its group that run, although it can't guard them. Returns a sentence for each. */
    default List<String> stopStrayWork() {
        return List.of();
    }
}
