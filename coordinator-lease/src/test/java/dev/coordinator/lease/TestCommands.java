package dev.coordinator.lease;

import java.util.Optional;

/** Commands in the forms that only tests need. */
public final class TestCommands {

    private TestCommands() {}

    /** Orderly leave, sent by the incarnation itself. */
    public static Command.Leave leave(PoolName pool, InstanceId instance, IncarnationId incarnation, long seq) {
        return new Command.Leave(pool, instance, incarnation, seq, false, Optional.empty());
    }
}
